// Package chandylamport takes a snapshot of a running system, as in Chandy and Lamport,
// "Distributed Snapshots: Determining Global States of Distributed Systems" (1985). Processes send
// each other tokens. Any process can start a snapshot: it records its tokens and sends a marker to
// all others. At its first marker, a process does the same. Tokens that it receives after that, but
// before the sender's marker, were on their way.
//
// The spec teaches how to define a correct snapshot, although the system may never have been in the
// state that it shows. The function cut leaves out what each process does after its recording. What
// remains must be a behaviour of the system without snapshots, which ends in that state. So
// channels must keep the order of messages: a token is lost if a marker overtakes it, and counted
// twice if it overtakes a marker.
package chandylamport

import "mc/model"

const maxProcs = 3 // also the largest number of tokens

// Proc is a process, and Procs a set of processes. Message is a token, or a marker of the snapshot.
type (
	Proc    uint8
	Procs   = model.Set[Proc, uint8]
	Message uint8
)

// The messages.
const (
	Token Message = iota
	Marker
)

func (m Message) String() string { return [...]string{"token", "marker"}[m] }

// System is where the tokens are. It is the state of the system without snapshots.
type System struct {
	Has    [maxProcs]uint8           `index:"proc"`
	Moving [maxProcs][maxProcs]uint8 `index:"proc,proc"` // by sender and receiver
}

// State holds the processes, the channels and the snapshot. A process that has recorded its tokens
// has its own marker.
type State struct {
	Has [maxProcs]uint8                                               `index:"proc"`
	Net [maxProcs][maxProcs]model.Seq[Message, [maxProcs + 1]Message] `index:"proc,proc"` // by sender and receiver

	Markers  [maxProcs]Procs `index:"proc"` // whose markers a process has
	Snapshot System
}

// Definition is the spec.
var Definition = model.Define("chandy-lamport",
	"a snapshot of a running system by Chandy and Lamport", build)

func build(c *model.Config) *model.Spec[State] {
	n := c.Int("procs", 2, 2, maxProcs, "processes")
	tokens := uint8(c.Int("tokens", 2, 1, maxProcs, "tokens"))
	ordered := c.Bool("ordered", true, "channels keep the order of messages")
	procs := model.Below[Proc]("proc", n)
	to := model.Below[Proc]("to", n)
	from := model.Below[Proc]("from", n)

	// record records the tokens of p, and sends its marker to all others.
	record := func(s *State, p Proc) {
		s.Markers[p].Add(p)
		s.Snapshot.Has[p] = s.Has[p]
		for _, to := range procs.Values {
			if to != p {
				s.Net[p][to].Push(Marker)
			}
		}
	}
	started := func(s *State) bool { return s.Markers != [maxProcs]Procs{} }
	ended := func(s *State) bool {
		return procs.Every(func(p Proc) bool { return s.Markers[p].Len() == n })
	}

	return &model.Spec[State]{
		Init: []State{{Has: [maxProcs]uint8{tokens}}},
		Actions: []model.Action[State]{
			model.Act2("Send", procs, to,
				func(s *State, p, to Proc) bool { return s.Has[p] > 0 && p != to },
				func(s *State, p, to Proc) {
					s.Has[p]--
					s.Net[p][to].Push(Token)
				}).By(procs),
			model.Act1("Start", procs,
				func(s *State, p Proc) bool { return !s.Markers[p].Has(p) },
				record).By(procs).
				Doc("the process starts a snapshot, or joins one before a marker arrives"),
			model.Act3("Receive", procs, from, model.Values("message", Token, Marker),
				func(s *State, p, from Proc, m Message) bool {
					at := s.Net[from][p].Index(m)
					// The first message of a channel can arrive, and without order any other one
					// too.
					overtakes := at > 0 && !ordered
					return at == 0 || overtakes
				},
				func(s *State, p, from Proc, m Message) {
					s.Net[from][p].Remove(s.Net[from][p].Index(m))
					if m == Marker {
						if !s.Markers[p].Has(p) {
							record(s, p)
						}
						s.Markers[p].Add(from)
						return
					}
					s.Has[p]++
					// p is recording this channel
					if s.Markers[p].Has(p) && !s.Markers[p].Has(from) {
						s.Snapshot.Moving[from][p]++
					}
				}).By(procs).FairEach(model.Weak),
		},
		Properties: []model.Property[State]{
			model.Refines("Possible", system(procs, to, from, tokens), cut).
				Doc("the system can reach the state in the snapshot"),
			model.Implies("Complete", ended, func(s *State) bool {
				return s.Snapshot.sum() == tokens
			}).Doc("the snapshot has all tokens, and none twice"),
			model.LeadsTo("Ends", started, ended).
				Doc("a snapshot that has been started ends"),
			model.Reachable("AllMove", func(s *State) bool {
				return ended(s) && s.Snapshot.Has == [maxProcs]uint8{}
			}).Doc("all tokens can be on their way in the snapshot"),
		},
		// A wrong snapshot can count tokens again and again. Cutting the search there keeps it
		// finite.
		Constraint: func(s *State) bool { return s.Snapshot.sum() <= tokens },
	}
}

// cut returns where the snapshot would show the tokens if all remaining processes recorded theirs
// now.
func cut(s *State) System {
	c := s.Snapshot
	for p := range Proc(maxProcs) {
		recorded := s.Markers[p].Has(p)
		if !recorded {
			c.Has[p] = s.Has[p]
		}
		for q, net := range s.Net[p] { // the channel from p to q
			if i := net.Index(Marker); i >= 0 {
				c.Moving[p][q] += uint8(i) // the tokens before the marker
			} else if !recorded {
				c.Moving[p][q] += uint8(net.Len()) // p has sent no marker yet, so all are tokens
			}
		}
	}
	return c
}

// sum returns the number of all tokens.
func (s *System) sum() (n uint8) {
	for p, has := range s.Has {
		sent := &s.Moving[p]
		n += has + sent[0] + sent[1] + sent[2]
	}
	return n
}

// system returns the spec of the system without snapshots.
func system(procs, to, from model.Param[Proc], tokens uint8) *model.Spec[System] {
	return &model.Spec[System]{
		Init: []System{{Has: [maxProcs]uint8{tokens}}},
		Actions: []model.Action[System]{
			model.Act2("Send", procs, to,
				func(s *System, p, _ Proc) bool { return s.Has[p] > 0 },
				func(s *System, p, to Proc) {
					s.Has[p]--
					s.Moving[p][to]++
				}),
			model.Act2("Receive", procs, from,
				func(s *System, p, from Proc) bool { return s.Moving[from][p] > 0 },
				func(s *System, p, from Proc) {
					s.Moving[from][p]--
					s.Has[p]++
				}),
		},
	}
}
