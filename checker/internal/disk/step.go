package disk

import (
	"context"
	"fmt"
	"slices"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/machine/memory"
	"mc/internal/machine/supervise"
)

// The shares of the memory, in sixteenths. The rest is left for buffers on the Go heap.
const (
	tableShare          = 5
	filterShare         = 5
	outboxShare         = 2
	indexShare          = 1 // for sorting new entries
	keptCandidatesShare = 1 // for two levels
)

// budget returns a number of sixteenths of the memory in words, for all workers together. The search takes a
// quarter of the limit even if many initial states have spent it, or it would hardly advance.
func (s *Search) budget(sixteenths int) int {
	return int(max(s.o.MaxMemory/4, s.o.MaxMemory-s.o.OtherMemory) / memory.WordBytes / 16 * int64(sixteenths))
}

const (
	maxSectionWords = 1 << 15 // of the unpacked states in a section of candidates
	maxKeptWords    = 1 << 15 // of a file of candidates that stays in memory
	maxCandidates   = 1 << 30 // in a table
)

// worker takes steps, one at a time.
type worker struct {
	s        *Search
	expander *engine.Expander
	result   stepResult // of the current step
	hangs    bool       // a call of the spec's code is still running

	inbox  inbox
	table  table
	writer stateWriter
	outbox outbox
	reader stateReader
	pages  blockReader // of the index

	allocated   []uint64 // outside the Go heap: tableMemory, entries and the sections of the outbox
	tableMemory []uint64
	entries     []uint64 // buffers
	hashes      []uint64
	blocks      []uint32
}

// stepResult is what a step has found.
type stepResult struct {
	States   uint64         // number of new states
	End      int64          // the offset after them in the file of the partition
	Mask     []uint64       // fits all their successors
	Checked  engine.Summary // from checking the new states
	Expanded engine.Summary // from expanding them

	kept *candidateFile // the successors, if they were not written to disk
}

// newWorker returns a worker with its share of the memory. The caller must close it.
func (s *Search) newWorker() *worker {
	// The memory is budgeted in sixteenths, and divided equally among the workers.
	share := func(sixteenths int) int { return s.budget(sixteenths) / s.o.Workers }
	// The outbox collects successors in one buffer (section) for each partition. Each holds a whole number of states.
	sectionStates := max(1, min(maxSectionWords, share(outboxShare)/s.Partitions())/s.stateWords)
	sectionWords := sectionStates * s.stateWords
	// The table removes duplicates among incoming states, and must hold at least two.
	wordsPerState := s.stateWords + tableWords // the state and the table's overhead for it
	tableSize := max(share(tableShare), 2*wordsPerState)
	// The buffer for new entries of the index has one word for each state, and must hold those of one block.
	entries := max(share(indexShare), s.blockStates())

	w := &worker{
		s: s, expander: s.plan.NewExpander(),
		table:     table{stateWords: s.stateWords},
		outbox:    outbox{s: s, spans: make([][]uint64, s.Partitions())},
		allocated: memory.Allocate(tableSize + entries + s.Partitions()*sectionWords),
	}
	// Cut the one allocation into these three parts.
	free := w.allocated
	take := func(words int) []uint64 {
		taken := free[:words:words]
		free = free[words:]
		return taken
	}
	w.tableMemory, w.entries = take(tableSize), take(entries)
	for range s.Partitions() {
		w.outbox.sections = append(w.outbox.sections, take(sectionWords))
	}
	return w
}

// close releases the memory of the worker, unless a function of the spec hangs in it. That function cannot be stopped,
// and may still read a state from this memory.
func (w *worker) close() {
	if !w.hangs {
		memory.Release(w.allocated)
	}
}

