package cli

import (
	"strings"
	"testing"
	"testing/fstest"

	"mc/model"
	"mc/model/story"
)

// TestShowPackageComment checks that lists and code keep their lines, and that the sections for readers of the source
// are omitted.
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
	e := skipping("s", withList(func(a *story.About) { a.Source = fstest.MapFS{"s.go": {Data: []byte(source)}} }))
	_, got := runCommand([]*model.Definition{e}, "show", "--full")
	const want = "There are two ways:\n\n 1. Up.\n 2. Down.\n\nRun\n\n    mc check s\n    mc show s\n\n"
	if !strings.Contains(got, want) || strings.Contains(got, "Files") || strings.Contains(got, "s.go") {
		t.Errorf("got:\n%s\nwant this, and no section Files:\n%s", got, want)
	}
}
