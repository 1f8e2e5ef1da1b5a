package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
)

// support is added to each package. It can import nothing, because the go command has already resolved the imports.
// So it shares two variables with package modeltest by their names in the linker. They also exist without it.
const support = `package %s

import _ "unsafe"

//go:linkname yieldHook_ modeltest_yields.hook
var yieldHook_ func(site uint32)

//go:linkname yieldsLinked_ modeltest_yields.linked
var yieldsLinked_ bool

func init() { yieldsLinked_ = true }

//go:norace
func yield_(site uint32) {
	if hook := yieldHook_; hook != nil {
		hook(site)
	}
}

func yieldAfter_[T interface{}](site uint32, v T) T { yield_(site); return v }
`

// rewrite returns the name of the package of a file, and its source with yields. It returns false if it cannot
// parse the file.
//
// A yield is a call that lets the test switch goroutines. There is one before each statement, and one after each
// operand that may be an atomic operation.
func rewrite(path, source string) (pkg, text string, ok bool) {
	source = strings.TrimPrefix(source, "\uFEFF") // only allowed at the beginning
	f, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil {
		return "", "", false
	}
	insert := map[token.Pos]string{} // the text to insert at each position
	// A site is a number that identifies a place in the source: the checksum of the file plus the position. The place
	// after an expression gets the complement, since a statement may begin at the same position.
	file := crc32.ChecksumIEEE([]byte(source))
	site := func(n ast.Node) uint32 { return file + uint32(n.Pos()) }
	ast.Inspect(f, func(n ast.Node) bool {
		for _, s := range statements(n) {
			insert[s.Pos()] = fmt.Sprintf("yield_(%d); %s", site(s), insert[s.Pos()])
		}
		for _, e := range singleValues(n) {
			if mayBeAtomic(e) { // e becomes yieldAfter_(site, e), which yields and returns the value of e
				insert[e.Pos()] += fmt.Sprintf(" yieldAfter_(%d, ", ^site(e))
				insert[e.End()] += ")"
			}
		}
		return !mustNotYield(n)
	})
	var out strings.Builder
	// Errors and stack traces then name the original file. The insertions add no lines.
	out.WriteString("//line " + path + ":1\n")
	from := 0
	for _, pos := range slices.Sorted(maps.Keys(insert)) {
		to := int(pos - f.FileStart)
		out.WriteString(source[from:to] + insert[pos])
		from = to
	}
	return f.Name.Name, out.String() + source[from:], true
}

// mustNotYield reports whether the rewriter must leave a node alone, and not insert calls that yield to other
// goroutines. A constant cannot contain such a call, and a go:nosplit function may have no stack for it.
func mustNotYield(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.GenDecl:
		return n.Tok == token.CONST
	case *ast.FuncDecl:
		return n.Doc != nil && slices.ContainsFunc(n.Doc.List, func(c *ast.Comment) bool { return c.Text == "//go:nosplit" })
	}
	return false
}

// statements returns the statements directly in n, a block or a case, before which another one can be inserted.
func statements(n ast.Node) []ast.Stmt {
	var list []ast.Stmt
	switch n := n.(type) {
	case *ast.BlockStmt:
		list = n.List
	case *ast.CaseClause:
		list = n.Body
	case *ast.CommClause:
		list = n.Body
	}
	return slices.DeleteFunc(slices.Clone(list), func(s ast.Stmt) bool {
		switch s.(type) {
		case *ast.CaseClause, *ast.CommClause: // the block of a switch or select may contain only its cases
			return true
		case *ast.EmptyStmt:
			return true
		}
		return false
	})
}

// singleValues returns the operands of a node that have exactly one value. There is no type information, and the
// only argument of a call can have several.
//
// Only such an operand can be wrapped in the generic function that yields after it.
func singleValues(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		return []ast.Expr{ast.Unparen(n.X), ast.Unparen(n.Y)}
	case *ast.UnaryExpr:
		return []ast.Expr{ast.Unparen(n.X)}
	case *ast.CallExpr:
		// Among several arguments, and in a conversion, each has one value.
		if len(n.Args) > 1 || isConversion(n) {
			return n.Args
		}
		// In x.Store(y.Load()), the names suggest atomics, whose Load has one result.
		if len(n.Args) == 1 && slices.Contains([]string{"Store", "Swap", "Add"}, selected(n)) {
			if inner, ok := n.Args[0].(*ast.CallExpr); ok && selected(inner) == "Load" && len(inner.Args) == 0 {
				return n.Args
			}
		}
	}
	return nil
}

// isConversion reports whether a call converts to a predeclared type.
func isConversion(call *ast.CallExpr) bool {
	name, ok := call.Fun.(*ast.Ident)
	if !ok {
		return false
	}
	_, ok = types.Universe.Lookup(name.Name).(*types.TypeName)
	return ok
}

// mayBeAtomic reports whether an expression is a call x.F(…) that may read shared memory, so that the rewriter should
// yield after it. The rewriter knows no types, so it must guess from the name and the arguments.
func mayBeAtomic(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return false
	}
	name := selected(call) // the F of x.F(…)
	if name == "" {
		return false
	}
	if len(call.Args) == 0 {
		return true
	}
	// With arguments, it may be a conversion such as time.Duration(1), which must stay constant. So accept only the
	// names of sync/atomic.
	operation := trimType(name) // LoadInt32 becomes Load
	return slices.Contains([]string{"Load", "Add", "Swap", "CompareAndSwap"}, operation)
}

// trimType returns the name of a function of sync/atomic without the type at its end: Load for LoadInt32.
func trimType(name string) string {
	for _, suffix := range []string{"Int32", "Int64", "Uint32", "Uint64", "Uintptr", "Pointer"} {
		name = strings.TrimSuffix(name, suffix)
	}
	return name
}

// selected returns F for a call x.F(…), and otherwise "".
func selected(call *ast.CallExpr) string {
	if s, ok := call.Fun.(*ast.SelectorExpr); ok {
		return s.Sel.Name
	}
	return ""
}
