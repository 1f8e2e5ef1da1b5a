package liveness

import (
	"encoding/binary"
	"fmt"
	"iter"
	"sync/atomic"

	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/machine/memory"
)

// Graph contains the steps between different states. The states themselves are in the
// seen set. With a view, a step that changes only what it hides is an edge from a node to itself.
//
// The nodes are the references of the states. The worker that expands a node writes its
// edges to its own stream, in the order of their labels:
//
//	number of edges, then for each: target - previous target, class
//
// as varints. For the first edge, the node itself takes the place of the previous
// target. Edges have a class instead of a label, since fairness depends only on the
// class.
type Graph struct {
	// Effort limits the search for short lassos of one property. It is the number of
	// compared words in the progress of loops. With defaultEffort, the result is a shortest lasso for
	// most specs.
	Effort int
	// LoopBytes limits the memory for the same search and the product of the property, in bytes; 0 for no limit.
	LoopBytes int64
	// Partial reports whether some states were not expanded, because they are outside the bound or the
	// search ended before.
	Partial bool

	m          *machine.Machine
	set        *seen.Set
	edgesAt    []uint64 // by node: position of its edges plus 1, or 0 if it was not expanded
	streams    []*stream
	declared   []machine.Condition
	byElement  bool // some action is fair for each element
	needsSplit bool // some edges still have a class for a place in a collection: see SplitByElement
	classes    []class
	classOf    []uint32     // by label
	usedBytes  atomic.Int64 // bytes of edges and positions
}

// class is a set of labels with the same action and the same fairness conditions.
type class struct {
	move    machine.Move  // one of its moves
	label   machine.Label // one of the labels
	byPlace bool          // label is the only one: it names a place in a collection, and the action is fair for each element
}

const (
	streamShift = 52 // a position is worker<<52 | chunk<<24 | offset
	chunkShift  = 24
	maxStreams  = 1<<(64-streamShift) - 1
	chunkBytes  = 1 << 20
)

// MaxNodes is the maximum reference of a state in a graph. Creating a lasso needs twice
// as many numbers.
const MaxNodes = 1<<31 - 1

// defaultEffort is the Effort of a new graph.
const defaultEffort = 1 << 27

// stream contains the edges written by one worker.
type stream struct {
	chunks [][]byte
	used   int // bytes of the last chunk
	edges  uint64
}

// NewGraph returns a graph without steps, to be written by the given number of workers.
func NewGraph(m *machine.Machine, set *seen.Set, workers int) *Graph {
	if workers > maxStreams {
		panic(fmt.Sprintf("checker: %d workers; want at most %d", workers, maxStreams))
	}
	g := &Graph{Effort: defaultEffort, m: m, set: set, declared: m.Conditions(), classOf: make([]uint32, m.Instances)}
	for range workers {
		g.streams = append(g.streams, &stream{})
	}
	g.addClasses() // groups the labels that fairness need not distinguish, and sets g.byElement
	// An action may be fair for each element of a collection, such as each message in a queue. Its edges must then be
	// split by element after the search.
	g.needsSplit = g.byElement
	return g
}

// addClasses divides the labels (the instances of actions) into classes, so that an edge needs to store only its
// class. Labels share a class if they have the same action and the same fairness conditions.
//
// The exception is an action that is fair for each element of a collection, such as each message in a network. Its
// labels stand for places in the collection: the first message, the second, and so on. SplitByElement later needs the
// place to find the element, so each of these labels gets its own class, marked byPlace.
func (g *Graph) addClasses() {
	conditionsOf := make([][]int, g.m.Instances) // by label: the fairness conditions that cover it
	for i, condition := range g.declared {
		for _, l := range condition.Labels {
			conditionsOf[l] = append(conditionsOf[l], i)
		}
	}
	classByKey := map[string]uint32{}
	for l, conditions := range conditionsOf {
		label := machine.Label(l)
		action := g.m.ActionOf(label)
		c := class{move: machine.Move{Label: label}, label: label, byPlace: g.m.FairByElement(action)}
		g.byElement = g.byElement || c.byPlace
		key := fmt.Sprint(action, conditions)
		if _, ok := classByKey[key]; !ok || c.byPlace {
			classByKey[key] = uint32(len(g.classes))
			g.classes = append(g.classes, c)
		}
		g.classOf[l] = classByKey[key]
	}
}

// RoomBytes returns the memory by which MakeRoom would enlarge g.edgesAt, which needs a word for each state reference.
func (g *Graph) RoomBytes() int64 {
	missing := g.set.Refs() - len(g.edgesAt)
	if missing <= 0 {
		return 0
	}
	added := max(missing, len(g.edgesAt)) // the slice at least doubles, so that it is rarely copied
	return int64(added) * memory.WordBytes
}

// MakeRoom enlarges g.edgesAt, the index from a node to its edges, so that it has an entry for each state in the seen
// set. It must not be called concurrently with Write.
func (g *Graph) MakeRoom() {
	if more := g.RoomBytes(); more > 0 {
		old := g.edgesAt
		g.edgesAt = memory.Allocate(len(old) + int(more/memory.WordBytes))
		g.usedBytes.Add(more)
		copy(g.edgesAt, old)
		memory.Release(old)
	}
}

// initial returns the references of the initial states. Some are missing if the search has ended
// before it had inserted all of them.
func (g *Graph) initial() (all []uint32) {
	for _, state := range g.m.Init {
		if r := g.set.Ref(g.m.Normal(state)); r != seen.Missing {
			all = append(all, uint32(r))
		}
	}
	return all
}

