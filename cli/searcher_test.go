package cli

import (
	"regexp"
	"strings"
	"testing"

	"mc/model"
	"mc/model/story"
)

// TestLongTrace checks that a counterexample that is too long for the memory is printed with its
// beginning and its end.
func TestLongTrace(t *testing.T) {
	type long struct{ N uint16 }
	specs := []*model.Definition{model.Define("long", "", func(*model.Config) *model.Spec[long] {
		return &model.Spec[long]{
			Init:       []long{{}},
			Actions:    []model.Action[long]{model.Do("Count", func(s *long) { s.N++ })},
			Properties: []model.Property[long]{model.Always("Short", func(s *long) bool { return s.N < 3000 })},
		}
	})}
	for args, want := range map[string]string{
		"check --max-memory 8MiB": `3,000 steps; \S+ 0 initial state .* 16 Count: N 15 → 16 … 2,964 more steps; ` +
			`--full prints them 2981 Count: N 2980 → 2981 .* 3000 Count: .* State after step 3000`,
		"check --max-memory 8MiB --full": `3,000 steps; \S+ 0 initial state .* 3000 Count`,
	} {
		code, text := runCommand(specs, strings.Fields(args)...)
		if code != 12 || !regexp.MustCompile(want).MatchString(strings.Join(strings.Fields(text), " ")) {
			t.Errorf("%s: got exit code %d, want 12 and %q in %.500s", args, code, want, text)
		}
	}
}

// TestFamily checks that the name given to ForEach selects its properties, and no other whose name
// begins with it.
func TestFamily(t *testing.T) {
	specs := []*model.Definition{counting("family", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
		s.Properties = append(s.Properties, never("Not-one", 1), never("Not", 7),
			model.ForEach(model.Between[uint8]("n", 8, 9), func(n uint8) model.Property[counter] {
				return never("Not", n)
			}))
	})}
	if code, text := runCommand(specs, "check", "--property", "Not"); code != 0 ||
		!strings.Contains(text, "Not-8") || !strings.Contains(text, "Not-9") {
		t.Errorf("got exit code %d, want 0 and both members in:\n%s", code, text)
	}
}
