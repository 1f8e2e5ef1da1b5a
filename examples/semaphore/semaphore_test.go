// Package semaphore finds golang/go#37852 in golang.org/x/sync of 2019: if a goroutine gives up waiting for a
// semaphore, those behind it stay asleep.
package semaphore

import (
	"context"
	"testing"

	"golang.org/x/sync/semaphore"

	"mc/model"
	"mc/modeltest"
)

const size, clients = 2, 3

type Client uint8

// State says what each client holds, and who has given up.
type State struct {
	Held    [clients]uint8 `index:"client"`
	Stopped model.Set[Client, uint8]
}

func (s *State) free() uint8 { return size - s.Held[0] - s.Held[1] - s.Held[2] }

func spec(*model.Config) *model.Spec[State] {
	client, who := model.Below[Client]("client", clients), model.Below[Client]("who", clients)
	n, ok := model.Between[uint8]("n", 1, size), model.Values("ok", true, false)
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act3("Acquire", client, n, ok,
				func(s *State, c Client, n uint8, ok bool) bool {
					return s.Held[c] == 0 && (ok && n <= s.free() || !ok && s.Stopped.Has(c))
				},
				func(s *State, c Client, n uint8, ok bool) {
					if ok {
						s.Held[c] = n
					}
				}),
			model.Act1("Release", client, func(s *State, c Client) bool { return s.Held[c] > 0 }, func(s *State, c Client) { s.Held[c] = 0 }),
			model.Act1("Stop", who, func(s *State, c Client) bool { return !s.Stopped.Has(c) }, func(s *State, c Client) { s.Stopped.Add(c) }),
		},
	}
}

type system struct {
	*semaphore.Weighted
	ctx  [clients]context.Context
	stop [clients]context.CancelFunc
	held [clients]uint8
}

func start(testing.TB, State) *system {
	s := &system{Weighted: semaphore.NewWeighted(size)}
	for c := range clients {
		s.ctx[c], s.stop[c] = context.WithCancel(context.Background())
	}
	return s
}

func (s *system) acquire(c Client, n uint8) (ok bool) {
	ok = s.Acquire(s.ctx[c], int64(n)) == nil
	if ok {
		s.held[c] = n
	}
	return ok
}

func (s *system) release(c Client) {
	n := s.held[c]
	s.held[c] = 0
	s.Release(int64(n))
}

func TestSemaphore(t *testing.T) {
	modeltest.Concurrent(t, model.Define("semaphore", "a semaphore whose clients can stop waiting", spec), modeltest.Adapter[*system, State]{
		New:    start,
		Do:     modeltest.Steps{"Acquire": (*system).acquire, "Release": (*system).release, "Stop": func(s *system, c Client) { s.stop[c]() }},
		Waits:  []string{"Acquire"},
		Caller: "client",
		Budget: modeltest.Budget{States: 12},
	})
}
