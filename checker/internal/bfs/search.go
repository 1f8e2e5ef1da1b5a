package bfs

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"mc/checker/internal/checkpoint"
	"mc/checker/internal/engine"
	"mc/checker/internal/liveness"
	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/machine/memory"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

// search is a breadth-first search. It completes each level before it expands the next one. So everything is found
// at its minimum depth, and the counts after each level do not depend on the number of workers.
type search struct {
	ctx     context.Context // see explore
	m       *machine.Machine
	options engine.Options
	plan    engine.Plan
	workers []*worker
	started time.Time

	// The seen set is also the queue. Each worker inserts states with a writer of its own, which numbers them. Level L
	// consists of the states levelStarts[L][w] to levelStarts[L+1][w]-1 of each writer w. The following three fields
	// change only between levels, while no worker runs.
	set         *seen.Set
	levelStarts [][]int
	sequences   []seen.Sequence // by writer: the states of all complete levels
	summary     engine.Summary  // of all complete levels

	growing        sync.Mutex                      // held to grow the set, together with the gates of all workers
	stopReason     atomic.Pointer[error]           // see stop
	progress       atomic.Pointer[engine.Progress] // after the last level
	checksOverflow bool                            // see watchOverflow
	checkpoint     *checkpoint.File                // nil without Options.Checkpoint

	explored   bool        // explore has returned; later passes visit all states, even after stop
	exhausted  bool        // all states within the bound were expanded
	incomplete error       // why the search has ended early, or nil
	ctxEnded   atomic.Bool // ctx has ended while behaviours are rebuilt
	unsaved    string      // see result.Search.Unsaved
	noTraces   string      // see result.Search.NoTraces

	temporal        []int                  // the temporal properties
	graph           *liveness.Graph        // nil without them
	temporalResults map[int]*result.Result // by property
	peakBytes       int64                  // the most that was in use when s.bytes was not at its last value
}

// worker expands states and inserts their successors into the seen set.
type worker struct {
	_ memory.Padding
	engine.Expander
	search *search
	index  int
	writer *seen.Writer
	// gate is held while the worker uses the set. Only search.makeRoom contends for it, and it is taken once for many states.
	gate sync.Mutex

	visited   []uint64   // states that visitBlock has read
	query     seen.Query // for the batch
	newStates []int      // their positions in the batch
	// The previous batch. It waits while the processor prefetches the memory for its query.
	held        *machine.Batch
	heldQuery   seen.Query
	heldParents []engine.Parent

	publishedGenerated atomic.Uint64 // copy of Generated after the last batch
	mayOverflow        bool          // some new state has an integer near the end of its range
	tried, mostTried   int           // orders of members tried for the current state, and the maximum for any: see stopTrying
	sought             []uint64      // states for lookUp
	unwritten          []uint64      // states for the checkpoint
	_                  memory.Padding
}

// newSearch returns a search with an empty seen set and its workers. The caller must close it.
func newSearch(m *machine.Machine, o engine.Options) *search {
	if o.Workers <= 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	o.Properties = m.Requested(o.Properties)
	o.MaxMemory = memory.Limit(o.MaxMemory)
	base := make([]byte, m.StateBytes) // the set stores only the bits that differ from it
	if len(m.Init) > 0 {
		base = m.Init[0]
	}
	temporal := m.Agenda(o.Properties)[machine.OnBehaviours] // the properties that are checked on whole behaviours
	firstLevelStart := make([]int, o.Workers)                // for each worker, the first level starts at its state 0
	s := &search{
		m: m, options: o, plan: o.Plan(m, o.Properties), started: time.Now(),
		set: seen.New(base, o.Workers), levelStarts: [][]int{firstLevelStart},
		temporal: temporal, temporalResults: map[int]*result.Result{},
	}
	// Until the first level is complete, progress reports show that it is being searched.
	s.progress.Store(&engine.Progress{Depth: 1})
	if len(s.temporal) > 0 {
		s.graph = liveness.NewGraph(m, s.set, o.Workers)
	}
	for i, writer := range s.set.Writers() {
		s.workers = append(s.workers, s.newWorker(i, writer))
	}
	return s
}

