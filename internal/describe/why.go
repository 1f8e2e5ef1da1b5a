package describe

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"mc/internal/machine"
	"mc/model/result"
)

// Limits of [Why].
const (
	maxReasons = 4       // results
	maxTrials  = 1 << 12 // states in which it evaluates the property
	shortValue = 24      // in bytes; longer sets are described by their differences
)

// Why explains which part of an invariant is false at the end of a counterexample: "Holding is {0, 1};
// {0} would do". Each result is a different way to make it true. For a refinement, Why describes the
// nearest abstract step. It returns nil for other properties.
//
// Why cannot see which fields an invariant reads, so it tries the earlier values of each field. The resulting states
// may be unreachable, and the spec's code may hang in them.
func Why(w *machine.Worker, property int, b *machine.Behaviour) (reasons []string) {
	m, p := w.Machine, &w.Machine.Properties[property]
	// The states around the last step. They are the same if the behaviour has no step.
	before, last := b.States[max(0, b.Steps()-1)], b.States[b.Steps()]
	switch {
	case p.Refines != nil && p.Kind == machine.StepInvariant: // the abstract spec does not allow the last step
		// Protect catches a panic of the spec, and reasons then stays nil.
		_ = w.Protect(machine.CallProperty, property, last, func() {
			reasons = nearestSteps(p.Refines.Abstract, p.Refines.Map(m, before), p.Refines.Map(m, last))
		})
		return reasons
	case p.Refines != nil:
		return nil // an initial state violates the refinement, so there is no step to describe
	case p.Kind != machine.Invariant && p.Kind != machine.StepInvariant:
		return nil
	}
	trials := 0
	holds := func(state []byte) bool {
		trials++
		return holdsIn(w, property, before, state)
	}
	for field := 0; field < len(m.Fields) && len(reasons) < maxReasons && trials < maxTrials; field++ {
		trial := slices.Clone(last)
		earlier := recentValues(m, field, b)[1:] // the first one is its value in the last state
		for _, value := range earlier {
			copy(m.FieldBytes(field, trial), value)
			if holds(trial) {
				reasons = append(reasons, describeRepair(&m.Fields[field], last, trial))
				break
			}
		}
	}
	// No single field is enough. If undoing the whole last step helps, report the changes that must be undone together.
	if reasons == nil && holds(before) {
		return changesToUndo(m, before, last, holds)
	}
	return reasons
}

// holdsIn reports whether an invariant holds in a state, or a step invariant for the step to it. It
// returns false if the property panics.
func holdsIn(w *machine.Worker, property int, before, state []byte) (holds bool) {
	m, p := w.Machine, &w.Machine.Properties[property]
	_ = w.Protect(machine.CallProperty, property, state, func() {
		if p.Kind.Scope() == machine.OnStates {
			holds = p.P(m.Scratch(state)) // Scratch makes a copy, in case the predicate writes
		} else {
			// AnyStep is the predicate of a step invariant, without its limit to the steps of some actions.
			holds = p.AnyStep(m.Scratch(before), m.Scratch(state))
		}
	})
	return holds
}

// changesToUndo describes which changes of a step must be undone together for a property to hold.
// The step leads from before, where the property holds, to last, where it does not. The function undoes the change of
// each field, and then redoes each one that keeps the property true.
func changesToUndo(m *machine.Machine, before, last []byte, holds func([]byte) bool) []string {
	trial := slices.Clone(last)
	for i := range m.Fields {
		copy(m.FieldBytes(i, trial), m.FieldBytes(i, before))
	}
	if !holds(trial) { // the cause is a field that traces do not show, which m.Fields omits
		return nil
	}
	var actual, sufficient []string // the values in last, and those with which the property would hold
	for i, f := range m.Fields {
		copy(m.FieldBytes(i, trial), m.FieldBytes(i, last))
		if !holds(trial) {
			copy(m.FieldBytes(i, trial), m.FieldBytes(i, before))
			actual = append(actual, f.Name+" is "+m.FieldText(i, last))
			sufficient = append(sufficient, m.FieldText(i, before))
		}
	}
	return []string{strings.Join(actual, " and ") + "; " + strings.Join(sufficient, " and ") + " would do"}
}

