// databendlabs/openraft#2080, with the fix of #2083. An old leader without a quorum still reaches the bridge, and so
// renews its lease. The bridge rejects every candidate and keeps its term, while the terms of a and b grow.
package main

import (
	"os"
	"slices"

	"mc/cli"
	"mc/model"
)

type Node uint8

const (
	A Node = iota
	B
	Bridge
)

func (n Node) String() string { return [...]string{"a", "b", "bridge"}[n] }

type State struct {
	Term                   [3]uint8 `index:"node"`
	Lease, Silent, Elected bool
}

func build(c *model.Config) *model.Spec[State] {
	fixed := c.Fix("stop-heartbeats", "a leader without a quorum sends no heartbeats")
	learns := c.Bool("learns", false, "a candidate learns a higher term at once; otherwise that reply is lost")
	nodes := model.Below[Node]("node", 3)
	elected := func(s *State) bool { return s.Elected }
	spec := &model.Spec[State]{
		Init: []State{{Lease: true}},
		Actions: []model.Action[State]{
			// A whole election. The quorum needs all three nodes.
			model.Act1("Campaign", nodes, func(s *State, n Node) bool { return !s.Elected && (n != Bridge || !s.Lease) },
				func(s *State, n Node) {
					s.Term[n]++
					votes := 1
					for v := range Node(3) {
						if s.Term[v] < s.Term[n] && (v != Bridge || !s.Lease) {
							s.Term[v] = s.Term[n]
							votes++
						}
					}
					s.Elected = votes == 3
					if learns {
						s.Term[n] = slices.Max(s.Term[:])
					}
				}).By(nodes).FairEach(model.Weak),
			model.Act("StopHeartbeats", func(s *State) bool { return fixed },
				func(s *State) { s.Silent = true }).By("old leader").Fair(model.Weak),
			model.Act("LeaseExpires", func(s *State) bool { return s.Silent },
				func(s *State) { s.Lease = false }).By(Bridge).Fair(model.Weak),
		},
		Properties: []model.Property[State]{model.Eventually("Elects", elected)},
		Optional:   []model.Property[State]{model.AlwaysPossible("CanElect", elected)},
		Terminal:   elected,
	}
	within := func(s *State) bool { return slices.Max(s.Term[:]) <= 5 }
	spec.Optional = append(spec.Optional,
		model.Temporal("AsInTLC", model.Now(within).Always().Implies(model.Now(elected).Eventually())))
	bound := model.Choice(c, "bound", "lowest", "what keeps terms finite", "lowest", "gap", "constraint")
	if bound == "constraint" {
		spec.Constraint = within
	}
	if bound != "constraint" {
		spec.Optional = spec.Optional[:1]
	}
	switch bound {
	case "lowest":
		spec.View = func(s *State) {
			low := slices.Min(s.Term[:])
			for i := range s.Term {
				s.Term[i] -= low
			}
		}
	case "gap": // a node that is far behind is 3 behind
		spec.View = func(s *State) {
			high := slices.Max(s.Term[:])
			for i, t := range s.Term {
				s.Term[i] = 3 - min(high-t, 3)
			}
		}
	}
	return spec
}

func main() {
	os.Exit(cli.Main([]*model.Definition{model.Define("openraft2080", "a lease blocks a quorum", build)}))
}
