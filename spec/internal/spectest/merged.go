package spectest

import (
	"slices"
	"testing"

	"mc/internal/core/machine"
	"mc/internal/test/machinetest"
	"mc/model"
)

// CheckMergedSteps checks that each required step invariant also holds for up to three consecutive steps of one
// thread, taken as one step. A fix that merges them only removes interleavings, so it must violate no safety property.
// Each thread is a list of action names. An edit may merge or rename some of them, but the test fails if nothing is left to check.
func CheckMergedSteps(t *testing.T, e *model.Definition, on model.Selection, threads ...[]string) {
	t.Helper()
	m := machinetest.New(t, e, on)
	invariants := slices.DeleteFunc(m.Safety(m.Requested(nil)), func(p int) bool {
		return m.Properties[p].Step == nil || m.Properties[p].Of != nil
	})
	w, graph := m.NewWorker(), reachableSteps(t, m)
	checked := false
	var extend func(first, last string, thread, taken []string)
	extend = func(first, last string, thread, taken []string) {
		for _, s := range graph[last] {
			if len(taken) == 3 || !slices.Contains(thread, s.action) || s.to == first {
				continue
			}
			merged := append(slices.Clip(taken), s.action)
			checked = checked || len(merged) > 1 && len(invariants) > 0
			found, evalErr := w.CheckStep([]byte(first), []byte(s.to), invariants)
			if evalErr != nil {
				t.Fatal(evalErr)
			}
			if found >= 0 {
				t.Errorf("%+v: %v as one step violate %s", on, merged, m.Properties[invariants[found]].Name)
				invariants = slices.Delete(invariants, found, found+1)
			}
			extend(first, s.to, thread, merged)
		}
	}
	for _, thread := range threads {
		if i := slices.IndexFunc(thread, func(action string) bool { return m.Action(action) < 0 }); i >= 0 {
			t.Logf("%s has no action %s; an edit may have merged it with another", e.Name, thread[i])
		}
		for state := range graph {
			extend(state, state, thread, nil)
		}
	}
	if !checked {
		t.Errorf("%+v: no merged steps were checked; want a step invariant, and consecutive actions in one of %v", on, threads)
	}
}

type step struct{ action, to string }

// reachableSteps maps each reachable state to its steps, without stuttering.
func reachableSteps(t *testing.T, m *machine.Machine) map[string][]step {
	w, batch := m.NewWorker(), m.NewBatch(1)
	graph := map[string][]step{}
	var frontier []string
	for _, state := range m.Init {
		frontier = append(frontier, string(state))
	}
	for ; len(frontier) > 0; frontier = frontier[1:] {
		state := frontier[0]
		if _, seen := graph[state]; seen {
			continue
		}
		if _, evalErr := w.Successors([]byte(state), batch); evalErr != nil {
			t.Fatal(evalErr)
		}
		graph[state] = nil
		for i := range batch.Len() {
			if to := string(batch.State(i)); to != state {
				graph[state] = append(graph[state], step{m.Actions[m.ActionOf(batch.Labels[i])].Name, to})
				frontier = append(frontier, to)
			}
		}
	}
	return graph
}
