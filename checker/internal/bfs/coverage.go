package bfs

import (
	"bytes"
	"sync/atomic"
	"time"

	"mc/checker/internal/seen"
	"mc/internal/machine/memory"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

// addCoverage expands all states again, to count for each action the states in which it is enabled and those that it
// leads to. If the context ends, it goes on for as long as the search has taken, and then gives up.
func (s *search) addCoverage(r *result.Search) {
	ctx, release := supervise.Prolong(s.ctx, time.Since(s.started))
	defer release()
	enabled, reached := make([]atomic.Uint64, len(s.m.Actions)), make([]memory.Bits, len(s.m.Actions))
	for i := range reached {
		reached[i] = memory.NewBits(s.set.Refs())
		defer reached[i].Close()
	}
	count := func(w *worker, _ seen.Ref, state []byte) {
		if ctx.Err() != nil {
			return
		}
		// An action counts as enabled once per state. Labels are ordered by action, so its steps are consecutive.
		previous := -1
		for i, successor := range w.lookUp(state, nil) {
			if bytes.Equal(w.Batch.State(i), state) {
				continue // stuttering
			}
			action := s.m.ActionOf(w.Batch.Labels[i])
			if action != previous {
				enabled[action].Add(1)
				previous = action
			}
			// A successor is missing from the set if the search ended before inserting it.
			if successor != seen.Missing {
				reached[action].Add(uint64(successor))
			}
		}
	}
	for level := range s.levels() {
		s.visitLevel(level, count)
		if ctx.Err() != nil {
			return
		}
	}
	for i, c := range r.Actions {
		action := s.m.Action(c.Action)
		r.Actions[i].Enabled, r.Actions[i].Distinct = enabled[action].Load(), reached[action].Count()
	}
}
