package describe

import (
	"reflect"
	"slices"
	"time"

	"mc/internal/machine"
)

// Limits of [Reads].
const (
	sampledStates = 1 << 10
	maxReadTrials = 1 << 18
	readsTime     = 2 * time.Second // for the sample, and again for the trials; only slow specs reach it
)

// Reads returns the names of the fields on which a property depends, in the order of the state. It returns nil for
// freedom from deadlock.
//
// The reads of a Go function cannot be observed. So Reads takes a sample of states, changes one field at a time, and
// tests whether the property evaluates differently. It may miss a field. The changed states may be unreachable, so the
// spec's code may hang on them.
func Reads(w *machine.Worker, property int, b *machine.Behaviour) (names []string) {
	m := w.Machine
	if m.Properties[property].Kind == machine.NoDeadlock {
		return nil
	}
	sample := sampleSteps(w, b)
	// A trial evaluates the property on one changed state. The fields share a budget of maxReadTrials equally. If a
	// share would be below minTrialsPerField, only the first fields are tested.
	const minTrialsPerField = 64
	trialsPerField := max(minTrialsPerField, maxReadTrials/max(1, len(m.Fields)))
	testedFields := min(len(m.Fields), maxReadTrials/trialsPerField)
	started := time.Now() // the fields also share one time limit
	for i, f := range m.Fields[:testedFields] {
		if dependsOn(w, property, i, sample, trialsPerField, started) {
			names = append(names, f.Name)
		}
	}
	if p := &m.Properties[property]; p.Refines != nil { // a refinement also depends on its whole abstract state
		lastState := b.States[b.Steps()]
		names = append(names, abstractFieldNames(m, p.Name, lastState)...)
	}
	return names
}

// abstractFieldNames returns the names of the fields of the abstract state to which the named refinement property maps
// a state.
func abstractFieldNames(m *machine.Machine, refinement string, state []byte) (names []string) {
	// Without a list of the spec's own fields, fieldsOf returns only the abstract fields, of all refinements.
	for _, f := range fieldsOf(m, nil, state) {
		if f.Of == refinement {
			names = append(names, f.Name)
		}
	}
	return names
}

// transition is a pair of states.
type transition struct{ from, to []byte }

// sampleSteps returns the steps on which [Reads] tests a property: the last steps of the behaviour b, and then steps of
// a short breadth-first search that starts from the last states of b.
func sampleSteps(w *machine.Worker, b *machine.Behaviour) (steps []transition) {
	const lastStates = 16
	var roots [][]byte
	for at := b.Steps(); at >= 0 && len(roots) < lastStates; at-- {
		roots = append(roots, b.States[at])
		steps = append(steps, transition{b.States[max(0, at-1)], b.States[at]}) // the initial state is paired with itself
	}
	tree, started := w.Machine.NewTree(roots...), time.Now()
	for range w.Search(tree) {
		if tree.Len() >= sampledStates || time.Since(started) > readsTime {
			break
		}
	}
	for i := range min(tree.Len(), sampledStates) {
		if _, from := tree.Step(i); from >= 0 { // not a root
			steps = append(steps, transition{tree.State(from), tree.State(i)})
		}
	}
	return steps
}

// dependsOn reports whether a property reads a field. It finds out by trials: each changes the field in the target
// state of a sample step, and tests whether a predicate of the property then has another value. It gives up and returns
// false when the given number of trials is used up, or when readsTime has passed since started.
func dependsOn(w *machine.Worker, property, field int, sample []transition, trials int, started time.Time) bool {
	const mostValues = 8
	var values []string // the bytes of different values that the field has in the sample
	for _, step := range sample {
		if v := string(w.Machine.FieldBytes(field, step.to)); len(values) < mostValues && !slices.Contains(values, v) {
			values = append(values, v)
		}
	}
	for _, step := range sample {
		original := predicateValues(w, property, step.from, step.to)
		trial := slices.Clone(step.to)
		// The sample may have few values, so also try the current one plus or minus 1, or its negation.
		near := neighbours(w.Machine.Fields[field].Type, w.Machine.FieldBytes(field, step.to))
		for _, v := range slices.Concat(values, near) {
			copy(w.Machine.FieldBytes(field, trial), v)
			if predicateValues(w, property, step.from, trial) != original {
				return true
			}
			trials--
		}
		if trials <= 0 || time.Since(started) > readsTime {
			break
		}
	}
	return false
}

// neighbours returns the values that are next to a value of type t, each as a string of its bytes. For a boolean that
// is its negation, and for an integer of one byte the value minus 1 and plus 1. It returns nil for other types.
func neighbours(t reflect.Type, value []byte) []string {
	switch {
	case t.Kind() == reflect.Bool:
		return []string{string([]byte{1 - value[0]})}
	case !machine.IsInteger(t) || len(value) != 1:
		return nil
	case value[0] == 0: // 0 minus 1 would wrap around to 255, which is not next to 0
		return []string{"\x01"}
	}
	below, above := value[0]-1, value[0]+1 // the byte 255 may be the int8 -1, so above may wrap around to 0
	return []string{string([]byte{below}), string([]byte{above})}
}

// predicateValues returns the values of a property's predicates in a state as bits, or -1 if one of them panics. Only a
// step invariant looks at the state before.
//
// Callers only compare the results, to see whether a change of the state matters to the property.
func predicateValues(w *machine.Worker, property int, before, state []byte) (bits int) {
	const panics = -1
	m, p := w.Machine, &w.Machine.Properties[property]
	if p.Kind != machine.StepInvariant {
		values, fault := w.Values(property, m.Clone(state))
		if fault != nil {
			return panics
		}
		return int(values)
	}
	// A step invariant may be limited to the steps of some actions. The caller has altered the state, so perhaps no
	// action leads to it, and p.Step would always be true. AnyStep is the predicate without that limit.
	holds := p.AnyStep
	if p.Refines != nil { // a refinement only has Step
		holds = p.Step
	}
	fault := w.Protect(machine.CallProperty, property, state, func() {
		if holds(m.Scratch(before), m.Scratch(state)) {
			bits = 1
		}
	})
	if fault != nil {
		return panics
	}
	return bits
}
