package liveness

import (
	"context"
	"iter"
	"slices"

	"mc/internal/core/machine"
	"mc/internal/core/temporal"
)

func (x *product) lasso(l *lassoSearch) *machine.Behaviour {
	if !l.find(x.prefixes(l.ctx)) {
		return nil
	}
	satisfied := x.shortenPrefix(l)
	return l.behaviour(x.states(l.best.prefix, satisfied))
}

// prefixes yields a prefix for each arrival. A loop may follow only if the obligations in x.needed
// then complete a violation.
func (x *product) prefixes(ctx context.Context) iter.Seq[prefix] {
	return func(yield func(prefix) bool) {
		for i, a := range x.arrivals.items {
			p := prefix{position: i, steps: x.stepsTo(i), end: a.node}
			p.mayLoop = x.automaton.Suffice(a.automatonState, x.needed[a.node])
			if ctx.Err() != nil || !yield(p) {
				return
			}
		}
	}
}

// stepsTo returns the number of steps from an initial state to the arrival at a position.
func (x *product) stepsTo(position int) int {
	next, _ := slices.BinarySearch(x.levelStarts, arrivalID(position+1))
	return next - 1
}

// states works backwards, and picks one of the arrival's paths for which satisfied completes a
// violation. Such a path must exist.
func (x *product) states(p prefix, satisfied temporal.Obligations) []stateID {
	states := make([]stateID, p.steps+1)
	node := p.end
	states[p.steps] = x.state(node)
	for i := p.steps - 1; i >= 0; i-- {
		to := x.at(node)
		for _, a := range x.arrivals.items[x.levelStarts[i]:] {
			from := x.at(a.node)
			isPredecessor := from.caseIndex == to.caseIndex && x.g.hasEdge(from.state, to.state)
			if isPredecessor && x.automaton.Suffice(x.next(a.automatonState, to.state), satisfied) {
				satisfied = x.automaton.Before(a.automatonState, x.nodeValues(node), satisfied)
				states[i] = from.state
				node = a.node
				break
			}
		}
	}
	return states
}

func (g *Graph) hasEdge(from, to stateID) bool {
	for target := range edges(g, from) {
		if target == to {
			return true
		}
	}
	return false
}

// shortenPrefix tries to shorten l.best, which can halve its length, and returns the obligations
// that its loop satisfies.
//
// The prefix was chosen for the obligations in x.needed, which apply to a whole component. The loop
// of l.best, or stuttering in some node, may satisfy more obligations. Then a shorter prefix may be
// enough for a violation.
func (x *product) shortenPrefix(l *lassoSearch) temporal.Obligations {
	best := l.best
	loop := best.loop
	enough := x.needed[best.prefix.end]
	indexInLoop := map[nodeID]int{}
	for i, node := range loop {
		indexInLoop[node] = i
	}
	around := x.loopThrough(loop...)
	satisfied := around.Satisfied()
	for position, a := range x.arrivals.items {
		p := prefix{position: position, steps: x.stepsTo(position), end: a.node}
		if p.steps >= best.steps() || x.ctx.Err() != nil {
			break
		}
		stay := x.stutteringAfter(a)
		violates := l.component[a.node] != 0 && stay.Accepted()
		if violates && !l.conditions.mustLeave(l.g, x.state(a.node)) {
			*best = lasso{prefix: p}
			enough = stay.Satisfied()
			break
		}
		i, onLoop := indexInLoop[a.node]
		isShorter := onLoop && p.steps+len(loop) < best.steps()
		if isShorter && x.automaton.Suffice(a.automatonState, satisfied) {
			*best = lasso{prefix: p, loop: slices.Concat(loop[i+1:], loop[:i+1])}
			enough = satisfied
		}
	}
	return enough
}

// stutteringAfter returns the loop that stutters forever in the node of an arrival. It is valid
// until the next call.
func (x *product) stutteringAfter(a arrival) temporal.Loop {
	x.loop = append(x.loop[:0], x.nodeValues(a.node))
	return x.automaton.Loop(a.automatonState, x.loop)
}

// badPrefix returns a shortest finite behaviour after which the property is violated whatever
// follows. It needs no loop, since every finite behaviour has a fair continuation. x.hasBadPrefix
// must be set.
func (x *product) badPrefix() *machine.Behaviour {
	last := len(x.arrivals.items) - 1
	p := prefix{steps: x.stepsTo(last), end: x.arrivals.items[last].node}
	return x.g.finiteBehaviour(x.states(p, 0))
}
