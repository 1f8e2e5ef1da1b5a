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
	p   *Property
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

// outside is the rank of a node that does not exist.
const outside = ^uint32(0)

// checkContextEvery is the number of nodes that a loop over all nodes visits between two checks
// of its context.
const checkContextEvery = 1 << 10

// notRoot marks a node on the stack that is known not to be the root of its component.
const notRoot = 1 << 31

// newComponents returns a search that calls visit with the nodes and the number of each component. The caller must
// close it.
func newComponents(ctx context.Context, p *Property, visit func(nodes []uint32, number uint32)) *components {
	c := &components{ctx: ctx, p: p, visit: visit, index: 1, number: outside - 1}
	nodes := int(p.nodes())
	c.words = memory.Allocate(2 * nodes)
	numbers := memory.Halves(c.words[:nodes])
	c.rank, c.stack, c.resume = numbers[:nodes], numbers[nodes:], c.words[nodes:]
	c.open, c.top = c.stack[:0], nodes
	c.markOutside()
	return c
}

// markOutside ranks the nodes that do not exist, on several cores if there are many.
func (c *components) markOutside() {
	const nodesPerCore = 1 << 16
	p, nodes := c.p, len(c.rank)
	cores := make([]struct{}, min(runtime.GOMAXPROCS(0), nodes/nodesPerCore+1))
	supervise.Each(cores, nodes/checkContextEvery+1, func(_ struct{}, block int) {
		if c.ctx.Err() != nil {
			return // then from does not look at any edge
		}
		for n := block * checkContextEvery; n < min(nodes, (block+1)*checkContextEvery); n++ {
			if !p.g.set.Exists(seen.Ref(p.state(uint32(n)))) || !p.exists(uint32(n)) {
				c.rank[n] = outside
			}
		}
	})
}

func (c *components) close() { memory.Release(c.words) }

// from searches depth-first from the given root, unless that is visited.
func (c *components) from(root uint32) {
	if c.rank[root] != 0 {
		return
	}
	v, steps := root, c.begin(root)
	for c.ctx.Err() == nil {
		w, _, more := c.p.next(&steps)
		if more && c.rank[w] == 0 { // descend to w
			c.resume[c.top] = uint64(len(steps.edges.rest))<<32 | uint64(steps.edges.left)
			v, steps = w, c.begin(w)
			continue
		}
		if !more { // return from v to its parent, and finish the parent's step to it
			c.end()
			if v == root {
				return
			}
			w, v = v, c.stack[c.top]&^notRoot
			steps = c.stepsAfter(v, w)
		}
		// Complete components and nodes that do not exist have higher ranks than all open nodes. So this is true only if
		// w is open and reaches a node before v, which is then in the same component.
		if c.rank[w] < c.rank[v] {
			c.rank[v], c.stack[c.top] = c.rank[w], v|notRoot
		}
	}
}

// begin pushes a new node on the stack, and returns its steps.
func (c *components) begin(v uint32) stepReader {
	c.rank[v] = c.index
	c.index++
	c.top--
	c.stack[c.top] = v
	return c.p.read(v)
}

// stepsAfter returns the steps from the top node v that follow the one to w.
func (c *components) stepsAfter(v, w uint32) stepReader {
	r := c.p.read(v)
	bytesLeft, edgesLeft := int(c.resume[c.top]>>32), uint32(c.resume[c.top])
	state, monitor := c.p.split(w)
	r.edges = edgeReader{rest: r.edges.rest[len(r.edges.rest)-bytesLeft:], left: edgesLeft, last: state}
	upToMonitor := uint32(2)<<monitor - 1 // the monitor states that were already tried for this edge
	r.rest = c.p.after(int(r.monitor), state) &^ upToMonitor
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
	// The component has the open nodes that were visited after its root.
	for from > 0 && c.rank[c.open[from-1]] >= c.rank[v] {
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
	c.number--
	if c.number <= c.index {
		panic("checker: more components than numbers")
	}
	c.open = c.open[:from]
}
