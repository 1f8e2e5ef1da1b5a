package liveness

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mc/checker/internal/seen"
	"mc/internal/machine"
)

var errTooManyElements = fmt.Errorf("fairness for each element needs more than %d conditions", machine.MaxConditions)

// place is a position in a collection. It is needed for actions that take an element of the collection as their argument,
// and have a separate fairness condition for each element.
type place struct {
	action    *machine.Action
	arguments [3]int // the index of each parameter's value
	cache     *labelCache
}

// labelCache caches the labels of the elements that were recently seen at one place. splitter.labels contains the
// labels of all elements, but a lookup there is slower.
type labelCache [1 << cacheBits]cacheEntry

const cacheBits = 6

// cacheEntry is an element with the label that its edges get.
type cacheEntry struct {
	element string
	label   machine.Label // 0 in an empty slot
}

// slot returns the entry of p.cache that an element hashes to. The entry may hold a different element.
func (p *place) slot(element []byte) *cacheEntry {
	var h uint32
	for _, b := range element {
		h = (h + uint32(b)) * 0x9e3779b1 // Fibonacci hashing: the highest bits are mixed best
	}
	return &p.cache[h>>(32-cacheBits)]
}

// SplitByElement prepares the fairness of actions that are fair for each element of a collection. It must be called
// after the search and before [Graph.Check].
//
// The search labels such a step with the element's place, as in "receive the second message", which differs from state
// to state. Fairness is about the element itself, and all elements are known only now. So SplitByElement rewrites the
// edges to name elements, and adds a fairness condition for each.
func (g *Graph) SplitByElement(ctx context.Context) error {
	if !g.byElement || len(g.m.Init) == 0 {
		return nil
	}
	s := newSplitter(g)
	if err := s.rewriteEdges(ctx); err != nil {
		return err
	}
	// The order of the conditions must be the same in each search.
	keys := slices.SortedFunc(maps.Keys(s.labels), func(a, b machine.InstanceKey) int {
		return strings.Compare(fmt.Sprintf("%#v", a), fmt.Sprintf("%#v", b))
	})
	g.splitter, g.declared = s, g.m.Conditions(keys...)
	if g.dropped != nil {
		clear(g.dropped.recent)
	}
	return nil
}

// SplitBytes returns the most memory that SplitByElement allocates: it writes stored edges a second time.
func (g *Graph) SplitBytes() int64 {
	if !g.byElement || g.dropped != nil {
		return 0
	}
	return g.Bytes()
}

func newSplitter(g *Graph) *splitter {
	s := &splitter{g: g, places: make([]place, len(g.classes)), labels: map[machine.InstanceKey]machine.Label{}}
	for i, c := range g.classes {
		if c.byPlace {
			action, arguments := g.m.Locate(c.label)
			s.places[i] = place{action: &g.m.Actions[action], arguments: arguments, cache: new(labelCache)}
		}
	}
	return s
}

// rewriteEdges relabels the edges of the graph, and collects the new labels in s.labels.
func (s *splitter) rewriteEdges(ctx context.Context) error {
	g := s.g
	state := slices.Clone(g.m.Init[0])
	var targets []seen.Ref
	var labels []machine.Label
	for node := range uint32(g.set.Refs()) {
		if !g.expanded(node) {
			continue
		}
		g.set.Read(seen.Ref(node), state)
		targets, labels = targets[:0], labels[:0]
		for target, class := range g.edges(node) {
			targets = append(targets, seen.Ref(target))
			labels = append(labels, s.newLabel(state, class))
		}
		if len(s.labels) > machine.MaxConditions { // each new label becomes a fairness condition
			return errTooManyElements
		}
		if ctx.Err() != nil {
			return Unchecked(context.Cause(ctx))
		}
		if g.dropped == nil {
			g.store(0, seen.Ref(node), targets, labels)
		}
	}
	return nil
}

// splitter relabels edges for SplitByElement. It gives each element its own class, and a new label that the machine
// does not use.
type splitter struct {
	g      *Graph
	places []place                               // by class
	labels map[machine.InstanceKey]machine.Label // all new labels so far
}

// newLabel returns the label for an edge of the given class from a state. If the class is byPlace, this is the label of
// the element at that place in the state. Otherwise it is the label of the class.
func (s *splitter) newLabel(state []byte, class uint32) machine.Label {
	old := &s.g.classes[class]
	if !old.byPlace {
		return old.label
	}
	place := &s.places[class]
	element := place.action.ElementBytes(machine.StatePtr(&state[0]), place.arguments)
	cached := place.slot(element)
	if cached.label == 0 || cached.element != string(element) {
		*cached = cacheEntry{string(element), s.labelOf(s.g.m.InstanceKey(state, old.label))}
	}
	return cached.label
}

// labelOf returns the label of an instance key. A new key gets the next free label and a class of its own.
func (s *splitter) labelOf(key machine.InstanceKey) machine.Label {
	label, known := s.labels[key]
	if !known {
		g := s.g
		label = machine.Label(len(g.classOf))
		s.labels[key] = label
		g.classOf = append(g.classOf, uint32(len(g.classes)))
		g.classes = append(g.classes, class{key: key, label: label})
	}
	return label
}
