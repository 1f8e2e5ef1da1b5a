// Package ring is the leader election of Dolev, Klawe and Rodeh, "An O(n log n) unidirectional
// distributed algorithm for extrema finding in a circle" (1982). In each round, an active process
// learns the numbers of its two active predecessors. If that of the nearer one is the largest of
// the three, the process adopts it; otherwise it only passes on messages from then on. So each
// round leaves at most half of the processes, and a number that returns is the largest.
//
// The spec shows how the size of a step decides that of the state space. A process handles a
// message in one step or in three: with 5 processes, 36,480 or 674,640 states, and the same
// verdicts.
package ring

import (
	"mc/model"
	"mc/model/story"
)

const maxProcs = 6

// Proc is the place of a process on the ring. It sends to the next place.
type Proc uint8

// Kind is the kind of a message.
type Kind uint8

// First carries the number of a process, and Second that of the process before it.
const (
	None Kind = iota
	First
	Second
	Elected
)

func (k Kind) String() string { return [...]string{"none", "first", "second", "elected"}[k] }

// Message is a number and what it means.
type Message struct {
	Kind   Kind
	Number uint8
}

// Step is what a process does next.
type Step uint8

// The steps. Without small-steps, a process is never at Decide or Send.
const (
	Start Step = iota
	Receive
	Decide
	Send
)

func (s Step) String() string { return [...]string{"start", "receive", "decide", "send"}[s] }

// Process is the memory of a process.
type Process struct {
	Next                  Step
	Hand                  Message // the received one before the process decides, and the one to send afterwards
	Number                uint8   // its own, or one that it has adopted
	Before                uint8   // the number of the active process before it
	Passive, Leads, Ended bool    // Ended: it knows that there is a leader
}

// State holds the processes and the channel from each one to the next.
type State struct {
	Process [maxProcs]Process                                   `index:"proc"`
	Channel [maxProcs]model.Seq[Message, [2 * maxProcs]Message] `index:"proc"`
}

// decide handles the message in Hand.
func (p *Process) decide() {
	m := p.Hand
	p.Hand = Message{}
	switch {
	case m.Kind == Elected:
		p.Ended = true
		if !p.Leads { // pass it on, until it returns to the leader
			p.Hand = m
		}
	case p.Passive:
		p.Hand = m
	case m.Kind == First && m.Number == p.Number: // its number has gone round the ring
		p.Leads = true
		p.Hand = Message{Elected, m.Number}
	case m.Kind == First: // from the nearer active predecessor
		p.Before = m.Number
		p.Hand = Message{Second, m.Number}
	case p.Before > m.Number && p.Before > p.Number:
		// m is from the farther one; the nearer has the largest number
		p.Number = p.Before
		p.Hand = Message{First, p.Before}
	default:
		p.Passive = true
	}
}

// Definition is the spec.
var Definition = model.Define("ring",
	"election of a leader on a ring by Dolev, Klawe and Rodeh", build).
	With(story.About{Scenarios: []story.Scenario{
		{Name: "large-steps", Default: true},
		{Name: "small-steps", Set: story.Settings{"small-steps": true}},
	}})

func build(c *model.Config) *model.Spec[State] {
	n := c.Int("procs", 4, 2, maxProcs, "processes on the ring")
	small := c.Bool("small-steps", false, "a process receives, decides and sends in three steps")
	procs := model.Below[Proc]("proc", n)
	nextIs := func(step Step) func(*State, Proc) bool {
		return func(s *State, p Proc) bool { return s.Process[p].Next == step }
	}
	// incoming returns the channel from the previous process on the ring.
	incoming := func(s *State, p Proc) *model.Seq[Message, [2 * maxProcs]Message] {
		return &s.Channel[(int(p)+n-1)%n]
	}
	receives := func(s *State, p Proc) bool {
		return s.Process[p].Next == Receive && !s.Process[p].Ended && !incoming(s, p).Empty()
	}
	receive := func(s *State, p Proc) {
		s.Process[p].Hand = incoming(s, p).Pop()
		s.Process[p].Next = Decide
	}
	decide := func(s *State, p Proc) {
		s.Process[p].decide()
		s.Process[p].Next = Send
	}
	send := func(s *State, p Proc) {
		if m := s.Process[p].Hand; m.Kind != None {
			s.Channel[p].Push(m)
		}
		s.Process[p].Hand = Message{}
		s.Process[p].Next = Receive
	}
	ended := func(s *State) bool {
		return procs.Every(func(p Proc) bool { return s.Process[p].Ended })
	}
	return &model.Spec[State]{
		Init: initialStates(n),
		Actions: []model.Action[State]{
			model.Act1("Start", procs, nextIs(Start),
				func(s *State, p Proc) {
					s.Process[p].Hand = Message{Kind: First, Number: s.Process[p].Number}
					send(s, p)
				}).By(procs),
			model.Act1("Handle", procs, receives,
				func(s *State, p Proc) {
					receive(s, p)
					decide(s, p)
					send(s, p)
				}).By(procs).When(!small),
			model.Act1("Receive", procs, receives, receive).By(procs).When(small),
			model.Act1("Decide", procs, nextIs(Decide), decide).By(procs).When(small),
			model.Act1("Send", procs, nextIs(Send), send).By(procs).When(small),
		},
		Properties: []model.Property[State]{
			model.Always("LargestLeads", func(s *State) bool {
				return procs.Every(func(p Proc) bool {
					return !s.Process[p].Leads || int(s.Process[p].Number) == n
				})
			}).Doc("only the largest number returns"),
			model.DeadlockFree[State]("NoDeadlock").
				Doc("the election ends only when all processes know that there is a leader"),
			model.Reachable("Ends", func(s *State) bool {
				return ended(s) && procs.Any(func(p Proc) bool { return s.Process[p].Leads })
			}).Doc("the election can end with a leader"),
		},
		Terminal: ended,
	}
}

// initialStates returns one state for each way to assign the numbers 1 to n to n processes.
func initialStates(n int) (states []State) {
	numbers := model.Between[uint8]("", 1, n).Values
	for _, order := range model.Permutations[[maxProcs]uint8](numbers...) {
		s := State{}
		for p := range n {
			s.Process[p].Number = order[p]
		}
		states = append(states, s)
	}
	return states
}
