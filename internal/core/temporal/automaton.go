package temporal

import "reflect"

// Automaton is a deterministic automaton that tracks the violations of a formula, separately for
// each case. It creates its states lazily, and is not safe for concurrent use.
//
// A state of the automaton is what the rest of the behaviour must still satisfy to violate the
// formula: obligations combined with "and" and "or". Whether a loop is accepted depends only on
// that state and on the set of values in the loop (see [Loop]). So []<>g and <>[]g add no states.
// Formulas have no next operator, so reading the same values twice in a row is the same as reading
// them once.
//
// The construction follows Křetínský and Esparza, "Deterministic Automata for the (F,G)-fragment of
// LTL", 2012.
type Automaton struct {
	m       *Monitor
	states  []decision
	stateOf map[decision]State
	alone   []State // by the id of an obligation: the state in which only that remains
	cache   []cached
	misses  int // since the cache has grown
}

// State is a state of an [Automaton].
type State uint32

const (
	// GoodPrefix is the state in which no violation is possible any more.
	GoodPrefix State = iota
	// BadPrefix is the state in which the formula is violated whatever follows.
	BadPrefix
)

// decision represents an automaton state as a node of a reduced ordered binary decision diagram
// (Bryant, 1986), so that equivalent combinations of obligations are the same state. The node
// stands for the formula
//
//	without \/ (obligation /\ with)
//
// Invariants: without implies with, and both contain only decisions on obligations of lower rank.
type decision struct {
	obligation    *term
	without, with State
	predicates    Values      // the predicates that occur in its obligations
	obligations   Obligations // its obligations, including nested ones
}

// rank returns the position of an obligation in the variable order of the decision diagram.
//
// A diagram is small if related obligations are close together, such as an assumption and a goal
// about the same process. Specs build such formulas in loops over the processes, which put both
// obligations at about the same depth. So obligations are ordered by depth. The process that a loop
// adds last comes at the top of the diagram, where adding it is cheapest.
func (t *term) rank() int64 { return int64(t.id) - int64(t.depth)<<32 }

// cached is an entry in the operation cache. It holds a result of combine or, if op is now, a
// result of Next.
type cached struct {
	op     operator
	s      State
	other  uint64
	result State
}

// The cache is direct-mapped, and grows with its use. It halves the time for large formulas.
const leastCache, mostCache = 1 << 4, 1 << 18

// NewAutomaton returns an automaton for the violations of m, which reads behaviours from their
// initial state.
func (m *Monitor) NewAutomaton() *Automaton {
	return &Automaton{
		m: m, states: []decision{GoodPrefix: {}, BadPrefix: {}}, stateOf: map[decision]State{},
		alone: make([]State, m.obligations), cache: make([]cached, leastCache),
	}
}

// Bytes estimates the memory of a.
func (a *Automaton) Bytes() int64 {
	const copies = 6 // in the slice and the map, which both grow by doubling, and as garbage
	stateBytes := int64(len(a.states)) * int64(reflect.TypeFor[decision]().Size())
	cacheBytes := int64(len(a.cache)) * int64(reflect.TypeFor[cached]().Size())
	return copies*stateBytes + cacheBytes
}

// Begin returns, for each case, the automaton state after reading an initial state with the values
// v.
func (a *Automaton) Begin(v Values) (all []State) {
	for _, c := range a.m.cases {
		all = append(all, a.after(c, v))
	}
	return all
}

// Next returns the state that follows s if the next state of the behaviour has the values v.
func (a *Automaton) Next(s State, v Values) State {
	if s == GoodPrefix || s == BadPrefix {
		return s
	}
	d := a.states[s]
	key := cached{op: now, s: s, other: uint64(v & d.predicates)}
	if a.recall(&key) {
		return key.result
	}
	with := a.combine(and, a.after(d.obligation, v), a.Next(d.with, v))
	return a.remember(key, a.combine(or, a.Next(d.without, v), with))
}

// Or returns the disjunction of s and t: a behaviour completes a violation from the result if it
// does so from s or from t. Both must be states of the same case.
func (a *Automaton) Or(s, t State) State { return a.combine(or, s, t) }