// Bytes returns the memory used for steps.
func (g *Graph) Bytes() int64 { return g.usedBytes.Load() }

// Edges returns the number of steps.
func (g *Graph) Edges() (n uint64) {
	for _, s := range g.streams {
		n += s.edges
	}
	return n
}

// Close releases the memory of the graph. It does not change the results of [Graph.Edges] and [Graph.Bytes].
func (g *Graph) Close() {
	for _, s := range g.streams {
		for _, c := range s.chunks {
			memory.Release(memory.Words(c))
		}
		s.chunks = nil
	}
	memory.Release(g.edgesAt)
	g.edgesAt = nil
}

// maxEdgeBytes is the maximum size of an encoded edge: two varints of 40 and 32 bits.
const maxEdgeBytes = 6 + 5

// Write adds the steps from a state to different states, in the encoding described at [Graph]. The step to targets[i]
// has labels[i]. Different workers may call it concurrently.
func (g *Graph) Write(worker int, node seen.Ref, targets []seen.Ref, labels []machine.Label) {
	// Each worker appends to a stream of its own, which is a list of chunks of memory.
	s := g.streams[worker]
	need := binary.MaxVarintLen64 + len(targets)*maxEdgeBytes
	// A position has the worker, the chunk and the offset in one word. The offset has only chunkShift bits.
	const offsetLimit = 1 << chunkShift
	hasRoom := len(s.chunks) > 0 && s.used < offsetLimit && s.used+need <= len(s.chunks[len(s.chunks)-1])
	if !hasRoom {
		words := (max(chunkBytes, need) + memory.WordBytes - 1) / memory.WordBytes
		s.chunks = append(s.chunks, memory.Bytes(memory.Allocate(words)))
		s.used = 0
		g.usedBytes.Add(int64(words) * memory.WordBytes)
	}
	buf := s.chunks[len(s.chunks)-1]
	position := uint64(worker)<<streamShift | uint64(len(s.chunks)-1)<<chunkShift | uint64(s.used)
	g.edgesAt[node] = position + 1 // 0 means not expanded
	// Write the number of edges. For each, write its target as the difference from the previous one, and its class,
	// which is all that fairness needs to know of the label.
	i := s.used
	i += binary.PutUvarint(buf[i:], uint64(len(targets)))
	last := int64(node)
	for n, t := range targets {
		i += binary.PutVarint(buf[i:], int64(t)-last)
		last = int64(t)
		i += binary.PutUvarint(buf[i:], uint64(g.classOf[labels[n]]))
	}
	s.used = i
	s.edges += uint64(len(targets))
}

// edges yields the target and the class of each edge of a node.
//
// The class stands for the labels that have the same action and the same fairness conditions.
func (g *Graph) edges(node uint32) iter.Seq2[uint32, uint32] {
	return func(yield func(target, class uint32) bool) {
		e := g.read(node)
		for {
			target, class, ok := e.next()
			if !ok || !yield(target, class) {
				return
			}
		}
	}
}

// edgeReader reads the edges of one node.
type edgeReader struct {
	rest       []byte // from the next edge to the end of the chunk
	left       uint32 // number of edges that are not read yet
	lastTarget uint32 // target of the previous edge, or at first the node itself
}

// expanded reports whether the edges of a node were written. There is no room for those of the
// last nodes if the search was stopped.
func (g *Graph) expanded(node uint32) bool { return int(node) < len(g.edgesAt) && g.edgesAt[node] != 0 }

// read returns a reader for the edges of a node. A node that was not expanded has none.
func (g *Graph) read(node uint32) edgeReader {
	if !g.expanded(node) {
		return edgeReader{}
	}
	// The position is stored plus 1, since 0 means not expanded. From the highest bits down, it has the stream of the
	// worker that wrote the edges, the chunk in that stream, and the offset in that chunk.
	position := g.edgesAt[node] - 1
	worker, inStream := position>>streamShift, position%(1<<streamShift)
	chunk, offset := inStream>>chunkShift, inStream%(1<<chunkShift)
	buf := g.streams[worker].chunks[chunk][offset:]
	// The number of edges comes first. The first target is stored relative to the node itself.
	n, size := binary.Uvarint(buf)
	return edgeReader{rest: buf[size:], left: uint32(n), lastTarget: node}
}

// next returns the next edge. ok is false after the last one.
//
// An edge is two varints: the signed distance from the previous target, and the class, which determines its fairness
// conditions.
func (e *edgeReader) next() (target, class uint32, ok bool) {
	if e.left == 0 {
		return 0, 0, false
	}
	distance, i := uvarint(e.rest, 0)
	classNumber, i := uvarint(e.rest, i)
	// Undo the zigzag encoding of binary.PutVarint: the lowest bit is the sign, and if it is set, the rest is inverted.
	e.lastTarget += uint32(distance>>1) ^ -uint32(distance&1)
	e.rest, e.left = e.rest[i:], e.left-1
	return e.lastTarget, uint32(classNumber), true
}

// uvarint decodes the varint at position i, and returns the position after it. Each byte has 7 bits of the number, and
// its highest bit is set if another follows. It is faster than binary.Uvarint, because it checks nothing.
func uvarint(b []byte, i int) (n uint64, end int) {
	for shift := 0; ; i, shift = i+1, shift+7 {
		n |= uint64(b[i]&0x7f) << (shift & 63) // the mask spares the compiler a check for large shifts
		if b[i] < 0x80 {
			return n, i + 1
		}
	}
}
