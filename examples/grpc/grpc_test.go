// Package grpc finds grpc/grpc-go#5458 in v1.47.0: if one connection of a channel is idle and the
// others have failed, the state of the channel should be idle.
package grpc

import (
	"testing"
	"time"

	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/connectivity"

	"mc/model"
	"mc/modeltest"
)

// State has the state of each connection. Shutdown means that there is none.
type State struct {
	Connections [2]connectivity8 `index:"connection"`
}

type connectivity8 uint8

func (c connectivity8) String() string { return connectivity.State(c).String() }

const (
	idle     = connectivity8(connectivity.Idle)
	ready    = connectivity8(connectivity.Ready)
	failed   = connectivity8(connectivity.TransientFailure)
	shutdown = connectivity8(connectivity.Shutdown)
)

// channel is the state of the channel, from doc/load-balancing.md of gRPC.
func (s *State) channel() connectivity8 {
	for _, best := range []connectivity8{ready, idle} {
		if s.Connections[0] == best || s.Connections[1] == best {
			return best
		}
	}
	return failed
}

func spec(*model.Config) *model.Spec[State] {
	i := model.Below[uint8]("connection", 2)
	to, channel := model.Values("to", idle, ready, failed, shutdown), model.Values("channel", idle, ready, failed)
	return &model.Spec[State]{
		Init: []State{{Connections: [2]connectivity8{shutdown, shutdown}}},
		Actions: []model.Action[State]{
			model.Act3("Change", i, to, channel,
				func(s *State, i uint8, to, channel connectivity8) bool {
					next := *s
					next.Connections[i] = to
					return to != s.Connections[i] && channel == next.channel()
				},
				func(s *State, i uint8, to, _ connectivity8) { s.Connections[i] = to }),
		},
	}
}

type system struct {
	balancer.ConnectivityStateEvaluator
	State
}

func (s *system) change(i uint8, to connectivity8) (channel connectivity8) {
	from := s.Connections[i]
	s.Connections[i] = to
	return connectivity8(s.RecordTransition(connectivity.State(from), connectivity.State(to)))
}

func TestChannel(t *testing.T) {
	def := model.Define("channel", "the state of a channel with two connections", spec)
	modeltest.Drive(t, def, modeltest.Adapter[*system, State]{
		Timeout: 5 * time.Minute, // only a hang reaches it
		New:     func(_ testing.TB, s State) *system { return &system{State: s} },
		Do:      modeltest.Steps{"Change": (*system).change},
	})
}
