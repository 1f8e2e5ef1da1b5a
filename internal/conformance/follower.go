// Package conformance checks whether a running system conforms to its spec. It answers one question: which
// states of the spec are possible after these events?
//
// An event is what is known about a step of the system, perhaps with a reading of the state after it. Internal
// steps are those that the system takes by itself, at any time and without an event.
//
// A [Follower] holds the set of possible states. For each event it replaces the set by the successors
// that fit the event. If there are none, no behaviour of the spec explains the events. Usually one
// state is possible, so the time is linear in the number of events. Model-based tests
// (modeltest.Drive) and trace validation ([ValidateTrace]) share this code. If events can overlap, the order of their
// steps is searched as in a check of linearizability. [CheckRun] also checks properties along the way.
package conformance

import (
	"fmt"
	"slices"
	"strings"

	"mc/internal/describe"
	"mc/internal/machine"
)

// Event is what is known about a step of a system. Internal steps can happen before the step, and between it and
// the reading.
type Event struct {
	// Steps has the instances of which the system took one. Missing arguments can have any value. If it is nil,
	// there were only internal steps.
	Steps   []machine.Instance
	Reading Reading // of the state after the step, or nil
}

// Reading is what is known about the state of a system.
type Reading interface {
	// Fits reports whether the system can be in a state of the spec.
	Fits(state []byte) bool
	// Differences returns how the state of the system (Got) differs from a state of the spec (Want).
	Differences(state []byte) []describe.Difference
}

// Fits reports whether the reading, if there is one, fits a state.
func (e Event) Fits(state []byte) bool { return e.Reading == nil || e.Reading.Fits(state) }

// maxPossible is the maximum number of states that a Follower holds.
const maxPossible = 1 << 16

var errTooMany = fmt.Errorf("more than %d states are possible; the events must say more about the state", maxPossible)

// Follower holds the states that are possible after some events.
type Follower struct {
	m               *machine.Machine
	internalActions []string
	eval            *machine.Worker
	internalWorker  *machine.Worker // evaluates only the internal actions
	fairness        *fairness
	scratch         *machine.Batch

	current *layer
}

// A layer is the set of possible states at one time. The first ones were reached from a state of the layer before,
// and the others by an internal step from another state of this layer.
type layer struct {
	*machine.Tree
	before  *layer // nil at the beginning
	entered int    // number of states that come from there
	err     error  // why states are missing
}

// stay is the label of a state that was copied from the layer before.
const stay = ^machine.Label(0)

// New returns a Follower for a system that is in an initial state. The internal actions can
// happen at any time without an event, within the bound of the spec. It returns an error if the spec
// has no initial state or lacks one of these actions.
func New(m *machine.Machine, internal []string) (*Follower, error) {
	f, err := newFollower(m, internal)
	if err != nil {
		return nil, err
	}
	return f.Restart(m.Init...), nil
}

// newFollower returns a Follower that has no possible states yet.
func newFollower(m *machine.Machine, internal []string) (*Follower, error) {
	if len(m.Init) == 0 {
		return nil, fmt.Errorf("%s has no initial state", m.Name)
	}
	unknown := slices.DeleteFunc(slices.Clone(internal), func(name string) bool { return m.Action(name) >= 0 })
	if len(unknown) > 0 {
		return nil, fmt.Errorf("%s has no action %s", m.Name, strings.Join(unknown, ", "))
	}
	f := &Follower{
		m: m, internalActions: internal, eval: m.NewWorker(),
		fairness: newFairness(m.Conditions()), scratch: m.NewBatch(16),
	}
	f.internalWorker = m.Only(func(action string) bool { return slices.Contains(internal, action) }).NewWorker()
	return f, nil
}

// Restart returns a Follower for a system that is in one of the given states. It shares memory with f, so they must
// not be used at the same time.
func (f *Follower) Restart(states ...[]byte) *Follower {
	restarted := *f
	restarted.current = f.enter(nil, f.m.NewTree(states...))
	return &restarted
}

// Internal reports whether a step belongs to an internal action.
func (f *Follower) Internal(l machine.Label) bool {
	return slices.Contains(f.internalActions, f.m.Actions[f.m.ActionOf(l)].Name)
}

// Possible returns the number of possible states, including those after internal steps.
func (f *Follower) Possible() int { return f.current.Len() }

// Fitting returns the number of possible states that fit the last reading. They come first. The system
// may have left them by internal steps since then.
func (f *Follower) Fitting() int { return f.current.entered }

// State returns the i-th possible state.
func (f *Follower) State(i int) []byte { return f.current.State(i) }

// Has reports whether a state is possible.
func (f *Follower) Has(state []byte) bool {
	_, has := f.current.Index(state)
	return has
}

// Step follows an event. It returns false if no behaviour of the spec fits. Then the possible states are still
// those before the event, and Explain returns the reason. It returns an error if the spec has a fault, or
// if too many states are possible.
func (f *Follower) Step(e Event) (ok bool, err error) {
	next := f.after(e.Steps)
	if next.err == nil && e.Reading != nil {
		next = f.filter(next, func(i int) bool { return e.Fits(next.State(i)) })
	}
	if next.err != nil || next.Len() == 0 {
		return false, next.err
	}
	f.current = next
	return true, nil
}

