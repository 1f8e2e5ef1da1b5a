package liveness

import (
	"context"
	"iter"
	"slices"
)

// keySearch finds the [prefixes] in a subgraph.
//
// For p ~> q, a prefix must pass through a state with p, and avoid q from there on. So the search may visit a state
// twice: while it waits for the violation to begin, and after that. A key identifies such a visit.
//
// The search is lazy: it advances only as far as a caller of all iterates.
type keySearch struct {
	p         *Property
	firstKey  key
	parent    []key // by key-firstKey: the previous key plus 1, or 0 if the key is not reached yet
	queue     []key // by position
	levelEnds []int // by number of steps n: the position of the first key that is more than n steps away
	expanded  int   // number of keys in queue that have been expanded
}

// A key is the number of a state, plus Property.stateLimit if the violation has not begun. In that case it is called a
// waiting key.
type key uint32

// split returns the state of a key, and reports whether it is a waiting key.
func (s *keySearch) split(k key) (_ stateID, waiting bool) {
	if stateID(k) >= s.p.stateLimit {
		return stateID(k) - s.p.stateLimit, true
	}
	return stateID(k), false
}

func (g *subgraph) prefixes() prefixes {
	p := g.p
	s := &keySearch{p: p}
	keys := int(p.stateLimit)
	switch {
	case p.monitor.Initially: // no key waits
	case p.beginsAnywhere: // all keys wait
		s.firstKey = key(p.stateLimit)
	default:
		keys *= 2
	}
	s.parent = allocate[key](p.memory, keys)
	for _, state := range p.g.initial() {
		s.reach(state, 0) // the parent of an initial state is never followed
	}
	s.levelEnds = []int{len(s.queue)}
	return s
}

func (s *keySearch) close() {
	release(s.p.memory, s.parent)
	release(s.p.memory, s.queue)
}

func (s *keySearch) all(ctx context.Context) iter.Seq[prefix] {
	return func(yield func(prefix) bool) {
		for i, steps := 0, 0; i < len(s.queue) && ctx.Err() == nil; i++ {
			if i == s.levelEnds[steps] { // the next level begins
				steps++
				if steps == len(s.levelEnds) { // a new level, which ends at the current end of the queue
					s.levelEnds = append(s.levelEnds, len(s.queue))
				}
			}
			state, waiting := s.split(s.queue[i])
			if !yield(prefix{position: i, steps: steps, end: nodeID(state), mayLoop: !waiting || s.p.beginsAnywhere}) {
				return
			}
			if i == s.expanded { // no earlier iteration has expanded this key
				s.expanded++
				s.expand(s.queue[i])
			}
		}
	}
}

// expand enqueues the successors of a key.
func (s *keySearch) expand(k key) {
	state, waiting := s.split(k)
	if waiting {
		for to := range edges(s.p.g, state) {
			s.reach(to, k)
		}
		return
	}
	for to := range edges(s.p.edges, state) {
		if s.p.continues(to) {
			s.enqueue(key(to), k)
		}
	}
}

// reach enqueues up to two keys for a state that is reached before the violation has begun: one if a violation can
// begin in the state, and the waiting key if a violation can begin later.
func (s *keySearch) reach(state stateID, from key) {
	// If a violation can begin in every node, the waiting key stands for both.
	if !s.p.beginsAnywhere && s.p.begins(state) {
		s.enqueue(key(state), from)
	}
	if !s.p.monitor.Initially {
		s.enqueue(key(s.p.stateLimit+state), from)
	}
}

// enqueue adds a key to the queue if it is new, and records from as its parent.
func (s *keySearch) enqueue(k, from key) {
	if s.parent[k-s.firstKey] != 0 {
		return
	}
	s.parent[k-s.firstKey] = from + 1
	s.queue = push(s.p.memory, s.queue, k)
}

func (s *keySearch) states(p prefix) []stateID {
	states, k := make([]stateID, p.steps+1), s.queue[p.position]
	for i := range slices.Backward(states) {
		states[i], _ = s.split(k)
		k = s.parent[k-s.firstKey] - 1
	}
	return states
}

// shorten returns best, since the choice of a prefix does not depend on the loop.
func (s *keySearch) shorten(_ context.Context, _ *lassoSearch, best *lasso) *lasso { return best }
