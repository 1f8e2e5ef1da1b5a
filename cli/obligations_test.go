package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mc/model"
	"mc/model/story"
)

type counter struct {
	N  uint8
	On [2]bool
}

// counting returns a spec that counts to 5 and may end there, after a change.
func counting(name string, about story.About, change func(*model.Config, *model.Spec[counter])) *model.Entry {
	return model.Define(name, "counts", func(c *model.Config) *model.Spec[counter] {
		s := &model.Spec[counter]{
			Init:     []counter{{}},
			Actions:  []model.Action[counter]{model.Act("Count", func(s *counter) bool { return s.N < 5 }, func(s *counter) { s.N++ })},
			Terminal: func(s *counter) bool { return s.N == 5 },
		}
		change(c, s)
		return s
	}).With(about)
}

func is(n uint8) func(*counter) bool { return func(s *counter) bool { return s.N == n } }

func never(name string, n uint8) model.Property[counter] {
	return model.Always(name, func(s *counter) bool { return s.N != n })
}

var edgeSpecs = []*model.Entry{
	counting("unfair", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
		s.Properties = append(s.Properties, never("NotNine", 9), model.Eventually("Ends", is(5)))
		s.Symmetry = append(s.Symmetry, model.Interchangeable("switch", 2, func(s *counter, r *model.Renaming[member]) { model.Move(r, s.On[:]) }))
	}),
	counting("gap", story.About{Gaps: []story.Gap{{Property: "NotOne", Reason: "it passes 1"}}}, func(c *model.Config, s *model.Spec[counter]) {
		s.Properties = append(s.Properties, never("NotOne", 1))
		mayEnd := c.Bool("may-end", false, "the counter may end")
		if c.Fix("wait", "the counter must not end") && !mayEnd {
			s.Terminal = nil
		}
	}),
	counting("cut", story.About{}, func(c *model.Config, s *model.Spec[counter]) {
		s.Properties = append(s.Properties, never("NotThree", 3))
		if c.Fix("bound", "") {
			s.Within = is(0)
		}
	}),
	counting("premise", story.About{}, func(c *model.Config, s *model.Spec[counter]) {
		c.Int("unused", 2, 1, 3, "has no effect")
		s.Properties = append(s.Properties, model.Implies("Guarded", is(9), is(8)))
	}),
	counting("slow", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
		s.Actions = append(s.Actions, model.Do("Wait", func(*counter) { time.Sleep(200 * time.Millisecond) }))
	}),
	counting("hidden", story.About{
		Scenarios: []story.Scenario{{Name: "usual", Default: true}, {Name: "rare", Set: story.Settings{"bad": 1}}},
		Outcomes:  []story.Outcome{{Text: "it is bad", Properties: []string{"Good"}, Scenarios: []string{"usual", "rare"}}},
	}, func(c *model.Config, s *model.Spec[counter]) {
		bad := uint8(c.Int("bad", 9, 1, 9, ""))
		c.Fix("nothing", "")
		if !c.Alternative("remove", "") {
			s.Optional = append(s.Optional, never("Good", bad))
		}
	}),
	counting("bug", story.About{
		Bug:      "TEST-1",
		Complete: []string{"on", "skip-3", "unneeded"},
		Gaps:     []story.Gap{{Property: "NotThree", Reason: "3 is not skipped"}},
		Outcomes: []story.Outcome{{Text: "it is 1", Properties: []string{"NotOne"}},
			{Text: "it is 2 or 3", Properties: []string{"NotTwo", "NotThree"}}},
	}, func(c *model.Config, s *model.Spec[counter]) {
		skips := []bool{1: c.Fix("skip-1", ""), 2: c.Fix("skip-2", ""), 3: c.Alternative("skip-3", ""), 5: false}
		c.Alternative("unneeded", "")
		c.Bound("counters").Int("counters", 1, 1, 1, "")
		s.Actions[0] = model.Act("Count", func(s *counter) bool { return s.N < 5 }, func(s *counter) {
			s.N++
			for skips[s.N] {
				s.N++
			}
		})
		s.Properties = append(s.Properties, never("NotOne", 1), never("NotTwo", 2), never("NotThree", 3))
	}),
}

// TestNoFalsePass has a case for each way in which an obligation was once lost, or a fix looked better than it is.
func TestNoFalsePass(t *testing.T) {
	t.Setenv("GITHUB_ACTIONS", "")
	for _, c := range []struct {
		args string
		code int
		want string // a pattern for the output, followed by the JUnit file, with single spaces
	}{
		{"check unfair --symmetry", 13, "a second search of 6 states was made for Ends"},
		{"check unfair --checkpoint DIR/saved", 13, "a second search of 6 states was made for Ends"},
		{"check unfair --checkpoint DIR/saved --max-memory 1KiB", 20, `Ends +incomplete`},
		{"check gap --fix on", 11, "NoDeadlock is violated"},
		{"check gap --fix on --stop-at-first", 11, "NoDeadlock is violated"},
		{"check gap --fix on --set may-end=false", 11, "a known gap"},
		{"check gap --fix on --set may-end=true", 12, "NotOne is violated"},
		{"check premise", 0, `1 vacuous .*name="Guarded \(premise[^/]*/[^>]*> <skipped message="Guarded holds vacuously`},
		{"check premise --set unused=2", 0, ""},
		{"check premise --set unused=3", 2, "has no effect"},
		{"check slow premise --workers 1 --timeout 50ms", 20, `<error message="Guarded: incomplete, since not searched: time limit`},
		{"check bug", 12, "✗ reachable: it is 1 .* ✗ reachable: it is 2 or 3 .* ✗ with --fix on: narrowed, not closed"},
		{"check bug --fix on", 0, "✓ closed: it is 1 ✗ narrowed, not closed: it is 2 or 3 3 is not skipped .* bug --fix on,skip-3 1 search"},
		{"check bug --fix on --strict", 12, "NotThree is violated"},
		{"check bug --fix on --property NotThree", 12, "NotThree is violated"},
		{"check bug --fix skip-1", 12, "✓ closed: it is 1 ✗ reachable: it is 2 or 3"},
		{"check bug --fix complete --max-depth 2", 20, `\? incomplete: it is 1`},
		{"check bug --fix complete", 0, "✓ closed: it is 2 or 3 .* bounds: counters 1"},
		{"check hidden --fix on", 12, "✗ reachable: it is bad"},
		{"check hidden --fix remove", 14, "the fix removes its property Good"},
		{"fixes cut", 0, `✓ on \(bounded.* repairs NotThree \(bounded\)`},
		{"fixes bug", 0, "repair everything ✓ on, skip-3 bounds"},
		{"fixes gap", 0, "no set of fixes repairs everything.* ✗ violates NoDeadlock"},
	} {
		dir := t.TempDir()
		args := strings.Fields(strings.ReplaceAll(c.args, "DIR", dir))
		if args[0] == "check" {
			args = append(args, "-o", filepath.Join(dir, "results.xml"))
		}
		code, text := runCommand(edgeSpecs, args...)
		junit, _ := os.ReadFile(filepath.Join(dir, "results.xml"))
		text += string(junit)
		if code != c.code || !regexp.MustCompile(c.want).MatchString(strings.Join(strings.Fields(text), " ")) {
			t.Errorf("%s: got exit code %d, want %d and %q in:\n%s", c.args, code, c.code, c.want, text)
		}
	}
}
