// Package obstacle explains why an instance of an action is not enabled in a state.
package obstacle

import (
	"slices"

	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/machine/supervise"
)

// Finder finds the fields that keep the guard of an instance false in a state.
//
// It compares the state with others in which the guard is true: those given to NewFinder, some near the state, and some
// near the initial states. Of the fields that differ, it sets as many as possible to their values in the state, as long
// as the guard stays true. The remaining ones are the obstacle, and the result is the smallest for any of the other
// states. It has no fields if the guard is true in none of them.
type Finder struct {
	m      *machine.Machine
	eval   *machine.Worker
	state  []byte
	parts  []machine.Part
	others [][]byte // states to compare with
}

// Obstacle describes why an instance is not enabled.
type Obstacle struct {
	Reason string // as in [machine.Blocker]
	Fields []int  // the fields of the state that would have to change; never Hidden
	Enough []byte // a state in which Fields have the values that they need, or nil if none was found
}

// Values returns the fields that keep the instance disabled in state. Each has its present value, and the value that it
// would need. Values returns nil if no such values were found.
func (o *Obstacle) Values(m *machine.Machine, state []byte) (values []describe.Needed) {
	if o.Enough == nil {
		return nil
	}
	present, needed := describe.Fields(m, state), describe.Fields(m, o.Enough)
	for _, f := range o.Fields {
		values = append(values, describe.Needed{Name: present[f].Name, Is: present[f].Value, Would: needed[f].Value})
	}
	return values
}

const (
	nearbyStates = 2000 // maximum number of states near each start
	mostCompared = 8    // maximum number of states to compare with
)

// NewFinder returns a Finder for a state. It finds the nearby states by short searches.
func NewFinder(m *machine.Machine, state []byte, others [][]byte) *Finder {
	o := &Finder{m: m, eval: m.NewWorker(), state: state, parts: m.Parts(), others: others}
	var nearby [][]byte
	if o.run(func(clone Finder) { nearby = clone.nearby() }) {
		o.others = nearby // includes the given others
	}
	return o
}

// run calls search with a copy of o, and returns false if a function of the spec hangs in it. The abandoned search then
// still uses the copy and its worker, so o gets a new worker.
func (o *Finder) run(search func(Finder)) bool {
	c := *o
	fault := supervise.Run(o.m, []*machine.Worker{c.eval}, supervise.ExplainTimeout, func() { search(c) })
	if fault == nil {
		return true
	}
	o.eval = o.m.NewWorker()
	return false
}

// nearby returns states to compare with o.state, each once: those in o.others, and those that short breadth-first
// searches reach from o.state and from the initial states.
func (o *Finder) nearby() (all [][]byte) {
	known := o.m.NewTree(o.others...)
	for _, from := range [][][]byte{{o.state}, o.m.Init} {
		near := o.m.NewTree(from...)
		for range o.eval.Search(near) { // it adds the successors to near
			if near.Len() >= nearbyStates {
				break
			}
		}
		for i := range near.Len() {
			known.Add(near.State(i), 0, -1) // the tree only serves to remove duplicates
		}
	}
	for i := range known.Len() {
		all = append(all, known.State(i))
	}
	return all
}

// Of returns why an instance of an action is not enabled.
// It returns nil if the instance is enabled, and the fault if evaluating it fails.
func (o *Finder) Of(l machine.Label) (*Obstacle, *machine.Fault) {
	_, blocked, fault := o.eval.Step(o.state, l)
	if blocked == nil || fault != nil {
		return nil, fault
	}
	var found *Obstacle
	// In made-up states, the spec's code may hang.
	if !o.run(func(o Finder) { found = o.find(l, blocked) }) {
		return &Obstacle{Reason: blocked.Reason}, nil
	}
	return found, nil
}

// find returns the smallest obstacle for a blocked instance. It tries the first few other states that enable it.
func (o *Finder) find(l machine.Label, blocked *machine.Blocker) *Obstacle {
	found := &Obstacle{Reason: blocked.Reason}
	tried := 0
	for _, s := range o.others {
		if tried == mostCompared {
			break
		}
		if !o.passes(s, l) {
			continue
		}
		tried++
		fields, enough := o.minimize(s, l)
		if enough != nil && (found.Enough == nil || len(fields) < len(found.Fields)) {
			found.Fields, found.Enough = fields, enough
		}
	}
	return found
}

// passes reports whether the instance that has the label l in o.state is enabled in s.
func (o *Finder) passes(s []byte, l machine.Label) bool {
	l, exists := o.m.Label(s, o.m.Move(o.state, l)) // the same move can have another label in s
	if !exists {
		return false // the move acts on an element of a collection, and s lacks that element
	}
	_, blocked, fault := o.eval.Step(s, l)
	return blocked == nil && fault == nil // Step does not report whether the guard or the effect has caused a fault
}

// minimize finds the fields of o.state that have to change to enable the instance l, which s enables.
//
// It resets as many parts of s as possible to their values in o.state, while the guard still passes. It returns the
// fields that still differ, and the resulting state. Both are nil if a hidden part must differ.
func (o *Finder) minimize(s []byte, l machine.Label) (fields []int, enough []byte) {
	trial := slices.Clone(s)
	for i := range o.parts {
		p := &o.parts[i]
		if p.Equal(trial, o.state) {
			continue
		}
		p.Copy(trial, o.state)
		if o.passes(trial, l) {
			continue
		}
		p.Copy(trial, s)
		if p.Field == machine.Hidden { // traces do not show it, so it cannot serve as an explanation
			return nil, nil
		}
		fields = append(fields, p.Field)
	}
	return fields, trial
}