// Certain reports whether a step is possible now, whichever of the possible states the system is in.
func (f *Follower) Certain(step machine.Instance) bool {
	for i := range f.current.Len() {
		fault := f.take(f.State(i), []machine.Instance{step}, f.scratch)
		if fault != nil || f.scratch.Len() == 0 {
			return false
		}
	}
	return f.current.err == nil // after an error, some possible states are missing
}

// after returns the layer after one of the given steps, or the current one if steps is nil.
func (f *Follower) after(steps []machine.Instance) *layer {
	if steps == nil || f.current.err != nil {
		return f.current
	}
	states := f.m.NewTree()
	for i := range f.current.Len() {
		fault := f.take(f.State(i), steps, f.scratch)
		if err := layerError(states, fault); err != nil {
			return &layer{Tree: states, before: f.current, entered: states.Len(), err: err}
		}
		for n, label := range f.scratch.Labels {
			states.Add(f.scratch.State(n), label, i)
		}
	}
	return f.enter(f.current, states)
}

// filter returns a layer that follows l, with each state i for which keep(i) is true.
func (f *Follower) filter(l *layer, keep func(i int) bool) *layer {
	states := f.m.NewTree()
	for i := range l.Len() {
		if keep(i) {
			states.Add(l.State(i), stay, i)
		}
	}
	return f.enter(l, states)
}

// enter returns the layer that follows before. It has the given states, and all that internal steps lead to.
func (f *Follower) enter(before *layer, states *machine.Tree) *layer {
	l := &layer{Tree: states, before: before, entered: states.Len()}
	if len(f.internalActions) == 0 {
		return l
	}
	for visit := range f.internalWorker.Search(states) { // it adds to states
		l.err = layerError(states, visit.Fault)
		if l.err != nil {
			break
		}
	}
	return l
}

// layerError returns why a layer cannot be completed, or nil.
func layerError(states *machine.Tree, fault *machine.Fault) error {
	switch {
	case fault != nil:
		return fault
	case states.Len() > maxPossible:
		return errTooMany
	}
	return nil
}

// take empties out, and fills it with the successors that the given steps have in a state. It skips disabled steps.
func (f *Follower) take(state []byte, steps []machine.Instance, out *machine.Batch) *machine.Fault {
	out.Truncate(0)
	for _, step := range steps {
		for _, label := range f.Labels(state, step) {
			next, whyDisabled, fault := f.eval.Step(state, label)
			if fault != nil {
				return fault
			}
			if whyDisabled == nil {
				out.Next(next, label)
			}
		}
	}
	return nil
}

// Labels returns the instances of an action that step, which was observed in the system, can stand for in a state.
// There may be several, since step may leave out arguments.
func (f *Follower) Labels(state []byte, step machine.Instance) (all []machine.Label) {
	action := f.m.Action(step.Action)
	if action < 0 {
		return nil
	}
	a := &f.m.Actions[action]
	// add tries the values of the i-th parameter and of those after it. The list args has the arguments of
	// step that are left, in the order of the parameters. A parameter without one can have any value.
	var add func(i int, at machine.ArgIndices, args []machine.Arg)
	add = func(i int, at machine.ArgIndices, args []machine.Arg) {
		if i == len(a.Params) {
			all = append(all, a.Label(at))
			return
		}
		given := len(args) > 0 && args[0].Name == a.Params[i].Name
		for value := range a.Params[i].Values {
			at[i] = value
			if !given {
				add(i+1, at, args)
			} else if f.argumentIs(state, a, at, i, args[0].Value, step.Element) {
				add(i+1, at, args[1:])
			}
		}
	}
	add(0, machine.ArgIndices{}, step.Args)
	return all
}

// argumentIs reports whether the i-th argument of the instance at of a is the one that an event gives as text, and
// perhaps also as the value element.
func (f *Follower) argumentIs(
	state []byte, a *machine.Action, at machine.ArgIndices, i int, text string, element any,
) bool {
	if !a.IsElement(i) {
		return a.Params[i].Values[at[i]] == text
	}
	actual := f.m.Move(state, a.Label(at)).Element
	if element != nil {
		return actual == element
	}
	return printsAs(actual, text)
}

// printsAs reports whether traces or package record print a value as text.
func printsAs(value any, text string) bool {
	return value != nil && (machine.PrintsAs(value, text) || fmt.Sprint(value) == text)
}

// Behaviour returns a behaviour that explains all events so far.
func (f *Follower) Behaviour() *machine.Behaviour { return f.current.behaviour(0) }

// behaviour returns the behaviour that leads to the state of l with the index at.
func (l *layer) behaviour(at int) *machine.Behaviour {
	b := &machine.Behaviour{Loop: machine.NoLoop}
	for {
		beginsLayer := at < l.entered
		if beginsLayer && l.before == nil {
			break
		}
		label, predecessor := l.Step(at)
		if label != stay {
			b.States, b.Labels = append(b.States, l.State(at)), append(b.Labels, label)
		}
		if beginsLayer {
			l = l.before
		}
		at = predecessor
	}
	b.States = append(b.States, l.State(at))
	slices.Reverse(b.States)
	slices.Reverse(b.Labels)
	return b
}
