package liveness

import (
	"iter"
	"math/bits"
	"slices"
	"sync/atomic"

	"mc/checker/internal/seen"
	"mc/internal/machine/memory"
	"mc/internal/machine/temporal"
)

// Property is a temporal property and the values of its predicates in the states of a graph. The search
// calls Add for each state. Add is safe for concurrent use.
//
// The property is checked on a graph whose nodes are pairs of a state and a state of the property's
// monitor. The node monitor*states+state is the pair of these two. Most monitors have only one state. Then
// a node is a state, and a step is possible if it leads to a node that exists.
type Property struct {
	g          *Graph
	index      int // into Machine.Properties
	monitor    *temporal.Monitor
	stateLimit uint32        // upper bound for the states of the graph
	premise    atomic.Bool   // whether a violation could begin in some state: see Monitor.Premise
	values     []memory.Bits // by predicate: the states in which it is true
	// beginsAnywhere is set if a violation can begin in each node. Then it does not matter how a behaviour gets
	// there.
	beginsAnywhere bool
}

// NewProperty returns the Property with the given index in Machine.Properties. It has no values of predicates yet.
func (g *Graph) NewProperty(index int) *Property {
	m := g.m.Properties[index].Monitor
	p := &Property{g: g, index: index, monitor: m, stateLimit: uint32(g.set.Refs())}
	for range m.Predicates {
		p.values = append(p.values, memory.NewBits(int(p.stateLimit)))
	}
	p.beginsAnywhere = canBeginAnywhere(m)
	return p
}

// canBeginAnywhere reports whether a violation can begin in every state in which one can continue. The steps that lead
// to such a state then do not matter. The monitor m is the automaton that recognizes the violations.
func canBeginAnywhere(m *temporal.Monitor) bool {
	if m.Initially { // a violation must begin in an initial state
		return false
	}
	if m.States() != 1 { // the monitor remembers something about earlier steps
		return false
	}
	const onlyState = 0
	for v := range 1 << len(m.Predicates) { // each combination of truth values of the predicates
		if m.Begin(temporal.Values(v)) != m.Next(onlyState, temporal.Values(v)) {
			return false
		}
	}
	return true
}

// BytesFor returns the memory in bytes that checking the given properties needs besides the graph. The amount shared
// is needed once, and the amount each for every property that is checked at the same time. The search for short loops
// has its own limit: see Graph.LoopBytes.
func (g *Graph) BytesFor(properties []int) (shared, each int64) {
	// If an action is fair for each element of a collection, the edges name these elements only by their place in it.
	// SplitByElement then rewrites the edges, which takes a copy of them all.
	if g.needsSplit {
		shared = g.Bytes()
	}
	states, mostMonitorStates := int64(g.set.Refs()), 0
	for _, p := range properties {
		m := g.m.Properties[p].Monitor
		shared += int64(len(m.Predicates)) * states / 8 // a bit for each predicate and state
		mostMonitorStates = max(mostMonitorStates, m.States())
	}
	// A node is a state with a monitor state. Finding fair components takes 7 numbers of 32 bits for each: 4 for the
	// depth-first search, and 3 for the lists of its results. Building a lasso afterwards takes 5 for each node and 2
	// for each state, which is not more.
	const numbersPerNode, numberBytes = 7, 4
	return shared, numberBytes * numbersPerNode * states * int64(mostMonitorStates)
}

// Add records the values of the property's predicates in a state.
func (p *Property) Add(state seen.Ref, v temporal.Values) {
	// Record whether the premise, such as p in "p leads to q", ever holds; otherwise the property is vacuous.
	recorded := p.premise.Load()                  // saves most writes to shared memory
	onlyInitialStatesCount := p.monitor.Initially // then premiseOccurs tests those states itself
	if !recorded && !onlyInitialStatesCount && p.monitor.Premise(v) {
		p.premise.Store(true)
	}
	// p.values has, for each predicate, the set of states in which it is true.
	for i, states := range p.values {
		if v.Has(i) {
			states.Add(uint64(state))
		}
	}
}

// Close releases the memory of p.
func (p *Property) Close() {
	for _, states := range p.values {
		states.Close()
	}
}

// nodes returns an upper bound for the node numbers.
func (p *Property) nodes() uint32 { return uint32(p.monitor.States()) * p.stateLimit }

// split returns the two parts of a node: a state of the spec, and a state of the property's monitor. The node is
// monitor*p.stateLimit + state.
func (p *Property) split(node uint32) (state uint32, monitor int) {
	if node < p.stateLimit { // the common case needs no division
		return node, 0
	}
	return node % p.stateLimit, int(node / p.stateLimit)
}

func (p *Property) state(node uint32) uint32 {
	state, _ := p.split(node)
	return state
}

