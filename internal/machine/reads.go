package machine

import (
	"reflect"
	"slices"
	"time"
)

// Limits of [Worker.Reads].
const (
	sampledStates = 1 << 10
	maxReadTrials = 1 << 18
	readsTime     = 2 * time.Second // for the sample, and again for the trials; only slow specs reach it
)

// Reads returns the names of the fields on which a property depends, in the order of the state. It returns nil for
// freedom from deadlock.
//
// The reads of a Go function cannot be observed. So Reads changes one field at a time, in the last states of the
// behaviour and in some other reachable ones, to other values that it has there and to neighbouring numbers. It may
// miss a field. The changed states may be unreachable, and the spec may not return for them.
func (w *Worker) Reads(property int, b *Behaviour) (names []string) {
	m := w.m
	if m.Properties[property].Kind == NoDeadlock {
		return nil
	}
	sample := w.sample(b)
	trials := max(64, maxReadTrials/max(1, len(m.fields))) // for each field
	started := time.Now()
	for i, f := range m.fields[:min(len(m.fields), maxReadTrials/trials)] {
		if w.dependsOn(property, i, sample, trials, started) {
			names = append(names, f.name)
		}
	}
	if p := &m.Properties[property]; p.Refines != nil {
		for _, f := range m.fieldsOf(nil, b.States[b.Steps()]) {
			if f.Of == p.Name {
				names = append(names, f.Name)
			}
		}
	}
	return names
}

// sample returns reachable states, each with a state before it: the last ones of a behaviour, and then those near it.
func (w *Worker) sample(b *Behaviour) (steps [][2][]byte) {
	const lastStates = 16
	var roots [][]byte
	for at := b.Steps(); at >= 0 && len(roots) < lastStates; at-- {
		roots, steps = append(roots, b.States[at]), append(steps, [2][]byte{b.States[max(0, at-1)], b.States[at]})
	}
	tree, started := w.m.NewTree(roots...), time.Now()
	for range w.Reach(tree) {
		if tree.Len() >= sampledStates || time.Since(started) > readsTime {
			break
		}
	}
	for i := range min(tree.Len(), sampledStates) {
		if _, from := tree.Step(i); from >= 0 {
			steps = append(steps, [2][]byte{tree.State(from), tree.State(i)})
		}
	}
	return steps
}

// dependsOn reports whether another value of a field changes a predicate of a property in some state of a sample.
func (w *Worker) dependsOn(property, field int, sample [][2][]byte, trials int, started time.Time) bool {
	const mostValues = 8
	var values []string
	for _, step := range sample {
		if v := string(w.m.FieldBytes(field, step[1])); len(values) < mostValues && !slices.Contains(values, v) {
			values = append(values, v)
		}
	}
	for _, step := range sample {
		want, trial := w.truth(property, step[0], step[1]), slices.Clone(step[1])
		for _, v := range slices.Concat(values, neighbours(w.m.fields[field].typ, w.m.FieldBytes(field, step[1]))) {
			copy(w.m.FieldBytes(field, trial), v)
			if w.truth(property, step[0], trial) != want {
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

// neighbours returns the values next to that of a boolean or of an integer of one byte.
func neighbours(t reflect.Type, value []byte) []string {
	switch {
	case t.Kind() == reflect.Bool:
		return []string{string([]byte{1 - value[0]})}
	case !isInteger(t) || len(value) != 1:
		return nil
	case value[0] == 0:
		return []string{"\x01"}
	}
	return []string{string([]byte{value[0] - 1}), string([]byte{value[0] + 1})}
}

// truth returns the values of a property's predicates in a state as bits, or -1 if one of them panics. Only a
// step invariant looks at the state before.
func (w *Worker) truth(property int, before, state []byte) (bits int) {
	p := &w.m.Properties[property]
	if p.Kind != StepInvariant {
		values, fault := w.Values(property, w.m.bytesOf(w.m.copyOf(state)))
		if fault != nil {
			return -1
		}
		return int(values)
	}
	var fault *Fault
	defer w.recovered(&fault)
	bits = -1
	w.call.begin(CallProperty, property)
	step := p.anyStep
	if p.Refines != nil {
		step = p.Step
	}
	holds := step(w.m.copyOf(before), w.m.copyOf(state))
	w.call.end()
	if holds {
		return 1
	}
	return 0
}
