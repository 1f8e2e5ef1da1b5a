// Distributed reference counting. The owner frees an object when its count of references is 0.
// A client that passes its reference on tells the owner "inc"; one that drops it says "dec".
//
// The bug: a dec can overtake an inc, so the owner frees an object that is still in use.
// The fix: a client passes or drops its reference only after the owner has acknowledged the inc.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type Node uint8

const (
	Alice Node = iota
	Bob
	Owner
)

func (n Node) String() string { return [...]string{"alice", "bob", "owner"}[n] }

// peer is the other client.
func (n Node) peer() Node { return 1 - n }

type Kind uint8

const (
	Ref Kind = iota // a copy of the reference
	Inc
	Dec
	Ack // of an Inc
)

func (k Kind) String() string { return [...]string{"ref", "inc", "dec", "ack"}[k] }

type Message struct {
	Kind     Kind
	From, To Node
}

// Network reorders messages, but neither loses nor duplicates them.
type Network = model.Bag[Message, [8]Message]

type Client struct {
	Refs    uint8
	Waiting bool // for an Ack
}

type State struct {
	Clients [2]Client `index:"client"`
	Count   int8      // the references that the owner knows of
	Freed   bool
	Net     Network
	Shares  uint8 // keeps the state space finite
}

func build(c *model.Config) *model.Spec[State] {
	shares := uint8(c.Int("shares", 2, 1, 3, "how often a reference is passed on"))
	awaitAck := c.Fix("await-ack", "pass a reference on only after the owner has counted it")
	clients := model.Below[Node]("client", 2)
	net := func(s *State) *Network { return &s.Net }
	ready := func(s *State, n Node) bool { return s.Clients[n].Refs > 0 && !s.Clients[n].Waiting }
	freed := func(s *State) bool { return s.Freed }
	unused := func(s *State) bool { return s.Clients[Alice].Refs+s.Clients[Bob].Refs == 0 }

	share := func(s *State, n Node) {
		s.Shares++
		s.Net.Add(Message{Inc, n, Owner})
		if awaitAck {
			s.Clients[n].Waiting = true
		} else {
			s.Net.Add(Message{Ref, n, n.peer()})
		}
	}
	drop := func(s *State, n Node) {
		s.Clients[n].Refs--
		s.Net.Add(Message{Dec, n, Owner})
	}
	receive := func(s *State, m Message) {
		s.Net.Remove(m)
		switch m.Kind {
		case Ref:
			s.Clients[m.To].Refs++
		case Inc:
			s.Count++
			if awaitAck {
				s.Net.Add(Message{Ack, Owner, m.From})
			}
		case Dec:
			s.Count--
			s.Freed = s.Freed || s.Count == 0
		case Ack:
			s.Clients[m.To].Waiting = false
			s.Net.Add(Message{Ref, m.To, m.To.peer()})
		}
	}

	return &model.Spec[State]{
		Init: []State{{Clients: [2]Client{Alice: {Refs: 1}}, Count: 1}},
		Actions: []model.Action[State]{
			model.Act1("Share", clients, func(s *State, n Node) bool { return ready(s, n) && s.Shares < shares }, share).By(clients),
			model.Act1("Drop", clients, ready, drop).By(clients).FairEach(model.Weak),
			model.ActOn("Receive", net, nil, receive).By(func(m Message) Node { return m.To }).FairEach(model.Weak),
		},
		Properties: []model.Property[State]{
			model.Implies("NoDanglingReference", freed, unused),
			model.Eventually("NoLeak", freed),
		},
		Terminal: freed,
	}
}

func main() {
	os.Exit(cli.Main([]*model.Definition{model.Define("refcount", "distributed reference counting", build)}))
}