// newWorker returns the worker with the given index. It inserts states into the seen set with a writer of its own.
func (s *search) newWorker(index int, writer *seen.Writer) *worker {
	w := &worker{
		Expander: *s.plan.NewExpander(), search: s, index: index, writer: writer,
		// The worker fills one batch while it holds the previous one. A batch needs spare room, since the successors
		// of its last state may take it beyond BatchStates.
		held:    s.m.NewBatch(2 * engine.BatchStates),
		visited: make([]uint64, visitedStates*s.m.StateBytes/memory.WordBytes), // for states read from the set
	}
	// Checking steps for integer overflow takes time, so it is off until watchOverflow sees a need.
	w.Evaluator.AllowOverflow(true)
	// With symmetry, finding the representative of one state can take so long that it must be interruptible.
	w.Canonizer.StopWhen(w.stopTrying)
	return w
}

// explore adds levels until all properties are decided, the state space is exhausted, a limit is reached, or ctx ends.
// The later phases use ctx too.
func (s *search) explore(ctx context.Context) {
	s.ctx = ctx
	release := context.AfterFunc(ctx, func() { s.stop(context.Cause(ctx)) })
	defer release()
	if s.options.Checkpoint != "" {
		s.restore()
	}
	if s.levels() == 0 { // nothing was restored
		s.insertInit()
	}
	for !s.ends() {
		// Edges need the reference of every successor.
		if s.graph == nil || !s.graph.StoresEdges() {
			s.set.SkipKnown()
		}
		s.expandLevel()
	}
	s.explored = true
	s.closeCheckpoint(nil) // nil: no write has failed
}

// ends reports whether the search ends with the last level, and sets s.incomplete or s.exhausted.
func (s *search) ends() (ends bool) {
	// This comes first. After stop, the last level may lack states, so an empty one proves nothing.
	if why := s.stopReason.Load(); why != nil {
		s.incomplete = *why
		return true
	}
	// An empty level means that all states were found, with two exceptions. If level 0 is empty, there is no initial
	// state. If the spec has failed in a state, its successors are missing. plan.Ends reports both.
	if s.lastLevel() > 0 && s.levelSize(s.lastLevel()) == 0 && !s.summary.HasFault() {
		s.exhausted = true
		return true
	}
	ends, s.incomplete = s.plan.Ends(&s.summary, s.levels())
	return ends
}

// stop stops the search after a few more blocks of states. The first reason counts. Code that drops a state or a step
// must call stop first, unless the search is already stopped. That ensures that no property is reported to hold.
func (s *search) stop(why error) { s.stopReason.CompareAndSwap(nil, &why) }

// stopped reports whether stop was called.
func (s *search) stopped() bool { return s.stopReason.Load() != nil }

// insertInit makes the first level from the initial states.
func (s *search) insertInit() {
	w := s.workers[0]
	for batch := range w.InitialBatches {
		w.writer.Prepare(&w.query, batch.Words())
		w.insert()
		if w.checkStateLimit(); s.stopped() {
			break
		}
	}
	s.endLevel()
}

// expandLevel makes the next level from the successors of the last one.
//
// This is the barrier between levels. visitLevel returns only when all workers have, so the rest runs on one
// goroutine. Of several workers that generate the same new state, exactly one inserts it. Which one does depends on
// timing, but the set of new states does not. All properties that are undecided at the start are checked on the whole
// level, even after a violation, so the results do not depend on the order of states either.
func (s *search) expandLevel() {
	last, undecided := s.lastLevel(), s.plan.Undecided(&s.summary)
	// Tell each worker what all of them have achieved so far.
	for _, w := range s.workers {
		w.Undecided = undecided
		w.HashesSteps = s.checkpoint != nil && engine.Rechecked(s.statesBefore(last))
		// With symmetry, workers verify that the spec treats all renamings of a state (its orbit) alike, up to a limit
		// on the states verified in the whole search. summary.Orbits is the number of those states so far.
		w.Verified = s.summary.Orbits
	}
	busy := s.visitLevel(last, func(w *worker, r seen.Ref, state []byte) {
		full := w.Expand(last, r, state)
		if full {
			w.flush()
		}
	})
	// flush works one batch behind: it holds the current batch of successors back, and inserts the one that it held
	// before. So it takes two calls to insert everything.
	for _, w := range busy {
		w.flush() // inserts the held batch, and holds the last one
		w.flush() // inserts the last one
	}
	s.endLevel()
}

