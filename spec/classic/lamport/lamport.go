// Package lamport is the lock of Lamport, "Time, Clocks, and the Ordering of Events in a
// Distributed System" (1978). A process that wants the lock sends its clock to all others. It
// enters when all have answered and it knows of no older request. There is no server: logical
// clocks put the requests into an order on which all processes agree.
//
// The spec teaches how to bound a counter that grows forever. Constraint limits the clocks, and
// verdicts say that they hold within the constraint.
package lamport

import (
	"fmt"

	"mc/model"
)

const (
	maxProcs    = 3
	maxMessages = 3 // in a channel
)

// Proc is a process.
type Proc uint8

// Message is an acknowledgement, a release, or a request with its time.
type Message uint8

// The messages that are no requests.
const (
	Ack     Message = 0
	Release Message = 200 // above any time
)

func (m Message) String() string {
	switch m {
	case Ack:
		return "ack"
	case Release:
		return "release"
	}
	return fmt.Sprint("request ", uint8(m))
}

// Channel holds the messages on their way from one process to another.
type Channel = model.Seq[Message, [maxMessages]Message]

// State holds the processes and the channels between them.
type State struct {
	Clock [maxProcs]uint8           `index:"proc"`      // from 1
	Knows [maxProcs][maxProcs]uint8 `index:"proc,proc"` // [p][q]: the time of q's request as far as p knows, or 0

	Acks  [maxProcs]model.Set[Proc, uint8] `index:"proc"`
	Holds model.Set[Proc, uint8]
	Net   [maxProcs][maxProcs]Channel `index:"proc,proc"` // by sender and receiver
}

// Definition is the spec.
var Definition = model.Define("lamport", "a lock without a server, by Lamport", build)

func build(c *model.Config) *model.Spec[State] {
	n := c.Int("procs", 2, 1, maxProcs, "processes")
	maxClock := uint8(c.Int("clocks", 6, 1, 100, "largest time looked at"))
	procs := model.Below[Proc]("proc", n)
	from := model.Below[Proc]("from", n)

	broadcast := func(s *State, p Proc, m Message) {
		for _, to := range procs.Values {
			if to != p {
				s.Net[p][to].Push(m)
			}
		}
	}
	// nextIs returns a guard that reports whether the next message from q to p matches.
	nextIs := func(matches func(Message) bool) func(s *State, p, q Proc) bool {
		return func(s *State, p, q Proc) bool {
			return !s.Net[q][p].Empty() && matches(s.Net[q][p].First())
		}
	}
	// oldest reports whether p knows no request that is older than its own.
	oldest := func(s *State, p Proc) bool {
		return procs.Every(func(q Proc) bool {
			mine := s.Knows[p][p]
			other := s.Knows[p][q]
			winsTie := mine == other && p <= q // the lower process wins a tie
			return other == 0 || mine < other || winsTie
		})
	}

	var first State
	for _, p := range procs.Values {
		first.Clock[p] = 1
	}
	return &model.Spec[State]{
		Init: []State{first},
		Actions: []model.Action[State]{
			model.Act1("Request", procs,
				func(s *State, p Proc) bool { return s.Knows[p][p] == 0 },
				func(s *State, p Proc) {
					s.Knows[p][p] = s.Clock[p]
					s.Acks[p] = model.SetOf[Proc, uint8](p) // p acknowledges its own request
					broadcast(s, p, Message(s.Clock[p]))
				}).By(procs),
			model.Act2("ReceiveRequest", procs, from,
				nextIs(func(m Message) bool { return m != Ack && m != Release }),
				func(s *State, p, q Proc) {
					s.Knows[p][q] = uint8(s.Net[q][p].Pop())
					s.Clock[p] = max(s.Clock[p], s.Knows[p][q]) + 1
					s.Net[p][q].Push(Ack)
				}).By(procs),
			model.Act2("ReceiveAck", procs, from,
				nextIs(func(m Message) bool { return m == Ack }),
				func(s *State, p, q Proc) {
					s.Net[q][p].Pop()
					s.Acks[p].Add(q)
				}).By(procs),
			model.Act1("Enter", procs,
				func(s *State, p Proc) bool { return s.Acks[p].Len() == n && oldest(s, p) },
				func(s *State, p Proc) { s.Holds.Add(p) }).By(procs),
			model.Act1("Exit", procs,
				func(s *State, p Proc) bool { return s.Holds.Has(p) },
				func(s *State, p Proc) {
					s.Holds.Remove(p)
					s.Acks[p].Clear()
					s.Knows[p][p] = 0
					broadcast(s, p, Release)
				}).By(procs),
			model.Act2("ReceiveRelease", procs, from,
				nextIs(func(m Message) bool { return m == Release }),
				func(s *State, p, q Proc) {
					s.Net[q][p].Pop()
					s.Knows[p][q] = 0
				}).By(procs),
		},
		Properties: []model.Property[State]{
			model.Always("Mutex", func(s *State) bool { return s.Holds.Len() <= 1 }).
				Doc("at most one process holds the lock"),
			model.DeadlockFree[State]("NoDeadlock").Doc("some process can always go on"),
			model.Reachable("Held", func(s *State) bool { return s.Holds.Len() == 1 }).
				Doc("a process can get the lock"),
		},
		Constraint: func(s *State) bool {
			return procs.Every(func(p Proc) bool { return s.Clock[p] <= maxClock })
		},
	}
}
