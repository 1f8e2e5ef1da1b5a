package source

// This file finds the functions that a spec uses. It has no types, so it follows only variables and
// results. It misses a function that is passed on in a parameter, a field or an element.

import (
	"go/ast"
	"regexp"
)

// valueMap maps each variable of a file to the expressions that the file assigns to it, and each
// function name to its declaration.
//
//nolint:staticcheck // ast.Object is deprecated for composite literals, whose keys are skipped
type valueMap map[*ast.Object][]ast.Node

func valuesOf(file *ast.File) valueMap {
	values := valueMap{}
	add := func(target ast.Expr, value ast.Node) {
		if name, ok := target.(*ast.Ident); ok && name.Obj != nil {
			values[name.Obj] = append(values[name.Obj], value)
		}
	}
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			add(n.Name, n)
		case *ast.AssignStmt:
			for i := range min(len(n.Lhs), len(n.Rhs)) {
				add(n.Lhs[i], n.Rhs[i])
			}
		case *ast.ValueSpec:
			for i := range min(len(n.Names), len(n.Values)) {
				add(n.Names[i], n.Values[i])
			}
		}
	}
	return values
}

// stateFunctions returns the guards, effects and predicates that the functions pass to package
// model.
func (values valueMap) stateFunctions(functions []ast.Node) (all []ast.Node) {
	for _, f := range functions {
		for n := range ast.Preorder(f) {
			call, ok := n.(*ast.CallExpr)
			if !ok || !isConstructor(call.Fun) {
				continue
			}
			for _, arg := range call.Args {
				all = append(all, values.functionsOf(arg, map[ast.Node]bool{})...)
			}
		}
	}
	return all
}

// constructors matches the functions of package model that take a guard, an effect or a predicate.
var constructors = regexp.MustCompile(
	`^(Do|Act(On)?\d?|Always\w*|Eventually\w*|EveryStep|Implies|LeadsTo|Now|Reachable|Refines)$`)

func isConstructor(x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.IndexExpr: // model.Do[State]
		return isConstructor(x.X)
	case *ast.IndexListExpr:
		return isConstructor(x.X)
	case *ast.SelectorExpr:
		from, ok := x.X.(*ast.Ident)
		return ok && from.Name == "model" && from.Obj == nil && constructors.MatchString(x.Sel.Name)
	}
	return false
}

// usedFunctions returns f, and the functions of the same file that it refers to, directly or
// through others.
func (values valueMap) usedFunctions(f ast.Node) []ast.Node {
	all := []ast.Node{f}
	visited := map[ast.Node]bool{f: true}
	for i := 0; i < len(all); i++ {
		for n := range ast.Preorder(all[i]) {
			switch n := n.(type) {
			case *ast.KeyValueExpr: // the parser takes a field name for the function with that name
				visited[n.Key] = true
			case *ast.Ident:
				all = append(all, values.functionsOf(n, visited)...)
			}
		}
	}
	return all
}

// functionsOf returns the function declarations and literals that x may stand for. It skips the
// visited nodes, and adds those that it visits.
func (values valueMap) functionsOf(x ast.Node, visited map[ast.Node]bool) (all []ast.Node) {
	if visited[x] {
		return nil
	}
	visited[x] = true
	var sources []ast.Node
	switch x := x.(type) {
	case *ast.FuncDecl, *ast.FuncLit:
		return []ast.Node{x}
	case *ast.Ident:
		sources = values[x.Obj]
	case *ast.CallExpr:
		if name, ok := x.Fun.(*ast.Ident); ok {
			sources = results(values[name.Obj])
		}
	}
	for _, source := range sources {
		all = append(all, values.functionsOf(source, visited)...)
	}
	return all
}

// results returns the expressions that the functions return as their only result.
func results(functions []ast.Node) (all []ast.Node) {
	for _, f := range functions {
		ast.Inspect(f, func(n ast.Node) bool {
			if r, ok := n.(*ast.ReturnStmt); ok && len(r.Results) == 1 {
				all = append(all, r.Results[0])
			}
			_, isLiteral := n.(*ast.FuncLit)
			return n == f || !isLiteral // a nested function has its own results
		})
	}
	return all
}
