package cli

import (
	"bufio"
	"bytes"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/pflag"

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
			model.Act("Inc", func(s *state) bool { return s.N < 3 && (!fixed || s.N < most) }, func(s *state) { s.N++ }),
		},
		Properties: []model.Property[state]{model.Always("Bounded", func(s *state) bool { return s.N <= most })},
	}
}).With(story.About{Scenarios: []story.Scenario{{Name: "usual", Set: story.Settings{"most": 1}}}})

// inLines checks that text consists of printable lines that start with "mc: ".
func inLines(t *testing.T, stderr string) {
	t.Helper()
	for line := range strings.Lines(stderr) {
		one, ok := strings.CutSuffix(line, "\n")
		if !ok || !strings.HasPrefix(one, "mc: ") || plain.Escape(one) != one {
			t.Errorf("got %q", line)
		}
	}
}

// FuzzFlags checks that parsed values are in their range, and that printing and parsing
// them again returns the same value.
func FuzzFlags(f *testing.F) {
	for _, text := range []string{"1", "2GiB", "1e9", "8EiB", "-1", "NaN",
		"18446744073709551615", "9007199254740993", "5m", "1h30m", "2562047h", "-5s", "1ns", "0",
		"most=2,how=so", "on,off", "json=x", "chart=-", "html", "", "usual", ",", "most=1,most=2", "=", "\xff", "a\nb", "0x10", "+3", "Bounded"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		accepted := func(read func(*app)) bool {
			var stderr bytes.Buffer
			a := &app{specs: []*model.Entry{parsed}, stdout: bufio.NewWriter(io.Discard), stderr: &stderr}
			read(a)
			for _, m := range a.usageErrors {
				a.logf("%s", m.Error())
			}
			inLines(t, stderr.String())
			return len(a.usageErrors) == 0
		}
		for _, name := range []string{"workers", "max-states", "max-depth", "max-memory", "timeout", "step-timeout"} {
			var s *searcher
			ok := accepted(func(a *app) {
				fs := &pflag.FlagSet{}
				s = newSearcher(a, fs)
				_ = fs.Set(name, text)
			})
			if o := s.options; ok && (o.Workers < 0 || o.Workers > 1024 || o.MaxDepth < 0 || o.StepTimeout < 0 || s.timeout < 0) {
				t.Errorf("%s: got %+v", name, s)
			}
		}
		parseTwice(t, text)

		var list, again []string
		_ = listParser(&list, "names")(text)
		_ = listParser(&again, "names")(strings.Join(list, ","))
		if !slices.Equal(list, again) {
			t.Errorf("names: got %q, then %q", list, again)
		}
		for _, sel := range []selection{{specs: list}, {fixes: list}, {scenarios: list}, {set: list}, {properties: list}} {
			if len(sel.specs) == 0 {
				sel.specs = []string{"parsed"}
			}
			var found []*search
			if !accepted(func(a *app) { found, _ = sel.searches(a) }) {
				continue
			}
			if len(found) != max(1, len(sel.scenarios)) {
				t.Errorf("%+v: got %d searches", sel, len(found))
			}
			for _, one := range found { // its settings must select it again
				c := one.machine.Config
				again := selection{specs: []string{"parsed"}, fixes: c.Fixes()}
				for _, s := range c.Settings {
					if !s.Fix {
						again.set = append(again.set, s.Name+"="+s.Value)
					}
				}
				if !accepted(func(a *app) { found, _ = again.searches(a) }) || !reflect.DeepEqual(found[0].machine.Config.Settings, c.Settings) {
					t.Errorf("%+v: got %v, then %v", sel, c.Settings, found)
				}
			}
		}
	})
}

// parseTwice checks that sizes and outputs stay the same when they are printed and parsed again.
func parseTwice(t *testing.T, text string) {
	var size, same int64
	if sizeParser(&size)(text) == nil && (size <= 0 || sizeParser(&same)(strconv.FormatInt(size, 10)) != nil || same != size) {
		t.Errorf("memory: got %d, then %d", size, same)
	}
	if o, err := parseOutput(text); err == nil {
		if again, _ := parseOutput(o.Name + "=" + o.path); again.Name != o.Name || again.path != o.path {
			t.Errorf("out: got %s and %q, then %s and %q", o.Name, o.path, again.Name, again.path)
		}
	}
}
