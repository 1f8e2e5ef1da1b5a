package bfs

import (
	"slices"
	"sync/atomic"

	"mc/checker/internal/engine"
	"mc/checker/internal/seen"
	"mc/internal/machine"
)

// watchOverflow starts to check steps for integer wraparound when that becomes necessary. The check takes
// time, and a wrapping step starts or ends in a state with a large
// integer. Most specs have no such states. If the last level has the first one, only steps from the level
// before can have led to it, so they are checked again.
func (s *search) watchOverflow() {
	if s.checksOverflow || !slices.ContainsFunc(s.workers, func(w *worker) bool { return w.hasLarge }) {
		return
	}
	s.checkOverflow()
	if s.lastLevel() == 0 {
		return
	}
	var wrapped atomic.Bool
	s.visitLevel(s.lastLevel()-1, func(w *worker, _ seen.Ref, state []byte) {
		defer w.Clear()
		if _, fault := w.Evaluator.Successors(state, w.Batch); fault != nil && fault.Kind == machine.Overflow {
			w.RecordFault(s.lastLevel() - 1)
			wrapped.Store(true)
		}
	})
	for _, w := range s.workers { // other findings may be a consequence of the wrapped integer
		w.Found = slices.DeleteFunc(w.Found, func(f engine.Discovery) bool { return wrapped.Load() && !f.SpecFault })
	}
}

// checkOverflow makes the workers check every step from now on.
func (s *search) checkOverflow() {
	s.checksOverflow = true
	for _, w := range s.workers {
		w.Evaluator.AllowOverflow(false)
	}
}

// noteLarge notes whether a new state has a large integer: see machine.Worker.HasLarge.
func (w *worker) noteLarge() {
	for _, i := range w.newStates {
		if w.s.checksOverflow || w.hasLarge {
			return
		}
		w.hasLarge = w.Evaluator.MayOverflow(w.Batch.State(i))
	}
}
