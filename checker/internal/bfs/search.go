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
	"mc/internal/memory"
	"mc/internal/result"
	"mc/internal/supervise"
)

// search is a breadth-first search. It completes each level before it expands the next
// one. So everything is found at its minimum depth, and the counts after each level do
// not depend on the number of workers.
type search struct {
	ctx     context.Context // argument of run
	m       *machine.Machine
	o       engine.Options
	plan    engine.Plan
	set     *seen.Set
	workers []*worker
	levels  []level
	known   []seen.Sequence // the states of all complete levels, by writer
	summary engine.Summary  // of all complete levels

	growing    sync.Mutex // held to grow the table, together with the gates of all workers
	stopReason atomic.Pointer[string]
	full       atomic.Bool // the states exceed the memory limit
	done       bool        // the search has ended; later passes visit all states, even if it gave up
	late       atomic.Bool // ctx has ended while behaviours are created
	exhausted  bool
	incomplete string

	started        time.Time
	progress       atomic.Pointer[engine.Progress] // after the last level
	checksOverflow bool                            // see watchWraps
	checkpoint     *checkpoint.File                // nil without Options.Checkpoint
	unsaved        string                          // see machine.Run.Unsaved

	temporal        []int                  // the temporal properties
	graph           *liveness.Graph        // nil without them
	temporalResults map[int]*result.Result // their results
	extraBytes      int64                  // used after the search, for temporal properties and behaviours
}

// level has the sequence number of the level's first state for each writer of the set.
// The level ends where the next one begins.
type level []int

// worker expands states and inserts their successors into the seen set.
type worker struct {
	_ memory.Padding
	engine.Expander
	s     *search
	index int
	out   *seen.Writer
	gate  sync.Mutex // held while using the set

	visited   []uint64   // states that visitBlock has read
	query     seen.Query // for the batch
	newStates []int      // their positions in the batch
	// The previous batch. It waits while the processor prefetches the memory for its query.
	held        *machine.Batch
	heldQuery   seen.Query
	heldParents []engine.Parent

	published        atomic.Uint64 // copy of Generated after the last batch
	hasLarge         bool          // some new state has an integer that may wrap
	tried, mostTried int           // see stopTrying
	sought           []uint64      // states for lookUp
	unwritten        []uint64      // states for the checkpoint
	_                memory.Padding
}

func newSearch(m *machine.Machine, o engine.Options) *search {
	if o.Workers <= 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	o.Properties = m.Requested(o.Properties)
	o.MaxMemory = memory.Limit(o.MaxMemory)
	base := make([]byte, m.StateBytes)
	if len(m.Init) > 0 {
		base = m.Init[0]
	}
	s := &search{
		m: m, o: o, set: seen.New(base, o.Workers), levels: []level{make(level, o.Workers)}, started: time.Now(),
		plan:     o.Plan(m, o.Properties),
		temporal: m.Agenda(o.Properties)[machine.OnBehaviours], temporalResults: map[int]*result.Result{},
	}
	s.progress.Store(&engine.Progress{Depth: 1})
	if len(s.temporal) > 0 {
		s.graph = liveness.NewGraph(m, s.set, o.Workers)
	}
	for i, out := range s.set.Writers() {
		w := &worker{
			Expander: *s.plan.NewExpander(), s: s, index: i, out: out,
			held: m.NewBatch(2 * engine.BatchStates), visited: make([]uint64, visitedStates*m.StateBytes/memory.WordBytes),
		}
		w.Evaluator.AllowOverflow(true)
		w.Canonizer.StopWhen(w.stopTrying)
		s.workers = append(s.workers, w)
	}
	return s
}

// run searches until all properties are decided, the state space is exhausted, or a
// limit is reached.
func (s *search) run(ctx context.Context) {
	s.ctx = ctx
	defer context.AfterFunc(ctx, func() { s.stop(context.Cause(ctx).Error()) })()
	if s.o.Checkpoint == "" || !s.restore() {
		s.insertInit()
	}
	if s.graph == nil {
		s.set.SkipKnown() // the graph needs all references
	}
	for !s.ends() {
		s.expandLevel()
	}
	s.done = true
	if s.graph != nil {
		if !s.summary.HasFault() {
			s.checkLiveness(ctx)
		}
		s.graph.Close() // to have memory for the behaviours
	}
}

// ends reports whether the search ends with the last level, and notes why.
func (s *search) ends() (ends bool) {
	if why := s.stopReason.Load(); why != nil {
		s.incomplete = *why
		return true
	}
	if s.lastLevel() > 0 && s.levelSize(s.lastLevel()) == 0 && !s.summary.HasFault() {
		s.exhausted = true
		return true
	}
	s.incomplete, ends = s.plan.Ends(&s.summary, s.lastLevel()+1)
	return ends
}

// stop stops the search after a few more blocks of states.
func (s *search) stop(why string) { s.stopReason.CompareAndSwap(nil, &why) }

// stopped reports whether giveUp was called.
func (s *search) stopped() bool { return s.stopReason.Load() != nil }

// insertInit makes the first level from the initial states.
func (s *search) insertInit() {
	w := s.workers[0]
	w.AddInitial()
	w.out.Prepare(&w.query, w.Batch.Words())
	w.insert()
	s.endLevel()
}

