package liveness

import (
	"iter"
	"math/bits"
	"slices"
	"sync/atomic"

	"mc/checker/internal/seen"
	"mc/internal/memory"
	"mc/internal/temporal"
)

// Property is a temporal property and the values of its predicates in the states of a graph. The search
// calls Add for each state. Add is safe for concurrent use.
//
// The property is checked on a graph whose nodes are pairs of a state and a state of the property's
// monitor. The node monitor*states+state is the pair of these two. Most monitors have only one state. Then
// a node is a state, and a step is possible if it leads to a node that exists.
type Property struct {
	g       *Graph
	index   int // into Machine.Properties
	monitor *temporal.Monitor
	states  uint32        // upper bound for the states of the graph
	premise atomic.Bool   // whether a violation could begin in some state: see Monitor.Premise
	values  []memory.Bits // by predicate: the states in which it is true
	// anywhere is set if a violation can begin in each node. Then it does not matter how a behaviour gets
	// there.
	anywhere bool
}

// NewProperty returns a Property without any values.
func (g *Graph) NewProperty(index int) *Property {
	m := g.m.Properties[index].Monitor
	o := &Property{g: g, index: index, monitor: m, states: uint32(g.set.Refs()), anywhere: !m.Initially && m.States() == 1}
	for range m.Predicates {
		o.values = append(o.values, memory.NewBits(int(o.states)))
	}
	for v := range 1 << len(m.Predicates) {
		o.anywhere = o.anywhere && m.Begin(temporal.Values(v)) == m.Next(0, temporal.Values(v))
	}
	return o
}

// BytesFor returns the memory in bytes that checking properties needs besides the graph: shared for all of them,
// and each for every one that is checked at the same time. The search for short loops has its own limit: see
// Graph.LoopBytes.
func (g *Graph) BytesFor(properties []int) (shared, each int64) {
	if g.byPlace {
		shared = g.Bytes() // Complete writes the edges again
	}
	states, most := int64(g.set.Refs()), 0
	for _, p := range properties {
		m := g.m.Properties[p].Monitor
		shared += int64(len(m.Predicates)) * states / 8
		most = max(most, m.States())
	}
	// Finding fair components takes 7 numbers for each node: 4 in components, and 3 in groups. After that, a
	// lasso takes 5 for each node and 2 for each state, which is not more.
	return shared, 4 * 7 * states * int64(most)
}

// Add records the values of the property's predicates in a state.
func (o *Property) Add(state seen.Ref, v temporal.Values) {
	if !o.premise.Load() && !o.monitor.Initially && o.monitor.Premise(v) {
		o.premise.Store(true)
	}
	for i, is := range o.values {
		if v.Has(i) {
			is.Add(uint64(state))
		}
	}
}

// Close releases the memory of o.
func (o *Property) Close() {
	for _, is := range o.values {
		is.Close()
	}
}

// nodes returns an upper bound for the node numbers.
func (o *Property) nodes() uint32 { return uint32(o.monitor.States()) * o.states }

// split returns the state and the state of the monitor of a node.
func (o *Property) split(node uint32) (state uint32, monitor int) {
	if node < o.states {
		return node, 0
	}
	return node % o.states, int(node / o.states)
}

func (o *Property) state(node uint32) uint32 {
	state, _ := o.split(node)
	return state
}

// firstNode returns the first node of a state and a set of monitor states that is not empty.
func (o *Property) firstNode(state uint32, monitors uint32) uint32 {
	return uint32(bits.TrailingZeros32(monitors))*o.states + state
}

// premiseOccurs reports whether a violation could begin in some state if the rest of the behaviour was
// suitable.
func (o *Property) premiseOccurs() bool {
	if o.monitor.Initially {
		return slices.ContainsFunc(o.g.initial(), func(state uint32) bool { return o.monitor.Premise(o.valuesAt(state)) })
	}
	return o.premise.Load()
}

// valuesAt returns the values of the predicates in a state.
func (o *Property) valuesAt(state uint32) (v temporal.Values) {
	for i, is := range o.values {
		if is.Has(uint64(state)) {
			v |= 1 << i
		}
	}
	return v
}

// begins returns the monitor states with which a violation can begin in a state.
func (o *Property) begins(state uint32) uint32 { return o.monitor.Begin(o.valuesAt(state)) }

// exists reports whether the monitor can be in its state of the node.
func (o *Property) exists(node uint32) bool {
	state, monitor := o.split(node)
	return o.monitor.Next(monitor, o.valuesAt(state))>>monitor&1 != 0
}

// brokenPromises returns the promises that are not kept in a node.
func (o *Property) brokenPromises(node uint32) uint32 {
	if o.monitor.Promises == 0 {
		return 0
	}
	state, monitor := o.split(node)
	return o.monitor.Broken(monitor, o.valuesAt(state))
}

// after returns the monitor states that can follow one if the next state is the given one. If the monitor
// has only one state, the result may include nodes that do not exist.
func (o *Property) after(monitor int, state uint32) uint32 {
	if o.monitor.States() == 1 {
		return 1
	}
	return o.monitor.Next(monitor, o.valuesAt(state))
}

// steps yields the target and the class of each step from a node.
func (o *Property) steps(node uint32) iter.Seq2[uint32, uint32] {
	return func(yield func(target, class uint32) bool) {
		for r := o.read(node); ; {
			if target, class, ok := o.next(&r); !ok || !yield(target, class) {
				return
			}
		}
	}
}

// stepReader reads the steps from a node.
type stepReader struct {
	edges   edgeReader
	monitor uint32
	class   uint32 // of the last edge
	rest    uint32 // further monitor states after the last edge
}

func (o *Property) read(node uint32) stepReader {
	state, monitor := o.split(node)
	return stepReader{edges: o.g.read(state), monitor: uint32(monitor)}
}

// next returns the next step. ok is false after the last one.
func (o *Property) next(r *stepReader) (target, class uint32, ok bool) {
	if o.monitor.States() == 1 {
		return r.edges.next()
	}
	for r.rest == 0 {
		var to uint32
		if to, r.class, ok = r.edges.next(); !ok {
			return 0, 0, false
		}
		r.rest = o.after(int(r.monitor), to)
	}
	target, r.rest = o.firstNode(r.edges.last, r.rest), r.rest&(r.rest-1)
	return target, r.class, true
}