// flush passes the current batch of successors on to the seen set, with a delay of one call. It prepares the lookup
// (query) of this batch, which makes the processor prefetch memory, and holds the batch back. Meanwhile it inserts the
// batch that the previous call has held back.
func (w *worker) flush() {
	// This comes first because it changes the batch: it drops stuttering steps, and applies symmetry.
	w.CheckSteps(w.search.lastLevel())
	// The gate keeps other workers from growing the set during Prepare.
	w.gate.Lock()
	w.writer.Prepare(&w.query, w.Batch.Words())
	w.gate.Unlock()
	// Hold this batch back, and make the previous one current.
	w.Batch, w.held = w.held, w.Batch
	w.query, w.heldQuery = w.heldQuery, w.query
	w.Parents, w.heldParents = w.heldParents, w.Parents
	w.insert()
	// Progress reports run on another goroutine, so they read an atomic copy of the count.
	w.publishedGenerated.Store(w.Generated)
	w.checkStateLimit()
}

// checkStateLimit stops the search if it has more than Options.MaxStates states.
func (w *worker) checkStateLimit() {
	if limit := w.search.options.MaxStates; limit > 0 && uint64(w.search.set.Known()) > limit {
		w.search.stop(engine.StateLimit(limit))
	}
}

// insert inserts the batch into the seen set and checks the new states.
//
// The lookup of the batch, w.query, must be prepared. If there is a graph for liveness, insert also adds the steps from
// the expanded states (the parents) to their successors in the batch.
func (w *worker) insert() {
	s := w.search
	defer w.Clear()
	defer s.recoverMemory()
	newLevel := s.lastLevel() + 1
	for w.query.Pending() {
		if !w.insertPart() {
			break
		}
		w.noteMayOverflow()
		w.CheckStates(newLevel, w.newStates)
	}
	// After stop, some references may be missing. The parents then count as not expanded, which liveness allows for.
	if s.graph != nil && !s.stopped() {
		w.gate.Lock()
		defer w.gate.Unlock()
		for _, p := range w.Parents {
			s.graph.Write(w.index, p.Ref, w.query.Refs[p.First:p.End], w.Batch.Labels[p.First:p.End])
		}
	}
}

// insertPart inserts the next part of w.query, and sets w.newStates. At the memory limit it stops the search, and
// returns false.
func (w *worker) insertPart() bool {
	for !w.insertIfRoom() {
		if !w.search.makeRoom() {
			return false
		}
	}
	return true
}

func (w *worker) insertIfRoom() bool {
	w.gate.Lock()
	defer w.gate.Unlock()
	if s := w.search; s.set.Full() || !s.hasRoom(0) {
		return false
	}
	w.newStates = w.writer.Insert(&w.query, w.newStates[:0])
	return true
}

// endLevel completes the level that has just been inserted.
func (s *search) endLevel() {
	s.addLevel()
	s.watchOverflow() // precedes collect: if an integer has overflowed, it drops the workers' other discoveries
	s.collect()       // moves the workers' counts and discoveries to s.summary
	s.growGraph()     // for temporal properties
	s.writeLevel()    // to the checkpoint file, with s.summary
}

// addLevel makes a level of the states that have been inserted since the last one.
//
// It copies no states. Each worker's writer numbers the states that it inserts, so a level is a range of numbers for
// each writer. The current counts end this level, and are the start of the next.
func (s *search) addLevel() {
	next := make([]int, len(s.workers))
	// A sequence finds a writer's states by their numbers. Replace the old ones, which may lack the new states.
	s.sequences = s.sequences[:0]
	for i, w := range s.workers {
		next[i] = w.writer.Len()
		s.sequences = append(s.sequences, w.writer.Sequence())
	}
	s.levelStarts = append(s.levelStarts, next)
}

