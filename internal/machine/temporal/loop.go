package temporal

import (
	"iter"
	"math/bits"
	"slices"
)

// Loop is the end of a behaviour, which repeats a set of values forever. From there on, each obligation is either satisfied
// from all states or from none: []g and <>[]g if g is true for all of the values, <>g and []<>g if it is for one.
//
// So a loop that is not accepted may have a part that is, because it satisfies more obligations []g. [Loop.Narrow] looks for
// it, as in Baier and others, "Generic Emptiness Check for Fun and Profit", 2019.
type Loop struct {
	a           *Automaton
	state       State
	values      []Values
	obligations []*term // those of the case, by number
}

// Loop returns the loop with the given values, which it does not copy. s is the state of a at its beginning, or the
// [Automaton.Or] of those at several places in it.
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

// prune returns set without the obligations among doubtful that the loop does not satisfy, given only the other obligations in
// set. If inPart is true, it keeps those that a part of the loop might satisfy.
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

// Needed returns obligations that an accepted loop satisfies, and that suffice. It leaves out the promises that it can. Each
// part of the loop that keeps the others somewhere satisfies these obligations too.
func (l *Loop) Needed() Obligations {
	needed := l.Satisfied()
	for d := range l.each(needed) {
		if fewer := l.prune(needed&^d.bit, d.outer, false); d.op == eventually && l.suffice(fewer) {
			needed = fewer
		}
	}
	return needed
}

// Broken returns the promises among the result of [Loop.Needed] that a state of that loop with the values v does not
// keep. s only selects the case.
func (a *Automaton) Broken(s State, needed Obligations, v Values) (broken Obligations) {
	for _, d := range a.obligationsOfCase(s) {
		if needed&d.bit != 0 && !d.parts[0].holds(v, needed) {
			broken |= d.bit
		}
	}
	return broken
}

// Guess restricts a search to the loops that satisfy some obligations, and do not satisfy others.
type Guess struct{ Satisfied, Unsatisfied Obligations }

// Narrow is for a loop that is not accepted, and looks for an accepted part that agrees with the guess. It returns a
// function that reports whether such a part might have given values. If that is true of all values in the loop, it
// returns nil and an obligation instead, and the caller must try both guesses about that obligation.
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
	// Some obligation []g is possible, but neither satisfied nor guessed, or else the loop would be accepted. Prefer one that
	// matters even if the others are not satisfied, since each needless guess doubles the work.
	for d := range l.each(possible &^ l.Satisfied() &^ g.Satisfied) {
		if d.op != always {
			continue
		}
		open, possible = d.bit, l.prune(possible&^d.bit, d.outer, true)
		if !agrees(possible) {
			break
		}
	}
	return nil, open
}
