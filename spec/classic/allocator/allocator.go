// Package allocator is a resource allocator by Merz, from the examples of TLA+ (2004). Clients ask
// for sets of resources and get them one by one. They must return them only when they have all that
// they have asked for.
//
// The spec teaches what fairness cannot do. Without a schedule, two clients can each hold what the
// other one needs, forever, even with strong fairness. With a schedule, a client gets no resource
// that a client before it still needs. Then everybody is served, and weak fairness is enough.
package allocator

import "mc/model"

const clients = 3

// Client needs resources.
type Client uint8

// Resource is held by one client at a time.
type Resource uint8

// Resources is a set of resources.
type Resources = model.Set[Resource, uint8]

// Held is who needs and has what. It is the state of an allocator without a schedule.
type Held struct {
	Needs, Has [clients]Resources `index:"client"`
}

// State adds the schedule.
type State struct {
	Held
	Schedule model.Seq[Client, [clients]Client] // clients that need resources, in order
}

// Definition is the spec.
var Definition = model.Define("allocator",
	"an allocator of resources that serves all clients", build)

func build(c *model.Config) *model.Spec[State] {
	scheduled := c.Bool("schedule", true, "clients are served in an order")
	resources := c.Int("resources", 2, 1, 4, "resources")
	// Without a schedule, other clients can take the resources again and again, so a client needs
	// strong fairness to be served.
	strength := model.Weak
	if !scheduled {
		strength = model.Strong
	}
	who := model.Below[Client]("client", clients)
	what := model.Subsets[Resource, uint8]("what", resources)
	what.Values = what.Values[1:] // without the empty set
	orders := model.Values("order", model.Permutations[[clients]Client](who.Values...)...)

	// hasPriority reports whether c is in the schedule, and no client before it needs one of the
	// resources.
	hasPriority := func(s *State, c Client, r Resources) bool {
		at := s.Schedule.Index(c)
		for i := range at {
			if !s.Needs[s.Schedule.At(i)].Intersect(r).Empty() {
				return false
			}
		}
		return at >= 0
	}
	unscheduled := func(s *State, c Client) bool {
		return !s.Needs[c].Empty() && s.Schedule.Index(c) < 0
	}

	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act2("Request", who, what,
				func(s *State, c Client, r Resources) bool { return s.mayRequest(c, r) },
				func(s *State, c Client, r Resources) { s.Needs[c] = r }).By(who),
			model.Act2("Allocate", who, what,
				func(s *State, c Client, r Resources) bool {
					return s.mayAllocate(c, r) && (!scheduled || hasPriority(s, c, r))
				},
				func(s *State, c Client, r Resources) {
					s.allocate(c, r)
					if scheduled && s.Needs[c].Empty() {
						s.Schedule.Remove(s.Schedule.Index(c))
					}
				}).By("allocator"),
			model.Act2("Return", who, what,
				func(s *State, c Client, r Resources) bool { return s.mayReturn(c, r) },
				func(s *State, c Client, r Resources) { s.Has[c] = s.Has[c].Minus(r) }).By(who),
			model.Act1("ReturnAll", who,
				func(s *State, c Client) bool { return s.Needs[c].Empty() && !s.Has[c].Empty() },
				func(s *State, c Client) { s.Has[c].Clear() }).By(who).FairEach(model.Weak),
			// Plan appends the unscheduled clients to the schedule, in any order.
			model.Act1("Plan", orders,
				func(s *State, _ [clients]Client) bool {
					return who.Any(func(c Client) bool { return unscheduled(s, c) })
				},
				func(s *State, order [clients]Client) {
					for _, c := range order {
						if unscheduled(s, c) {
							s.Schedule.Push(c)
						}
					}
				}).By("allocator").Fair(model.Weak).When(scheduled),
		},
		// Allocate is fair for each client, but not for each set of resources.
		Fairness: []model.Fairness{
			{Name: "client", Strength: strength, Actions: []string{"Allocate"}, Per: "client"},
		},
		Properties: []model.Property[State]{
			model.Always("Exclusive", func(s *State) bool {
				// The sizes add up to that of the union only if the sets are disjoint.
				return s.held().Len() == s.Has[0].Len()+s.Has[1].Len()+s.Has[2].Len()
			}).Doc("no resource is held by two clients"),
			model.ForEach(who, func(c Client) model.Property[State] {
				return model.AlwaysEventually("Served", func(s *State) bool {
					return s.Needs[c].Empty()
				})
			}).Doc("the client gets all that it needs, again and again"),
			model.Refines("Simple", simple(who, what), func(s *State) Held { return s.Held }).
				Doc("the schedule only restricts an allocator without one"),
			model.Reachable("AllWait", func(s *State) bool {
				return who.Every(func(c Client) bool { return !s.Needs[c].Empty() })
			}).Doc("all clients can wait"),
		},
	}
}

func (h *Held) held() Resources { return h.Has[0].Union(h.Has[1]).Union(h.Has[2]) }

func (h *Held) free(r Resources) bool { return h.held().Intersect(r).Empty() }

func (h *Held) mayRequest(c Client, _ Resources) bool {
	return h.Needs[c].Empty() && h.Has[c].Empty()
}

func (h *Held) mayAllocate(c Client, r Resources) bool {
	return h.Needs[c].Contains(r) && h.free(r)
}

func (h *Held) mayReturn(c Client, r Resources) bool { return h.Has[c].Contains(r) }

func (h *Held) allocate(c Client, r Resources) {
	h.Needs[c] = h.Needs[c].Minus(r)
	h.Has[c] = h.Has[c].Union(r)
}

// simple returns the abstract spec, in which clients get their resources in any order.
func simple(who model.Param[Client], what model.Param[Resources]) *model.Spec[Held] {
	return &model.Spec[Held]{
		Init: []Held{{}},
		Actions: []model.Action[Held]{
			model.Act2("Request", who, what, (*Held).mayRequest,
				func(h *Held, c Client, r Resources) {
					h.Needs[c] = r
				}),
			model.Act2("Allocate", who, what, (*Held).mayAllocate, (*Held).allocate),
			model.Act2("Return", who, what, (*Held).mayReturn,
				func(h *Held, c Client, r Resources) {
					h.Has[c] = h.Has[c].Minus(r)
				}),
		},
	}
}
