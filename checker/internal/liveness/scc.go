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

	nextRank      uint32 // the rank of the next node that is visited
	nextComponent uint32 // the rank of the next component that is complete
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
	// One number per node, its rank, serves two purposes. Visited nodes count up from 1, since 0 means new. Complete
	// components count down from just below outside, the largest number, which marks nodes that do not exist.
	c := &components{ctx: ctx, p: p, visit: visit, nextRank: 1, nextComponent: outside - 1}
	nodes := int(p.nodes())
	// Each node takes two words: one is split between rank and stack, the other is for resume.
	c.words = memory.Allocate(2 * nodes)
	numbers := memory.Halves(c.words[:nodes])
	c.rank, c.stack, c.resume = numbers[:nodes], numbers[nodes:], c.words[nodes:]
	c.open, c.top = c.stack[:0], nodes // both are empty, at opposite ends of the same memory
	c.markOutside()
	return c
}

// markOutside sets the rank of each unused node number to the constant outside, so that the search skips it. A node
// is a pair of a state and a state of the property's monitor. It uses several cores if there are many nodes.
func (c *components) markOutside() {
	const nodesPerCore = 1 << 16
	p, nodes := c.p, len(c.rank)
	// supervise.Each runs one goroutine for each element. They need no data of their own.
	cores := make([]struct{}, min(runtime.GOMAXPROCS(0), nodes/nodesPerCore+1))
	blocks := nodes/checkContextEvery + 1 // the last one is partial
	supervise.Each(cores, blocks, func(_ struct{}, block int) {
		if c.ctx.Err() != nil {
			return // the ranks no longer matter: searchFrom ends at once
		}
		for n := block * checkContextEvery; n < min(nodes, (block+1)*checkContextEvery); n++ {
			// References of states have gaps, and not every state of the monitor is possible in every state.
			if !p.g.set.Exists(seen.Ref(p.state(uint32(n)))) || !p.exists(uint32(n)) {
				c.rank[n] = outside
			}
		}
	})
}

func (c *components) close() { memory.Release(c.words) }

// searchFrom searches depth-first from the given root, unless that is visited. It calls c.visit for each component
// that it completes.
//
// It finds strongly connected components with Pearce's variant of Tarjan's algorithm. The rank of a node is 0 until it
// is visited. While its component is open (incomplete), it is the lowest visiting number that the node is known to
// reach.
func (c *components) searchFrom(root uint32) {
	if c.rank[root] != 0 {
		return
	}
	node, steps := root, c.push(root)
	for c.ctx.Err() == nil {
		target, _, more := c.p.next(&steps) // the class of the step does not matter
		if more && c.rank[target] == 0 {    // descend to the new node
			c.saveProgress(&steps)
			node, steps = target, c.push(target)
			continue
		}
		if !more { // node is finished: return to its parent
			c.pop()
			if node == root {
				return
			}
			// Go on as if the parent had just read its step to node. The stack has the parent, perhaps with a flag.
			parent := c.stack[c.top] &^ notRoot
			node, target = parent, node
			steps = c.stepsAfter(node, target)
		}
		// Complete components and nodes that do not exist have higher ranks than all open nodes. So this is true only if
		// target is open and reaches an earlier node, which is then in the same component.
		if c.rank[target] < c.rank[node] {
			// So node is not the first visited node (the root) of its component.
			c.rank[node], c.stack[c.top] = c.rank[target], node|notRoot
		}
	}
}

// push visits a new node: it gives the node the next rank and appends it to the path of the search. It returns a reader
// for the steps from the node.
func (c *components) push(v uint32) stepReader {
	c.rank[v] = c.nextRank
	c.nextRank++
	c.top-- // the stack grows downwards
	c.stack[c.top] = v
	return c.p.read(v)
}

// saveProgress records how far steps has read the edges of the node on top of the stack, so that stepsAfter can
// continue there.
func (c *components) saveProgress(steps *stepReader) {
	bytesLeft, edgesLeft := len(steps.edges.rest), steps.edges.left
	c.resume[c.top] = uint64(bytesLeft)<<32 | uint64(edgesLeft)
}

// stepsAfter returns a reader for the steps from v, the top of the stack, that come after its step to w. The
// depth-first search calls it on returning from w.
//
// A node is a state with a state of the property's monitor. So one edge between states gives several steps, one for
// each monitor state that can follow, in ascending order.
func (c *components) stepsAfter(v, w uint32) stepReader {
	r := c.p.read(v)
	// Before it descended to w, searchFrom saved how much of the encoded edges of v was left to read.
	bytesLeft, edgesLeft := int(c.resume[c.top]>>32), uint32(c.resume[c.top])
	state, monitor := c.p.split(w)
	// Each edge stores its target as the difference to the previous target, which is the state of w.
	unread := r.edges.rest[len(r.edges.rest)-bytesLeft:]
	r.edges = edgeReader{rest: unread, left: edgesLeft, lastTarget: state}
	upToMonitor := uint32(2)<<monitor - 1 // bits 0 to monitor: the monitor states already tried for this edge
	r.monitorsLeft = c.p.after(int(r.monitor), state) &^ upToMonitor
	return r
}

// pop removes the last node from the path of the search, and adds it to c.open: the finished nodes whose strongly
// connected component is not complete yet. If the node is the root of its component, the first visited node of it, the
// component is now complete. Then pop takes it out of c.open, numbers it, and passes it to c.visit.
func (c *components) pop() {
	v := c.stack[c.top] // has the bit notRoot unless it is a root
	c.top++             // the stack grows downwards
	c.open = append(c.open, v&^notRoot)
	if v&notRoot != 0 {
		return
	}
	// The component has the root and the open nodes that were visited after it. They are at the end of c.open.
	from := len(c.open) - 1
	for from > 0 && c.rank[c.open[from-1]] >= c.rank[v] {
		from--
	}
	nodes := c.open[from:]
	for _, w := range nodes {
		c.rank[w] = c.nextComponent
	}
	// List a large component again in ascending order, in which visit reads memory much faster. That scans all ranks,
	// so it pays only for a component with a good share of the nodes.
	if large := len(nodes) > len(c.rank)/64; large {
		nodes = nodes[:0]
		for w, rank := range c.rank {
			if rank == c.nextComponent {
				nodes = append(nodes, uint32(w))
			}
		}
	}
	c.nextRank -= uint32(len(nodes)) // their ranks are free again
	c.visit(nodes, c.nextComponent)
	c.nextComponent--
	// Ranks count up and components down in the same range of numbers, so they must not meet.
	if c.nextComponent <= c.nextRank {
		panic("checker: more components than numbers")
	}
	c.open = c.open[:from]
}
