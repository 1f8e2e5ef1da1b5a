package liveness

import (
	"context"
	"runtime"

	"mc/checker/internal/seen"
	"mc/internal/memory"
	"mc/internal/supervise"
)

// components finds the strongly connected components that are reachable from given roots.
// It uses Pearce's algorithm ("A Space-Efficient Algorithm for
// Finding Strongly Connected Components", 2016), a variant of Tarjan's (1972) that
// needs one number per node. This version is iterative.
//
// The search ends when ctx ends. Then it does not call visit any more.
type components struct {
	ctx context.Context
	o   *Property
	// rank is 0 for new nodes, the position in the search while the node's component is
	// open, and then the number of the component. Components are numbered downwards, so
	// the two ranges do not overlap. Nodes that do not exist have the rank outside and
	// are treated as visited.
	rank  []uint32
	words []uint64 // memory of rank, stack and resume
	visit func(nodes []uint32, number uint32)

	index, number uint32
	// The path of the search is stack[top:], and grows downwards. A node is never both there and in
	// open, so open grows upwards in the same memory.
	stack, open []uint32
	top         int
	resume      []uint64 // like stack: the bytes and the number of edges that are left to read
}

const outside = ^uint32(0)

// checkContextEvery is the number of nodes that a loop over all nodes visits between two checks
// of its context.
const checkContextEvery = 1 << 10

// notRoot marks a node on the stack that is known not to be the root of its component.
const notRoot = 1 << 31

func newComponents(ctx context.Context, o *Property, visit func(nodes []uint32, number uint32)) *components {
	c := &components{ctx: ctx, o: o, visit: visit, index: 1, number: outside - 1}
	nodes := int(o.nodes())
	c.words = memory.Allocate(2 * nodes)
	numbers := memory.Halves(c.words[:nodes])
	c.rank, c.stack, c.resume = numbers[:nodes], numbers[nodes:], c.words[nodes:]
	c.open, c.top = c.stack[:0], nodes
	cores := make([]struct{}, min(runtime.GOMAXPROCS(0), nodes>>16+1))
	supervise.Each(cores, nodes/checkContextEvery+1, func(_ struct{}, block int) {
		if ctx.Err() != nil {
			return
		}
		for n := block * checkContextEvery; n < min(nodes, (block+1)*checkContextEvery); n++ {
			if !o.g.set.Exists(seen.Ref(o.state(uint32(n)))) || !o.exists(uint32(n)) {
				c.rank[n] = outside
			}
		}
	})
	return c
}

func (c *components) close() { memory.Release(c.words) }

// from searches from the given root.
func (c *components) from(root uint32) {
	if c.rank[root] != 0 {
		return
	}
	v, steps := root, c.begin(root)
	for c.ctx.Err() == nil {
		w, _, ok := c.o.next(&steps)
		if ok && c.rank[w] == 0 {
			c.resume[c.top] = uint64(len(steps.edges.rest))<<32 | uint64(steps.edges.left)
			v, steps = w, c.begin(w)
			continue
		}
		if !ok {
			if c.end(); v == root {
				return
			}
			w, v = v, c.stack[c.top]&^notRoot
			steps = c.stepsAfter(v, w)
		}
		if c.rank[w] < c.rank[v] {
			c.rank[v], c.stack[c.top] = c.rank[w], v|notRoot
		}
	}
}

func (c *components) begin(v uint32) stepReader {
	c.rank[v] = c.index
	c.index++
	c.top--
	c.stack[c.top] = v
	return c.o.read(v)
}

// stepsAfter returns the steps from the top node v that follow the one to w.
func (c *components) stepsAfter(v, w uint32) stepReader {
	r, at := c.o.read(v), c.resume[c.top]
	state, monitor := c.o.split(w)
	r.edges = edgeReader{rest: r.edges.rest[len(r.edges.rest)-int(at>>32):], left: uint32(at), last: state}
	r.rest = c.o.after(int(r.monitor), state) &^ (2<<monitor - 1)
	return r
}

// end removes the top node from the stack. If the node is the root of a component, the
// component is complete. Otherwise it stays open.
func (c *components) end() {
	v, from := c.stack[c.top], len(c.open)
	c.top++
	c.open = append(c.open, v&^notRoot)
	if v&notRoot != 0 {
		return
	}
	for own := c.rank[v]; from > 0 && c.rank[c.open[from-1]] >= own; {
		from--
	}
	nodes := c.open[from:]
	for _, w := range nodes {
		c.rank[w] = c.number
	}
	if len(nodes) > len(c.rank)/64 { // list them in the order of memory, in which visit reads them much faster
		nodes = nodes[:0]
		for w, rank := range c.rank {
			if rank == c.number {
				nodes = append(nodes, uint32(w))
			}
		}
	}
	c.index -= uint32(len(nodes))
	c.visit(nodes, c.number)
	if c.number--; c.number <= c.index {
		panic("checker: more components than numbers")
	}
	c.open = c.open[:from]
}
