package liveness

import (
	"context"
	"iter"
	"unsafe"

	"mc/checker/internal/seen"
	"mc/internal/machine/memory"
	"mc/internal/machine/temporal"
)

// fairSearch looks for fair components that violate a property.
type fairSearch struct {
	ctx        context.Context
	p          *Property
	conditions *conditionSet

	// Sets of conditions for the current component: see collect.
	taken, enabledSomewhere, enabledEverywhere, enabledHere []uint64
	starved                                                 []uint64 // strong conditions that are enabled somewhere but never taken

	found         groups // fair components
	toSearchAgain groups // parts of components that remain after removing nodes
	scc           *components

	guess temporal.Guess
	open  temporal.Duties // those about which some component needs a further guess
}

// groups is a list of node lists, none of them empty, in memory outside the Go heap. The last node of each list has
// the bit endsGroup. Its owner must close it.
type groups struct {
	nodes []uint32
	words []uint64 // the memory of nodes
}

const endsGroup = 1 << 31

// newGroups returns an empty list with room for n nodes.
func newGroups(n int) groups {
	words := memory.Allocate((n + 1) / 2) // two nodes per word, rounded up
	return groups{memory.Halves(words)[:0], words}
}

func (g *groups) close()      { memory.Release(g.words) }
func (g *groups) empty() bool { return len(g.nodes) == 0 }

// endList completes the list that the caller has appended to g.nodes, beginning at the index start. If the caller has
// appended no node, it does nothing, since lists must not be empty.
func (g *groups) endList(start int) {
	if len(g.nodes) > start {
		g.nodes[len(g.nodes)-1] |= endsGroup // the highest bit marks the last node of a list
	}
}

// lastStart returns the index in g.nodes at which the last list begins. It scans back to the last node of the list
// before it, which has the bit endsGroup.
func (g *groups) lastStart() int {
	i := len(g.nodes) - 1
	for i > 0 && g.nodes[i-1]&endsGroup == 0 {
		i--
	}
	return i
}

// fairComponents returns maximal fair components that violate the property and can be entered: all of them,
// unless that takes a guess. If ctx ends, it returns those found so far. The caller must close them.
func (g *Graph) fairComponents(ctx context.Context, p *Property, conditions *conditionSet) groups {
	return p.fairFrom(ctx, conditions, p.roots(ctx))
}

// hasFairComponent reports whether the roots can reach a strongly connected component in which a fair behaviour can
// stay forever and violate the property.
func (p *Property) hasFairComponent(ctx context.Context, conditions *conditionSet, roots iter.Seq[uint32]) bool {
	found := p.fairFrom(ctx, conditions, roots)
	defer found.close()
	return !found.empty()
}

// canDecide reports whether a graph that a bound has cut off can decide the property. A root is a state in which a
// violation can begin. The graph cannot decide if it has roots, but every fair behaviour from them leaves the expanded
// states. The property would then hold only because the bound cuts off every behaviour that matters.
func (g *Graph) canDecide(ctx context.Context, p *Property, conditions *conditionSet) bool {
	hasRoots := false
	for range p.rootStates(ctx) {
		hasRoots = true
		break
	}
	if !hasRoots {
		return true
	}
	// hasFairComponent looks for a fair behaviour that stays in the graph and violates a property. Any fair behaviour
	// will do here, so use a property that all of them violate.
	anyBehaviour := &Property{g: g, edges: g, monitor: anything, stateLimit: p.stateLimit, beginsAnywhere: true}
	return anyBehaviour.hasFairComponent(ctx, conditions, p.rootStates(ctx))
}

// anything is a monitor that recognizes every behaviour as a violation.
var anything, _ = temporal.NewMonitor(temporal.Now(func(unsafe.Pointer) bool { return false }).Eventually())

// violatedWithoutFairness reports whether some behaviour violates the property if fairness is ignored, so that a
// behaviour may stop in any state. If ctx ends, it returns true.
//
// A node is a state of the spec with a state of the monitor, the automaton that recognizes violations. A violation
// begins in a node called a root. It must then keep each promise of the monitor, such as "eventually g", again and
// again.
func (g *Graph) violatedWithoutFairness(ctx context.Context, p *Property) bool {
	// The simplest violation stays forever in a root that keeps all promises.
	for root := range p.roots(ctx) {
		if p.violatedByStaying(root) {
			return true
		}
	}
	// Any other violation must reach a node that is not a root.
	if p.beginsAnywhere {
		return ctx.Err() != nil
	}
	// Without fairness conditions, a component of the graph is fair if a loop in it keeps all promises.
	noFairness := p.newConditionSet(nil)
	return p.hasFairComponent(ctx, noFairness, p.roots(ctx)) || ctx.Err() != nil
}

