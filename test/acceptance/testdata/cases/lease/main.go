// golemcloud/golem#3834: a worker counts its lease from the arrival of the answer,
// so a slow answer lets it serve a shard that the manager has given away.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type Node uint8

const (
	A Node = iota
	B
	Manager
)

func (n Node) String() string { return [...]string{"A", "B", "manager"}[n] }

type Kind uint8

const (
	Request Kind = iota
	Granted
	Refused
)

func (k Kind) String() string { return [...]string{"request", "granted", "refused"}[k] }

type Message struct {
	Kind     Kind
	From, To Node
}

type Net = model.Bag[Message, [2]Message]

type Worker struct {
	Asking  bool
	AskedAt int32
	Until   int32 // serves the shard while Now < Until
}

type State struct {
	Now     int32
	Owner   model.Optional[Node]
	Expires int32
	Workers [2]Worker `index:"worker"`
	Net     Net
}

func build(c *model.Config) *model.Spec[State] {
	ttl := int32(c.Int("ttl", 3, 1, 60, "length of a lease in ticks"))
	fromSend := c.Fix("count-from-send", "count the lease from the moment of asking")
	workers := model.Values("worker", A, B)
	net := func(s *State) *Net { return &s.Net }
	serves := func(s *State, w Node) bool { return s.Now < s.Workers[w].Until }
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Do("Tick", func(s *State) { s.Now++ }),
			model.Act1("Ask", workers,
				func(s *State, w Node) bool { return !s.Workers[w].Asking },
				func(s *State, w Node) {
					s.Workers[w].Asking, s.Workers[w].AskedAt = true, s.Now
					s.Net.Add(Message{Request, w, Manager})
				}).By(workers),
			model.ActOn("Decide", net,
				func(s *State, m Message) bool { return m.To == Manager },
				func(s *State, m Message) {
					s.Net.Remove(m)
					if s.Now < s.Expires && s.Owner != model.Some(m.From) {
						s.Net.Add(Message{Refused, Manager, m.From})
						return
					}
					s.Owner, s.Expires = model.Some(m.From), s.Now+ttl
					s.Net.Add(Message{Granted, Manager, m.From})
				}).By(Manager),
			model.ActOn("Hear", net,
				func(s *State, m Message) bool { return m.To != Manager },
				func(s *State, m Message) {
					s.Net.Remove(m)
					w := &s.Workers[m.To]
					w.Asking = false
					if m.Kind == Granted && fromSend {
						w.Until = w.AskedAt + ttl
					} else if m.Kind == Granted {
						w.Until = s.Now + ttl
					}
				}).By(func(m Message) Node { return m.To }),
		},
		Properties: []model.Property[State]{
			model.Always("OneServer", func(s *State) bool { return !serves(s, A) || !serves(s, B) }),
			model.Reachable("BServes", func(s *State) bool { return serves(s, B) }),
		},
		View: func(s *State) {
			s.Expires = max(s.Expires-s.Now, 0)
			for i := range s.Workers {
				w := &s.Workers[i]
				w.Until = max(w.Until-s.Now, 0)
				w.AskedAt = max(w.AskedAt-s.Now, -ttl)
			}
			s.Now = 0
		},
	}
}

func main() { os.Exit(cli.Main([]*model.Definition{model.Define("lease", "a shard lease", build)})) }
