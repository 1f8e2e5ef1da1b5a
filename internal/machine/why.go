package machine

import (
	"fmt"
	"slices"
	"strings"
)

const (
	maxReasons = 4       // results of Why
	maxTrials  = 1 << 12 // states that it judges
	shortValue = 24      // longer sets are described by their differences
)

// Why explains which part of an invariant is false at the end of a counterexample: "Holding is {0, 1};
// {0} would do". Each result is a different way to make it true. For a refinement, Why describes the
// nearest abstract step. It returns nil for other properties.
//
// The reads of a Go function cannot be observed, so Why tries the earlier values of each field. These states may
// be unreachable, and the spec may not return for them.
func (w *Worker) Why(property int, b *Behaviour) (reasons []string) {
	m, p := w.m, &w.m.Properties[property]
	before, last := b.States[max(0, b.Steps()-1)], b.States[b.Steps()]
	trials := 0
	holds := func(state []byte) bool {
		var ignored *Fault
		defer w.recovered(&ignored)
		w.call.begin(CallProperty, property)
		trials++
		yes := p.Kind == Invariant && p.P(m.copyOf(state)) || p.Kind == StepInvariant && p.anyStep(m.copyOf(before), m.copyOf(state))
		w.call.end()
		return yes
	}
	switch {
	case p.Refines != nil:
		return w.whyNotAbstract(property, before, last)
	case p.Kind != Invariant && p.Kind != StepInvariant:
		return nil
	}
	trial := slices.Clone(last)
	for i := 0; i < len(m.fields) && len(reasons) < maxReasons && trials < maxTrials; i++ {
		for _, v := range m.earlier(i, b)[1:] {
			if copy(m.FieldBytes(i, trial), v); holds(trial) {
				reasons = append(reasons, m.wouldDo(i, last, trial))
				break
			}
		}
		copy(trial, last)
	}
	if reasons == nil && holds(before) {
		return m.undo(before, last, holds)
	}
	return reasons
}

// undo describes which changes of a step must be undone together for a property to hold.
func (m *Machine) undo(before, last []byte, holds func([]byte) bool) []string {
	trial := slices.Clone(last)
	for i := range m.fields {
		copy(m.FieldBytes(i, trial), m.FieldBytes(i, before))
	}
	if !holds(trial) { // because of a hidden field
		return nil
	}
	var is, would []string
	for i, f := range m.fields {
		if copy(m.FieldBytes(i, trial), m.FieldBytes(i, last)); !holds(trial) {
			copy(m.FieldBytes(i, trial), m.FieldBytes(i, before))
			is, would = append(is, f.name+" is "+m.FieldText(i, last)), append(would, m.FieldText(i, before))
		}
	}
	return []string{strings.Join(is, " and ") + "; " + strings.Join(would, " and ") + " would do"}
}

// earlier returns some values that a field has in a behaviour, the latest first.
func (m *Machine) earlier(field int, b *Behaviour) (values []string) {
	for _, s := range slices.Backward(b.States[max(0, len(b.States)-256):]) {
		if v := string(m.FieldBytes(field, s)); len(values) < 16 && !slices.Contains(values, v) {
			values = append(values, v)
		}
	}
	return values
}

// wouldDo describes a field in a state, and in another one that satisfies the property.
func (m *Machine) wouldDo(field int, state, other []byte) string {
	is, would := m.fields[field].in(state), m.fields[field].in(other)
	switch removed, added := is.Compare(would); {
	case len(is.Value) > shortValue && added == nil && removed != nil:
		return fmt.Sprintf("%s has %s; removing that would do", is.Name, strings.Join(removed, ", "))
	case len(is.Value) > shortValue && removed == nil && added != nil:
		return fmt.Sprintf("%s lacks %s; adding that would do", is.Name, strings.Join(added, ", "))
	}
	return fmt.Sprintf("%s is %s; %s would do", is.Name, is.Value, would.Value)
}

// whyNotAbstract is Why for a refinement.
func (w *Worker) whyNotAbstract(property int, s, t []byte) (reasons []string) {
	var ignored *Fault
	defer w.recovered(&ignored)
	w.call.begin(CallProperty, property)
	if p := &w.m.Properties[property]; p.Kind == StepInvariant {
		reasons = p.Refines.nearest(w.m.copyOf(s), w.m.copyOf(t))
	}
	w.call.end()
	return reasons
}