// roots yields the nodes from which all violations can be reached. It ends with ctx.
func (p *Property) roots(ctx context.Context) iter.Seq[uint32] {
	if p.product == nil {
		return p.rootStates(ctx)
	}
	return func(yield func(uint32) bool) {
		for n := uint32(0); n < p.product.roots && yield(n); n++ {
		}
	}
}

// rootStates yields the states in which a violation can begin. It ends with ctx.
func (p *Property) rootStates(ctx context.Context) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		if p.monitor.Initially {
			for _, state := range p.g.initial() {
				if p.begins(state) && !yield(state) {
					return
				}
			}
			return
		}
		for state := range p.stateLimit {
			if state%checkContextEvery == 0 && ctx.Err() != nil {
				return
			}
			// Not every number below the limit refers to a state.
			if p.g.set.Exists(seen.Ref(state)) && p.begins(state) && !yield(state) {
				return
			}
		}
	}
}

// fairFrom returns the fair components that violate the property and can be reached from the roots.
func (p *Property) fairFrom(ctx context.Context, c *conditionSet, roots iter.Seq[uint32]) groups {
	for guesses := []temporal.Guess{{}}; ; {
		last := len(guesses) - 1
		guess := guesses[last]
		found, open := p.fairUnder(ctx, c, roots, guess)
		guesses = guesses[:last]
		if duty := open & -open; duty != 0 {
			yes, no := guess, guess
			yes.Satisfied |= duty
			no.Unsatisfied |= duty
			guesses = append(guesses, no, yes)
		}
		if !found.empty() || len(guesses) == 0 || ctx.Err() != nil {
			return found
		}
		found.close()
	}
}

// fairUnder is like fairFrom, but may miss components that do not agree with the guess, or that need a guess about one of
// the open duties. Only a product has such duties.
func (p *Property) fairUnder(
	ctx context.Context, c *conditionSet, roots iter.Seq[uint32], guess temporal.Guess,
) (_ groups, open temporal.Duties) {
	f := &fairSearch{
		ctx: ctx, p: p, conditions: c, guess: guess,
		taken: c.emptySet(), starved: c.emptySet(),
		enabledSomewhere: c.emptySet(), enabledEverywhere: c.emptySet(), enabledHere: c.emptySet(),
	}
	f.scc = newComponents(ctx, p, f.checkComponent)
	defer f.scc.close()
	// If a component violates only strong fairness conditions, f.checkComponent drops the nodes that enable them, and
	// appends the other nodes to f.toSearchAgain as one list. A node is in at most two lists at a time: the one that is
	// being searched, and a part of it that this search has appended.
	f.toSearchAgain = newGroups(2 * int(p.nodes()))
	defer f.toSearchAgain.close()
	f.found = newGroups(int(p.nodes())) // maximal fair components are disjoint
	for n := range roots {
		f.scc.searchFrom(n)
	}
	for !f.toSearchAgain.empty() && ctx.Err() == nil {
		f.searchLastList()
	}
	return f.found, f.open
}

// searchLastList looks for components among the nodes of the last list in f.toSearchAgain, and removes that list. Only
// its nodes become unvisited again. All others that they can reach count as visited, so the search stays inside it.
func (f *fairSearch) searchLastList() {
	const unvisited = 0
	lists := &f.toSearchAgain
	from, to := lists.lastStart(), len(lists.nodes)
	// The bit endsGroup marks the last node of a list, and is not part of the node's number.
	for _, n := range lists.nodes[from:to] {
		f.scc.rank[n&^endsGroup] = unvisited
	}
	// The search may append new lists, for components that must be searched yet again.
	for _, n := range lists.nodes[from:to] {
		f.scc.searchFrom(n &^ endsGroup)
	}
	// Remove the list, but keep those that the search has appended.
	lists.nodes = append(lists.nodes[:from], lists.nodes[to:]...)
}

