package obstacle_test

import (
	"runtime"
	"testing"

	"mc/internal/conformance/obstacle"
	"mc/internal/machine"
	"mc/internal/test/machinetest"
	"mc/model"
)

type exitState struct{ A, B, C uint8 }

// newExiting returns a machine that calls runtime.Goexit in the unreachable states with
// B=1 and A<2, and in the reachable states with C=1 and A=0.
func newExiting(t *testing.T) *machine.Machine {
	exit := func(s *exitState) bool {
		if s.B == 1 && s.A < 2 || s.C == 1 && s.A == 0 {
			runtime.Goexit()
		}
		return true
	}
	m := machinetest.New(t, model.Define("exiting", "", func(*model.Config) *model.Spec[exitState] {
		return &model.Spec[exitState]{
			Init: []exitState{{}},
			Actions: []model.Action[exitState]{
				model.Act("A", func(s *exitState) bool { return s.A == 0 }, func(s *exitState) { s.A = 1 }),
				model.Act("B", func(s *exitState) bool { return exit(s) && s.B == 0 && s.A == 1 }, func(s *exitState) { s.A, s.B = 2, 1 }),
				model.Act("C", func(s *exitState) bool { return exit(s) && s.C == 0 }, func(s *exitState) { s.C = 1 }),
			},
			Properties: []model.Property[exitState]{
				model.Always("Good", func(s *exitState) bool { return s.A+s.B+s.C < 4 }),
			},
		}
	}), model.Selection{})
	return m
}

// TestGoexit checks that explanations end if the spec calls runtime.Goexit in a state
// that only they evaluate.
func TestGoexit(t *testing.T) {
	m := newExiting(t)
	// The guard of B is true in this state. Comparing it with the initial one ends the
	// goroutine.
	b, _ := m.Follow(m.Init[0], []machine.Instance{{Action: "A"}, {Action: "C"}})
	for _, others := range [][][]byte{nil, b.States[2:]} {
		obstacles := obstacle.NewFinder(m, m.Init[0], others)
		for range 2 { // the second call needs a new worker
			o, fault := obstacles.Of(m.Actions[1].First)
			if fault != nil || o == nil || o.Reason != "its guard is false" || o.Fields != nil {
				t.Errorf("got obstacle %+v, %v; want a guard without fields", o, fault)
			}
		}
	}
}
