// Package readerswriters is a solution of the readers-writers problem, from the examples of TLA+:
// several actors may read at the same time, but a writer must be alone. All wait in one queue.
//
// The spec teaches how to find starvation. With the setting overtake, a reader need not wait behind
// a writer while others read. That is safe, but the readers can take turns forever, and the writer
// never begins. Even strong fairness does not help, because there is always somebody who reads.
package readerswriters

import "mc/model"

const maxActors = 4

// Actor reads and writes, again and again.
type Actor uint8

// Kind is the kind of a request.
type Kind uint8

// The kinds.
const (
	Read Kind = iota
	Write
)

func (k Kind) String() string { return [...]string{"read", "write"}[k] }

// Request is a place in the queue.
type Request struct {
	Who  Actor
	Kind Kind
}

// State holds the actors by what they do, and the requests. An actor can ask again before it has
// finished.
type State struct {
	Reading, Writing model.Set[Actor, uint8]
	Queue            model.Seq[Request, [2 * maxActors]Request]
}

// Definition is the spec.
var Definition = model.Define("readers-writers", "readers and writers that wait in a queue", build)

func build(c *model.Config) *model.Spec[State] {
	n := c.Int("actors", 2, 1, maxActors, "actors that read and write")
	overtake := c.Bool("overtake", false, "requests can overtake others in the queue")
	actors := model.Below[Actor]("actor", n)
	kinds := model.Values("kind", Read, Write)
	// With overtaking, show that even strong fairness does not prevent starvation.
	strength := model.Weak
	if overtake {
		strength = model.Strong
	}

	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act2("Ask", actors, kinds,
				func(s *State, a Actor, k Kind) bool { return s.Queue.Index(Request{a, k}) < 0 },
				func(s *State, a Actor, k Kind) {
					s.Queue.Push(Request{a, k})
				}).By(actors).FairEach(model.Weak),
			// ActOn would take only the first request of the queue, so the request is chosen by
			// parameters.
			model.Act2("Begin", actors, kinds,
				func(s *State, a Actor, k Kind) bool {
					place := s.Queue.Index(Request{a, k})
					overtakes := overtake && place > 0
					hasTurn := place == 0 || overtakes
					return hasTurn && s.Writing.Empty() && (k == Read || s.Reading.Empty())
				},
				func(s *State, a Actor, k Kind) {
					s.Queue.Remove(s.Queue.Index(Request{a, k}))
					s.Reading.Put(a, k == Read)
					s.Writing.Put(a, k == Write)
				}).By(actors).FairEach(strength),
			model.Act1("End", actors,
				func(s *State, a Actor) bool { return s.Reading.Has(a) || s.Writing.Has(a) },
				func(s *State, a Actor) {
					s.Reading.Remove(a)
					s.Writing.Remove(a)
				}).By(actors).FairEach(model.Weak),
		},
		Properties: []model.Property[State]{
			model.Always("Exclusive", func(s *State) bool {
				if s.Writing.Empty() {
					return true
				}
				return s.Writing.Len() == 1 && s.Reading.Empty()
			}).Doc("a writer is alone"),
			model.ForEach(actors, func(a Actor) model.Property[State] {
				return model.AlwaysEventually("Reads", func(s *State) bool {
					return s.Reading.Has(a)
				})
			}).Doc("the actor reads again and again"),
			model.ForEach(actors, func(a Actor) model.Property[State] {
				return model.AlwaysEventually("Writes", func(s *State) bool {
					return s.Writing.Has(a)
				})
			}).Doc("the actor writes again and again"),
			model.Reachable("Together", func(s *State) bool { return s.Reading.Len() == n }).
				Doc("all can read at the same time"),
		},
	}
}