// Suffice reports whether the formula is violated if the automaton is in state s and the rest of
// the behaviour satisfies the given obligations.
func (a *Automaton) Suffice(s State, satisfied Obligations) bool {
	for s != GoodPrefix && s != BadPrefix {
		d := &a.states[s]
		s = d.without
		if satisfied&d.obligation.bit != 0 {
			s = d.with
		}
	}
	return s == BadPrefix
}

// Before evaluates obligations backwards by one step. Given the values v of a state, and the
// obligations later that hold from its successor on, it returns the obligations that hold from the
// state itself on. s only selects the case, and must be neither GoodPrefix nor BadPrefix.
func (a *Automaton) Before(s State, v Values, later Obligations) (satisfied Obligations) {
	for _, d := range a.obligationsOfCase(s) {
		if a.Suffice(a.after(d, v), later) {
			satisfied |= d.bit
		}
	}
	return satisfied
}

// obligationsOfCase returns all obligations of the case that s belongs to, indexed by number. It
// returns nil for GoodPrefix and BadPrefix.
func (a *Automaton) obligationsOfCase(s State) []*term {
	if d := a.states[s].obligation; d != nil {
		return *d.siblings
	}
	return nil
}

// after returns what the rest of a behaviour must satisfy for t to hold, if its first state has the
// values v.
func (a *Automaton) after(t *term, v Values) State {
	switch {
	case t.obligations == 0 && t.holds(v, 0):
		return BadPrefix
	case t.obligations == 0:
		return GoodPrefix
	case t.op == and, t.op == or:
		return a.combine(t.op, a.after(t.parts[0], v), a.after(t.parts[1], v))
	}
	later := &a.alone[t.id]
	if *later == GoodPrefix {
		*later = a.decide(t, GoodPrefix, BadPrefix)
	}
	switch {
	case t.double: // no finite number of states matters
		return *later
	case t.op == always:
		return a.combine(and, a.after(t.parts[0], v), *later)
	}
	return a.combine(or, a.after(t.parts[0], v), *later)
}

// combine returns "s and t" or "s or t".
func (a *Automaton) combine(op operator, s, t State) State {
	s, t = min(s, t), max(s, t)
	switch {
	case s == t, s == GoodPrefix && op == or, s == BadPrefix && op == and:
		return t
	case s == GoodPrefix, s == BadPrefix:
		return s
	}
	key := cached{op: op, s: s, other: uint64(t)}
	if a.recall(&key) {
		return key.result
	}
	x, y := a.states[s], a.states[t]
	switch {
	case x.obligation.rank() < y.obligation.rank():
		x = decision{obligation: y.obligation, without: s, with: s}
	case x.obligation.rank() > y.obligation.rank():
		y = decision{without: t, with: t}
	}
	without := a.combine(op, x.without, y.without)
	with := a.combine(op, x.with, y.with)
	return a.remember(key, a.decide(x.obligation, without, with))
}

// decide returns the state for the [decision] with the given fields, and creates it if it is new.
func (a *Automaton) decide(obligation *term, without, with State) State {
	if without == with {
		return with
	}
	x, y := &a.states[without], &a.states[with]
	d := decision{obligation, without, with, obligation.predicates | x.predicates | y.predicates,
		obligation.obligations | x.obligations | y.obligations}
	s, known := a.stateOf[d]
	if !known {
		s = State(len(a.states))
		a.states = append(a.states, d)
		a.stateOf[d] = s
	}
	return s
}

func (a *Automaton) slot(key *cached) *cached {
	const golden = 0x9e3779b97f4a7c15
	h := (uint64(key.s)<<2|uint64(key.op))*golden ^ key.other
	h = (h ^ h>>32) * golden
	return &a.cache[h>>40&uint64(len(a.cache)-1)]
}

// recall looks key up in the cache. If it is there, recall sets key.result and returns true.
func (a *Automaton) recall(key *cached) bool {
	c := a.slot(key)
	key.result = c.result
	return *c == *key
}

// remember adds a result to the cache, and returns it.
func (a *Automaton) remember(key cached, result State) State {
	a.misses++
	if a.misses > len(a.cache) && len(a.cache) < mostCache {
		a.cache = make([]cached, 4*len(a.cache))
		a.misses = 0
	}
	key.result = result
	*a.slot(&key) = key
	return result
}
