// Package puddle finds jackc/puddle#8 in v1.1.3: if a pool is closed while a resource is made, it is locked
// forever.
package puddle

import (
	"context"
	"testing"

	"github.com/jackc/puddle"

	"mc/model"
	"mc/modeltest"
)

// State is a pool. The spec looks at up to two resources, but the pool can have more.
type State struct {
	Idle   int8
	Closed bool
}

func spec(*model.Config) *model.Spec[State] {
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act1("Create", model.Values("ok", true, false),
				func(s *State, ok bool) bool { return s.Idle < 2 && ok == !s.Closed },
				func(s *State, ok bool) {
					if ok {
						s.Idle++
					}
				}),
			model.Act("Close", func(s *State) bool { return !s.Closed }, func(s *State) { s.Closed, s.Idle = true, 0 }),
		},
	}
}

func TestPool(t *testing.T) {
	modeltest.Concurrent(t, model.Define("pool", "a pool of resources", spec), modeltest.Adapter[*puddle.Pool, State]{
		New: func(testing.TB, State) *puddle.Pool {
			return puddle.NewPool(func(context.Context) (any, error) { return 1, nil }, func(any) {}, 2)
		},
		Do: modeltest.Steps{
			"Create": func(p *puddle.Pool) (ok bool) { return p.CreateResource(context.Background()) == nil },
			"Close":  (*puddle.Pool).Close,
		},
		Read: func(p *puddle.Pool) State { return State{Idle: int8(p.Stat().IdleResources())} },
		View: func(s State) State { return State{Idle: s.Idle} },
	})
}
