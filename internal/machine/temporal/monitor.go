package temporal

import (
	"errors"
	"fmt"
	"iter"
	"math/bits"
	"slices"
	"unsafe"
)

// Values has a bit for each predicate of a formula. It is set if the predicate is true.
type Values uint8

// Has reports whether the predicate with the given index is true.
func (v Values) Has(predicate int) bool { return v>>predicate&1 != 0 }

// Limits of a formula.
const (
	maxPredicates = 8
	maxDuties     = 32 // operators [] and <> in the negation
	maxStates     = 30
)

// Monitor recognizes the behaviours that violate a formula.
//
// A violation begins in some state of the behaviour. After each state, the monitor has a set of duties:
// formulas that the rest of the behaviour must satisfy. There can be several such sets, because <>g allows
// to satisfy g now or later. The behaviour violates the formula if the monitor can continue forever and
// keeps each promise again and again. There is a promise for each duty of the form <>g or []<>g.
//
// This is the translation to alternating automata by Gastin and Oddoux ("Fast LTL to Büchi Automata
// Translation", 2001). Formulas without a next operator do not change if a behaviour stays in a state for
// some time. So a monitor that has reached a set of duties in a state can keep it as long as the state
// remains the same.
type Monitor struct {
	Predicates []func(s unsafe.Pointer) bool
	Initially  bool // whether a violation begins in the initial state, and not in any
	Promises   int  // number of promises
	// Lost is the state of the monitor without duties, or -1. When it is reached, the formula is violated
	// whatever follows.
	Lost int

	formula        *Formula
	violation      *Formula // true of the behaviour from the state where the violation begins
	predicateIndex map[*func(s unsafe.Pointer) bool]int
	premise        []bool     // by values: see Premise
	begin          []uint32   // by values: the states of the monitor in which it can begin
	next           [][]uint32 // by state of the monitor and values of the next state: the next states
	broken         [][]uint32 // by state of the monitor and values: the promises that are not kept here
}

var errTooComplicated = errors.New("the formula is too complicated; split it into several properties")

// NewMonitor returns a monitor for f. It returns an error if f has more than 8 predicates, or the monitor
// would have more than 30 states.
//
// The monitor is an automaton that accepts the behaviours that violate f. Each of its states is a set of duties:
// formulas that the rest of the behaviour must satisfy for a violation.
func NewMonitor(f *Formula) (*Monitor, error) {
	m := &Monitor{formula: f, violation: f.Not(), predicateIndex: map[*func(unsafe.Pointer) bool]int{}}
	// Decide in which states of a behaviour a violation can begin.
	switch {
	case m.violation.op == eventually: // f is "always g", so look for "not g", beginning in any state
		m.violation = m.violation.parts[0]
	case m.violation.ignoresPrefix(): // as in "always eventually g", any beginning gives the same result
	default:
		m.Initially = true // only in the initial state
	}
	c := &compiler{m: m, dutyByText: map[string]int{}, dutyOf: map[*Formula]int{}}
	c.register(m.violation) // collects the predicates and the duties
	if n := len(m.Predicates); n > maxPredicates {
		return nil, fmt.Errorf("the formula has %d predicates, more than %d; "+
			"split it into several properties, or use the result of Now again", n, maxPredicates)
	}
	if len(c.duties) > maxDuties {
		return nil, errTooComplicated
	}
	c.addBeginnings()
	// c.known has the states of the monitor found so far. Expanding one adds its transitions, and may find more.
	for i := 0; i < len(c.known) && len(c.known) <= maxStates; i++ {
		c.expand(c.known[i])
	}
	// In the state without duties, f is violated whatever follows. Lost is -1 if there is no such state.
	const noDuties duties = 0
	m.Lost = slices.Index(c.known, noDuties)
	if len(c.known) > maxStates {
		return nil, errTooComplicated
	}
	return m, nil
}

// addBeginnings computes the states in which the monitor can begin, for each combination of truth values of the
// predicates. It also records whether the premise of the formula holds there, such as p in "p leads to q".
func (c *compiler) addBeginnings() {
	m := c.m
	for v := range m.allValues() {
		m.premise = append(m.premise, c.premisesHold(m.violation, v))
		// A violation that begins with these values leaves one of these sets of duties for the rest of the behaviour.
		alternatives := c.satisfy(m.violation, v)
		m.begin = append(m.begin, c.states(alternatives))
	}
}

// allValues yields all values that the predicates can have.
func (m *Monitor) allValues() iter.Seq[Values] {
	return func(yield func(Values) bool) {
		for v := range 1 << len(m.Predicates) {
			if !yield(Values(v)) {
				return
			}
		}
	}
}

