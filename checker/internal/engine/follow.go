package engine

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"mc/internal/machine"
	"mc/internal/result"
)

// Behaviours are created after the search. A search does not store the parent of each
// state: that would take memory, and the first parent found depends on timing.
//
// Instead, it expands the levels again, from a finding back to the initial states, and marks
// the states on a shortest behaviour: the states that show the finding, and in each earlier
// level the states with a marked successor in the next one.

// Follow follows the marks from an initial state to a finding, always by the first label in order
// of declaration. So it returns the first of all shortest behaviours, for any number of workers. With
// an error, it returns the part that it has found.
//
// With symmetry the marked states are representatives, while the behaviour has the successors
// themselves. So members keep their names.
func (e *Expander) Follow(f *Discovery, marked func(level int, state []byte) bool) (*machine.Behaviour, error) {
	b := &machine.Behaviour{Loop: -1}
	e.Clear()
	for _, state := range e.plan.Machine.Init {
		e.Batch.Append(state)
	}
	for level := 0; ; level++ {
		stored, i := e.Representatives(), 0
		for i < stored.Len() && !marked(level, stored.State(i)) {
			i++
		}
		if i == stored.Len() {
			return b, fmt.Errorf("step %d is missing", level)
		}
		b.States = append(b.States, slices.Clone(e.Batch.State(i)))
		if level > 0 {
			b.Labels = append(b.Labels, e.Batch.Labels[i])
		}
		if level == f.Level {
			return b, e.complete(f, b, stored.State(i))
		}
		e.Successors(b.States[level])
	}
}

// complete checks that a behaviour leads to a finding, and adds the last step or the fault. The
// search knows its last state as stored.
func (e *Expander) complete(f *Discovery, b *machine.Behaviour, stored []byte) error {
	switch last := b.States[f.Level]; {
	case bytes.Equal(stored, f.State):
		b.Fault = f.Fault
	case !e.Exhibits(f, last):
		return errors.New("the last state does not show it")
	case f.SpecFault:
		b.Fault = e.faultAt(last)
	case f.Steps > f.Level:
		i := e.stepTo(f.Goal, last)
		if i < 0 {
			return errors.New("the last step is missing")
		}
		b.Labels, b.States = append(b.Labels, e.Batch.Labels[i]), append(b.States, slices.Clone(e.Batch.State(i)))
	}
	return e.plan.Machine.Replay(b)
}

// Successors replaces the batch by the successors of a state, and returns it. There are none if the
// state is outside the bound or the spec fails.
func (e *Expander) Successors(state []byte) *machine.Batch {
	_, _ = e.Evaluator.Successors(state, e.Batch)
	return e.Batch
}

// Representatives returns the states of the batch as the search stores them.
func (e *Expander) Representatives() *machine.Batch {
	if !e.plan.Symmetry {
		return e.Batch
	}
	e.renamed.Truncate(0)
	for i := range e.Batch.Len() {
		e.renamed.Append(e.Batch.State(i))
		_ = e.Canonizer.Canonize(e.renamed.State(i)) // the search has recorded faults
	}
	return e.renamed
}

// Exhibits reports whether a state in the level of a finding shows it. It changes the batch.
func (e *Expander) Exhibits(f *Discovery, state []byte) bool {
	switch {
	case bytes.Equal(state, f.State):
		return true
	case f.Fault != nil && (f.Fault.Kind == machine.Endless || f.Fault.Kind == machine.Exits):
		return false // the call may not return in this state either
	case f.SpecFault:
		return e.faultAt(state) != nil
	case f.Steps > f.Level:
		return e.stepTo(f.Goal, state) >= 0
	}
	shown, _ := e.Evaluator.Reaches(f.Goal, nil, state)
	return shown
}

// stepTo replaces the batch by the successors of a state. It returns the position of the first one
// whose step shows the goal, or -1.
func (e *Expander) stepTo(goal machine.Goal, state []byte) int {
	for i := range e.Successors(state).Len() {
		if shown, _ := e.Evaluator.Reaches(goal, state, e.Batch.State(i)); shown {
			return i
		}
	}
	return -1
}

// faultAt returns the fault shown by judging or expanding a state.
func (e *Expander) faultAt(state []byte) *machine.Fault {
	if fault := e.Evaluator.Fault(state); fault != nil || !e.plan.Symmetry {
		return fault
	}
	for i := range e.Successors(state).Len() {
		if fault := e.Canonizer.Canonize(e.Batch.State(i)); fault != nil {
			return fault
		}
	}
	return nil
}

// FaultWithoutPath returns the behaviour for a fault to which no way is known: only an initial state.
func FaultWithoutPath(m *machine.Machine, fault *machine.Fault) *machine.Behaviour {
	return &machine.Behaviour{States: m.Init[:1], Loop: -1, Fault: fault}
}

// ReplayError returns the error for a counterexample that cannot be replayed.
func ReplayError(why error) error {
	return fmt.Errorf("cannot replay the counterexample: %w; this is an error in mc, or the spec has variables outside its state", why)
}

// EndWithFault marks a run as ended by a call of the spec's code that did not return.
func EndWithFault(r *result.Run, fault *machine.Fault) {
	r.Incomplete, r.NeverTaken = SpecAtFault, nil
	if fault.Kind == machine.Endless {
		r.Incomplete = StepDoesNotReturn
	}
	if r.Fault == nil {
		r.Fault = FaultWithoutPath(r.Machine, fault)
	}
}
