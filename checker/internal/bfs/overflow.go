package bfs

import (
	"slices"
	"sync/atomic"

	"mc/checker/internal/engine"
	"mc/checker/internal/seen"
	"mc/internal/machine"
)

// watchOverflow starts to check steps for integer overflow when that becomes necessary.
//
// The check takes time, and a step can only overflow if it starts or ends in a state with an integer near the end of
// its range. So the check is off until a worker finds the first such state and sets mayOverflow. That state is in the
// last level, so only the steps into this level can have overflowed unnoticed. They are repeated with the check.
func (s *search) watchOverflow() {
	if s.checksOverflow || !slices.ContainsFunc(s.workers, func(w *worker) bool { return w.mayOverflow }) {
		return
	}
	s.enableOverflowCheck()
	if s.lastLevel() == 0 { // there were no steps yet
		return
	}
	level := s.lastLevel() - 1
	var overflowed atomic.Bool
	s.visitLevel(level, func(w *worker, _ seen.Ref, state []byte) {
		defer w.Clear()
		_, fault := w.Evaluator.Successors(state, w.Batch)
		if fault != nil && fault.Kind == machine.Overflow {
			w.RecordFault(level)
			overflowed.Store(true)
		}
	})
	if !overflowed.Load() {
		return
	}
	for _, w := range s.workers { // the other discoveries of this level may be a consequence of the overflow
		w.Found = slices.DeleteFunc(w.Found, func(d engine.Discovery) bool { return !d.SpecFault })
	}
}

func (s *search) enableOverflowCheck() {
	s.checksOverflow = true
	for _, w := range s.workers {
		w.Evaluator.AllowOverflow(false)
	}
}

func (w *worker) noteMayOverflow() {
	if w.search.checksOverflow || w.mayOverflow {
		return
	}
	for _, i := range w.newStates {
		if w.Evaluator.MayOverflow(w.Batch.State(i)) {
			w.mayOverflow = true
			return
		}
	}
}
