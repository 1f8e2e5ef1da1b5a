package disk

import (
	"cmp"
	"context"
	"iter"
	"os"
	"slices"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/memory"
	"mc/internal/supervise"
)

// Worker takes the steps of a search, one at a time. It uses its share of Options.MaxMemory.
type Worker struct {
	s     *Search
	e     *engine.Expander
	table table
	out   outbox
	found stepResult // of the current step
	hangs bool       // a call of the spec's code is still running

	words, tableMemory []uint64 // all memory, and that for the table
	candidates, known  []uint64 // buffers for reading
}

// stepResult is what a step has found.
type stepResult struct {
	End              int          // number of states in the part
	Sum              uint32       // their checksum
	Judged, Expanded engine.Tally // by judging the new states, and by expanding them
}

const (
	bufferWords   = 1 << 13 // for reading; fits into the cache
	sectionWords  = 1 << 15 // maximum size of one part in a block of candidates
	maxCandidates = 1 << 30 // in a table
)

// NewWorker returns a worker. The caller must close it.
func (s *Search) NewWorker() *Worker {
	// Half of the memory is for the table, and up to a quarter for the outbox. The rest is left for buffers.
	share := int(s.o.MaxMemory / memory.WordBytes / int64(s.o.Workers))
	wholeStates := func(words int) int { return max(1, words/s.stride) * s.stride }
	section := wholeStates(min(sectionWords, share/4/s.Parts()))
	w := &Worker{
		s: s, e: s.plan.NewExpander(), table: table{stride: s.stride}, out: outbox{stride: s.stride, seedOf: s.seedOf},
		words:      memory.Allocate(s.Parts()*section + max(share/2, s.stride+tableWords)),
		candidates: make([]uint64, wholeStates(bufferWords)), known: make([]uint64, wholeStates(bufferWords)),
	}
	for part := range s.Parts() {
		w.out.parts = append(w.out.parts, w.words[part*section:][:0:section])
	}
	w.tableMemory = w.words[s.Parts()*section:]
	return w
}

// Close releases the memory of the worker.
func (w *Worker) Close() {
	if !w.hangs {
		memory.Release(w.words)
	}
}

// Step finds the states of a part in the next level, judges them, and writes their successors. If a call
// of the spec's code does not return, the error is a *machine.Fault. After an error, the worker can
// only be closed.
func (w *Worker) Step(ctx context.Context, part int) error {
	s, level, err := w.s, w.s.Depth(), context.Cause(ctx)
	if err != nil {
		return err
	}
	w.found = stepResult{End: s.Firsts[level][part], Sum: s.Sums[part]}
	w.e.Open = s.plan.Undecided(&engine.Tally{Found: slices.Concat(s.Tally.Found, s.Pending.Found)})
	w.e.Verified = max(w.e.Verified, s.Tally.Orbits+s.Pending.Orbits)
	w.e.Canonizer.StopWhen(func(int) bool { return ctx.Err() != nil })
	fault := supervise.Run(s.plan.Machine, []*machine.Worker{w.e.Evaluator.Worker}, s.o.StepTimeout, func() {
		err = w.out.fill(s.path(nextFile, level+1, part), func() error { return w.sift(ctx, part) })
	})
	if fault != nil {
		w.hangs = fault.Kind == machine.Endless
		return fault
	}
	if err != nil {
		return err
	}
	path := s.path(foundFile, level+1, part)
	return replace(path, func(f *os.File) error { return s.writeJSON(f, path, w.found) })
}

// sift reads the candidates for a part into the table, and admits them whenever it is full. The size of
// the table does not affect the order of the new states.
func (w *Worker) sift(ctx context.Context, part int) error {
	s := w.s
	// A table that is not larger than necessary may fit into the cache.
	expected := int(min(maxCandidates, s.Pending.Generated/uint64(s.Parts())*9/8+64))
	words := w.tableMemory[:min(len(w.tableMemory), expected*(s.stride+tableWords))]
	w.table.reset(words)
	add := func(states []uint64) error {
		for rest := w.table.add(states); len(rest) > 0; rest = w.table.add(rest) {
			if err := w.admit(ctx, part); err != nil {
				return err
			}
			w.table.reset(words)
		}
		return context.Cause(ctx)
	}
	for from := range s.Parts() {
		if err := w.readCandidates(from, part, add); err != nil {
			return err
		}
	}
	return w.admit(ctx, part)
}

// admit appends the new states in the table to a part, and judges and expands them.
func (w *Worker) admit(ctx context.Context, part int) error {
	if w.table.n == 0 {
		return nil
	}
	var sum uint32
	err := w.readPart(part, 0, w.found.End, func(known []uint64) error {
		sum = checksum(sum, known)
		w.table.drop(known)
		return context.Cause(ctx)
	})
	if err != nil {
		return err
	}
	if sum != w.found.Sum {
		return w.s.damaged(w.s.path(partFile, part), true)
	}
	f, err := create(w.s.path(partFile, part))
	if err != nil {
		return err
	}
	fresh, size := memory.Bytes(w.table.remaining()), w.s.plan.Machine.StateBytes
	_, err = f.WriteAt(fresh, int64(w.found.End)*int64(size))
	if err := cmp.Or(err, f.Close()); err != nil {
		return err
	}
	w.found.End += len(fresh) / size
	w.found.Sum = checksum(w.found.Sum, memory.Words(fresh))
	return w.expand(ctx, slices.Chunk(fresh, size))
}

// expand judges new states, and adds their successors to the outbox.
func (w *Worker) expand(ctx context.Context, states iter.Seq[[]byte]) error {
	e, level := w.e, w.s.Depth()
	for state := range states {
		e.JudgeState(level, 0, state)
	}
	w.found.Judged.Take(&e.Tally)
	defer w.found.Expanded.Take(&e.Tally)
	flush := func() error {
		defer e.Clear()
		e.Settle(level)
		return cmp.Or(w.out.add(e.Batch.Words()), context.Cause(ctx))
	}
	for state := range states {
		if full := e.Expand(level, 0, state); full {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	return flush()
}
