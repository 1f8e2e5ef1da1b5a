// apache/bookkeeper#2614, fixed by #2616: the reads of a recovery do not fence, so the old
// writer can still get a quorum for an entry after the ledger was closed without it.
// Three stores, quorum two, one entry. Writing a found entry back is left out.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type Node uint8

const (
	B1 Node = iota
	B2
	B3
	Old
	New
)

func (n Node) String() string { return [...]string{"b1", "b2", "b3", "old", "new"}[n] }

type Kind uint8

const (
	Add Kind = iota
	Added
	Fence
	Fenced
	Read
	Found
	Missing
)

func (k Kind) String() string {
	return [...]string{"add", "added", "fence", "fenced", "read", "found", "missing"}[k]
}

type Phase uint8

const (
	Idle Phase = iota
	Fencing
	Reading
	ClosedEmpty
	ClosedWithEntry
)

func (p Phase) String() string {
	return [...]string{"idle", "fencing", "reading", "closed empty", "closed with entry"}[p]
}

type Message struct {
	Kind     Kind
	From, To Node
}

type Net = model.Bag[Message, [9]Message]
type Nodes = model.Set[Node, uint8]

type State struct {
	Store           [3]struct{ Has, Fenced bool } `index:"node"`
	Written         bool
	Acks            Nodes
	Recovery        Phase
	Fences, Missing Nodes
	Net             Net
}

func (s *State) toAll(k Kind, from Node) {
	for b := B1; b <= B3; b++ {
		s.Net.Add(Message{k, from, b})
	}
}

func build(c *model.Config) *model.Spec[State] {
	readsFence := c.Fix("reads-fence", "a read of the recovery fences the store")
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act("Write",
				func(s *State) bool { return !s.Written },
				func(s *State) { s.Written = true; s.toAll(Add, Old) }).By(Old),
			model.Act("Recover",
				func(s *State) bool { return s.Recovery == Idle },
				func(s *State) { s.Recovery = Fencing; s.toAll(Fence, New) }).By(New),
			model.ActOn("Receive", func(s *State) *Net { return &s.Net }, nil,
				func(s *State, m Message) {
					n := m.To
					s.Net.Remove(m)
					reply := func(k Kind) { s.Net.Add(Message{k, n, m.From}) }
					switch {
					case m.Kind == Add && !s.Store[n].Fenced:
						s.Store[n].Has = true
						reply(Added)
					case m.Kind == Added:
						s.Acks.Add(m.From)
					case m.Kind == Fence:
						s.Store[n].Fenced = true
						reply(Fenced)
					case m.Kind == Fenced && s.Recovery == Fencing:
						if s.Fences.Add(m.From); s.Fences.Len() == 2 {
							s.Recovery = Reading
							s.toAll(Read, n)
						}
					case m.Kind == Read:
						s.Store[n].Fenced = s.Store[n].Fenced || readsFence
						if s.Store[n].Has {
							reply(Found)
						} else {
							reply(Missing)
						}
					case m.Kind == Found && s.Recovery == Reading:
						s.Recovery = ClosedWithEntry
					case m.Kind == Missing && s.Recovery == Reading:
						if s.Missing.Add(m.From); s.Missing.Len() == 2 {
							s.Recovery = ClosedEmpty
						}
					}
				}).By(func(m Message) Node { return m.To }),
			model.ActOn("Lose", func(s *State) *Net { return &s.Net }, nil, func(s *State, m Message) { s.Net.Remove(m) }),
		},
		Terminal: func(s *State) bool { return s.Net.Empty() },
		Properties: []model.Property[State]{
			model.Implies("AckedIsKept",
				func(s *State) bool { return s.Acks.Len() >= 2 },
				func(s *State) bool { return s.Recovery != ClosedEmpty }).
				Doc("an entry with two acknowledgements is in the closed ledger"),
		},
	}
}

func main() {
	os.Exit(cli.Main([]*model.Definition{model.Define("fencing", "ledger recovery", build)}))
}
