package engine

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"mc/internal/machine"
	"mc/model/result"
)

// Behaviours are rebuilt after the search. A search does not store the parent of each
// state: that would take memory, and the first parent found depends on timing.
//
// Instead, it expands the levels again, from a discovery back to the initial states, and marks
// the states on a shortest behaviour: the states that exhibit the discovery, and in each earlier
// level the states with a marked successor in the next one.

// Follow returns a shortest behaviour from an initial state to the discovery d, such as a violation. With an error, it
// returns the part that it has found.
//
// The function marked reports whether a stored state is on such a behaviour. Among the steps to marked states, Follow
// always takes the first in order of declaration, so the result is the same for any number of workers.
// If the view is to blame for an error, the behaviour ends with that fault instead.
func (e *Expander) Follow(d *Discovery, marked func(level int, state []byte) bool) (*machine.Behaviour, error) {
	b, err := e.follow(d, marked)
	if err != nil || b.Fault != nil && b.Fault.Kind == machine.NeedsHidden {
		if blamed := e.BlameView(b); blamed != nil {
			return blamed, nil
		}
	}
	return b, err
}

func (e *Expander) follow(d *Discovery, marked func(level int, state []byte) bool) (*machine.Behaviour, error) {
	b := &machine.Behaviour{Loop: machine.NoLoop}
	// The batch always has the states to choose from: first some initial ones, then the successors of the last choice.
	for states := range slices.Chunk(e.plan.Machine.Init, BatchStates) {
		if e.load(states); e.firstMarked(0, marked) >= 0 {
			break
		}
	}
	for level := 0; ; level++ {
		// The search has stored a representative of state i of the batch. The behaviour takes the original, so that
		// members keep their names from step to step, and fields that the view hides have their values.
		i := e.firstMarked(level, marked)
		if i < 0 {
			return b, fmt.Errorf("step %d is missing", level)
		}
		b.States = append(b.States, slices.Clone(e.Batch.State(i)))
		// No step leads to the initial state.
		if level > 0 {
			b.Labels = append(b.Labels, e.Batch.Labels[i])
		}
		if level == d.Level {
			// complete adds the violating step or the fault, if any, and replays the behaviour.
			return b, e.complete(d, b, e.Representatives().State(i))
		}
		e.Successors(b.States[level])
	}
}

// firstMarked returns the position of the first state of the batch whose representative is marked, or -1.
func (e *Expander) firstMarked(level int, marked func(level int, state []byte) bool) int {
	stored := e.Representatives()
	for i := range stored.Len() {
		if marked(level, stored.State(i)) {
			return i
		}
	}
	return -1
}

// complete finishes b, the path to the state in which the search has discovered a violation, a witness or a fault of
// the spec. It checks that the last state shows the discovery, adds the violating step or the fault, and replays b to
// verify it. stored is the last state as the search has stored it.
func (e *Expander) complete(d *Discovery, b *machine.Behaviour, stored []byte) error {
	last := b.States[d.Level]
	// Some faults cannot be reproduced, so d has a record of the fault and of the state in which it occurred.
	endsInRecordedFault := bytes.Equal(stored, d.State)
	violatedByStep := d.Steps > d.Level // a step invariant: one more step follows the last state
	switch {
	case endsInRecordedFault:
		b.Fault = d.Fault
	case !e.Exhibits(d, last):
		return errors.New("the last state does not show it")
	case d.SpecFault:
		b.Fault = e.faultAt(last)
	case violatedByStep:
		// stepTo leaves the successors in e.Batch, and returns the position of the violating one.
		i := e.stepTo(d.Goal, last)
		if i < 0 {
			return errors.New("the last step is missing")
		}
		b.Labels = append(b.Labels, e.Batch.Labels[i])
		b.States = append(b.States, slices.Clone(e.Batch.State(i)))
	}
	return e.plan.Machine.Replay(b)
}