// recentValues returns the bytes of the different values that a field has near the end of a behaviour,
// the latest first.
func recentValues(m *machine.Machine, field int, b *machine.Behaviour) (values []string) {
	const mostStates, mostValues = 256, 16
	for _, s := range slices.Backward(b.States[max(0, len(b.States)-mostStates):]) {
		if v := string(m.FieldBytes(field, s)); len(values) < mostValues && !slices.Contains(values, v) {
			values = append(values, v)
		}
	}
	return values
}

// describeRepair describes how a field would have to change for a property to hold. state violates the property, and
// repaired is a copy with another value of the field that satisfies it.
func describeRepair(f *machine.StateField, state, repaired []byte) string {
	is, would := fieldOf(f, state), fieldOf(f, repaired)
	removed, added := is.Compare(would)
	// A long collection is easier to read as the elements to remove or to add.
	switch {
	case len(is.Value) > shortValue && added == nil && removed != nil:
		return fmt.Sprintf("%s has %s; removing that would do", is.Name, strings.Join(removed, ", "))
	case len(is.Value) > shortValue && removed == nil && added != nil:
		return fmt.Sprintf("%s lacks %s; adding that would do", is.Name, strings.Join(added, ", "))
	}
	return fmt.Sprintf("%s is %s; %s would do", is.Name, is.Value, would.Value)
}

// nearestSteps describes the steps of an abstract machine that are most like a change between two of
// its states: one that only its guard prevents, and an enabled one. It returns nil if the machine fails.
func nearestSteps(abstract *machine.Machine, from, to []byte) (texts []string) {
	steps, fault := abstract.NewEvaluator(nil).Steps(from)
	if fault != nil {
		return nil
	}
	// Look for a step whose effect makes exactly this change. Its guard must be false, or the refinement would hold.
	for l := range machine.Label(abstract.Instances) {
		if !abstract.Actions[abstract.ActionOf(l)].Excluded && bytes.Equal(abstract.ApplyEffect(from, l), to) {
			texts = append(texts, fmt.Sprintf("the abstract step %s would do this, but its guard is false", abstract.Instance(from, l)))
			break
		}
	}
	// Among the enabled steps, find the one whose successor differs least from to.
	before, after := Fields(abstract, from), Fields(abstract, to)
	nearest, least := "", math.MaxInt
	for i, l := range steps.Labels {
		clauses, distance := compareEffects(before, after, Fields(abstract, steps.State(i)))
		if distance < least {
			would := cmp.Or(strings.Join(clauses, ", and "), "differ in hidden fields")
			nearest, least = fmt.Sprintf("the nearest abstract step is %s: it would %s", abstract.Instance(from, l), would), distance
		}
	}
	if nearest != "" {
		texts = append(texts, nearest)
	}
	if texts == nil {
		return []string{"the abstract spec has no step here"}
	}
	return texts
}

// compareEffects describes how a step from before to other differs from the step from before to after. It returns a
// clause for each field that differs, to follow the words "it would", and a distance for choosing the most similar
// step. Steps that change the same fields are more alike, so a field counts double if only one of them changes it.
func compareEffects(before, after, other []result.Field) (clauses []string, distance int) {
	for i, f := range other {
		was, is := before[i].Value, after[i].Value
		switch {
		case f.Value == is: // both steps agree
		case f.Value == was:
			clauses = append(clauses, fmt.Sprintf("leave %s at %s, not set it to %s", f.Name, was, is))
			distance += 2
		case is == was:
			clauses = append(clauses, fmt.Sprintf("also set %s to %s", f.Name, f.Value))
			distance += 2
		default:
			clauses = append(clauses, fmt.Sprintf("set %s to %s, not %s", f.Name, f.Value, is))
			distance++
		}
	}
	return clauses, distance
}
