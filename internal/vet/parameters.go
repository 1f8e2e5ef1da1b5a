package vet

import (
	"slices"

	"mc/internal/machine"
)

// parameter identifies a parameter by its action and position.
type parameter struct {
	action string
	at     int
}

// compareArguments records which parameters make a difference in the steps from one state.
func (v *vetting) compareArguments(m *machine.Machine, steps *machine.Batch) {
	for i, l := range steps.Labels {
		action, at := m.Locate(l)
		a := &m.Actions[action]
		for n, d := range a.Params {
			if p := (parameter{a.Name, n}); len(d.Values) > 1 && !a.IsElement(n) && !v.matters[p] {
				next := at // if each value does the same as the next one, all do
				next[n] = (at[n] + 1) % len(d.Values)
				j, enabled := slices.BinarySearch(steps.Labels, a.Label(next))
				v.matters[p] = !enabled || !slices.Equal(steps.State(i), steps.State(j))
			}
		}
	}
}

// unusedParameters reports the parameters that make no difference in the samples, nor in a whole state space.
func (v *vetting) unusedParameters() {
	for p := range v.matters {
		a := v.searchForEffect(p)
		switch {
		case v.matters[p] || v.ctx.Err() != nil:
		case a == nil:
			v.incomplete("parameters of action %s were not checked: all scenarios have more than %d states; add a smaller one",
				p.action, trialStates)
		default:
			v.report(a.Location(), "action %s: parameter %s has no effect: all its values lead to the same states",
				a.Name, a.Params[p.at].Name)
		}
	}
	slices.Sort(v.res.Incomplete)
}

// searchForEffect searches the small trials until a parameter makes a difference. It returns its action in a
// machine that was searched completely, or nil if there is none.
func (v *vetting) searchForEffect(p parameter) (complete *machine.Action) {
	for _, t := range v.trials {
		i := t.m.Action(p.action)
		if i < 0 || t.m.Actions[i].Excluded {
			continue
		}
		states := t.m.NewTree(t.m.Init...)
		for s := range t.m.NewWorker().Search(states) {
			if v.matters[p] || states.Len() > trialStates || v.ctx.Err() != nil {
				break
			}
			v.compareArguments(t.m, s.Steps)
			if s.At == states.Len()-1 {
				complete = &t.m.Actions[i]
			}
		}
	}
	return complete
}
