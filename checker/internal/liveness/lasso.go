package liveness

import (
	"bytes"
	"context"
	"iter"
	"math"
	"slices"

	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/memory"
)

// A counterexample to a temporal property is a lasso: a prefix that leads to a fair
// component, and a fair loop inside it or a state to stay in. The result should be the
// first of all shortest lassos.
//
// Finding it is as hard as the travelling salesman problem, since a loop may have to
// take many different actions. So simpleLoop creates a first lasso by always going to the
// nearest step that helps. Then shorten looks for shorter ones with bounded effort. For
// most specs that is enough to find the first shortest one.

// lassoSearch looks for a short lasso into one of the given fair components.
type lassoSearch struct {
	g *Graph
	p *Property
	*conditionSet

	component []uint32 // by node: the number of its fair component, from 1, or 0
	near      []uint32 // memory for the queue of nearest
	maxSteps  int      // maximum length of a lasso

	// A breadth-first search finds the nodes where a loop can begin. A key is a node after the violation
	// has begun. Before, it is p.nodes() plus the state, as if the monitor had one more state.
	parent   []uint32 // by key: the previous key plus 1; for initial states, the key itself plus 1
	queue    []uint32 // keys
	levels   []int    // by number of steps: index in queue of the first key that takes more
	expanded int      // number of keys in queue that have been expanded
}

// lasso is a lasso as a list of nodes. Its loop is empty if the behaviour stays in one
// state.
type lasso struct {
	key    uint32   // of the first node in the component
	prefix int      // number of steps to key
	path   []uint32 // nodes from key to the beginning of the loop
	loop   []uint32 // nodes of the loop, ending with its beginning
}

func (l *lasso) steps() int { return l.prefix + len(l.path) + len(l.loop) }

// lasso returns a short counterexample that ends in one of the components. If ctx ends, it
// returns the shortest one so far. If late ends before there is one, it returns nil.
// It subtracts the effort spent from *effort, and closes found.
func (g *Graph) lasso(ctx, late context.Context, p *Property, conditions *conditionSet, found groups, effort *int) *machine.Behaviour {
	defer found.close()
	l, words := g.newLassoSearch(p, conditions)
	defer memory.Release(words)
	number := uint32(1)
	for _, n := range found.nodes {
		l.component[n&^endsGroup] = number
		if n&endsGroup != 0 {
			number++
		}
	}
	for n, first := range l.entrances(late) {
		if loop, ok := l.simpleLoop(late, n); ok {
			first.loop = loop
			return l.behaviour(l.shorten(ctx, &first, effort))
		}
	}
	return nil
}

// refutation returns a shortest behaviour after which the property is violated whatever follows, or
// nil if there is none or ctx ends. It needs no loop, since each behaviour can continue so that it
// is fair.
func (g *Graph) refutation(ctx context.Context, p *Property, conditions *conditionSet) *machine.Behaviour {
	if p.monitor.Lost < 0 {
		return nil
	}
	l, words := g.newLassoSearch(p, conditions)
	defer memory.Release(words)
	for key := range l.keys(ctx) {
		if _, monitor := p.split(key); monitor == p.monitor.Lost {
			b := l.behaviour(&lasso{key: key})
			b.Loop = -1
			return b
		}
	}
	return nil
}

// newLassoSearch returns a search without components. The caller releases the words, which are
// its memory.
func (g *Graph) newLassoSearch(p *Property, conditions *conditionSet) (_ *lassoSearch, words []uint64) {
	nodes := int(p.nodes())
	keys := nodes + int(p.states)
	words = memory.Allocate(nodes + keys)
	free := memory.Halves(words)
	take := func(n int) []uint32 {
		taken := free[:n:n]
		free = free[n:]
		return taken
	}
	l := &lassoSearch{
		g: g, p: p, conditionSet: conditions, maxSteps: math.MaxInt,
		component: take(nodes), near: take(nodes)[:0], parent: take(keys), queue: take(keys)[:0],
	}
	for _, state := range g.initial() {
		l.arrive(state, noParent)
	}
	l.levels = []int{len(l.queue)}
	return l, words
}

// noParent is the previous key of an initial state.
const noParent = outside

// arrive enqueues the keys of a state that is reached before a violation has begun: those in which one begins there,
// and the one that keeps waiting.
func (l *lassoSearch) arrive(state, from uint32) {
	if !l.p.anywhere {
		for rest := l.p.begins(state); rest != 0; rest &= rest - 1 {
			l.enqueue(l.p.firstNode(state, rest), from)
		}
	}
	if !l.p.monitor.Initially {
		l.enqueue(l.p.nodes()+state, from)
	}
}

