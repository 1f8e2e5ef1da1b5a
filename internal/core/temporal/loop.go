package temporal

import (
	"iter"
	"math/bits"
	"slices"
)

// Loop is the part of a behaviour that repeats forever, represented by the set of values in it.
// Inside a loop, an obligation holds either from every state or from none. []g and <>[]g hold if g
// is true in all states of the loop. <>g and []<>g hold if g is true in at least one.
//
// A loop that is not accepted may therefore contain a smaller loop that is accepted, because the
// smaller loop avoids the states that falsify some []g. [Loop.Narrow] looks for such a sub-loop, as
// in Baier and others, "Generic Emptiness Check for Fun and Profit", 2019.
type Loop struct {
	a           *Automaton
	state       State
	values      []Values
	obligations []*term // all obligations of the case, by number
}

// Loop returns the loop with the given values. It does not copy the slice. s is the automaton state
// on entering the loop. If the loop can be entered at several places, s may be the [Automaton.Or]
// of the automaton states at these places.
func (a *Automaton) Loop(s State, values []Values) Loop {
	return Loop{a: a, state: s, values: values, obligations: a.obligationsOfCase(s)}
}

// each yields the obligations of a set, inner ones first.
func (l *Loop) each(set Obligations) iter.Seq[*term] {
	return func(yield func(*term) bool) {
		for ; set != 0 && yield(l.obligations[bits.TrailingZeros64(uint64(set))]); set &= set - 1 {
		}
	}
}

func (l *Loop) suffice(satisfied Obligations) bool { return l.a.Suffice(l.state, satisfied) }

// prune removes from set the obligations that the loop does not satisfy, and returns the rest. It
// tests only the obligations in doubtful. If one obligation contains another, the inner one counts
// as true until it is removed.
//
// If inPart is true, prune removes only obligations that no shorter loop through these states could
// satisfy either.
func (l *Loop) prune(set, doubtful Obligations, inPart bool) Obligations {
	for d := range l.each(set & doubtful) {
		forAll := d.op == always && !inPart
		isExample := func(v Values) bool { return d.parts[0].holds(v, set) != forAll }
		if slices.ContainsFunc(l.values, isExample) == forAll {
			set &^= d.bit
		}
	}
	return set
}

// Satisfied returns the obligations of the case that the loop satisfies.
func (l *Loop) Satisfied() Obligations {
	all := Obligations(1)<<len(l.obligations) - 1
	return l.prune(all, all, false)
}

// Accepted reports whether the loop violates the formula.
func (l *Loop) Accepted() bool { return l.suffice(l.Satisfied()) }

// Needed returns a subset of the obligations that an accepted loop satisfies, which is still enough
// for a violation. It omits as many promises as it can, so that a counterexample has fewer states
// to visit. Any sub-loop that keeps the remaining promises satisfies the whole subset.
func (l *Loop) Needed() Obligations {
	needed := l.Satisfied()
	for d := range l.each(needed) {
		if fewer := l.prune(needed&^d.bit, d.outer, false); d.op == eventually && l.suffice(fewer) {
			needed = fewer
		}
	}
	return needed
}

// Broken returns the promises in needed that a state with the values v does not keep. needed must
// be the result of [Loop.Needed] for a loop that contains the state. s only selects the case.
func (a *Automaton) Broken(s State, needed Obligations, v Values) (broken Obligations) {
	for _, d := range a.obligationsOfCase(s) {
		if needed&d.bit != 0 && !d.parts[0].holds(v, needed) {
			broken |= d.bit
		}
	}
	return broken
}

// Guess restricts a search to the loops that satisfy all obligations in Satisfied and none in
// Unsatisfied.
type Guess struct{ Satisfied, Unsatisfied Obligations }

// Narrow helps to find an accepted sub-loop of l, which must not be accepted itself. It considers
// only sub-loops that agree with the guess g.
//
// If some values of l cannot occur in such a sub-loop, Narrow returns a function keep that is false
// for these values. The caller removes their states and searches the rest. Otherwise Narrow returns
// nil and one obligation, open. The caller must then search twice: with the guess that open is
// satisfied, and with the guess that it is not.
func (l *Loop) Narrow(g Guess) (keep func(Values) bool, open Obligations) {
	all := l.a.states[l.state].obligations
	possible := l.prune(all&^g.Unsatisfied, all, true)
	agrees := func(set Obligations) bool { return g.Satisfied&^set == 0 && l.suffice(set) }
	keep = func(v Values) bool {
		set := possible
		for d := range l.each(possible) {
			if d.op == always && !d.parts[0].holds(v, set) {
				set &^= d.bit
			}
		}
		return agrees(set)
	}
	if slices.ContainsFunc(l.values, func(v Values) bool { return !keep(v) }) {
		return keep, 0
	}
	// Some obligation []g is possible, but neither satisfied nor guessed, or else the loop would be
	// accepted. Prefer one that matters even if the others are not satisfied, since each needless
	// guess doubles the work.
	for d := range l.each(possible &^ l.Satisfied() &^ g.Satisfied) {
		if d.op != always {
			continue
		}
		open = d.bit
		possible = l.prune(possible&^d.bit, d.outer, true)
		if !agrees(possible) {
			break
		}
	}
	return nil, open
}