// States returns the number of states of the monitor.
func (m *Monitor) States() int { return len(m.next) }

// Premise reports whether a state with the given values satisfies the condition under which the formula says
// something about later states: p for p => <>q. It returns true if there is no such condition.
func (m *Monitor) Premise(first Values) bool { return m.premise[first] }

// Begin returns the set of states in which the monitor can begin.
func (m *Monitor) Begin(first Values) uint32 { return m.begin[first] }

// Next returns the set of states that can follow a state of the monitor.
func (m *Monitor) Next(state int, next Values) uint32 { return m.next[state][next] }

// Broken returns the set of promises that are not kept in a state with the given values.
func (m *Monitor) Broken(state int, at Values) uint32 { return m.broken[state][at] }

// compiler creates the states of a monitor.
type compiler struct {
	m          *Monitor
	duties     []*Formula       // the parts of the form []g or <>g, which may remain to be satisfied later
	dutyOf     map[*Formula]int // index in duties
	dutyByText map[string]int   // index in duties, by the text that register returns
	promise    []int            // by duty: the index of its promise, or noPromise
	known      []duties         // the states of the monitor
}

// noPromise is the promise of a duty []g, which demands nothing again and again.
const noPromise = -1

// duties is a set of formulas, by their indices in compiler.duties.
type duties uint32

// register walks the formula f, and gives a number to each of its predicates and duties. A duty is a part of the form
// "always g" or "eventually g", which one state may leave for later states to satisfy.
//
// It returns a text that is the same for equal formulas, so that a duty that occurs twice gets only one number.
func (c *compiler) register(f *Formula) string {
	if f.predicate != nil { // a predicate or its negation
		return fmt.Sprint(f.op, c.registerPredicate(f.predicate))
	}
	text, parts := fmt.Sprint(f.op, "("), f.parts
	// "Always eventually g" counts as one operator, so that its inner "eventually g" is no duty of its own.
	if g := f.recurringPart(); g != nil {
		text, parts = "recurs(", []*Formula{g}
	}
	for _, part := range parts {
		text += c.register(part) + ","
	}
	text += ")"
	if f.op == always || f.op == eventually {
		c.dutyOf[f] = c.registerDuty(f, text)
	}
	return text
}

// registerPredicate returns the index of a predicate in the monitor. It adds the predicate if it is new.
func (c *compiler) registerPredicate(predicate *func(unsafe.Pointer) bool) int {
	i, known := c.m.predicateIndex[predicate]
	if !known {
		i = len(c.m.Predicates)
		c.m.predicateIndex[predicate] = i
		c.m.Predicates = append(c.m.Predicates, *predicate)
	}
	return i
}

// registerDuty returns the index in c.duties of f, a formula "always g" or "eventually g". It adds f unless an equal
// formula, one with the same text, is there already.
func (c *compiler) registerDuty(f *Formula, text string) int {
	if i, known := c.dutyByText[text]; known {
		return i
	}
	// "Eventually g" and "always eventually g" wait for g, and must not wait forever. Each such duty gets a number, its
	// promise, by which the monitor reports that it is still waiting.
	promise := noPromise
	if f.op == eventually || f.recurringPart() != nil {
		promise = c.m.Promises
		c.m.Promises++
	}
	i := len(c.duties)
	c.dutyByText[text] = i
	c.duties, c.promise = append(c.duties, f), append(c.promise, promise)
	return i
}

// satisfy returns the smallest sets of duties with which a behaviour satisfies f after a state with the
// given values. It returns none if f is false then.
//
// A duty is a formula []g or <>g that the rest of the behaviour must satisfy. The sets are alternatives: it is enough
// to fulfil all duties of one set.
func (c *compiler) satisfy(f *Formula, at Values) []duties {
	switch f.op {
	case now, notNow:
		if c.holds(f, at) {
			return []duties{0} // the empty set: nothing is left to do
		}
		return nil
	case and:
		return both(c.satisfy(f.parts[0], at), c.satisfy(f.parts[1], at))
	case or:
		return smallest(append(c.satisfy(f.parts[0], at), c.satisfy(f.parts[1], at)...))
	}
	// What remains is []g or <>g, which can itself be left as a duty for later.
	later := []duties{1 << c.dutyOf[f]}
	// One state never decides []<>g. The monitor checks separately that g is true again and again.
	if f.recurringPart() != nil {
		return later
	}
	if f.op == always { // []g is g now and []g later
		return both(c.satisfy(f.parts[0], at), later)
	}
	// <>g is g now or <>g later.
	return smallest(append(c.satisfy(f.parts[0], at), later...))
}

