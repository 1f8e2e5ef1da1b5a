// Two specs whose bugs a trace could hide: a message that stays, and a field beside an embedded enumeration.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

func one[S any](name string, ok func(*S) bool, actions ...model.Action[S]) *model.Definition {
	return model.Define(name, name, func(*model.Config) *model.Spec[S] {
		return &model.Spec[S]{Init: make([]S, 1), Actions: actions, IgnoreDeadlocks: true,
			Properties: []model.Property[S]{model.Always("OK", ok)}}
	})
}

type Msg struct{ Amount uint8 }
type Net = model.Bag[Msg, [2]Msg]
type Bank struct {
	Sent, Balance uint8
	Net           Net
}

type Role uint8

func (r Role) String() string { return [...]string{"follower", "leader"}[r] }

type Node struct {
	Role // its String method becomes that of Node
	Term uint8
}
type Cluster struct{ Nodes [2]Node }

func main() {
	os.Exit(cli.Main([]*model.Definition{
		one("kept", func(s *Bank) bool { return s.Balance <= s.Sent },
			model.Act("Send", func(s *Bank) bool { return s.Sent < 1 }, func(s *Bank) { s.Sent++; s.Net.Add(Msg{1}) }),
			model.ActOn("Receive", func(s *Bank) *Net { return &s.Net }, nil, func(s *Bank, m Msg) {
				if s.Balance += m.Amount; s.Balance == 1 {
					return // the bug: the message stays
				}
				s.Net.Remove(m)
			})),
		one("embedded", func(s *Cluster) bool { return s.Nodes[0].Term < 2 },
			model.Act("Timeout", func(s *Cluster) bool { return s.Nodes[0].Term < 3 }, func(s *Cluster) { s.Nodes[0].Term++ })),
	}))
}
