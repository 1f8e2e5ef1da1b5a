package main

import (
	"strings"
	"testing"

	"golang.org/x/tools/cover"
)

func TestCheck(t *testing.T) {
	const source = `package p
func effect(s *State) {
	if s.A {
		s.B = true
	}
	if s.C { // unreachable: nothing sets C
		s.B = false
	}
}
func text(s *State) string {
	return "x"
}`
	for _, c := range []struct {
		line, count int
		want        string
	}{
		{3, 1, ""}, {3, 0, "p.go:3: never runs"}, {6, 0, ""}, {6, 1, "p.go:6: is marked unreachable"}, {10, 0, ""},
	} {
		block := cover.ProfileBlock{StartLine: c.line, EndLine: c.line + 2, NumStmt: 1, Count: c.count}
		_, problems, err := check("p.go", source, []cover.ProfileBlock{block})
		if got := strings.Join(problems, ""); err != nil ||
			!strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("line %d, count %d: got %q, %v; want %q", c.line, c.count, got, err, c.want)
		}
	}
}