// holds evaluates a formula without temporal operators in one state. at has the values of the predicates there.
func (c *compiler) holds(f *Formula, at Values) bool {
	switch f.op {
	case and:
		return c.holds(f.parts[0], at) && c.holds(f.parts[1], at)
	case or:
		return c.holds(f.parts[0], at) || c.holds(f.parts[1], at)
	}
	value := at.Has(c.m.predicateIndex[f.predicate])
	if f.op == now { // the predicate itself
		return value
	}
	return !value // notNow, its negation
}

// premisesHold reports whether the premises of f hold in a state with the given values. A premise is a condition on the
// first state that is joined by "and" to a temporal formula. For example, the violation of "p leads to q" is
// p /\ []~q, and its premise is p. A property whose premise never holds is vacuous.
func (c *compiler) premisesHold(f *Formula, at Values) bool {
	switch f.op {
	case and:
		left, right := f.parts[0], f.parts[1]
		leftIsPremise := !left.temporal() && right.temporal()
		rightIsPremise := !right.temporal() && left.temporal()
		if leftIsPremise && !c.holds(left, at) || rightIsPremise && !c.holds(right, at) {
			return false
		}
		return c.premisesHold(left, at) && c.premisesHold(right, at)
	case or:
		return c.premisesHold(f.parts[0], at) || c.premisesHold(f.parts[1], at)
	}
	return true // f has no premise
}

// both returns the ways to satisfy two formulas together. a and b list the alternatives for each formula, and an
// alternative is a set of duties: formulas that the rest of the behaviour must satisfy. The result has the union of
// each pair, except those that contain another union.
func both(a, b []duties) (all []duties) {
	for _, x := range a {
		for _, y := range b {
			all = append(all, x|y)
		}
	}
	return smallest(all)
}

// smallest returns the alternatives in all that contain no other one. Each is a bit set of duties: formulas that the
// rest of a behaviour must satisfy. A behaviour that satisfies a set also satisfies its subsets, so a superset is a
// redundant alternative.
func smallest(all []duties) (kept []duties) {
	slices.Sort(all)
	all = slices.Compact(all)
	for _, x := range all {
		if !slices.ContainsFunc(all, func(y duties) bool { return y != x && y&^x == 0 }) { // y is a proper subset of x
			kept = append(kept, x)
		}
	}
	return kept
}

// states returns the states of the monitor for the given sets of duties, as a bit set. A duty is a subformula that a
// behaviour has yet to satisfy. Each distinct set of duties is one state, whose number is its index in c.known. A new
// set is appended there.
func (c *compiler) states(sets []duties) (states uint32) {
	for _, s := range sets {
		i := slices.Index(c.known, s)
		if i < 0 {
			i = len(c.known)
			c.known = append(c.known, s)
		}
		states |= 1 << i
	}
	return states
}

// expand adds the transitions from one state to the monitor, a Büchi automaton. There is one transition for each
// combination of values of the predicates. c.m.next gets its successor states, and c.m.broken gets the acceptance
// conditions that it does not meet. Both are bit sets.
func (c *compiler) expand(state duties) {
	var next, broken []uint32
	for v := range c.m.allValues() {
		successors, unmet := c.transition(state, v)
		next = append(next, c.states(successors))
		broken = append(broken, unmet)
	}
	c.m.next, c.m.broken = append(c.m.next, next), append(c.m.broken, broken)
}

// transition returns the states that can follow a state of the monitor if the predicates have the values v. It also
// returns a bit for each promise that this transition does not keep.
//
// A state is a set of duties: formulas that the rest of the behaviour must satisfy. A monitor could put off the g of a
// duty <>g or []<>g forever. So such a duty has a promise (a Büchi acceptance condition), and the monitor accepts only
// behaviours that keep each promise infinitely often.
func (c *compiler) transition(state duties, v Values) (successors []duties, unkept uint32) {
	successors = []duties{0}                         // one successor, without duties so far
	for rest := state; rest != 0; rest &= rest - 1 { // for each duty
		i := bits.TrailingZeros32(uint32(rest))
		duty := c.duties[i]
		ways := c.satisfy(duty, v)          // each way to satisfy the duty now leaves a set of duties for later
		successors = both(successors, ways) // each successor so far, with the duties of each way added
		if c.promise[i] == noPromise {
			continue
		}
		// The duty []<>g keeps its promise where g is true. The duty <>g keeps it only by no longer being in the state.
		g := duty.recurringPart() // nil unless duty is []<>g
		kept := g != nil && len(c.satisfy(g, v)) > 0
		if !kept {
			unkept |= 1 << c.promise[i]
		}
	}
	return successors, unkept
}
