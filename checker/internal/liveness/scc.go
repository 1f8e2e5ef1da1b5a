package liveness

import (
	"context"
	"runtime"

	"mc/checker/internal/seen"
	"mc/internal/machine/memory"
	"mc/internal/machine/supervise"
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

// newComponents returns a depth-first search for strongly connected components. It calls visit with the nodes and the
// number of each one. The caller must close it.
func newComponents(ctx context.Context, p *Property, visit func(nodes []uint32, number uint32)) *components {
	// One number per node, its rank, serves two purposes. Visited nodes count up from 1, since 0 means new. Complete
	// components count down from just below outside, the largest number, which marks nodes that do not exist.
	c := &components{ctx: ctx, p: p, visit: visit, nextRank: 1, nextComponent: outside - 1}
	nodes := int(p.nodes())
	// One allocation holds three arrays with an entry for each node: two of half words, and one of words.
	c.words = memory.Allocate(2 * nodes)
	halves := memory.Halves(c.words[:nodes])
	c.rank, c.stack = halves[:nodes], halves[nodes:]
	c.resume = c.words[nodes:] // for each node on the path of the search: which of its edges are left
	// Two lists share c.stack, and both begin empty.
	c.open = c.stack[:0] // visited nodes whose component is not complete; grows upwards
	c.top = nodes        // the path of the search is c.stack[c.top:]; grows downwards
	c.markOutside()
	return c
}

// markOutside marks the numbers that stand for no node, so that the search skips them: it sets their rank to the
// constant outside. A node is a pair of a state of the spec and a state of the property's monitor. Every pair has a
// number, but not every pair occurs.
func (c *components) markOutside() {
	const nodesPerCore = 1 << 16
	p, nodes := c.p, len(c.rank)
	// Use several cores if there are many nodes. supervise.Each runs one goroutine for each element of cores.
	cores := make([]struct{}, min(runtime.GOMAXPROCS(0), nodes/nodesPerCore+1))
	// The nodes are divided into blocks, and the context is checked before each. The last block is partial.
	blocks := nodes/checkContextEvery + 1
	supervise.Each(cores, blocks, func(_ struct{}, block int) {
		if c.ctx.Err() != nil {
			return // the ranks no longer matter: searchFrom ends at once
		}
		for n := block * checkContextEvery; n < min(nodes, (block+1)*checkContextEvery); n++ {
			node := uint32(n)
			stateExists := p.g.set.Exists(seen.Ref(p.state(node))) // the references of states have gaps
			// Even if the state exists, the monitor's state may be impossible there.
			if !stateExists || !p.exists(node) {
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
		target, _, more := steps.next()  // the class of the step does not matter
		if more && c.rank[target] == 0 { // descend to the new node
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
func (c *components) push(v uint32) edgeReader {
	c.rank[v] = c.nextRank
	c.nextRank++
	c.top-- // the stack grows downwards
	c.stack[c.top] = v
	return c.p.edges.read(v)
}

// saveProgress records how far steps has read the edges of the node on top of the stack, so that stepsAfter can
// continue there.
func (c *components) saveProgress(steps *edgeReader) {
	bytesLeft, edgesLeft := len(steps.rest), steps.left
	c.resume[c.top] = uint64(bytesLeft)<<32 | uint64(edgesLeft)
}

// savedProgress returns what saveProgress has recorded for the node on top of the stack.
func (c *components) savedProgress() (bytesLeft int, edgesLeft uint32) {
	packed := c.resume[c.top]
	return int(packed >> 32), uint32(packed)
}

// stepsAfter returns a reader for the steps from the node v that come after its step to w. The depth-first search calls
// it on returning from w to v, the top of the stack.
func (c *components) stepsAfter(v, w uint32) edgeReader {
	all := c.p.edges.read(v).rest
	bytesLeft, edgesLeft := c.savedProgress()
	return edgeReader{rest: all[len(all)-bytesLeft:], left: edgesLeft, lastTarget: w} // a target is stored relative to the last
}

// pop removes the last node from the path of the search, and adds it to c.open: the finished nodes whose strongly
// connected component is not complete yet. If the node is the root of its component, the first visited node of it, the
// component is now complete. Then pop takes it out of c.open, numbers it, and passes it to c.visit.
func (c *components) pop() {
	entry := c.stack[c.top] // a node, and the flag notRoot
	c.top++                 // the stack grows downwards
	v, isRoot := entry&^notRoot, entry&notRoot == 0
	c.open = append(c.open, v)
	if !isRoot {
		return
	}
	// The component has the root and the open nodes that were visited after it, whose ranks are not lower. They are at
	// the end of c.open.
	from := len(c.open) - 1
	for from > 0 && c.rank[c.open[from-1]] >= c.rank[v] {
		from--
	}
	nodes := c.open[from:]
	for _, w := range nodes {
		c.rank[w] = c.nextComponent
	}
	// Sort a large component, because visit reads memory much faster in ascending order. The sort scans the ranks of
	// all nodes, so it pays only for a component with a good share of them.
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
