// Package temporal finds the behaviours that violate a temporal formula.
//
// A formula is true or false of an infinite behaviour. It consists of predicates of single states and
// the operators of TLA+. A [Monitor] reads the states of a behaviour one after the other and recognizes
// whether the behaviour violates the formula. Most monitors are simple, and need no memory. The others are split into
// cases, the disjuncts of a violation, and follow them with an [Automaton].
package temporal

import "mc/internal/machine/memory"

// Formula is a temporal formula in which only predicates are negated.
type Formula struct {
	op        operator
	predicate *func(s memory.StatePtr) bool // the predicate of now and notNow
	parts     []*Formula
	depth     int // of a predicate in the negation that a monitor makes for itself: the number of operators around it
}

type operator uint8

const (
	now operator = iota
	notNow
	and
	or
	always
	eventually
)

// dual contains the operators that replace each other in the negation of a formula.
var dual = [...]operator{now: notNow, notNow: now, and: or, or: and, always: eventually, eventually: always}

// Now returns the formula that p is true in the first state. Formulas made by different calls of Now
// have different predicates, even if p is the same.
func Now(p func(s memory.StatePtr) bool) *Formula { return &Formula{op: now, predicate: &p} }

// Not returns the negation of f.
func (f *Formula) Not() *Formula {
	n := &Formula{op: dual[f.op], predicate: f.predicate}
	for _, part := range f.parts {
		n.parts = append(n.parts, part.Not())
	}
	return n
}

// And returns the formula that f and g are true.
func (f *Formula) And(g *Formula) *Formula { return &Formula{op: and, parts: []*Formula{f, g}} }

// Or returns the formula that f or g is true.
func (f *Formula) Or(g *Formula) *Formula { return &Formula{op: or, parts: []*Formula{f, g}} }

// Always returns the formula that f is true from each state on. It is TLA+'s []f.
func (f *Formula) Always() *Formula { return &Formula{op: always, parts: []*Formula{f}} }

// Eventually returns the formula that f is true from some state on. It is TLA+'s <>f.
func (f *Formula) Eventually() *Formula { return &Formula{op: eventually, parts: []*Formula{f}} }

// setDepth sets the depths of the predicates in f, which must share no part.
func (f *Formula) setDepth(depth int) {
	f.depth = depth
	for _, part := range f.parts {
		part.setDepth(depth + 1)
	}
}

// temporal reports whether f depends on more than the first state.
func (f *Formula) temporal() bool {
	for _, part := range f.parts {
		if part.temporal() {
			return true
		}
	}
	return f.op == always || f.op == eventually
}

// ignoresPrefix reports whether the truth of f stays the same if any finite prefix of the behaviour is cut off.
// That is so for []<>g and <>[]g, and for formulas that are built from these.
func (f *Formula) ignoresPrefix() bool {
	switch f.op {
	case now, notNow:
		return false
	case always:
		return f.parts[0].op == eventually || f.parts[0].ignoresPrefix()
	case eventually:
		return f.parts[0].op == always || f.parts[0].ignoresPrefix()
	default: // and, or
		return f.parts[0].ignoresPrefix() && f.parts[1].ignoresPrefix()
	}
}
