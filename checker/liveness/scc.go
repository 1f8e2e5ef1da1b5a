package liveness

import (
	"context"
	"runtime"

	"mc/checker/internal/engine"
	"mc/checker/internal/memory"
	"mc/checker/internal/seen"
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
	words []uint64 // memory of rank
	visit func(nodes []uint32, number uint32)

	index, number uint32
	frames        []frame
	open          []uint32
}

const outside = ^uint32(0)

// askEvery is the number of nodes that a loop over all nodes visits between two checks
// of its context.
const askEvery = 1 << 10

// frame is a node on the stack of the depth-first search.
type frame struct {
	node  uint32
	root  bool
	steps stepReader
}

func newComponents(ctx context.Context, o *Property, visit func(nodes []uint32, number uint32)) *components {
	c := &components{ctx: ctx, o: o, visit: visit, index: 1, number: outside - 1}
	nodes := int(o.nodes())
	c.words = memory.Allocate((nodes + 1) / 2)
	c.rank = memory.Halves(c.words)
	cores := make([]struct{}, min(runtime.GOMAXPROCS(0), nodes>>16+1))
	engine.Each(cores, nodes/askEvery+1, func(_ struct{}, block int) {
		if ctx.Err() != nil {
			return
		}
		for n := block * askEvery; n < min(nodes, (block+1)*askEvery); n++ {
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
	c.begin(root)
	for len(c.frames) > 0 && c.ctx.Err() == nil {
		f := &c.frames[len(c.frames)-1]
		w, _, ok := c.o.next(&f.steps)
		switch {
		case !ok:
			c.end()
		case c.rank[w] == 0:
			c.begin(w)
		case c.rank[w] < c.rank[f.node]:
			c.rank[f.node], f.root = c.rank[w], false
		}
	}
}

func (c *components) begin(v uint32) {
	c.rank[v] = c.index
	c.index++
	c.frames = append(c.frames, frame{node: v, root: true, steps: c.o.read(v)})
}

// end removes the top node from the stack. If the node is the root of a component, the
// component is complete. Otherwise it stays open.
func (c *components) end() {
	f := c.frames[len(c.frames)-1]
	c.frames = c.frames[:len(c.frames)-1]
	v := f.node
	from := len(c.open)
	c.open = append(c.open, v)
	if f.root {
		own := c.rank[v]
		for from > 0 && c.rank[c.open[from-1]] >= own {
			from--
		}
		for _, w := range c.open[from:] {
			c.rank[w] = c.number
		}
		c.index -= uint32(len(c.open) - from)
		c.visit(c.open[from:], c.number)
		if c.number--; c.number <= c.index {
			panic("checker: more components than numbers")
		}
		c.open = c.open[:from]
	}
	if len(c.frames) > 0 {
		p := &c.frames[len(c.frames)-1]
		if c.rank[v] < c.rank[p.node] {
			c.rank[p.node], p.root = c.rank[v], false
		}
	}
}
