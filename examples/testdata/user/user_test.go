package user

import (
	"sync/atomic"
	"testing"

	"mc/model"
	"mc/modeltest"
)

type state struct{ N uint8 }

var sum = model.Define("sum", "", func(*model.Config) *model.Spec[state] {
	return &model.Spec[state]{
		Init:    []state{{}},
		Actions: []model.Action[state]{model.Act("Add", func(s *state) bool { return s.N < 3 }, func(s *state) { s.N++ })},
	}
})

func test(t *testing.T, add func(*atomic.Int32)) {
	modeltest.Concurrent(t, sum, modeltest.Adapter[*atomic.Int32, state]{
		New:  func(testing.TB, state) *atomic.Int32 { return new(atomic.Int32) },
		Do:   modeltest.Steps{"Add": add},
		Read: func(n *atomic.Int32) state { return state{uint8(n.Load())} },
		Runs: 2000,
	})
}

func TestLostUpdate(t *testing.T) { test(t, Lose) }
func TestCorrect(t *testing.T)    { test(t, Add) }