// checkComponent examines the strongly connected component with the given nodes and number. It adds it to f.found if
// it is fair and violates the property. If only a part of it can be fair, it adds that part to f.toSearchAgain.
//
// A behaviour can take all edges of a component again and again. That is fair if each condition is taken by some edge,
// or else is disabled: a weak one in some node, a strong one in all nodes.
func (f *fairSearch) checkComponent(nodes []uint32, number uint32) {
	// Most components are single nodes, where a behaviour can only stutter. That takes no condition, so it is fair only
	// if none is enabled. But with a view, a node may have edges to itself.
	if len(nodes) == 1 && f.p.g.m.Spec.View == nil && f.conditions.mustLeave(f.p.g, f.p.state(nodes[0])) {
		return
	}
	// The property's monitor has promises: conditions that a violating behaviour must meet again and again. This is the
	// bit set of those that no node of the component meets.
	var neverKept uint64
	if f.p.product == nil {
		neverKept = ^neverKept
	}
	for _, n := range nodes {
		if !f.p.g.expanded(f.p.state(n)) && f.conditions.anyFairness {
			return // its edges are missing, so stopping there would look fair although conditions may be enabled
		}
		if neverKept != 0 {
			neverKept &= f.p.brokenPromises(n)
		}
	}
	if neverKept != 0 {
		return // no behaviour that stays here violates the property
	}
	// collect sets f.taken, f.enabledSomewhere and f.enabledEverywhere. These are bit sets of conditions.
	if !f.collect(nodes, number) {
		return // stopped
	}
	// A strong condition starves if it is enabled somewhere but never taken. The part of the component where it is
	// disabled may still be fair.
	starves := false
	for i, taken := range f.taken {
		if f.conditions.weak[i]&f.enabledEverywhere[i]&^taken != 0 {
			// A weak condition is always enabled and never taken. That is so in each part too, so none is fair.
			return
		}
		f.starved[i] = f.conditions.strong[i] & f.enabledSomewhere[i] &^ taken
		starves = starves || f.starved[i] != 0
	}
	if starves {
		f.reduce(nodes)
		return
	}
	if f.p.product != nil && !f.accepts(nodes) {
		return
	}
	start := len(f.found.nodes)
	f.found.nodes = append(f.found.nodes, nodes...)
	f.found.endList(start)
}

// collect computes three bit sets of fairness conditions for a strongly connected component: those that are taken
// inside it, those that are enabled in some of its states, and those that are enabled in all. It returns false if the
// search is stopped.
//
// All nodes of the component, and no others, have the given number in f.scc.rank.
func (f *fairSearch) collect(nodes []uint32, number uint32) bool {
	clear(f.taken)
	clear(f.enabledSomewhere)
	for i := range f.enabledEverywhere {
		f.enabledEverywhere[i] = ^uint64(0)
	}
	for _, n := range nodes {
		if f.ctx.Err() != nil {
			return false
		}
		clear(f.enabledHere)
		for to, class := range f.p.steps(n) {
			// The class of an edge determines its conditions. They are enabled even if the edge leaves the component.
			f.conditions.add(class, f.enabledHere)
			if f.scc.rank[to] == number {
				f.conditions.add(class, f.taken)
			}
		}
		if f.p.edges != f.p.g { // a derived graph lacks the steps that end a violation
			f.conditions.enabled(f.p.g, f.p.state(n), f.enabledHere)
		}
		for i, b := range f.enabledHere {
			f.enabledSomewhere[i] |= b
			f.enabledEverywhere[i] &= b
		}
	}
	return true
}

// reduce queues the nodes of a component in which no starved condition is enabled, to be searched again. A starved
// condition is a strong one that no edge inside the component takes. So a fair behaviour that stays in the component
// visits the nodes that enable it only finitely often.
func (f *fairSearch) reduce(nodes []uint32) {
	f.searchAgain(nodes, func(n uint32) bool {
		f.conditions.enabled(f.p.g, f.p.state(n), f.enabledHere)
		return !overlap(f.enabledHere, f.starved)
	})
}

// searchAgain adds the nodes for which keep is true to f.toSearchAgain, as one list.
func (f *fairSearch) searchAgain(nodes []uint32, keep func(node uint32) bool) {
	defer f.toSearchAgain.endList(len(f.toSearchAgain.nodes))
	for _, n := range nodes {
		if f.ctx.Err() != nil {
			return
		}
		if keep(n) {
			f.toSearchAgain.nodes = append(f.toSearchAgain.nodes, n)
		}
	}
}
