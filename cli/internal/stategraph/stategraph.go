// Package stategraph builds the graph of a small state space, for drawing it.
package stategraph

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"mc/internal/machine"
)

// Graph is the graph of a state space. Similar states may be merged into one node.
type Graph struct {
	Nodes  []Node // in breadth-first order
	Arcs   []Arc  // by From, then To
	States int    // number of states searched; more than nodes if some were merged
}

// Node is a state, or several merged states.
type Node struct {
	State  []byte // the first of the merged states
	States int
	// For merged states, these are true if they are true for one of them.
	Initial  bool
	Deadlock bool  // no step to a different state, and not terminal
	Cut      bool  // outside the bound, so its steps are missing
	Shows    []int // violated properties and reached witnesses
}

// Arc contains the steps from one node to a different one.
type Arc struct {
	From, To int
	Labels   []machine.Label // without duplicates, ascending
	Shows    []int           // step invariants that a step violates
}

// Options configure Build.
type Options struct {
	Properties []int // to evaluate; nil for those that are checked by default
	// Group returns the same text for similar states. These are merged, except that states which violate
	// a property share no node with others. If it is nil, no states are merged.
	Group     func(state []byte) string
	MaxNodes  int
	MaxStates int // maximum number of states searched
}

// TooLarge is the error for a space with too many nodes or states.
type TooLarge struct {
	Limit int
	Of    string // "nodes" or "states"
}

func (e *TooLarge) Error() string { return fmt.Sprintf("more than %d %s", e.Limit, e.Of) }

// Build returns the graph of a state space. Of the states that are equal up to the spec's view, it has the first.
// The error is a [*TooLarge], a *machine.Fault if the spec fails, or the cause of ctx.
func Build(ctx context.Context, m *machine.Machine, o Options) (*Graph, error) {
	properties := m.Requested(o.Properties)
	tree := m.NewViewTree()
	b := &builder{
		m: m, o: o, evaluator: m.NewEvaluator(properties), agenda: m.Agenda(properties),
		groups: map[string]int{}, arcs: map[ends]*Arc{}, initial: tree.Len(),
	}
	for visit := range b.evaluator.Search(tree) {
		for b.States < tree.Len() { // add the states that the search has found since the last visit
			if err := b.addState(tree.State(b.States)); err != nil {
				return nil, err
			}
		}
		fault := cmp.Or(visit.Fault, b.addSteps(visit))
		if fault != nil {
			return nil, fault
		}
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
	}
	for _, a := range b.arcs {
		slices.Sort(a.Labels)
		b.Arcs = append(b.Arcs, *a)
	}
	slices.SortFunc(b.Arcs, func(x, y Arc) int { return cmp.Or(x.From-y.From, x.To-y.To) })
	return &b.Graph, nil
}

// ends identifies an arc by its two nodes.
type ends struct{ from, to int }

// builder builds a Graph, state by state in breadth-first order.
type builder struct {
	Graph
	m         *machine.Machine
	o         Options
	evaluator *machine.Evaluator
	agenda    machine.Agenda
	initial   int            // the number of initial states
	nodeOf    []int          // by state
	groups    map[string]int // the node of each group
	arcs      map[ends]*Arc
}

// addState checks the next state and adds it to its node.
func (b *builder) addState(state []byte) error {
	reached, fault := b.evaluator.AppendReached(nil, state, b.agenda[machine.OnStates], nil)
	if fault != nil {
		return fault
	}
	key := string(state)
	if b.o.Group != nil {
		violates := slices.ContainsFunc(reached, func(p int) bool { return b.m.Properties[p].Kind != machine.Witness })
		key = fmt.Sprint(violates, b.o.Group(state))
	}
	if _, ok := b.groups[key]; !ok {
		b.groups[key] = len(b.Nodes)
		b.Nodes = append(b.Nodes, Node{State: state, Initial: b.States < b.initial}) // initial states come first
	}
	b.nodeOf = append(b.nodeOf, b.groups[key])
	node := &b.Nodes[b.groups[key]]
	node.Shows = union(node.Shows, reached...)
	node.States++
	b.States++
	switch {
	case len(b.Nodes) > b.o.MaxNodes:
		return &TooLarge{Limit: b.o.MaxNodes, Of: "nodes"}
	case b.States > b.o.MaxStates:
		return &TooLarge{Limit: b.o.MaxStates, Of: "states"}
	}
	return nil
}

// addSteps adds the steps from a visited state to their arcs. It marks deadlocks and violated step invariants.
func (b *builder) addSteps(v *machine.Visit) *machine.Fault {
	from := b.nodeOf[v.At]
	node := &b.Nodes[from]
	node.Cut = node.Cut || !v.Within
	leadsElsewhere := false
	for i := range v.To { // to the same number, if the step changes only what the view hides
		leadsElsewhere = leadsElsewhere || string(v.Steps.State(i)) != string(v.State)
	}
	if v.Within && !leadsElsewhere {
		terminal, fault := b.evaluator.Terminal(v.State)
		node.Deadlock = node.Deadlock || !terminal
		return fault
	}
	for i, l := range v.Steps.Labels {
		to := b.nodeOf[v.To[i]]
		if to == from {
			continue // stuttering, or a step between merged states
		}
		violated, fault := b.evaluator.AppendReached(v.State, v.Steps.State(i), b.agenda[machine.OnSteps], nil)
		if fault != nil {
			return fault
		}
		a := cmp.Or(b.arcs[ends{from, to}], &Arc{From: from, To: to})
		a.Labels, a.Shows = union(a.Labels, l), union(a.Shows, violated...)
		b.arcs[ends{from, to}] = a
	}
	return nil
}

// union appends the elements of b that a does not contain.
func union[E comparable](a []E, b ...E) []E {
	for _, x := range b {
		if !slices.Contains(a, x) {
			a = append(a, x)
		}
	}
	return a
}
