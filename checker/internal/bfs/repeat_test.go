package bfs

import (
	"fmt"
	"sync/atomic"
	"testing"

	"mc/checker/internal/engine"
	"mc/internal/test/machinetest"
	"mc/model"
	"mc/model/result"
)

// TestLimitOnKeptBytes searches a spec whose first expansions together have twice mostKeptBytes.
func TestLimitOnKeptBytes(t *testing.T) {
	type large struct {
		Phase uint8
		Data  [1<<12 - 1]uint8
	}
	const stateBytes, instances = 1 << 12, 128
	const phases = 2 * mostKeptBytes / (instances * stateBytes)
	spec := &model.Spec[large]{Init: []large{{}}, IgnoreDeadlocks: true}
	for phase := range uint8(phases) {
		spec.Actions = append(spec.Actions,
			model.Act1(fmt.Sprint("Leave", phase), model.Below[uint8]("i", instances),
				func(s *large, _ uint8) bool { return s.Phase == phase },
				func(s *large, _ uint8) { s.Phase++ }))
	}
	spec.Properties = append(spec.Properties,
		model.Always("InRange", func(s *large) bool { return s.Phase <= phases }))
	build := func(*model.Config) *model.Spec[large] { return spec }
	m := machinetest.New(t, model.Define("large", "", build), model.Selection{})
	s := newSearch(m, engine.Options{Workers: 1})
	defer s.close()
	s.explore(t.Context())
	kept := 0
	for _, x := range s.workers[0].kept {
		kept += x.steps.Len() * m.StateBytes
	}
	if !s.exhausted || kept != mostKeptBytes {
		t.Errorf("got exhausted %v and %d kept bytes, want true and %d", s.exhausted, kept, mostKeptBytes)
	}
}

// TestNothingHoldsAfterFailedRepetition changes a step after the liveness check has passed.
func TestNothingHoldsAfterFailedRepetition(t *testing.T) {
	var changed atomic.Bool
	spec := &model.Spec[bit]{
		Init:       []bit{{}},
		Actions:    []model.Action[bit]{model.Do("Toggle", func(s *bit) { s.On = s.On == changed.Load() })},
		Properties: []model.Property[bit]{model.AlwaysEventually("True", func(*bit) bool { return true })},
	}
	build := func(*model.Config) *model.Spec[bit] { return spec }
	m := machinetest.New(t, model.Define("changing", "", build), model.Selection{})
	s := newSearch(m, engine.Options{Workers: 1})
	defer s.close()
	s.explore(t.Context())
	s.checkLiveness()
	if r := s.report(); !r.Passed() {
		t.Fatalf("got %+v before the repetition, want a pass", r.Results)
	}
	changed.Store(true)
	if !s.checkDeterminism() {
		t.Fatal("got no spec error")
	}
	withTrace := s.report()
	// If the system is out of memory, rebuildBehaviours leaves the spec error without a behaviour.
	s.summary.Discovery(engine.EvalErrorGoal).Behaviour = nil
	withoutTrace := s.report()
	for name, r := range map[string]*result.Search{"with": withTrace, "without": withoutTrace} {
		for _, res := range r.Results {
			if res.Verdict != result.Incomplete {
				t.Errorf("%s a trace: got %v for %s, want incomplete", name, res.Verdict, res.Property)
			}
		}
	}
}
