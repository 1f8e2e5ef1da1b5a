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
	name    string
	f       F
	onState any // func(*S) bool if the condition reads only the state, or nil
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
		// onState keeps the original condition, so that it can be evaluated without a value of the parameter.
		ignoringArg := func(s *S, _ A) bool { return p.f(s) }
		all = append(all, Conjunct[func(*S, A) bool]{name: p.name, f: ignoringArg, onState: p.f})
	}
	return all
}

// For2 turns conditions on the state into conditions for an action with two parameters.
// If a guard starts with them, they are evaluated once for all values of the parameters.
func For2[A, B, S any](parts ...Conjunct[func(*S) bool]) (all Conjuncts[func(*S, A, B) bool]) {
	for _, p := range parts {
		// onState keeps the original condition, so that it can be evaluated without values of the parameters.
		ignoringArgs := func(s *S, _ A, _ B) bool { return p.f(s) }
		all = append(all, Conjunct[func(*S, A, B) bool]{name: p.name, f: ignoringArgs, onState: p.f})
	}
	return all
}

// Act is [model.Act] with a guard that is a list of named conditions. Tools can then report which one is false.
func Act[S any](name string, guard Conjuncts[func(*S) bool], effect func(*S)) model.Action[S] {
	conditions := perInstance[S](guard) // all of them, since only For1 and For2 make conditions that it leaves out
	all := func(s *S) bool { return hold(conditions, s) }
	if len(conditions) == 1 {
		all = conditions[0] // saves a call
	}
	// Tools call evaluate to find out which condition blocks the action. This action has no arguments to pass on.
	evaluate := func(condition func(*S) bool, s *S, _ machine.ArgIndices) bool { return condition(s) }
	return withConjuncts(model.Act(name, all, effect), guard, evaluate)
}

// Act1 returns an action with one parameter, like [model.Act1]. Its guard is a list of named conditions, so that tools
// can report which one is false.
func Act1[S, A any](name string, a model.Param[A], guard Conjuncts[func(*S, A) bool], effect func(*S, A)) model.Action[S] {
	// perInstance returns the conditions to test for each argument. It omits the leading ones that ignore the argument.
	// withConjuncts adds those below, so that they are tested only once per state.
	conditions := perInstance[S](guard)
	all := func(s *S, a A) bool {
		return !slices.ContainsFunc(conditions, func(holds func(*S, A) bool) bool { return !holds(s, a) })
	}
	if len(conditions) == 1 {
		all = conditions[0] // saves a call
	}
	evaluate := func(condition func(*S, A) bool, s *S, at machine.ArgIndices) bool {
		return condition(s, a.Values[at[0]]) // at has the index of the value of each parameter
	}
	return withConjuncts(model.Act1(name, a, all, effect), guard, evaluate)
}

// Act2 returns an action with two parameters, like [model.Act2]. Its guard is a list of named conditions, so that tools
// can report which one is false.
func Act2[S, A, B any](
	name string, a model.Param[A], b model.Param[B], guard Conjuncts[func(*S, A, B) bool], effect func(*S, A, B),
) model.Action[S] {
	// Leading conditions that ignore the arguments are tested only once per state; withConjuncts adds them below. The
	// others are tested for each pair of arguments.
	conditions := perInstance[S](guard)
	all := func(s *S, a A, b B) bool {
		return !slices.ContainsFunc(conditions, func(holds func(*S, A, B) bool) bool { return !holds(s, a, b) })
	}
	if len(conditions) == 1 {
		all = conditions[0] // saves a call
	}
	evaluate := func(condition func(*S, A, B) bool, s *S, at machine.ArgIndices) bool {
		return condition(s, a.Values[at[0]], b.Values[at[1]]) // at has the index of the value of each parameter
	}
	return withConjuncts(model.Act2(name, a, b, all, effect), guard, evaluate)
}

// perState returns the conditions at the start of a guard that read only the state. A search evaluates them once
// for all instances.
func perState[S, F any](guard Conjuncts[F]) (conditions []func(*S) bool) {
	for _, c := range guard {
		f, readsOnlyState := c.onState.(func(*S) bool)
		if !readsOnlyState {
			break
		}
		conditions = append(conditions, f)
	}
	return conditions
}

// perInstance returns the conditions of a guard that a search evaluates for each choice of arguments. It leaves out the
// leading conditions that read only the state, since a search evaluates those once per state.
func perInstance[S, F any](guard Conjuncts[F]) (conditions []F) {
	leading := len(perState[S](guard))
	for _, c := range guard[leading:] {
		conditions = append(conditions, c.f)
	}
	return conditions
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

// withConjuncts attaches the conjuncts (named conditions) of its guard to an action, so that tools can test them one by
// one. evaluate calls a conjunct with the arguments of an instance.
func withConjuncts[S, F any](
	action model.Action[S], guard Conjuncts[F], evaluate func(F, *S, machine.ArgIndices) bool,
) model.Action[S] {
	a := machine.Inside(&action) // the untyped action that the public type hides
	a.Site = machine.Caller(2)   // the line of the spec that calls Act, Act1 or Act2
	for _, c := range guard {
		a.Conjuncts = append(a.Conjuncts, c.name)
	}
	a.Holds = func(conjunct int, s unsafe.Pointer, at machine.ArgIndices) bool {
		// Tools ask for conjunct 0 even if the guard has no conditions.
		return len(guard) == 0 || evaluate(guard[conjunct].f, (*S)(s), at)
	}
	// The given action does not test the leading conjuncts that read no arguments. Add them here, so that a search tests
	// them once per state, and not for each choice of arguments.
	if stateOnly := perState[S](guard); stateOnly != nil {
		// Expand generates the successors of x.From for all instances of the action, whose labels begin at first.
		expand := a.Expand
		a.Expand = func(x *machine.Expansion, first machine.Label) {
			*x.Instance = first // for the report, if a condition panics
			if hold(stateOnly, (*S)(x.From)) {
				expand(x, first)
			}
		}
	}
	return action
}
