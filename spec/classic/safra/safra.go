// Package safra is Safra's termination detection, as in Dijkstra's note "Shmuel Safra's version of
// termination detection" (EWD 998, 1987). Nodes work, and activate each other by messages. Node 0
// wants to know when all work is done. It sends a token around the ring, which adds up the messages
// that each node has sent but not received. A node that has received a message since the last visit
// is black: then the sum may be wrong, and another round is needed.
//
// The spec teaches refinement. An abstract spec says what termination detection is, without ring,
// token or colours. The property Implements says that every step of the algorithm is allowed there.
package safra

import "mc/model"

const maxNodes = 4

// Node is the place of a node on the ring.
type Node uint8

// Work is the state of the abstract spec: what there is to do, and whether node 0 knows that there
// is nothing left.
type Work struct {
	Active   [maxNodes]bool  `index:"node"`
	Pending  [maxNodes]uint8 `index:"node"` // messages on their way to each node
	Detected bool
}

// done reports whether all nodes are idle and no message is on its way.
func (w *Work) done() bool { return w.Active == [maxNodes]bool{} && w.Pending == [maxNodes]uint8{} }

// State is that of the algorithm.
type State struct {
	Active  [maxNodes]bool  `index:"node"`
	Pending [maxNodes]uint8 `index:"node"`
	Count   [maxNodes]int8  `index:"node"` // messages sent, minus those received
	Black   [maxNodes]bool  `index:"node"`
	Token   struct {
		At    Node
		Sum   int8 // of the counts since node 0
		Black bool
	}
}

// work returns the state of the abstract spec. Node 0 has detected termination if it is white and
// idle, has the white token, and the counts of all nodes add up to 0, so that no message is on its
// way.
func (s *State) work() Work {
	quiet := s.Token.At == 0 && !s.Token.Black && !s.Black[0] && !s.Active[0]
	detected := quiet && s.Token.Sum+s.Count[0] == 0
	return Work{Active: s.Active, Pending: s.Pending, Detected: detected}
}

// Definition is the spec.
var Definition = model.Define("safra", "termination detection on a ring by Safra (EWD 998)", build)

func build(c *model.Config) *model.Spec[State] {
	n := c.Int("nodes", 2, 1, maxNodes, "nodes on the ring")
	limit := int8(c.Int("messages", 1, 1, 9, "messages counted or on their way, by node"))
	colours := c.Bool("colours", true, "a node that receives a message becomes black")
	nodes := model.Below[Node]("node", n)
	to := model.Below[Node]("to", n)

	spec := &model.Spec[State]{
		Actions: []model.Action[State]{
			model.Act("Probe",
				func(s *State) bool {
					// The token is back, but the round has failed: something is black, or messages
					// are on their way.
					inconclusive := s.Token.Black || s.Black[0] || s.Count[0]+s.Token.Sum > 0
					return s.Token.At == 0 && inconclusive
				},
				func(s *State) {
					s.Black[0] = false
					s.Token.At = Node(n - 1)
					s.Token.Sum = 0
					s.Token.Black = false
				}).By(Node(0)).Doc("node 0 starts another round"),
			model.Act1("Pass", nodes,
				func(s *State, i Node) bool { return i > 0 && s.Token.At == i && !s.Active[i] },
				func(s *State, i Node) {
					s.Token.At--
					s.Token.Sum += s.Count[i]
					s.Token.Black = s.Token.Black || s.Black[i]
					s.Black[i] = false
				}).By(nodes).Doc("a node that has no work passes the token on"),
			model.Act2("Send", nodes, to,
				func(s *State, i, to Node) bool { return s.Active[i] && i != to },
				func(s *State, i, to Node) {
					s.Count[i]++
					s.Pending[to]++
				}).By(nodes),
			model.Act1("Receive", nodes,
				func(s *State, i Node) bool { return s.Pending[i] > 0 },
				func(s *State, i Node) {
					s.Pending[i]--
					s.Count[i]--
					s.Active[i] = true
					s.Black[i] = colours
				}).By(nodes),
			model.Act1("Finish", nodes,
				func(s *State, i Node) bool { return s.Active[i] },
				func(s *State, i Node) { s.Active[i] = false }).By(nodes),
		},
		Fairness: []model.Fairness{
			{Name: "token", Strength: model.Weak, Actions: []string{"Probe", "Pass"}},
		},
		Properties: []model.Property[State]{
			model.Refines("Implements", detection(nodes, to), (*State).work).
				Doc("termination is detected only when all work is done"),
			model.Reachable("Done", func(s *State) bool { return s.work().Detected }).
				Doc("termination can be detected"),
		},
		Terminal: func(s *State) bool { return s.work().Detected },
		Constraint: func(s *State) bool {
			bounded := func(i Node) bool {
				return s.Count[i] <= limit && s.Pending[i] <= uint8(limit)
			}
			// The counters can grow forever, so the search is pruned here. The token sums up
			// several counts, so it gets a wider limit; the factor is arbitrary.
			return nodes.Every(bounded) && s.Token.Sum <= 3*limit
		},
	}
	// Initially any nodes are active, any are black, and the token is anywhere. The token starts
	// black, so that the first, partial round proves nothing.
	for _, active := range model.Functions[[maxNodes]bool](n, false, true) {
		for _, black := range model.Functions[[maxNodes]bool](n, false, true) {
			for _, at := range nodes.Values {
				s := State{Active: active, Black: black}
				s.Token.At = at
				s.Token.Black = true
				spec.Init = append(spec.Init, s)
			}
		}
	}
	return spec
}

// detection returns the abstract spec: nodes work and activate each other. Termination is detected
// only when all work is done, either in the last Finish or later.
func detection(nodes, to model.Param[Node]) *model.Spec[Work] {
	spec := &model.Spec[Work]{Actions: []model.Action[Work]{
		model.Act2("Send", nodes, to,
			func(w *Work, i, _ Node) bool { return w.Active[i] },
			func(w *Work, _, to Node) { w.Pending[to]++ }),
		model.Act1("Receive", nodes,
			func(w *Work, i Node) bool { return w.Pending[i] > 0 },
			func(w *Work, i Node) {
				w.Pending[i]--
				w.Active[i] = true
			}),
		model.Act2("Finish", nodes, model.Values("detect", false, true),
			func(w *Work, i Node, _ bool) bool { return w.Active[i] },
			func(w *Work, i Node, detect bool) {
				w.Active[i] = false
				if detect && w.done() {
					w.Detected = true
				}
			}),
		model.Act("Detect", (*Work).done, func(w *Work) { w.Detected = true }).Fair(model.Weak),
	}}
	// Initially any nodes are active. If none is, termination may or may not be detected already.
	for _, active := range model.Functions[[maxNodes]bool](len(nodes.Values), false, true) {
		undetected := Work{Active: active}
		// Unless the work is done, this is a harmless duplicate.
		detectedIfDone := Work{Active: active, Detected: undetected.done()}
		spec.Init = append(spec.Init, undetected, detectedIfDone)
	}
	return spec
}
