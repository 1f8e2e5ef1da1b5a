// Package pond finds alitto/pond#109 in v2.3.1: a worker signals free room before the submitter waits for it.
package pond

import (
	"testing"

	"github.com/alitto/pond/v2"

	"mc/model"
	"mc/modeltest"
)

// State counts the tasks, to make the spec finite.
type State struct{ Submitted uint8 }

func spec(*model.Config) *model.Spec[State] {
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act("Submit", func(s *State) bool { return s.Submitted < 4 }, func(s *State) { s.Submitted++ }),
		},
	}
}

func TestPool(t *testing.T) {
	modeltest.Concurrent(t, model.Define("pool", "a pool that accepts every task in the end", spec), modeltest.Adapter[pond.Pool, State]{
		New: func(testing.TB, State) pond.Pool { return pond.NewPool(1, pond.WithQueueSize(1)) },
		Do:  modeltest.Steps{"Submit": func(p pond.Pool) error { return p.Go(func() {}) }},
	})
}