// step finds the states of a partition in the next level, checks them, and writes their successors. If a call of the
// spec's code does not return, the error is a *machine.Fault. After an error, the worker and the partition can only
// be closed.
func (w *worker) step(ctx context.Context, p *partition) (stepResult, error) {
	s := w.s
	w.prepareExpander(ctx)
	w.result = stepResult{}
	// Write after the complete levels, over anything that a killed attempt has left.
	w.writer.reset(s, p.number, p.file, s.completeEnd(p.number))

	var err error
	fault := w.supervised(func() {
		successorLevel := s.Depth() + 1 // the new states form level s.Depth(), since levels count from 0
		fileName := fmt.Sprintf(candidatesName, successorLevel, p.number)
		// admitAll does the work: it stores, checks and expands the new states. The outbox collects their successors
		// in a file. kept is that file if it is small enough to stay in memory, and otherwise nil.
		w.result.kept, err = w.outbox.collect(fileName, func() error { return w.admitAll(ctx, p) })
	})
	if fault != nil {
		return stepResult{}, fault
	}
	w.result.End = w.writer.end           // where the level ends in the partition's file
	w.result.Mask = w.outbox.codec.Mask() // the bits that vary in the successors; files store only those
	return w.result, err
}

// supervised calls f, and returns a fault if f calls a function of the spec that does not return.
func (w *worker) supervised(f func()) *machine.Fault {
	fault := supervise.Run(w.s.plan.Machine, []*machine.Worker{w.expander.Evaluator.Worker}, w.s.o.StepTimeout, f)
	if fault != nil && fault.Kind == machine.Endless {
		w.hangs = true
	}
	return fault
}

// prepareExpander sets up w.expander, which checks states and generates their successors, for the next level.
func (w *worker) prepareExpander(ctx context.Context) {
	s, e := w.s, w.expander
	// Take the undecided properties from the complete levels only. So all steps of a level check the same properties,
	// in whatever order they run.
	e.Undecided = s.plan.Undecided(s.allDiscoveries())
	e.HashesSteps = engine.Rechecked(s.Distinct)
	// The search fully verifies the symmetry of only a limited number of states, so e needs the count of all workers.
	// Orbits is that count: Pending has it for the expansion of the last level, and Summary for the levels before.
	verifiedByAll := s.Summary.Orbits + s.Pending.Orbits
	e.Verified = max(e.Verified, verifiedByAll)
	// With symmetry, the canonizer may try very many renamings of one state, so it must be interruptible.
	e.Canonizer.StopWhen(func(_ int) bool { return ctx.Err() != nil })
}

// admitAll stores, checks and expands the new states among the candidates for p. Candidates are the successors of the
// last level whose hashes belong to p. Each partition has written one file with those that it has generated.
//
// admitAll collects them in the worker's table, and calls admit whenever that is full, and at the end. A new state is
// admitted at its first occurrence, so the size of the table does not affect the order of the new states.
func (w *worker) admitAll(ctx context.Context, p *partition) error {
	s := w.s
	// Use only as much of the table's memory as the candidates need, so that it may fit into the processor's cache.
	// Pending.Generated is the number of candidates for all partitions together.
	average := s.Pending.Generated / uint64(s.Partitions())
	expected := min(maxCandidates, average*9/8+64) // with a margin, since partitions differ in size
	wordsPerCandidate := uint64(s.stateWords + tableWords)
	words := w.tableMemory[:min(uint64(len(w.tableMemory)), expected*wordsPerCandidate)]
	w.table.reset(words)
	add := func(states []uint64) error {
		rest := w.table.add(states)
		for len(rest) > 0 { // the table is full
			if err := w.admit(ctx, p); err != nil {
				return err
			}
			w.table.reset(words)
			rest = w.table.add(rest)
		}
		return context.Cause(ctx)
	}
	for source := range s.Partitions() {
		f, err := s.candidatesFrom(source)
		if err != nil {
			return err
		}
		if err := w.inbox.read(s, f, p.number, add); err != nil {
			return err
		}
	}
	if err := w.admit(ctx, p); err != nil {
		return err
	}
	return w.writer.endLevel()
}

// admit appends the new states in the table to the partition, and checks and expands them.
//
// The table has successors from the previous level. Those that the partition has already are marked and left out.
func (w *worker) admit(ctx context.Context, p *partition) error {
	if err := w.markKnown(ctx, p); err != nil {
		return err
	}
	fresh := w.table.takeNew(p.filter) // also adds them to the partition's Bloom filter
	w.result.States += uint64(len(fresh) / w.s.stateWords)
	if err := w.writer.add(fresh); err != nil {
		return err
	}
	return w.expand(ctx, memory.Bytes(fresh))
}

