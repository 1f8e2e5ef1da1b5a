package cli

import (
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"

	"mc/internal/test/machinetest"
	"mc/model"
	"mc/model/story"
)

// TestShowPackageComment checks that lists and code keep their lines, and that the sections for
// readers of the source are omitted.
func TestShowPackageComment(t *testing.T) {
	const source = `// Package s counts.
//
// There are two ways:
//
//  1. Up.
//  2. Down.
//
// Run
//
//	mc check s
//	mc show s
//
// # Files
//
// s.go has everything.
package s`
	files := fstest.MapFS{"s.go": {Data: []byte(source)},
		"s_test.go": {Data: []byte("// A test.\n//\n// Its comment is ignored.\npackage s")}}
	def := skipping("s", withList(func(a *story.About) { a.Source = files }))
	_, got := runCommand([]*model.Definition{def}, "show", "--full")
	const want = "There are two ways:\n\n 1. Up.\n 2. Down.\n\nRun\n\n    mc check s\n    mc show s\n\n"
	if !strings.Contains(got, want) || strings.Contains(got, "Files") || strings.Contains(got, "s.go") {
		t.Errorf("got:\n%s\nwant this, and no section Files:\n%s", got, want)
	}
}

func TestShowListsDefaults(t *testing.T) {
	def := model.Define("s", "", func(c *model.Config) *model.Spec[machinetest.Grid] {
		c.Bool("slow", false, "the disk is slow")
		return &model.Spec[machinetest.Grid]{Init: []machinetest.Grid{{}}}
	}).With(story.About{Scenarios: []story.Scenario{{Name: "stall", Default: true, Set: story.Settings{"slow": true}}}})
	if _, got := runCommand([]*model.Definition{def}, "show",
		"--full"); !strings.Contains(got, "Settings\n  slow=false") {
		t.Errorf("got:\n%s\nwant the default slow=false", got)
	}
}

func TestCoverageOfSimulation(t *testing.T) {
	_, got := runCommand([]*model.Definition{machinetest.GridDefinition(2, nil)},
		"check", "--simulate", "2", "--coverage")
	if !strings.Contains(got, "successors generated") {
		t.Errorf("got:\n%s\nwant a column of generated successors", got)
	}
}

func TestDeadlockAdvisesTerminal(t *testing.T) {
	for want, terminal := range map[bool]func(*counter) bool{true: nil, false: is(9)} {
		def := counting("s", story.About{}, func(_ *model.Config, s *model.Spec[counter]) { s.Terminal = terminal })
		if code, text := runCommand([]*model.Definition{def}, "check"); code != 11 ||
			strings.Contains(text, "Spec.Terminal") != want {
			t.Errorf("got exit code %d, want 11 and advice=%v in:\n%s", code, want, text)
		}
	}
}

func TestDeclaredTwiceNamesBothLines(t *testing.T) {
	_, _, line, _ := runtime.Caller(0)
	first := model.Do("Reset", func(s *counter) { s.N = 0 })
	second := model.Do("Reset", func(s *counter) { s.N = 1 })
	def := counting("s", story.About{}, func(_ *model.Config, s *model.Spec[counter]) {
		s.Actions = append(s.Actions, first, second)
	})
	want := fmt.Sprintf(`action Reset is declared twice, at \S+_test.go:%d and at \S+_test.go:%d`, line+1, line+2)
	if _, got := runCommand([]*model.Definition{def}, "check"); !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("got %q, want %q", got, want)
	}
}