// enqueue adds a key to the queue if it is new.
func (l *lassoSearch) enqueue(key, from uint32) {
	if l.parent[key] != 0 {
		return
	}
	if from == noParent {
		from = key
	}
	l.parent[key] = from + 1
	l.queue = append(l.queue, key)
}

// waits reports whether the violation has not begun yet. If so, it returns the state.
func (l *lassoSearch) waits(key uint32) (state uint32, waits bool) {
	return key - l.p.nodes(), key >= l.p.nodes()
}

// keys yields the keys in breadth-first order, with the number of steps. It ends with ctx.
func (l *lassoSearch) keys(ctx context.Context) iter.Seq2[uint32, int] {
	return func(yield func(uint32, int) bool) {
		for i, steps := 0, 0; i < len(l.queue) && ctx.Err() == nil; i++ {
			if i == l.levels[steps] {
				steps++
				if steps == len(l.levels) { // the first pass to get here; this level ends where the queue does
					l.levels = append(l.levels, len(l.queue))
				}
			}
			if !yield(l.queue[i], steps) {
				return
			}
			if i == l.expanded { // earlier passes have expanded the keys before
				l.expanded++
				l.follow(l.queue[i])
			}
		}
	}
}

// entrances yields the nodes where a loop can begin, in breadth-first order, as lassos
// without a loop. It ends with ctx, or when the prefix exceeds l.maxSteps steps.
func (l *lassoSearch) entrances(ctx context.Context) iter.Seq2[uint32, lasso] {
	return func(yield func(uint32, lasso) bool) {
		for key, steps := range l.keys(ctx) {
			if steps > l.maxSteps {
				return
			}
			n := key
			state, waits := l.waits(key)
			if l.p.anywhere {
				n, waits = state, false
			}
			if !waits && l.component[n] != 0 && !yield(n, lasso{key: key, prefix: steps}) {
				return
			}
		}
	}
}

// follow adds the successors of a key.
func (l *lassoSearch) follow(key uint32) {
	if state, waits := l.waits(key); waits {
		for to := range l.g.edges(state) {
			l.arrive(to, key)
		}
		return
	}
	for n := range l.p.steps(key) {
		if l.p.exists(n) {
			l.enqueue(n, key)
		}
	}
}

// simpleLoop returns a fair loop. It always goes to the nearest step that satisfies
// another condition, and finally back to start. ok is false if ctx ends.
func (l *lassoSearch) simpleLoop(ctx context.Context, start uint32) (loop []uint32, ok bool) {
	progress, missing, taken, enabled := l.newProgress(start), l.none(), l.none(), l.none()
	fair := false
	takesMissing := func(class uint32) bool {
		return slices.ContainsFunc(l.of[class], func(c int) bool { return hasBit(missing, c) })
	}
	// A node helps if a missing weak condition is disabled there. Once the loop is fair, only start helps.
	helps := func(n uint32) bool {
		if fair {
			return n == start
		}
		l.enabledAt(n, enabled)
		for i := range missing {
			if missing[i]&l.weak[i]&^enabled[i] != 0 {
				return true
			}
		}
		return false
	}
	// The way back to start may enable another strong condition. This ends, because a condition that has been
	// satisfied once stays so, and the component is fair.
	at := start
	for {
		fair = l.fair(progress)
		if fair && at == start {
			return loop, true
		}
		for i := range missing {
			missing[i] = l.missing(progress, i)
		}
		path := l.nearest(ctx, at, takesMissing, helps)
		if path == nil {
			return nil, false
		}
		for _, n := range path {
			l.takenBy(at, n, taken)
			l.enter(progress, progress, taken, l.enabledAt(n, enabled))
			at = n
		}
		loop = append(loop, path...)
	}
}

// nearest returns a shortest path inside a component to an edge or node for which edge
// or node returns true. The path does not include from. It is nil if ctx ends.
func (l *lassoSearch) nearest(ctx context.Context, from uint32, edge func(class uint32) bool, node func(uint32) bool) []uint32 {
	// During the search, component contains the parents of visited nodes, marked by
	// this bit.
	const visited = 1 << 31
	inside := l.component[from]
	queue := append(l.near, from)
	l.component[from] = visited
	defer func() {
		for _, n := range queue {
			l.component[n] = inside
		}
	}()
	for i := 0; i < len(queue) && ctx.Err() == nil; i++ {
		for n, class := range l.p.steps(queue[i]) {
			isNew := l.component[n] == inside
			if !isNew && l.component[n] < visited {
				continue // outside
			}
			if isNew {
				l.component[n] = visited | queue[i]
				queue = append(queue, n)
			}
			if edge(class) || isNew && node(n) {
				path := []uint32{n}
				for at := queue[i]; at != from; at = l.component[at] &^ visited {
					path = append(path, at)
				}
				slices.Reverse(path)
				return path
			}
		}
	}
	if ctx.Err() == nil {
		panic("liveness: a fair component has no fair loop")
	}
	return nil
}

