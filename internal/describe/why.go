package describe

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"strings"

	"mc/internal/machine"
	"mc/model/result"
)

// Why explains why the last step of b violates a refinement: it describes the nearest abstract steps. It returns nil
// for other properties. It applies abstract effects whose guards are false, and those may not return.
func Why(w *machine.Worker, property int, b *machine.Behaviour) (reasons []string) {
	m, p := w.Machine, &w.Machine.Properties[property]
	if p.Refines == nil || p.Kind != machine.StepInvariant || b.Steps() == 0 {
		return nil
	}
	before, last := b.States[b.Steps()-1], b.States[b.Steps()]
	_ = w.Protect(machine.CallProperty, property, last, func() { // after a panic, reasons stays nil
		reasons = nearestSteps(p.Refines.Abstract, p.Refines.Map(m, before), p.Refines.Map(m, last))
	})
	return reasons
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
		case f.Value == is:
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
