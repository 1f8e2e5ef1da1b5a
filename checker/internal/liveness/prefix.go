package liveness

import (
	"context"
	"iter"
)

// prefixSearch is a breadth-first search from the initial states for the prefix of a counterexample.
//
// For p ~> q, a prefix takes any path to a state with p, where the violation begins, and avoids q from there on. So the
// search may visit a state twice: before the violation has begun, and after that.
type prefixSearch struct {
	*check
	visits *bfsTree[visit]
}

// A visit is 2 * state, plus 1 if the violation has begun.
type visit uint32

func beforeViolation(s stateID) visit { return visit(2 * s) }
func inViolation(s stateID) visit     { return visit(2*s + 1) }

func (v visit) state() stateID { return stateID(v / 2) }
func (v visit) hasBegun() bool { return v%2 == 1 }

func (c *check) newPrefixSearch() prefixSearch {
	return prefixSearch{c, newBFSTree[visit](c.memory, 2*c.stateLimit)}
}

// all yields a shortest prefix for each visit, in breadth-first order, until ctx ends. It can be used only once.
func (s prefixSearch) all(ctx context.Context) iter.Seq[prefix] {
	return func(yield func(prefix) bool) {
		for _, state := range s.g.initial() {
			s.reach(state, noParent)
		}
		steps, levelEnd := 0, len(s.visits.items)
		for i := 0; i < len(s.visits.items) && ctx.Err() == nil; i++ {
			if i == levelEnd {
				steps, levelEnd = steps+1, len(s.visits.items)
			}
			v := s.visits.items[i].vertex
			if !yield(prefix{position: i, steps: steps, end: nodeID(v.state()), mayLoop: v.hasBegun() || s.beginsAnywhere}) {
				return
			}
			s.expand(v, uint32(i))
		}
	}
}

// expand adds the successors of the visit v, which has the given position.
func (s prefixSearch) expand(v visit, position uint32) {
	for to := range edges(s.g, v.state()) {
		if !v.hasBegun() {
			s.reach(to, position)
		} else if s.continues(to) {
			s.visits.add(inViolation(to), position)
		}
	}
}

// reach adds the visits of a state that is reached before the violation has begun: it may begin there, or later.
func (s prefixSearch) reach(state stateID, parent uint32) {
	if s.begins(state) && !s.beginsAnywhere { // if every node is a root, as for []<>q, one visit stands for both
		s.visits.add(inViolation(state), parent)
	}
	if !s.monitor.Initially {
		s.visits.add(beforeViolation(state), parent)
	}
}

// states returns the states of a prefix, beginning with the initial state.
func (s prefixSearch) states(p prefix) (states []stateID) {
	for _, v := range s.visits.path(p.position) {
		states = append(states, v.state())
	}
	return states
}
