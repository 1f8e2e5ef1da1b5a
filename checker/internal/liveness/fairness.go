package liveness

import (
	"slices"

	"mc/internal/machine"
)

// conditionSet contains the fairness conditions for checking a property, indexed by
// class. Sets of conditions are []uint64 with a fixed number of words. They have a bit
// for each index in all, and then one for each promise of the monitor: see enabledAt.
type conditionSet struct {
	all          []machine.Condition
	anyFairness  bool     // whether there is any condition, in all or for an element that the search has not met
	words        int      // length of a set of conditions
	weak, strong []uint64 // the conditions of each strength
	ofClass      [][]int  // by class: the conditions that contain its labels
}

// newConditionSet indexes fairness conditions for checking p, so that the conditions that a step takes are quick to
// look up.
//
// An edge of the graph records only the class of its step. Steps are in the same class if they have the same action and
// belong to the same fairness conditions of the spec. Each given condition must contain all steps of a class, or none.
func (p *Property) newConditionSet(all []machine.Condition) *conditionSet {
	// A promise is something that a loop must do at least once to violate p. A bit set of conditions has a bit for each
	// condition, followed by one for each promise.
	const bitsPerWord = 64
	words := (len(all)+p.monitor.Promises)/bitsPerWord + 1 // the division rounds down
	s := &conditionSet{all: all, anyFairness: len(all) > 0, words: words, ofClass: make([][]int, len(p.g.classes))}
	s.weak, s.strong = s.emptySet(), s.emptySet()
	// A condition lists its steps as labels (an action with its arguments). If it is about an element of a collection,
	// it lists moves instead: labels with their element.
	byLabel, byMove := map[machine.Label][]int{}, map[machine.Move][]int{}
	for i, c := range all {
		if c.Strength == machine.Weak {
			setBit(s.weak, i)
		} else {
			setBit(s.strong, i)
		}
		for _, l := range c.Labels {
			byLabel[l] = append(byLabel[l], i)
		}
		for _, move := range c.Moves {
			byMove[move] = append(byMove[move], i)
		}
	}
	// All moves of a class take the same conditions, so it is enough to look up one of them, c.move.
	for i, c := range p.g.classes {
		s.ofClass[i] = slices.Concat(byLabel[c.move.Label], byMove[c.move])
	}
	// Treat each promise as a weak condition that no step takes, and that is disabled only where the promise is kept.
	// A loop is then fair only if it keeps all promises.
	for i := range p.monitor.Promises {
		setBit(s.weak, len(all)+i)
	}
	return s
}

// declaredConditions returns the fairness conditions of the spec.
func (p *Property) declaredConditions() *conditionSet {
	s := p.newConditionSet(p.g.declared)
	// There are conditions only for the elements that the search has met, which may be none.
	s.anyFairness = s.anyFairness || p.g.byElement
	return s
}

// emptySet returns an empty set of conditions.
func (s *conditionSet) emptySet() []uint64 { return make([]uint64, s.words) }

func setBit(bits []uint64, i int) { bits[i/64] |= 1 << (i % 64) }

func hasBit(bits []uint64, i int) bool { return bits[i/64]>>(i%64)&1 != 0 }

// overlap reports whether two sets of conditions have one in common.
func overlap(a, b []uint64) bool {
	for i := range a {
		if a[i]&b[i] != 0 {
			return true
		}
	}
	return false
}

// add adds to bits the fairness conditions that an edge of the given class satisfies. A class stands for the labels
// with the same action and the same conditions.
func (s *conditionSet) add(class uint32, bits []uint64) {
	for _, i := range s.ofClass[class] {
		setBit(bits, i)
	}
}

// enabled sets bits to the fairness conditions that are enabled in a state: those with a step that changes the state.
// Every edge of the graph is such a step, and its class determines the conditions that it belongs to.
func (s *conditionSet) enabled(g *Graph, state uint32, bits []uint64) {
	clear(bits)
	for _, class := range g.edges(state) {
		s.add(class, bits)
	}
}

// mustLeave reports whether some fairness condition is enabled in a state. Then no fair behaviour stays there forever.
func (s *conditionSet) mustLeave(g *Graph, state uint32) bool {
	for _, class := range g.edges(state) {
		// The graph groups edges with the same action and the same fairness conditions into a class.
		if conditions := s.ofClass[class]; len(conditions) > 0 {
			return true
		}
	}
	return false
}
