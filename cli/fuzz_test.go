package cli

import (
	"slices"
	"strings"
	"testing"

	"mc/internal/describe/plain"
	"mc/model"
	"mc/model/story"
)

// parsed is a spec with something to select for each flag.
var parsed = model.Define("parsed", "counts", func(c *model.Config) *model.Spec[struct{ N uint8 }] {
	type state = struct{ N uint8 }
	most := uint8(c.Int("most", 2, 1, 3, "the number to stop at"))
	fixed := c.Fix("stop", "counting stops in time")
	var first state
	if model.Choice(c, "how", "so", "counting begins at 0 or 1", "so", "it's so") != "so" {
		first.N = 1
	}
	return &model.Spec[state]{
		Init: []state{first},
		Actions: []model.Action[state]{
			model.Act("Inc", func(s *state) bool {
				return s.N < 3 && (!fixed || s.N < most)
			}, func(s *state) { s.N++ }),
		},
		Properties: []model.Property[state]{model.Always("Bounded", func(s *state) bool { return s.N <= most })},
	}
}).With(story.About{Scenarios: []story.Scenario{{Name: "usual", Set: story.Settings{"most": 1}}}})

// FuzzFlags checks that no value of a flag makes mc crash or print a control character, and that an
// error is printed in lines that begin with the name of the program.
func FuzzFlags(f *testing.F) {
	for _, text := range []string{
		"1", "2GiB", "1e9", "8EiB", "-1", "NaN", "18446744073709551615",
		"1h30m", "2562047h", "-5s", "0", "most=2,how=so",
		"on,off", "", "usual", ",", "most=1,most=2", "=", "\xff", "a\nb", "Bounded",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, flag := range []string{"spec", "fix", "scenario", "set",
			"property", "max-states", "max-depth", "max-memory", "timeout"} {
			code, printed := runCommand([]*model.Definition{parsed}, "check", "--workers=1", "--"+flag+"="+text)
			if !slices.Contains([]int{0, 2, 11, 12, 20}, code) {
				t.Errorf("--%s: got exit code %d:\n%s", flag, code, printed)
			}
			for line := range strings.SplitSeq(strings.TrimSuffix(printed, "\n"), "\n") {
				if plain.Escape(line) != line || code == exitUsage && !strings.HasPrefix(line, "mc: ") {
					t.Errorf("--%s: got %q", flag, line)
				}
			}
		}
	})
}

func TestCommandQuotes(t *testing.T) {
	_, text := runCommand([]*model.Definition{parsed}, "check", "--set", "how=it's so", "-o", "json=-")
	if want := `mc check parsed --set 'how=it'\\''s so'`; !strings.Contains(text, want) {
		t.Errorf("got %s, want %s", text, want)
	}
}
