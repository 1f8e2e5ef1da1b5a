package machine

import (
	"reflect"
	"slices"
)

// Reads returns the names of the fields on which a property depends near the end of a behaviour, in the order
// of the state. It returns nil for freedom from deadlock.
//
// The reads of a Go function cannot be observed, so Reads changes one field at a time, to its other values in
// the behaviour and to neighbouring numbers. It may miss a field. These states may be unreachable, and the
// spec may not return for them.
func (w *Worker) Reads(property int, b *Behaviour) (names []string) {
	const lastStates = 4
	m, trials := w.m, 0
	if m.Properties[property].Kind == NoDeadlock {
		return nil
	}
	for i, f := range m.fields {
		values, matters := m.earlier(i, b), false
		for at := b.Steps(); at >= 0 && at > b.Steps()-lastStates && !matters && trials < maxTrials; at-- {
			before, state := b.States[max(0, at-1)], b.States[at]
			want, trial := w.truth(property, before, state), slices.Clone(state)
			for _, v := range slices.Concat(values, neighbours(f.typ, m.FieldBytes(i, state))) {
				trials++
				copy(m.FieldBytes(i, trial), v)
				matters = matters || w.truth(property, before, trial) != want
			}
		}
		if matters {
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
