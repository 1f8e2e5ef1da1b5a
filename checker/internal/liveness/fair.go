package liveness

import (
	"context"
	"iter"
	"unsafe"

	"mc/checker/internal/seen"
	"mc/internal/memory"
	"mc/internal/temporal"
)

// fairSearch looks for fair components that violate a property.
type fairSearch struct {
	ctx        context.Context
	o          *Property
	conditions *conditionSet

	taken, enabledSomewhere, enabledEverywhere, enabledHere []uint64 // scratch for judge: sets of conditions
	found                                                   groups
	again                                                   groups // parts of components that remain after removing nodes
	scc                                                     *components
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
	words := memory.Allocate((n + 1) / 2)
	return groups{memory.Halves(words)[:0], words}
}

func (g *groups) close()      { memory.Release(g.words) }
func (g *groups) empty() bool { return len(g.nodes) == 0 }

// end ends the list that consists of the nodes from an index on, unless there are none.
func (g *groups) end(from int) {
	if last := len(g.nodes) - 1; last >= from {
		g.nodes[last] |= endsGroup
	}
}

// lastStart returns the index at which the last list begins.
func (g *groups) lastStart() int {
	i := len(g.nodes) - 1
	for i > 0 && g.nodes[i-1]&endsGroup == 0 {
		i--
	}
	return i
}

// closeAndReport closes g, and reports whether it had a list.
func (g groups) closeAndReport() bool {
	defer g.close()
	return !g.empty()
}

// fairComponents returns all maximal fair components that violate the property and can
// be entered. If ctx ends, it returns those found so far. The caller must close them.
func (g *Graph) fairComponents(ctx context.Context, o *Property, conditions *conditionSet) groups {
	return o.fairFrom(ctx, conditions, o.roots(ctx))
}

// canDecide reports whether the graph can decide about the property: a violation cannot begin in any
// state, or some fair behaviour stays in expanded states after a state in which it can.
func (g *Graph) canDecide(ctx context.Context, o *Property, conditions *conditionSet) bool {
	all := &Property{g: g, monitor: anything, states: o.states, anywhere: true}
	begins := false
	found := all.fairFrom(ctx, conditions, func(yield func(uint32) bool) {
		for n := range o.roots(ctx) {
			if begins = true; !yield(o.state(n)) {
				return
			}
		}
	})
	return found.closeAndReport() || !begins
}

// anything is a monitor that recognizes every behaviour as a violation.
var anything, _ = temporal.NewMonitor(temporal.Now(func(unsafe.Pointer) bool { return false }).Eventually())

// needsFairness reports whether the property is violated without fairness. Then a
// behaviour may stop in any state. If ctx ends, it returns true.
func (g *Graph) needsFairness(ctx context.Context, o *Property) bool {
	for n := range o.roots(ctx) {
		if o.brokenPromises(n) == 0 {
			return true
		}
	}
	if !o.anywhere && (o.monitor.States() > 1 || o.monitor.Promises > 0) {
		// There can still be a violation that ends elsewhere.
		return g.fairComponents(ctx, o, o.prepare(nil)).closeAndReport() || ctx.Err() != nil
	}
	return ctx.Err() != nil
}

// roots yields the nodes in which a violation begins. It ends with ctx.
func (o *Property) roots(ctx context.Context) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		in := func(state uint32) bool {
			for rest := o.begins(state); rest != 0; rest &= rest - 1 {
				if !yield(o.firstNode(state, rest)) {
					return false
				}
			}
			return true
		}
		if o.monitor.Initially {
			for _, state := range o.g.initial() {
				if !in(state) {
					return
				}
			}
			return
		}
		for state := range o.states {
			if state%checkContextEvery == 0 && ctx.Err() != nil || o.g.set.Exists(seen.Ref(state)) && !in(state) {
				return
			}
		}
	}
}

// fairFrom returns the fair components that violate the property and can be reached from the roots.
func (o *Property) fairFrom(ctx context.Context, c *conditionSet, roots iter.Seq[uint32]) groups {
	f := &fairSearch{ctx: ctx, o: o, conditions: c, taken: c.none(), enabledSomewhere: c.none(), enabledEverywhere: c.none(), enabledHere: c.none()}
	f.scc = newComponents(ctx, o, f.checkComponent)
	defer f.scc.close()
	// The lists that wait in f.again are disjoint. So are those that are added while the last one is searched,
	// and they are parts of it. That makes at most twice as many nodes as there are.
	f.again = newGroups(2 * int(o.nodes()))
	defer f.again.close()
	f.found = newGroups(int(o.nodes())) // maximal fair components are disjoint
	for n := range roots {
		f.scc.from(n)
	}
	// Search what is left of components after removing nodes for strong fairness.
	for !f.again.empty() && ctx.Err() == nil {
		from, to := f.again.lastStart(), len(f.again.nodes)
		for _, n := range f.again.nodes[from:to] {
			f.scc.rank[n&^endsGroup] = 0
		}
		for _, n := range f.again.nodes[from:to] {
			f.scc.from(n &^ endsGroup)
		}
		f.again.nodes = append(f.again.nodes[:from], f.again.nodes[to:]...)
	}
	return f.found
}

// checkComponent adds a component to f.found if it is fair and violates the property.
func (f *fairSearch) checkComponent(nodes []uint32, number uint32) {
	// Most components are single nodes, and fairness forbids staying in most of them.
	if len(nodes) == 1 && f.conditions.mustLeave(f.o.g, f.o.state(nodes[0])) {
		return
	}
	broken := ^uint32(0)
	for _, n := range nodes {
		if !f.o.g.expanded(f.o.state(n)) && f.conditions.some {
			return // not expanded, so the enabled conditions are unknown
		}
		broken &= f.o.brokenPromises(n)
	}
	if broken != 0 {
		return
	}
	if !f.collect(nodes, number) {
		return // stopped
	}
	unfair := false
	for i, taken := range f.taken {
		if f.conditions.weak[i]&f.enabledEverywhere[i]&^taken != 0 {
			return // no part of the component is fair either
		}
		// Now f.any contains the conditions that must stay disabled in every fair run
		// inside the component.
		f.enabledSomewhere[i] &= f.conditions.strong[i] &^ taken
		unfair = unfair || f.enabledSomewhere[i] != 0
	}
	if !unfair {
		f.found.nodes = append(f.found.nodes, nodes...)
		f.found.end(0)
		return
	}
	f.reduce(nodes)
}

// collect notes for each condition whether it is taken inside a component, and whether it is enabled in
// some state or in every state of it. It returns false if the search is stopped.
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
		state, monitor := f.o.split(n)
		for to, class := range f.o.g.edges(state) {
			f.conditions.add(class, f.enabledHere)
			for rest := f.o.after(monitor, to); rest != 0; rest &= rest - 1 {
				if f.scc.rank[f.o.firstNode(to, rest)] == number {
					f.conditions.add(class, f.taken)
				}
			}
		}
		for i, b := range f.enabledHere {
			f.enabledSomewhere[i] |= b
			f.enabledEverywhere[i] &= b
		}
	}
	return true
}

// reduce queues the part of a component in which the conditions in f.any stay disabled.
func (f *fairSearch) reduce(nodes []uint32) {
	defer f.again.end(len(f.again.nodes))
	for _, n := range nodes {
		if f.ctx.Err() != nil {
			return
		}
		f.conditions.enabled(f.o.g, f.o.state(n), f.enabledHere)
		keep := true
		for i, b := range f.enabledHere {
			keep = keep && b&f.enabledSomewhere[i] == 0
		}
		if keep {
			f.again.nodes = append(f.again.nodes, n)
		}
	}
}
