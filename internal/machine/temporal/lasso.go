package temporal

import (
	"math/bits"
	"slices"
)

// Lasso is an infinite behaviour: the values of its predicates in each state. After the last state, it
// continues with the one at the index Loop.
type Lasso struct {
	States []Values
	Loop   int
}

// Violation returns the index of the last state in which a violation of the formula begins, or -1 if the
// behaviour satisfies the formula. It evaluates the formula directly, without running the monitor.
func (m *Monitor) Violation(b Lasso) int {
	beginsAt := m.evaluate(m.violation, b)
	if m.Initially {
		beginsAt = beginsAt[:1] // only the initial state counts
	}
	for i := len(beginsAt) - 1; i >= 0; i-- {
		if beginsAt[i] {
			return i
		}
	}
	return -1
}

// Refuted returns the number of states after which the formula is violated whatever follows, or -1 if that
// is never known.
//
// It runs the monitor, a nondeterministic automaton for the negated formula, on a finite behaviour. Each element of
// states has the truth values of the predicates in one state.
func (m *Monitor) Refuted(states []Values) int {
	current := uint32(0) // a bit for each state that the monitor may be in
	for i, v := range states {
		next := uint32(0)
		// A violation can begin in any state, unless the formula is only about the initial one.
		if i == 0 || !m.Initially {
			next = m.begin[v]
		}
		for rest := current; rest != 0; rest &= rest - 1 { // for each bit
			next |= m.next[bits.TrailingZeros32(rest)][v]
		}
		current = next
		// m.Lost is the state of the monitor in which the violation is certain, or -1 if it has no such state.
		if m.Lost >= 0 && current&(1<<m.Lost) != 0 {
			return i + 1
		}
	}
	return -1
}

// Satisfied returns for each state whether the behaviour satisfies the formula from there on.
func (m *Monitor) Satisfied(b Lasso) []bool { return m.evaluate(m.formula, b) }

// evaluate returns for each state of b whether the behaviour that begins in that state satisfies f.
func (m *Monitor) evaluate(f *Formula, b Lasso) []bool {
	is := make([]bool, len(b.States))
	switch f.op {
	case now, notNow: // a predicate of one state, or its negation
		negated := f.op == notNow
		for i := range is {
			holds := b.States[i].Has(m.predicateIndex[f.predicate]) // a state is the set of its true predicates
			is[i] = holds != negated
		}
	case and:
		x, y := m.evaluate(f.parts[0], b), m.evaluate(f.parts[1], b)
		for i := range is {
			is[i] = x[i] && y[i]
		}
	case or:
		x, y := m.evaluate(f.parts[0], b), m.evaluate(f.parts[1], b)
		for i := range is {
			is[i] = x[i] || y[i]
		}
	case always:
		// The part must be true in the state, in the later ones, and in the whole loop, which repeats after them.
		part := m.evaluate(f.parts[0], b)
		all := !slices.Contains(part[b.Loop:], false)
		for i := range slices.Backward(is) {
			all = all && part[i]
			is[i] = all
		}
	case eventually:
		// The part must be true in the state, in a later one, or somewhere in the loop.
		part := m.evaluate(f.parts[0], b)
		some := slices.Contains(part[b.Loop:], true)
		for i := range slices.Backward(is) {
			some = some || part[i]
			is[i] = some
		}
	}
	return is
}

// Needed explains a violation of the formula that begins in b.States[begin]. For each state of b, it returns the set of
// predicates on which the violation depends. The other predicates may change their values, and the violation remains.
func (m *Monitor) Needed(b Lasso, begin int) []Values {
	n := &needs{m: m, b: b, needed: make([]Values, len(b.States)), done: map[need]bool{}, truths: map[*Formula][]bool{}}
	n.add(m.violation, begin) // walks the negated formula and fills n.needed
	return n.needed
}

// needs is the state of a call of Needed.
type needs struct {
	m      *Monitor
	b      Lasso
	needed []Values            // the result: the needed predicates, by state
	done   map[need]bool       // what add has handled
	truths map[*Formula][]bool // results of evaluate
}

// evaluate returns for each state of the lasso n.b whether the behaviour from that state on satisfies f. It caches the
// result.
func (n *needs) evaluate(f *Formula) []bool {
	if n.truths[f] == nil {
		n.truths[f] = n.m.evaluate(f, n.b)
	}
	return n.truths[f]
}

// need is a formula that must be true from a state on.
type need struct {
	f     *Formula
	state int
}

// add marks in n.needed the predicates whose values make f true in the lasso n.b, from the state with the given index
// on. f must be true there. The marks show which values of a counterexample matter.
func (n *needs) add(f *Formula, state int) {
	if n.done[need{f, state}] {
		return
	}
	n.done[need{f, state}] = true
	// The states from now on begin at the index first. Inside the loop, the earlier states of the loop come again.
	first := min(state, n.b.Loop)
	if f.recurringPart() != nil {
		// f is []<>g, "always eventually g". One state of the loop with g makes it true, so look for g only there.
		eventuallyG := f.parts[0]
		f, first = eventuallyG, n.b.Loop
	}
	switch f.op {
	case now, notNow: // a predicate, or its negation
		n.needed[state] |= 1 << n.m.predicateIndex[f.predicate]
	case and:
		n.add(f.parts[0], state)
		n.add(f.parts[1], state)
	case or: // one true part is enough
		if n.evaluate(f.parts[0])[state] {
			n.add(f.parts[0], state)
		} else {
			n.add(f.parts[1], state)
		}
	case always:
		for i := first; i < len(n.b.States); i++ {
			n.add(f.parts[0], i)
		}
	case eventually:
		trueIn := n.evaluate(f.parts[0]) // by state
		for i := first; i < len(trueIn); i++ {
			if trueIn[i] {
				n.add(f.parts[0], i)
				return
			}
		}
	}
}