// Successors replaces the batch by the successors of a state, and returns it. There are none if the
// state is outside the bound or the spec fails.
func (e *Expander) Successors(state []byte) *machine.Batch {
	_, _ = e.Evaluator.Successors(state, e.Batch) // in both cases the batch is empty
	return e.Batch
}

// Representatives returns the states of the batch as the search stores them. With symmetry or a view, that is a
// second batch, valid until the next call.
func (e *Expander) Representatives() *machine.Batch {
	if !e.plan.Reduces() {
		return e.Batch
	}
	e.renamed.Truncate(0)
	for i := range e.Batch.Len() {
		e.renamed.Append(e.Batch.State(i))
		_ = e.Represent(e.renamed.State(i)) // the search has recorded faults
	}
	return e.renamed
}

// Exhibits reports whether a state shows the discovery d: a violation, a witness or a fault of the spec that the search
// has found in the level of this state. A violation or witness may also be in a step from the state. Exhibits
// overwrites the batch.
func (e *Expander) Exhibits(d *Discovery, state []byte) bool {
	switch {
	// d.State is set only for a fault that may not be reproducible. It is the state in which that occurred.
	case bytes.Equal(state, d.State):
		return true
	case d.Fault != nil && (d.Fault.Kind == machine.Endless || d.Fault.Kind == machine.Exits):
		return false // do not call the spec to find out: it might hang or exit again
	case d.SpecFault:
		return e.faultAt(state) != nil
	// d is in a step from the state, since its behaviour is longer than the d.Level steps that lead to the state.
	case d.Steps > d.Level:
		return e.stepTo(d.Goal, state) >= 0 // negative if no step from the state shows d
	}
	reached, _ := e.Evaluator.Reaches(d.Goal, nil, state) // nil: no previous state; a fault does not count as d
	return reached
}

// stepTo replaces the batch by the successors of a state. It returns the position of the first one
// whose step reaches the goal, or -1.
func (e *Expander) stepTo(goal machine.Goal, state []byte) int {
	for i := range e.Successors(state).Len() {
		reached, _ := e.Evaluator.Reaches(goal, state, e.Batch.State(i)) // a step that fails does not reach this goal
		if reached {
			return i
		}
	}
	return -1
}

// faultAt returns the fault that checking or expanding a state causes, or nil. That includes finding
// the representatives of its successors.
func (e *Expander) faultAt(state []byte) *machine.Fault {
	if fault := e.Evaluator.Fault(state); fault != nil || !e.plan.Reduces() {
		return fault
	}
	for i := range e.Successors(state).Len() {
		if fault := e.Represent(e.Batch.State(i)); fault != nil {
			return fault
		}
	}
	return nil
}

// FaultWithoutPath returns the behaviour for a fault to which no path is known: only an initial state.
func FaultWithoutPath(m *machine.Machine, fault *machine.Fault) *machine.Behaviour {
	return &machine.Behaviour{States: m.Init[:1], Loop: machine.NoLoop, Fault: fault}
}

// ReplayError returns the error for a counterexample that cannot be replayed.
func ReplayError(why error) error {
	return fmt.Errorf("cannot replay the counterexample: %w; this is an error in mc, or the spec has variables outside its state", why)
}

// EndWithFault marks a run as ended by a call of the spec's code that did not return: it has timed out, or it has ended
// its goroutine, for example with runtime.Goexit.
func EndWithFault(r *result.Search, fault *machine.Fault) {
	why := ErrSpecFault
	if timedOut := fault.Kind == machine.Endless; timedOut {
		why = ErrStepTimeout
	}
	SetIncomplete(r, why)
	r.NeverTaken = nil // the search did not get far enough to know
	// r.Fault is the behaviour that leads to the fault. If the caller has found none, report the fault alone.
	if r.Fault == nil {
		r.Fault = FaultWithoutPath(r.Machine, fault)
	}
}
