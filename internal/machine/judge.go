package machine

import (
	"bytes"
	"slices"
)

// Judge decides whether a state, step or behaviour violates a property, reaches a
// witness, is a deadlock, or reveals a fault of the spec. All engines and tools use it,
// so they agree.
//
// A Judge must only be used by one goroutine at a time.
type Judge struct {
	*Worker
	m          *Machine
	properties []int
	agenda     Agenda // of the properties
	steps      *Batch // scratch
	again      *Batch // scratch for Recheck
}

// NewJudge returns a judge for the given properties, or for all properties if nil.
func (m *Machine) NewJudge(properties []int) *Judge {
	if properties == nil {
		for i := range m.Properties {
			properties = append(properties, i)
		}
	}
	return &Judge{Worker: m.NewWorker(), m: m, properties: properties, agenda: m.Agenda(properties), steps: m.NewBatch(16), again: m.NewBatch(16)}
}

// Goal is what a behaviour can lead to: a violated property, a witness that is reached,
// or a fault of the spec.
type Goal struct {
	Property  int  // index into Machine.Properties
	SpecFault bool // whether it is a fault of the spec; if so, Property is 0
}

// Shows reports whether the state to shows the goal. For a step invariant, it judges
// the step between the two states. The state from is nil if to is the first state. The
// property must not be temporal: see Machine.Shows.
func (j *Judge) Shows(goal Goal, from, to []byte) (bool, *Fault) {
	if goal.SpecFault {
		return j.Fault(to) != nil, nil
	}
	switch j.m.Properties[goal.Property].Kind.Scope() {
	case OnStates:
		from = nil
	case OnSteps:
		if from == nil || bytes.Equal(from, to) {
			return false, nil
		}
	default:
		return j.deadlock(to)
	}
	shown, fault := j.Shown(from, to, []int{goal.Property}, nil)
	return len(shown) > 0, fault
}

// Shown appends the properties that are violated or reached to shown. If from is nil,
// it judges the state to, and all properties must have the scope OnStates. Otherwise it
// judges the step, which must lead to a different state, and all properties must have
// the scope OnSteps.
func (j *Judge) Shown(from, to []byte, properties, shown []int) ([]int, *Fault) {
	for len(properties) > 0 {
		var at int
		var fault *Fault
		if from == nil {
			at, fault = j.Judge(to, properties)
		} else {
			at, fault = j.JudgeStep(from, to, properties)
		}
		if at < 0 {
			return shown, fault
		}
		shown, properties = append(shown, properties[at]), properties[at+1:]
	}
	return shown, nil
}

// EndsShown judges a state without a step to a different state. If it is a deadlock, it
// appends the properties to shown. They must have the scope OnEnds.
func (j *Judge) EndsShown(state []byte, properties, shown []int) ([]int, *Fault) {
	if terminal, fault := j.Terminal(state); terminal || fault != nil {
		return shown, fault
	}
	return append(shown, properties...), nil
}

// Steps returns the steps from state to different states, in the order of their labels.
// It ignores the spec's bound. The batch is valid until the next call of a method of j.
func (j *Judge) Steps(state []byte) (*Batch, *Fault) {
	j.steps.Truncate(0)
	fault := j.Expand(state, j.steps)
	j.steps.Truncate(j.steps.Sift(0, 0, j.steps.Len(), state))
	return j.steps, fault
}

// deadlock reports whether state has no step to a different state although it is within
// the bound and not terminal.
func (j *Judge) deadlock(state []byte) (bool, *Fault) {
	within, fault := j.Within(state)
	if !within || fault != nil {
		return false, fault
	}
	if steps, fault := j.Steps(state); steps.Len() > 0 || fault != nil {
		return false, fault
	}
	terminal, fault := j.Terminal(state)
	return !terminal && fault == nil, fault
}

// Fault returns the first fault found when judging state and the steps from it, or nil.
func (j *Judge) Fault(state []byte) *Fault {
	for _, p := range j.properties {
		if _, fault := j.Values(p, state); fault != nil {
			return fault
		}
	}
	within, fault := j.Within(state)
	if !within || fault != nil {
		return fault
	}
	steps, fault := j.Steps(state)
	if fault != nil {
		return fault
	}
	for i := range steps.Len() {
		if _, fault := j.Shown(state, steps.State(i), j.agenda[OnSteps], nil); fault != nil {
			return fault
		}
	}
	if steps.Len() == 0 {
		_, fault = j.Terminal(state)
	}
	return fault
}

// Recheck expands and judges state a second time. It returns a fault if the spec is not
// deterministic: if the successors differ from those in b, starting at first, or if a
// property is both true and false.
func (j *Judge) Recheck(state []byte, b *Batch, first int) *Fault {
	j.again.Truncate(0)
	if fault := j.Expand(state, j.again); fault != nil {
		return fault
	}
	if by, differ := FirstDifference(b, first, j.again); differ {
		return &Fault{
			Kind: NotAFunction, Where: j.m.Instance(state, by).String(), Call: &Call{Label: by},
			What: "expanding one state twice gave different successors",
		}
	}
	for _, p := range j.properties {
		once, _ := j.Values(p, state)
		if twice, _ := j.Values(p, state); once != twice {
			return &Fault{
				Kind: NotAFunction, Where: "property " + j.m.Properties[p].Name, Call: &Call{Kind: CallProperty, Property: p},
				What: "it was true and false of one state",
			}
		}
	}
	return nil
}

// RecheckOften calls Recheck several times.
func (j *Judge) RecheckOften(state []byte) (fault *Fault) {
	j.steps.Truncate(0)
	if j.Expand(state, j.steps) == nil {
		for i := 0; i < 16 && fault == nil; i++ {
			fault = j.Recheck(state, j.steps, 0)
		}
	}
	return fault
}

// Asked returns the given properties, sorted and without duplicates. If properties is
// nil, it returns the guarantees of the machine.
func (m *Machine) Asked(properties []int) []int {
	asked := slices.Clone(properties)
	if properties == nil {
		asked = []int{}
		for i, p := range m.Properties {
			if !p.Question {
				asked = append(asked, i)
			}
		}
	}
	slices.Sort(asked)
	return slices.Compact(asked)
}

// Safety is like Asked, without the temporal properties.
func (m *Machine) Safety(properties []int) []int {
	return slices.DeleteFunc(m.Asked(properties), func(p int) bool { return m.Properties[p].Kind.Temporal() })
}

// Reported completes the results of step invariants that are limited to some actions, and returns r.
func (r *Run) Reported() *Run {
	for i := range r.Results {
		if p := &r.Machine.Properties[r.Machine.Property(r.Results[i].Property)]; p.Of != nil {
			r.attribute(p, &r.Results[i])
		}
	}
	return r
}

// Agenda is a list of properties for each Scope.
type Agenda [OnBehaviours + 1][]int

// Agenda groups the properties by scope.
func (m *Machine) Agenda(properties []int) (a Agenda) {
	for _, p := range properties {
		s := m.Properties[p].Kind.Scope()
		a[s] = append(a[s], p)
	}
	return a
}

// Remove removes the properties for which decided returns true.
func (a *Agenda) Remove(decided func(property int) bool) {
	for s := range a {
		a[s] = slices.DeleteFunc(a[s], decided)
	}
}

// Open reports whether a property is left that must be decided. Default ones need not, once something
// is violated.
func (a *Agenda) Open(m *Machine, violated bool) bool {
	for _, properties := range a {
		if slices.ContainsFunc(properties, func(p int) bool { return !violated || !m.Properties[p].Default }) {
			return true
		}
	}
	return false
}
