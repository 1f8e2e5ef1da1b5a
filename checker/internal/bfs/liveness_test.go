package bfs

import (
	"testing"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/test/machinetest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
)

type bit struct{ On bool }

func always(*bit) bool { return true }
func never(*bit) bool  { return false }

// toggle returns a machine that alternates between two states.
func toggle(t *testing.T, properties ...model.Property[bit]) *machine.Machine {
	spec := &model.Spec[bit]{
		Init: []bit{{}}, Properties: properties,
		Actions: []model.Action[bit]{model.Do("Toggle", func(s *bit) { s.On = !s.On }).Fair(model.Weak)},
	}
	return machinetest.New(t, model.Define("toggle", "", func(*model.Config) *model.Spec[bit] { return spec }), model.Selection{})
}

// TestLassosWithLittleEffort limits the search for short lassos, so that it ends early
// or does not start. The result must still be a lasso.
func TestLassosWithLittleEffort(t *testing.T) {
	if testenv.Short() {
		t.Skip("long")
	}
	longer := map[int]int{}
	for seed := range uint64(1000) {
		m := machinetest.Lively(t, seed)
		full := Search(t.Context(), m, engine.Options{Workers: 1})
		shortest := full.Results
		for _, effort := range []int{0, 300, 3000} {
			s := newSearch(m, engine.Options{Workers: 1})
			s.graph.Effort = effort
			s.explore(t.Context())
			s.checkLiveness()
			s.rebuildBehaviours()
			results := s.report().AttributeSteps().Results
			s.close()
			for i, r := range results {
				if r.Verdict != shortest[i].Verdict {
					t.Fatalf("seed %d: got %s, want %s", seed, r.Verdict, shortest[i].Verdict)
				}
				if r.Verdict != result.Violated {
					continue
				}
				if err := m.Verify(r.Behaviour, machine.Goal{Property: m.Property(r.Property)}); err != nil {
					t.Fatalf("seed %d: %s: effort %d: %v", seed, r.Property, effort, err)
				}
				if r.Steps < shortest[i].Steps {
					t.Fatalf("seed %d: %s: got %d steps with effort %d and %d with more", seed, r.Property, r.Steps, effort, shortest[i].Steps)
				}
				if r.Steps > shortest[i].Steps {
					longer[effort]++
				}
			}
		}
	}
	t.Logf("longer than the shortest, by effort: %v", longer)
	if longer[0] <= longer[300] || longer[300] <= longer[3000] || longer[3000] == 0 {
		t.Error("less effort should make more lassos longer")
	}
}

// TestNoLasso checks a violated property when there is no time to create a lasso.
func TestNoLasso(t *testing.T) {
	m := toggle(t, model.Eventually("E", never))
	s := newSearch(m, engine.Options{Workers: 1})
	defer s.close()
	s.explore(t.Context())
	s.checkLiveness()
	s.rebuildBehaviours()
	s.temporalResults[0] = &result.Result{Verdict: result.Violated}
	if r := s.report().Results[0]; r.Verdict != result.Violated || r.Behaviour != nil || r.Steps != 0 {
		t.Errorf("got %s with behaviour %v, want violated without one", r.Verdict, r.Behaviour)
	}
}

// TestPlanTemporal checks how many properties are checked at once under a limit of memory.
func TestPlanTemporal(t *testing.T) {
	m := toggle(t, model.Eventually("P", always), model.Eventually("Q", always), model.Eventually("R", always))
	s := newSearch(m, engine.Options{Workers: 4})
	defer s.close()
	s.ctx = t.Context()
	for s.insertInit(); !s.ends(); {
		s.expandLevel()
	}
	shared, each := s.graph.BytesFor(s.temporal)
	used := s.bytes() + s.levelBytes() + shared
	const spare = 5 << 20
	for _, c := range []struct {
		limit, loopBytes int64
		together         int
	}{
		{0, 0, 3}, {used + each - 1, 0, 0}, {used + each, 1 << 20, 1}, {used + 2*each - 1, 1 << 20, 1}, {used + 2*each, 1 << 20, 2},
		{used + 3*each + 3*spare, spare, 3},
	} {
		s.options.MaxMemory, s.graph.LoopBytes, s.extraBytes = c.limit, 0, 0
		together := s.planLiveness()
		if together != c.together || s.graph.LoopBytes != c.loopBytes {
			t.Errorf("%+v: got %d at once with %d bytes for loops", c, together, s.graph.LoopBytes)
		}
		if want := shared + int64(together)*each; together > 0 && s.extraBytes != want {
			t.Errorf("%+v: got %d bytes, want %d", c, s.extraBytes, want)
		}
	}
}