// expandLevel makes the next level from the successors of the last one. All properties that
// are undecided at the start are judged on the whole level, so that the result does not depend
// on the order of states.
func (s *search) expandLevel() {
	last, open := s.lastLevel(), s.plan.Undecided(&s.summary)
	for _, w := range s.workers {
		w.Undecided, w.Verified = open, s.summary.Orbits
	}
	busy := s.visitLevel(last, func(w *worker, r seen.Ref, state []byte) {
		if full := w.Expand(last, r, state); full {
			w.flush()
		}
	})
	for _, w := range busy {
		w.flush() // inserts the previous batch
		w.flush() // and the last one
	}
	s.endLevel()
}

// flush starts the query for the current batch. While the processor prefetches memory for it,
// flush inserts the previous batch.
func (w *worker) flush() {
	w.CheckSteps(w.s.lastLevel())
	w.gate.Lock()
	w.out.Prepare(&w.query, w.Batch.Words())
	w.gate.Unlock()
	w.Batch, w.held = w.held, w.Batch
	w.query, w.heldQuery = w.heldQuery, w.query
	w.Parents, w.heldParents = w.heldParents, w.Parents
	w.insert()
	w.published.Store(w.Generated)
	if limit := w.s.o.MaxStates; limit > 0 && uint64(w.s.set.Known()) > limit {
		w.s.stop("limit of " + engine.Grouped(limit) + " states")
	}
}

// insert inserts the batch into the seen set and judges the new states.
func (w *worker) insert() {
	s := w.s
	defer w.Clear()
	defer s.recoverMemory()
	for w.query.Pending() && w.insertPart() {
		w.noteLarge()
		w.CheckStates(s.lastLevel()+1, w.newStates)
	}
	if s.graph != nil && !s.stopped() {
		for _, p := range w.Parents {
			s.graph.Write(w.index, p.Ref, w.query.Refs[p.First:p.End], w.Batch.Labels[p.First:p.End])
		}
	}
}

// insertPart inserts the next states of the query. It returns false if the memory limit is reached.
func (w *worker) insertPart() bool {
	if w.s.set.Full() && !w.s.grow() {
		return false
	}
	w.gate.Lock()
	defer w.gate.Unlock()
	if w.s.exceeds(0) {
		return false
	}
	w.newStates = w.out.Insert(&w.query, w.newStates[:0])
	return true
}

// endLevel completes the level that has just been inserted.
func (s *search) endLevel() {
	s.addLevel()
	s.watchOverflow()
	s.collect()
	s.growGraph()
	s.writeLevel()
}

// addLevel makes a level of the states that have been inserted since the last one.
func (s *search) addLevel() {
	next := make(level, len(s.workers))
	s.known = s.known[:0]
	for i, w := range s.workers {
		next[i] = w.out.Len()
		s.known = append(s.known, w.out.Sequence())
	}
	s.levels = append(s.levels, next)
}

// collect moves the counts and findings of the workers to s.tally.
func (s *search) collect() {
	for _, w := range s.workers {
		s.summary.MoveFrom(&w.Summary)
		w.published.Store(0)
	}
	s.progress.Store(&engine.Progress{Generated: s.summary.Generated, Depth: s.lastLevel() + 1, Frontier: uint64(s.levelSize(s.lastLevel())), Found: s.summary.Decided()})
}

// lastLevel returns the index of the last complete level.
func (s *search) lastLevel() int { return len(s.levels) - 2 }

// levelSize returns the number of states in a level.
func (s *search) levelSize(index int) (n int) {
	for i, first := range s.levels[index] {
		n += s.levels[index+1][i] - first
	}
	return n
}

const (
	blockStates   = 128 // number of states that a worker takes at a time
	visitedStates = 16  // number of states that it reads from the set at a time
)

// visitLevel calls visit for every state of a level, and returns the workers that took part. They take
// blocks of consecutive states of one writer. Small levels are visited by one worker. After giveUp,
// the remaining blocks are skipped.
func (s *search) visitLevel(index int, visit func(*worker, seen.Ref, []byte)) (busy []*worker) {
	if busy = s.workers; s.levelSize(index) <= 2*blockStates {
		busy = busy[:1]
	}
	taken := make([]atomic.Int64, len(s.known)) // number of blocks, by writer
	supervise.Together(busy, func(w *worker) {
		for owner, states := range s.known {
			first, end := s.levels[index][owner], s.levels[index+1][owner]
			for s.done || !s.stopped() {
				from := first + int(taken[owner].Add(1)-1)*blockStates
				if from >= end {
					break
				}
				w.visitBlock(states, from, min(from+blockStates, end), visit)
			}
		}
	})
	return busy
}

// visitBlock calls visit for the states from to to-1 of a sequence.
func (w *worker) visitBlock(states seen.Sequence, from, to int, visit func(*worker, seen.Ref, []byte)) {
	visited, size := memory.Bytes(w.visited), w.s.m.StateBytes
	for ; from < to; from += visitedStates {
		n := min(visitedStates, to-from)
		w.gate.Lock()
		for i := range n {
			w.s.set.Read(states.Ref(from+i), visited[i*size:][:size])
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
	for index := 0; index <= s.lastLevel() && !found.Load(); index++ {
		s.visitLevel(index, func(w *worker, _ seen.Ref, state []byte) {
			if !found.Load() && test(w.Evaluator, state) {
				found.Store(true)
			}
		})
	}
	return found.Load()
}

func (s *search) close() {
	s.set.Close()
	s.closeCheckpoint(nil)
	if s.graph != nil {
		s.graph.Close()
	}
}
