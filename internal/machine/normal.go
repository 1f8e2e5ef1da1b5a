package machine

import (
	"bytes"
	"slices"
)

// Normalize replaces a state by its normal form. After a spec error, the state is unchanged.
func (w *Worker) Normalize(state []byte) (evalErr *EvalError) {
	view := w.Machine.Spec.View
	if view == nil {
		return nil
	}
	defer w.recoverEvalError(&evalErr)
	w.call.begin(CallView, 0)
	w.load(state) // stays as it is, for Calling
	copyWords(w.next, w.from)
	view(StatePtr(&w.next[0]))
	w.call.end()
	w.Machine.ClearPadding(w.next)
	copyWords(Words(state), w.next)
	return nil
}

// Normal returns the normal form of a state, or the state itself if there is no view or it panics.
func (m *Machine) Normal(state []byte) (normal []byte) {
	normal = state
	if m.Spec.View != nil {
		defer func() { _ = recover() }()
		s := m.Scratch(state)
		m.Spec.View(s)
		normal = m.stateAt(s)
	}
	return normal
}

// BehaviourThrough returns a lasso whose states have the given normal forms. The last one equals that at the index
// loop. Each step has the first label that fits, unless fairness needs another.
//
// Steps that a search sees as one may differ in what the view hides, and then each counts only for its own fairness
// conditions. So the result may go around the loop several times.
//
// If the view is wrong, the result may end early or be unfair: see [Machine.Verify].
func (m *Machine) BehaviourThrough(normal [][]byte, loop int) *Behaviour {
	e := m.NewEvaluator(nil)
	first := slices.IndexFunc(m.Init, func(s []byte) bool { return bytes.Equal(m.Normal(s), normal[0]) })
	b := NewBehaviour(m.Init[max(first, 0)])
	var owed []Condition
	if m.Spec.View != nil {
		owed = m.Conditions()
	}
	complete := e.extend(b, normal[1:loop+1], nil) && e.extend(b, normal[loop+1:], owed)
	b.Loop = loop
	// Each round satisfies at least one more condition.
	for before := MaxConditions + 1; complete && m.Spec.View != nil && loop < b.Steps(); before = len(owed) {
		states, _ := e.Loop(b) // after a spec error it is empty, and nothing is owed
		for i := range states {
			// Other steps may have the same successor only in this round.
			if move := m.InstanceKey(b.States[loop+i], b.Labels[loop+i]); b.LoopsUpToView() {
				states[i].Taken = slices.DeleteFunc(states[i].Taken, func(other InstanceKey) bool { return other != move })
			}
		}
		owed = slices.DeleteFunc(m.ConditionsOn(states), func(c Condition) bool { return len(states) == 0 || c.satisfiedBy(states) })
		if len(owed) == 0 || len(owed) >= before {
			break
		}
		complete = e.extend(b, normal[loop+1:], slices.Clone(owed))
	}
	if !complete {
		b.Loop = b.Steps()
	}
	return b
}

// extend adds to b a step to each of the normal forms, and reports whether there was one each time. It prefers steps
// that count for one of the owed conditions, which it overwrites.
func (e *Evaluator) extend(b *Behaviour, normal [][]byte, owed []Condition) bool {
	m := e.Machine
	for _, target := range normal {
		from, steps := b.Last(), e.steps
		steps.Truncate(0)
		_ = e.Expand(from, steps) // after a spec error there are no steps
		best := -1
		for i, l := range steps.Labels {
			if !bytes.Equal(m.Normal(steps.State(i)), target) {
				continue
			}
			move, stutters := m.InstanceKey(from, l), bytes.Equal(steps.State(i), from)
			if !stutters && slices.ContainsFunc(owed, func(c Condition) bool { return c.Has(move) }) {
				best, owed = i, slices.DeleteFunc(owed, func(c Condition) bool { return c.Has(move) })
				break
			}
			if best < 0 {
				best = i
			}
		}
		if best < 0 {
			return false
		}
		b.Append(steps.Labels[best], steps.State(best))
	}
	return true
}
