// Package guard makes actions whose guards consist of named conditions. If such an action is
// disabled, mc explore and modeltest.Drive print the name of the condition that is false:
//
//	guard.Act("Grant", guard.All(
//		guard.If("somebody waits", func(s *State) bool { return !s.Queue.Empty() }),
//		guard.If("free", func(s *State) bool { return s.Holding.Empty() })),
//		grant)
//
// Most specs do not need this, since mc also names the fields that disable a plain guard.
package guard

import (
	"slices"
	"unsafe"

	"mc/internal/machine"
	"mc/model"
)

// Conjunct is a named condition, as made by [If]. F is the type of the guard.
type Conjunct[F any] struct {
	name  string
	f     F
	state any // func(*S) bool if the condition reads only the state, or nil
}

// Conjuncts is a guard, as made by [All]. Its conditions are evaluated in order, until one is false.
type Conjuncts[F any] []Conjunct[F]

// If names a condition in a word or two.
func If[F any](name string, f F) Conjunct[F] { return Conjunct[F]{name: name, f: f} }

// All returns a guard that holds if all conditions hold.
func All[F any](parts ...Conjunct[F]) Conjuncts[F] { return parts }

// For1 turns conditions on the state into conditions for an action with one parameter.
// If a guard starts with them, they are evaluated once for all values of the parameter.
func For1[A, S any](parts ...Conjunct[func(*S) bool]) (all Conjuncts[func(*S, A) bool]) {
	for _, p := range parts {
		all = append(all, Conjunct[func(*S, A) bool]{p.name, func(s *S, _ A) bool { return p.f(s) }, p.f})
	}
	return all
}

// For2 is like [For1] for two parameters.
func For2[A, B, S any](parts ...Conjunct[func(*S) bool]) (all Conjuncts[func(*S, A, B) bool]) {
	for _, p := range parts {
		all = append(all, Conjunct[func(*S, A, B) bool]{p.name, func(s *S, _ A, _ B) bool { return p.f(s) }, p.f})
	}
	return all
}

// Act is [model.Act] with named conditions.
func Act[S any](name string, guard Conjuncts[func(*S) bool], effect func(*S)) model.Action[S] {
	_, rest := split[S](guard)
	x := model.Act(name, orOnly(rest, func(s *S) bool { return hold(rest, s) }), effect)
	return named(x, guard, func(f func(*S) bool, s *S, _ [3]int) bool { return f(s) })
}

// Act1 is [model.Act1] with named conditions.
func Act1[S, A any](name string, a model.Param[A], guard Conjuncts[func(*S, A) bool], effect func(*S, A)) model.Action[S] {
	_, rest := split[S](guard)
	x := model.Act1(name, a, orOnly(rest, func(s *S, a A) bool {
		return !slices.ContainsFunc(rest, func(f func(*S, A) bool) bool { return !f(s, a) })
	}), effect)
	return named(x, guard, func(f func(*S, A) bool, s *S, at [3]int) bool { return f(s, a.Values[at[0]]) })
}

// Act2 is [model.Act2] with named conditions.
func Act2[S, A, B any](
	name string, a model.Param[A], b model.Param[B], guard Conjuncts[func(*S, A, B) bool], effect func(*S, A, B),
) model.Action[S] {
	_, rest := split[S](guard)
	x := model.Act2(name, a, b, orOnly(rest, func(s *S, a A, b B) bool {
		return !slices.ContainsFunc(rest, func(f func(*S, A, B) bool) bool { return !f(s, a, b) })
	}), effect)
	return named(x, guard, func(f func(*S, A, B) bool, s *S, at [3]int) bool { return f(s, a.Values[at[0]], b.Values[at[1]]) })
}

// split returns the conditions at the start of a guard that read only the state, and the others.
func split[S, F any](guard Conjuncts[F]) (common []func(*S) bool, rest []F) {
	for _, c := range guard {
		if f, ok := c.state.(func(*S) bool); ok && rest == nil {
			common = append(common, f)
		} else {
			rest = append(rest, c.f)
		}
	}
	return common, rest
}

// orOnly returns all, which evaluates the parts. If there is only one part, it saves that call.
func orOnly[F any](parts []F, all F) F {
	if len(parts) == 1 {
		return parts[0]
	}
	return all
}

// hold reports whether all conditions are true.
func hold[S any](conditions []func(*S) bool, s *S) bool {
	for _, f := range conditions {
		if !f(s) {
			return false
		}
	}
	return true
}

// named adds the names and the common conditions of a guard to an action. The function call
// evaluates a condition for the arguments with the given indices.
func named[S, F any](action model.Action[S], guard Conjuncts[F], call func(F, *S, [3]int) bool) model.Action[S] {
	a := machine.Inside(&action)
	a.Site = machine.Caller(2)
	for _, c := range guard {
		a.Conjuncts = append(a.Conjuncts, c.name)
	}
	a.Holds = func(conjunct int, s unsafe.Pointer, at [3]int) bool {
		return len(guard) == 0 || call(guard[conjunct].f, (*S)(s), at)
	}
	if common, _ := split[S](guard); common != nil {
		expand := a.Expand
		a.Expand = func(x *machine.Expansion, first machine.Label) {
			*x.Instance = first
			if hold(common, (*S)(x.From)) {
				expand(x, first)
			}
		}
	}
	return action
}