// join returns the node of a state and a monitor state. It is the inverse of split.
func (p *Property) join(state uint32, monitor int) uint32 {
	return uint32(monitor)*p.stateLimit + state
}

// firstNode returns the node of a state and the lowest monitor state in monitors, a bit set that is not empty.
func (p *Property) firstNode(state uint32, monitors uint32) uint32 {
	return p.join(state, bits.TrailingZeros32(monitors))
}

// premiseOccurs reports whether the premise of the formula, such as p in p ~> q, holds in a state where a violation
// may begin. If not, the property holds vacuously.
func (p *Property) premiseOccurs() bool {
	if p.monitor.Initially { // the formula is about initial states only
		return slices.ContainsFunc(p.g.initial(), func(state uint32) bool { return p.monitor.Premise(p.valuesAt(state)) })
	}
	return p.premise.Load() // Add has recorded this
}

// valuesAt returns the values of the predicates in a state.
func (p *Property) valuesAt(state uint32) (v temporal.Values) {
	for i, states := range p.values {
		if states.Has(uint64(state)) {
			v |= 1 << i
		}
	}
	return v
}

// begins returns the bit set of the monitor states with which a violation can begin in a state.
func (p *Property) begins(state uint32) uint32 { return p.monitor.Begin(p.valuesAt(state)) }

// exists reports whether a node is part of the graph that is searched. A node pairs a state of the spec with a state of
// the monitor, the automaton that recognizes violations.
//
// A behaviour may repeat any state (stutter). So a node exists only if the monitor can stay in its own state when it
// reads the spec's state again.
func (p *Property) exists(node uint32) bool {
	state, monitorState := p.split(node)
	successors := p.monitor.Next(monitorState, p.valuesAt(state)) // a bit set
	canStay := (successors>>monitorState)&1 != 0
	return canStay
}

// brokenPromises returns the bit set of the promises that are not kept in a node. A node is a state of the spec with a
// state of the monitor, the automaton that accepts the violations of the property. A promise is a condition that an
// accepted behaviour must meet again and again.
func (p *Property) brokenPromises(node uint32) uint32 {
	if p.monitor.Promises == 0 {
		return 0
	}
	state, monitor := p.split(node)
	return p.monitor.Broken(monitor, p.valuesAt(state))
}

// after returns the bit set of the monitor states that can follow monitor in a step to the given state. The monitor is
// the automaton that recognizes violations of the property.
//
// A monitor with only one state is common, so this method does not evaluate it, and allows every step. That is safe:
// the search has nodes only for the states that such a monitor allows, and callers skip a step that leads to no node.
func (p *Property) after(monitor int, state uint32) uint32 {
	if p.monitor.States() == 1 {
		return 1 << 0 // the only state
	}
	return p.monitor.Next(monitor, p.valuesAt(state))
}

// steps yields the target node and the class of each step from a node. The class determines the fairness conditions
// that the step satisfies.
func (p *Property) steps(node uint32) iter.Seq2[uint32, uint32] {
	return func(yield func(target, class uint32) bool) {
		r := p.read(node)
		for {
			target, class, ok := p.next(&r)
			if !ok || !yield(target, class) {
				return
			}
		}
	}
}

// stepReader reads the steps from a node.
type stepReader struct {
	edges        edgeReader
	monitor      uint32 // the monitor state of the node
	class        uint32 // of the last edge
	monitorsLeft uint32 // bit set of the monitor states for the last edge that are not returned yet
}

// read returns a reader for the steps from a node.
func (p *Property) read(node uint32) stepReader {
	state, monitor := p.split(node)
	return stepReader{edges: p.g.read(state), monitor: uint32(monitor)}
}

// next returns the target node and the class of the next step; the class determines the fairness conditions that the
// step satisfies. ok is false after the last step.
//
// A node is a state together with a state of the monitor, the automaton that recognizes violations of the property. So
// each edge of the graph gives one step for each monitor state that can follow.
func (p *Property) next(r *stepReader) (target, class uint32, ok bool) {
	if p.monitor.States() == 1 { // nodes are states
		return r.edges.next()
	}
	// monitorsLeft is the bit set of the monitor states that are still to be returned for the current edge.
	for r.monitorsLeft == 0 {
		to, class, ok := r.edges.next()
		if !ok {
			return 0, 0, false
		}
		r.class = class
		r.monitorsLeft = p.after(int(r.monitor), to) // empty if the monitor cannot follow this edge
	}
	// Pair the target state of the edge with the lowest monitor state that is left.
	target = p.firstNode(r.edges.lastTarget, r.monitorsLeft)
	r.monitorsLeft &= r.monitorsLeft - 1 // without its lowest bit
	return target, r.class, true
}
