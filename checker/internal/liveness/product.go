package liveness

import (
	"context"
	"errors"
	"math/bits"
	"slices"

	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/machine/memory"
	"mc/internal/machine/temporal"
)

// product has the nodes of a property whose monitor is not simple. A node is a pair of a state and a state of the
// automaton. Only reachable pairs get a node, and they are numbered breadth-first, so that the number of workers does
// not matter.
type product struct {
	automaton *temporal.Automaton
	memory    *account
	nodes     uint32
	roots     uint32   // the nodes below it are those of the initial states
	lost      bool     // some node has the state temporal.Lost
	pairs     []uint64 // by node: state<<32 | state of the automaton
	index     []uint64 // a hash table of 32-bit slots with a node plus 1, or 0; twice as many as pairs has room for
	values    []uint64 // by state: its temporal.Values
	broken    []uint64 // by node of a component that was found: the promises that it does not keep
	loop      []temporal.Values
}

// errProductTooLarge is the reason why a property is incomplete if its product has too many nodes.
var errProductTooLarge = errors.New("too large for these states; check it in parts, or for fewer processes")

// buildProduct sets p.product and p.edges. If ctx ends, nodes are missing.
func (p *Property) buildProduct(ctx context.Context) error {
	g, x := p.g, &product{automaton: p.monitor.NewAutomaton(), memory: p.memory}
	p.product, p.edges = x, g.derive()
	x.values = p.memory.extend(nil, int(p.stateLimit))
	for state := range p.stateLimit {
		x.values[state] = uint64(p.valuesAt(state))
	}
	for _, state := range g.initial() {
		for _, s := range x.automaton.Begin(temporal.Values(x.values[state])) {
			if s != temporal.Safe {
				x.node(state, s)
			}
		}
	}
	x.roots = x.nodes
	var targets []seen.Ref
	var labels []machine.Label
	var charged int64
	// The first lost node gives a shortest counterexample, so no others are needed.
	for n := uint32(0); n < x.nodes && !x.lost && ctx.Err() == nil; n++ {
		state, s := x.split(n)
		targets, labels = targets[:0], labels[:0]
		for to, class := range g.edges(state) {
			if next := x.automaton.Next(s, temporal.Values(x.values[to])); next != temporal.Safe {
				targets, labels = append(targets, seen.Ref(x.node(to, next))), append(labels, g.classes[class].label)
			}
		}
		p.edges.append(n, targets, labels)
		const loopBytes = 2 * memory.WordBytes // for each node in x.loop, which is on the heap and counts twice
		p.memory.require(&charged, p.edges.Bytes()+x.automaton.Bytes()+loopBytes*int64(x.nodes))
		if !p.hasKeys() {
			return errProductTooLarge
		}
	}
	x.broken = p.memory.extend(nil, int(x.nodes))
	return nil
}

// dropSatisfyingSteps sets p.edges to the edges that a violation may repeat forever: see Step in [machine.Property]. The
// prefix of a lasso may still take the others, since such a violation begins anywhere. If ctx ends, edges are missing.
func (p *Property) dropSatisfyingSteps(ctx context.Context) error {
	g := p.g
	p.edges = g.derive()
	w, only := g.m.NewWorker(), []int{p.index}
	from, to := g.m.Clone(g.m.Init[0]), g.m.Clone(g.m.Init[0])
	var targets []seen.Ref
	var labels []machine.Label
	var charged int64
	for state := range p.rootStates(ctx) {
		g.set.Read(seen.Ref(state), from)
		targets, labels = targets[:0], labels[:0]
		for target, class := range g.edges(state) {
			g.set.Read(seen.Ref(target), to)
			found, fault := w.CheckStep(from, to, only)
			if fault != nil {
				return fault
			}
			if found < 0 {
				targets, labels = append(targets, seen.Ref(target)), append(labels, g.classes[class].label)
			}
		}
		p.edges.append(state, targets, labels)
		p.memory.require(&charged, p.edges.Bytes())
	}
	return nil
}

// derive returns a graph without edges that has the classes of g. Its edges are written with append.
func (g *Graph) derive() *Graph {
	return &Graph{classOf: g.classOf, chunkBytes: 1 << 17, streams: []*stream{{}}}
}

// append writes the edges of a node in a derived graph, and makes room for it.
func (g *Graph) append(node uint32, targets []seen.Ref, labels []machine.Label) {
	g.MakeRoom(int(node) + 1)
	g.Write(0, seen.Ref(node), targets, labels)
}

func (x *product) split(node uint32) (state uint32, _ temporal.State) {
	return uint32(x.pairs[node] >> 32), temporal.State(x.pairs[node])
}

// node returns the node of a pair, and adds it if it is new.
func (x *product) node(state uint32, s temporal.State) uint32 {
	if int(x.nodes) == len(x.pairs) {
		x.pairs = x.memory.extend(x.pairs, max(1<<9, 2*len(x.pairs)))
		x.index = x.memory.extend(x.index, len(x.pairs))
		clear(x.index)
		for n := range x.nodes {
			*x.slot(x.pairs[n]) = n + 1
		}
	}
	pair := uint64(state)<<32 | uint64(s)
	slot := x.slot(pair)
	if *slot == 0 {
		x.pairs[x.nodes] = pair
		x.nodes++
		*slot = x.nodes
		x.lost = x.lost || s == temporal.Lost
	}
	return *slot - 1
}

// slot returns the slot of x.index that has the pair, or else the empty one for it.
func (x *product) slot(pair uint64) *uint32 {
	const golden = 0x9e3779b97f4a7c15
	slots := memory.Halves(x.index)
	h := pair * golden
	i, _ := bits.Mul64((h^h>>32)*golden, uint64(len(slots)))
	for slots[i] != 0 && x.pairs[slots[i]-1] != pair {
		i = (i + 1) & uint64(len(slots)-1)
	}
	return &slots[i]
}

// loopThrough returns the loop that visits all nodes of a component. It is valid until the next call.
func (x *product) loopThrough(nodes ...uint32) temporal.Loop {
	x.loop = x.loop[:0]
	for _, n := range nodes {
		x.loop = append(x.loop, x.valuesAt(n))
	}
	_, s := x.split(slices.Min(nodes))
	return x.automaton.Loop(s, x.loop)
}

func (x *product) valuesAt(node uint32) temporal.Values {
	state, _ := x.split(node)
	return temporal.Values(x.values[state])
}

// accepts reports whether the automaton accepts a loop through all nodes of a fair component, and if so records the
// promises. Otherwise it adds the part that might be accepted to f.toSearchAgain, or asks for a guess in f.open.
func (f *fairSearch) accepts(nodes []uint32) bool {
	x := f.p.product
	loop := x.loopThrough(nodes...)
	if loop.Accepted() {
		broken := loop.Broken()
		for _, n := range nodes {
			x.broken[n] = uint64(broken(x.valuesAt(n)))
		}
		return true
	}
	if len(nodes) > 1 {
		keep, open := loop.Narrow(f.guess)
		f.open |= open
		if keep != nil {
			f.searchAgain(nodes, func(n uint32) bool { return keep(x.valuesAt(n)) })
		}
	}
	return false
}