// takenBy sets bits to the conditions that a step between two nodes takes. All labels
// of the step count.
func (l *lassoSearch) takenBy(from, to uint32, bits []uint64) {
	clear(bits)
	for t, class := range l.p.steps(from) {
		if t == to {
			l.add(class, bits)
		}
	}
}

// shorten returns the first shortest lasso, or a good one if the effort is not
// sufficient.
func (l *lassoSearch) shorten(ctx context.Context, best *lasso, effort *int) *lasso {
	loops := newLoopSearch(l, effort)
	defer loops.end()
	best = l.nearby(ctx, best, loops)
	for width := narrow; width <= widest; width *= widening {
		l.maxSteps = best.steps()
		better, exact := l.firstShortest(ctx, loops, width)
		if better != nil {
			best = better
		}
		if exact {
			break
		}
	}
	return best
}

// The search for loops is repeated with growing widths: see loopSearch.
const narrow, widening, widest = 16, 64, 1 << 16

// nearby looks for a shorter lasso that starts like the given one but has a different
// loop.
func (l *lassoSearch) nearby(ctx context.Context, best *lasso, loops *loopSearch) *lasso {
	loops.begin()
	nodes := best.loop
	for i := len(nodes) - 1; i >= 0 && ctx.Err() == nil; i-- {
		prefix := lasso{key: best.key, prefix: best.prefix, path: nodes[:i+1]}
		if loop, _ := loops.shortest(nodes[i], best.steps()-1-prefix.steps(), narrow); loop != nil {
			prefix.loop = loop
			best = &prefix
		}
	}
	return best
}

// firstShortest returns the first shortest lasso of up to l.maxSteps steps, or nil if it finds
// none. all reports whether it considered all lassos.
func (l *lassoSearch) firstShortest(ctx context.Context, loops *loopSearch, width int) (best *lasso, all bool) {
	loops.begin()
	all = true
	for n, found := range l.entrances(ctx) {
		if loops.effort <= 0 && width > narrow {
			return best, false // the narrow search continues, because it also looks for states to stay in
		}
		loop, exact := loops.shortest(n, l.maxSteps-found.prefix, width)
		if loop != nil {
			found.loop = loop
			best, l.maxSteps = &found, found.steps()-1
		}
		if exact {
			i := loops.index(n)
			loops.nodes[i].closed = true // later lassos that enter a loop through n are not shorter
		}
		all = all && exact
	}
	return best, all && ctx.Err() == nil
}

// behaviour converts a lasso to states and labels. Each step has the first label, in
// order of declaration, that leads to the next state.
func (l *lassoSearch) behaviour(found *lasso) *machine.Behaviour {
	states := slices.Concat(l.pathTo(found.key), found.path, found.loop)
	for i, n := range states {
		states[i] = l.p.state(n) // also if n is a key that waits
	}
	b := &machine.Behaviour{Loop: found.prefix + len(found.path)}
	if l.p.monitor.States() > 1 && len(found.loop) > 0 {
		states, b.Loop = fold(states, b.Loop)
	}
	evaluator := l.g.m.NewEvaluator(nil)
	state := memory.Bytes(make([]uint64, l.g.m.StateBytes/memory.WordBytes))
	for i, n := range states {
		l.g.set.Read(seen.Ref(n), state)
		if i > 0 {
			steps, _ := evaluator.Steps(b.States[i-1])
			at := 0
			for !bytes.Equal(steps.State(at), state) {
				at++
			}
			b.Labels = append(b.Labels, steps.Labels[at])
		}
		b.States = append(b.States, slices.Clone(state))
	}
	return b
}

// pathTo returns the keys from an initial state to the given one.
func (l *lassoSearch) pathTo(key uint32) []uint32 {
	path := []uint32{key}
	for l.parent[key]-1 != key {
		key = l.parent[key] - 1
		path = append(path, key)
	}
	slices.Reverse(path)
	return path
}

// fold returns the same infinite behaviour with fewer steps. A monitor can go around a loop of states
// more than once before it is in the same state again, and its loop can begin later.
func fold(states []uint32, loop int) ([]uint32, int) {
	around := states[loop+1:]
	for n := 1; n < len(around); n++ { // find the shortest period
		if len(around)%n == 0 && slices.Equal(around[n:], around[:len(around)-n]) {
			states = states[:loop+1+n]
			break
		}
	}
	// While the loop ends with the same step as the prefix, it can begin one step earlier.
	for loop > 0 && len(states) > loop+1 && states[loop-1] == states[len(states)-2] {
		loop, states = loop-1, states[:len(states)-1]
	}
	return states, loop
}
