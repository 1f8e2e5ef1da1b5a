package describe

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"mc/internal/machine"
	"mc/model/result"
)

// Why explains why the last step of b violates a refinement: it describes the abstract step that is most like it. It
// returns "" for other properties. It calls only what the check of that step has called.
func Why(m *machine.Machine, property int, b *machine.Behaviour) string {
	p := &m.Properties[property]
	if p.Refines == nil || p.Kind != machine.StepInvariant || b.Steps() == 0 {
		return ""
	}
	abstract := p.Refines.Abstract
	from, to := p.Refines.Map(m, b.States[b.Steps()-1]), p.Refines.Map(m, b.States[b.Steps()])
	steps, _ := abstract.NewEvaluator(nil).Steps(from) // the search has reported a fault here
	before, after := Fields(abstract, from), Fields(abstract, to)
	nearest, least := "the abstract spec has no step here", math.MaxInt
	for i, l := range steps.Labels {
		clauses, distance := compareEffects(before, after, Fields(abstract, steps.State(i)))
		if distance < least {
			would := cmp.Or(strings.Join(clauses, ", and "), "differ in hidden fields")
			nearest, least = fmt.Sprintf("the nearest abstract step is %s: it would %s", abstract.Instance(from, l), would), distance
		}
	}
	return nearest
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
