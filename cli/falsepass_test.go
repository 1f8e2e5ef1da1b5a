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
	counting("ends", story.About{}, func(c *model.Config, s *model.Spec[counter]) {
		s.Properties = append(s.Properties, never("NotNine", 9))
		if c.Fix("wait", "the counter must not end") {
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
	counting("removed", story.About{}, func(c *model.Config, s *model.Spec[counter]) {
		if !c.Fix("remove", "") {
			s.Properties = append(s.Properties, never("NotOne", 1))
		}
	}),
}

// TestNoFalsePass has a case for each way in which a property was once lost, or a fix looked better than it is.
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
		{"check premise", 0, `1 vacuous .*name="Guarded \(premise[^/]*/[^>]*> <skipped message="Guarded holds vacuously`},
		{"check premise --set unused=2", 0, ""},
		{"check premise --set unused=3", 2, "has no effect"},
		{"check slow premise --workers 1 --timeout 50ms", 20, `<error message="Guarded: incomplete, since not searched: time limit`},
		{"fixes cut", 0, `✓ on \(bounded.* repairs NotThree \(bounded\)`},
		{"fixes removed", 0, "no set of fixes"},
		{"fixes ends", 0, "hold without a fix .* ✗ violates NoDeadlock"},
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
