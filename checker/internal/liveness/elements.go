package liveness

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unsafe"

	"mc/checker/internal/seen"
	"mc/internal/machine"
)

var errTooManyElements = fmt.Errorf("fairness for each element needs more than %d conditions", machine.MaxConditions)

// place is a position in a collection from which an action that is fair for each element takes its argument.
type place struct {
	action    *machine.Action
	arguments [3]int // the index of each parameter's value
	cache     *labelCache
}

// labelCache holds the labels of some elements that a place has had recently. splitter.labels has the labels of all
// elements, but a lookup there is slower.
type labelCache [1 << cacheBits]cacheEntry

const cacheBits = 6

// cacheEntry is an element with the label that its edges get.
type cacheEntry struct {
	element string
	label   machine.Label // 0 in an empty slot
}

// slot returns the slot for an element of a collection in p.cache, a direct-mapped cache with 1<<cacheBits slots.
// The slot may hold another element.
func (p *place) slot(element []byte) *cacheEntry {
	var h uint32
	for _, b := range element {
		h = (h + uint32(b)) * 0x9e3779b1 // Fibonacci hashing: the highest bits are mixed best
	}
	return &p.cache[h>>(32-cacheBits)]
}

// SplitByElement prepares the fairness of actions that take an element from a collection, such as a message from a
// queue, and are fair for each element (FairEach). It must be called after the search and before [Graph.Check].
//
// The search labels such a step with the element's place in the collection, which differs from state to state. Fairness
// is about the element itself, and all elements are known only now. So SplitByElement rewrites the edges to name
// elements, and adds a fairness condition for each element.
func (g *Graph) SplitByElement(ctx context.Context) error {
	// Nothing to do without such an action, or without any state.
	if !g.byElement || len(g.m.Init) == 0 {
		return nil
	}
	s := newSplitter(g)
	if err := s.rewriteEdges(ctx); err != nil {
		return err
	}
	// A move is an action with its arguments, here with an element. Sort the moves by their text, so that the order of
	// the conditions is the same in each run.
	moves := slices.SortedFunc(maps.Keys(s.labels), func(a, b machine.Move) int {
		return strings.Compare(fmt.Sprintf("%#v", a), fmt.Sprintf("%#v", b))
	})
	// No edge names a place any more, and the conditions now include one for each element that was met.
	g.splitter, g.declared = s, g.m.Conditions(moves...)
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

// newSplitter returns a splitter for g.
//
// Some actions take an element from a collection, such as a message from a queue. Their edges record only the position,
// as in "receive the second message". The splitter must find out which message that is in each state. So newSplitter
// prepares a place, the description of such a position, for each class (group of edges) that records one.
func newSplitter(g *Graph) *splitter {
	s := &splitter{g: g, places: make([]place, len(g.classes)), labels: map[machine.Move]machine.Label{}}
	for i, c := range g.classes {
		if c.byPlace {
			action, arguments := g.m.Locate(c.label) // decodes the label; one of the arguments is the position
			s.places[i] = place{action: &g.m.Actions[action], arguments: arguments, cache: new(labelCache)}
		}
	}
	return s
}

// rewriteEdges relabels the edges of the graph, so that fairness can apply to each element of a collection. An old
// label names a place, such as "receive the second message of the bag". The new one names the element at that place,
// such as "receive the message m". rewriteEdges collects the new labels in s.labels.
func (s *splitter) rewriteEdges(ctx context.Context) error {
	g := s.g
	state := slices.Clone(g.m.Init[0]) // a buffer of the right size
	var targets []seen.Ref
	var labels []machine.Label
	for node := range uint32(g.set.Refs()) {
		if !g.expanded(node) {
			continue
		}
		g.set.Read(seen.Ref(node), state)
		targets, labels = targets[:0], labels[:0]
		for target, class := range g.edges(node) { // the class of an edge stands for its old label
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

// splitter gives each element a class, and a label that the machine does not use.
type splitter struct {
	g      *Graph
	places []place                        // by class
	labels map[machine.Move]machine.Label // all new labels so far
}

// newLabel returns the label that an edge gets in SplitByElement, given its source state and its class (the group of
// edges that it belongs to).
//
// Most edges keep the label of their class. But if an action is fair for each element of a collection, the class stands
// for a place, such as "the second message of the bag". The new label stands for the element that the state has there.
func (s *splitter) newLabel(state []byte, class uint32) machine.Label {
	old := &s.g.classes[class]
	if !old.byPlace {
		return old.label
	}
	place := &s.places[class]
	element := place.action.ElementBytes(unsafe.Pointer(&state[0]), place.arguments)
	// Finding the label is slow, so each place caches the labels of recent elements. An empty slot has the label 0,
	// which no element gets.
	cached := place.slot(element)
	if empty := cached.label == 0; empty || cached.element != string(element) {
		*cached = cacheEntry{string(element), s.labelOf(s.g.m.Move(state, old.label))}
	}
	return cached.label
}

// labelOf returns the label of a move: an action with the element of a collection that it takes. A new move gets the
// next label after those in use, and a class of its own, so that it can have its own fairness condition.
func (s *splitter) labelOf(move machine.Move) machine.Label {
	label, known := s.labels[move]
	if !known {
		g := s.g
		label = machine.Label(len(g.classOf))
		s.labels[move] = label
		g.classOf = append(g.classOf, uint32(len(g.classes)))
		g.classes = append(g.classes, class{move: move, label: label})
	}
	return label
}