// markKnown finds the duplicates among the candidates, the successor states in the worker's table. It marks each one
// that the partition already has, even if the current step has added it.
//
// Each state of the partition is in one of three places: in the writer's unfinished block, in the end of the file that
// is not indexed yet, or in the part that a run (a file of the index) covers. They are searched from the newest to the
// oldest, since most duplicates are recent.
func (w *worker) markKnown(ctx context.Context, p *partition) error {
	w.table.markKnown(w.writer.partial)
	// Suspects are the unmarked candidates that the partition's Bloom filter may have.
	w.table.findSuspects(p.filter)
	if len(w.table.suspects) == 0 { // the filter shows that all others are new
		return nil
	}
	// The writer's finished blocks must be in the file before that is read.
	if err := w.writer.flush(); err != nil {
		return err
	}
	if err := w.extendIndex(ctx, p, w.writer.end); err != nil {
		return err
	}
	err := w.scan(p, p.indexed(), w.writer.end, func(_ int64, states []uint64) error {
		w.table.markKnown(states)
		return nil
	})
	if err != nil {
		return err
	}
	for _, r := range slices.Backward(p.runs) {
		// Those that are marked by now need no further lookup.
		w.table.pruneSuspects()
		if len(w.table.suspects) == 0 {
			break
		}
		if err := w.markKnownInRun(ctx, p, r); err != nil {
			return err
		}
	}
	return nil
}

// markKnownInRun looks for the states of w.table in one part of p's file, and marks those that it finds as known.
//
// The run r is an index of that part: it maps fingerprints to blocks of the file. Only the suspects are looked up, the
// states that the Bloom filter could not rule out.
func (w *worker) markKnownInRun(ctx context.Context, p *partition, r *run) error {
	blocks, err := w.findBlocks(r, w.table.suspectFingerprints, len(w.table.suspects))
	if err != nil || len(blocks) == 0 {
		return err
	}
	// If the blocks are close together, a few large reads are cheaper than one for each. aheadWords decides that from
	// the range that they span. blocks has their offsets, ascending and in units of blockAlignment words.
	fullBlockWords := blockWords(w.s.blockStates() * w.writer.codec.Words())
	rangeWords := int64(blocks[len(blocks)-1]-blocks[0])*blockAlignment + int64(fullBlockWords)
	readAhead := aheadWords(len(blocks), rangeWords, fullBlockWords)
	w.reader.reset(w.s, p.name, p.seed, p.file, readAhead)
	for _, block := range blocks {
		states, _, err := w.reader.read(int64(block) * blockAlignment) // the offset of the next block is not needed
		if err != nil {
			return err
		}
		w.table.markKnown(states)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	return nil
}

// expand checks consecutive new states, and adds their successors to the outbox.
func (w *worker) expand(ctx context.Context, states []byte) error {
	const noLabel, noRef = 0, 0 // only simulation and the search in memory use these
	e, level, stateBytes := w.expander, w.s.Depth(), w.s.plan.Machine.StateBytes
	for state := range slices.Chunk(states, stateBytes) {
		e.CheckState(level, noLabel, state)
	}
	// The expander adds all counts and discoveries to its Summary. Move those from checking out now, and those from
	// expanding at the end. They are kept apart because the latter are reported one level later, as in the search in
	// memory.
	w.result.Checked.MoveFrom(&e.Summary)
	defer w.result.Expanded.MoveFrom(&e.Summary)
	for state := range slices.Chunk(states, stateBytes) {
		full := e.Expand(level, noRef, state)
		if !full {
			continue
		}
		if err := w.sendBatch(ctx); err != nil {
			return err
		}
	}
	return w.sendBatch(ctx)
}

// sendBatch checks the steps in the expander's batch, and moves the successors to the outbox, which writes them to a
// file for the next level.
func (w *worker) sendBatch(ctx context.Context) error {
	e := w.expander
	defer e.Clear()
	// The number of complete levels is also the index of the level that is being expanded.
	e.CheckSteps(w.s.Depth())
	if err := w.outbox.add(e.Batch.Words()); err != nil {
		return err
	}
	// With symmetry, CheckSteps drops the successors if ctx ends while it computes their representatives. So return an
	// error if ctx has ended: the partition's work on this level may be incomplete.
	return context.Cause(ctx)
}
