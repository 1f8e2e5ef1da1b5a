// ovn-kubernetes#1379, fixed by #1384: a producer sends on a full channel under a read lock,
// a writer queues for the lock, and so the consumer cannot get its read lock.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type G uint8

const (
	Producer G = iota
	Consumer
	Registrar
)

func (g G) String() string { return [...]string{"producer", "consumer", "registrar"}[g] }

// PC is the statement that a goroutine runs next.
type PC uint8

const (
	RLock PC = iota
	RUnlock
	Send
	Recv
	Lock
	Wait
	Unlock
	Done
)

func (p PC) String() string {
	return [...]string{"RLock", "RUnlock", "send", "recv", "Lock", "inside Lock", "Unlock", "done"}[p]
}

type RWMutex struct {
	Readers model.Set[G, uint8]
	Writer  bool // waits or holds; keeps new readers out
}

type State struct {
	At     [3]PC `index:"g"`
	Mu     RWMutex
	Events model.Seq[uint8, [10]uint8]
	Sent   uint8
}

func build(c *model.Config) *model.Spec[State] {
	size := c.Int("buffer", 1, 1, 10, "capacity of the channel")
	events := uint8(c.Int("events", 3, 1, 20, "events to send"))
	noLock := c.Fix("send-unlocked", "the producer takes no lock")
	top := RLock
	if noLock {
		top = Send
	}
	next := func(s *State) PC {
		if s.Sent == events {
			return Done
		}
		return top
	}
	gs := model.Below[G]("g", 3)
	return &model.Spec[State]{
		Init: []State{{At: [3]PC{top, Recv, Lock}}},
		Actions: []model.Action[State]{
			model.Act1("RLock", gs,
				func(s *State, g G) bool { return s.At[g] == RLock && !s.Mu.Writer },
				func(s *State, g G) {
					s.Mu.Readers.Add(g)
					s.At[g] = RUnlock
					if g == Producer {
						s.At[g] = Send
					}
				}).By(gs),
			model.Act1("Send", gs,
				func(s *State, g G) bool { return s.At[g] == Send && s.Events.Len() < size },
				func(s *State, g G) {
					s.Sent++
					s.Events.Push(s.Sent)
					s.At[g] = RUnlock
					if noLock {
						s.At[g] = next(s)
					}
				}).By(gs),
			model.Act1("Recv", gs,
				func(s *State, g G) bool { return s.At[g] == Recv && !s.Events.Empty() },
				func(s *State, g G) { s.Events.Pop(); s.At[g] = RLock }).By(gs),
			model.Act1("RUnlock", gs,
				func(s *State, g G) bool { return s.At[g] == RUnlock },
				func(s *State, g G) {
					s.Mu.Readers.Remove(g)
					s.At[g] = Recv
					if g == Producer {
						s.At[g] = next(s)
					}
				}).By(gs),
			model.Act1("CallLock", gs,
				func(s *State, g G) bool { return s.At[g] == Lock && !s.Mu.Writer },
				func(s *State, g G) { s.Mu.Writer = true; s.At[g] = Wait }).By(gs),
			model.Act1("GetLock", gs,
				func(s *State, g G) bool { return s.At[g] == Wait && s.Mu.Readers.Empty() },
				func(s *State, g G) { s.At[g] = Unlock }).By(gs),
			model.Act1("Unlock", gs,
				func(s *State, g G) bool { return s.At[g] == Unlock },
				func(s *State, g G) { s.Mu.Writer = false; s.At[g] = Done }).By(gs),
		},
		Terminal: func(s *State) bool { return s.At == [3]PC{Done, Recv, Done} },
	}
}

func main() {
	os.Exit(cli.Main([]*model.Definition{model.Define("rwmutex", "a queued informer", build)}))
}
