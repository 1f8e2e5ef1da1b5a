package main

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"testing"
)

// sample has the constructs at which a yield can break the code. The comments count the yields of their lines.
const sample = `package p

import "unsafe"

type atom struct{ n int }

func (a *atom) Load() int       { return a.n } // 1
func (a *atom) Store(n int)     { a.n = n }    // 1
func (a *atom) Two() (int, int) { return 1, 2 } // 1

func add(a, b int) int { return a + b } // 1

//go:nosplit
func small() int { return 1 } // 0

func f(a *atom, c chan int) int {
	a.Store(a.Load() + 1)                  // 2
	a.Store(a.Load())                      // 2
	a.Store(int(uint8(a.Load())))          // 2
	_ = add(a.Two())                       // 1
	_ = add(a.Load(), -(a.Load()))         // 3
	var _ [unsafe.Sizeof(a) + 1]int        // 1
	defer a.Load()                         // 1
again:                                     // 1
	switch a.Load() + a.Load() {           // 2
	case 0:                                // 0
		fallthrough                        // 1
	case 1:
		goto again                         // 1
	}
	select {                               // 1
	case n := <-c:
		return n                           // 1
	default:
		panic(0)                           // 1
	}
}
`

func TestRewrite(t *testing.T) {
	pkg, text, ok := rewrite("p.go", sample)
	if !ok {
		t.Fatal("cannot parse the sample")
	}
	count := regexp.MustCompile(`// (\d)$`)
	for line := range strings.SplitSeq(text, "\n") {
		got := fmt.Sprint(strings.Count(line, "yield_(") + strings.Count(line, "yieldAfter_("))
		if want := count.FindStringSubmatch(line); want != nil && got != want[1] {
			t.Errorf("got %s yields in %s", got, line)
		}
	}
	fset := token.NewFileSet()
	var files []*ast.File
	for _, source := range []string{text, fmt.Sprintf(support, pkg)} {
		f, err := parser.ParseFile(fset, "", source, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	checked, err := (&types.Config{Importer: importer.Default()}).Check(pkg, fset, files, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := fset.Position(checked.Scope().Lookup("f").Pos()); got.Filename != "p.go" || got.Line != 16 {
		t.Errorf("got f at %v, want p.go:16", got)
	}
}

func TestWantsYields(t *testing.T) {
	for path, want := range map[string]bool{
		"example.org/queue": true, "mc/examples/pond": true, "mc/checkers": true,
		modeltest: false, "mc/checker": false, "mc/internal/machine": false,
	} {
		if got := wantsYields(path); got != want {
			t.Errorf("%s: got %v, want %v", path, got, want)
		}
	}
}