// collect moves the counts and discoveries of the workers to s.summary, and publishes the progress.
//
// It is called between two levels. The frontier is the states that are expanded next.
func (s *search) collect() {
	for _, w := range s.workers {
		s.summary.MoveFrom(&w.Summary)
		// A progress report adds publishedGenerated to the total. Reset it, or these states would count twice.
		w.publishedGenerated.Store(0)
	}
	last := s.lastLevel()
	s.progress.Store(&engine.Progress{
		Generated: s.summary.Generated, Depth: s.levels(), Frontier: uint64(s.levelSize(last)), Found: s.summary.Decided(),
	})
}

// levels returns the number of complete levels. s.levelStarts also has the start of the next one.
func (s *search) levels() int { return len(s.levelStarts) - 1 }

// lastLevel returns the index of the last complete level, or -1 if there is none yet.
func (s *search) lastLevel() int { return s.levels() - 1 }

// levelSize returns the number of states in a level.
func (s *search) levelSize(level int) (n int) {
	// Each worker numbers the states that it inserts, so a level is one range of numbers for each worker.
	starts, ends := s.levelStarts[level], s.levelStarts[level+1]
	for worker := range starts {
		n += ends[worker] - starts[worker]
	}
	return n
}

// levelSizes returns the number of states in each level.
func (s *search) levelSizes() (sizes []uint64) {
	for level := range s.levels() {
		sizes = append(sizes, uint64(s.levelSize(level)))
	}
	return sizes
}

// statesBefore returns the number of states in the levels before the given one.
func (s *search) statesBefore(level int) (n uint64) {
	for _, start := range s.levelStarts[level] {
		n += uint64(start)
	}
	return n
}

const (
	blockStates   = 128 // number of states that a worker takes at a time
	visitedStates = 16  // number of states that it reads from the set at a time
)

// visitLevel calls visit for every state of a level, in parallel, and returns the workers that took part.
//
// Each writer of the seen set has a sequence of the states that it has inserted, and a level is a range of each
// sequence. The workers take blocks of these ranges; any worker may take any block.
func (s *search) visitLevel(level int, visit func(*worker, seen.Ref, []byte)) (busy []*worker) {
	busy = s.workers
	// So few states are not worth starting goroutines.
	if s.levelSize(level) <= 2*blockStates {
		busy = busy[:1]
	}
	taken := make([]atomic.Int64, len(s.sequences)) // number of blocks, by writer
	supervise.Together(busy, func(w *worker) {
		for owner, states := range s.sequences {
			first, end := s.levelStarts[level][owner], s.levelStarts[level+1][owner]
			// Stopping the search skips the remaining blocks only while it still explores. Later passes, such as for
			// counterexamples, need all states.
			for s.explored || !s.stopped() {
				block := int(taken[owner].Add(1) - 1) // the count before adding
				from := first + block*blockStates
				if from >= end {
					break
				}
				w.visitBlock(states, from, min(from+blockStates, end), visit)
			}
		}
	})
	return busy
}

// visitBlock calls visit for the states numbered from to to-1 among those that one writer has inserted.
//
// Reading the seen set requires w.gate, the lock that keeps the set from growing. But visit may have to grow the set.
// So visitBlock copies a few states under the lock, and visits the copies without it.
func (w *worker) visitBlock(states seen.Sequence, from, to int, visit func(*worker, seen.Ref, []byte)) {
	visited, size := memory.Bytes(w.visited), w.search.m.StateBytes
	for ; from < to; from += visitedStates {
		n := min(visitedStates, to-from)
		w.gate.Lock()
		for i := range n {
			w.search.set.Read(states.Ref(from+i), visited[i*size:][:size])
		}
		w.gate.Unlock()
		for i := range n {
			visit(w, states.Ref(from+i), visited[i*size:][:size])
		}
	}
}

// exists reports whether some state passes a test.
func (s *search) exists(test func(*machine.Evaluator, []byte) bool) bool {
	var found atomic.Bool
	for level := 0; level <= s.lastLevel() && !found.Load(); level++ {
		s.visitLevel(level, func(w *worker, _ seen.Ref, state []byte) {
			if !found.Load() && test(w.Evaluator, state) {
				found.Store(true)
			}
		})
	}
	return found.Load()
}

// close frees the seen set and the graph, and closes the checkpoint file.
func (s *search) close() {
	s.set.Close()
	s.closeCheckpoint(nil) // nil: no write has failed
	if s.graph != nil {
		s.graph.Close()
	}
}
