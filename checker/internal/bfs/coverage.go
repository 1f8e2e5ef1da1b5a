package bfs

import (
	"bytes"
	"maps"
	"time"

	"mc/checker/internal/seen"
	"mc/internal/machine/memory"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

const (
	// coverageStates is the size up to which a state space always gets a coverage pass,
	// since it takes no noticeable time.
	coverageStates = 1 << 16
	// maxValues is the maximum number of values counted per field.
	maxValues = 1 << 12
)

// coverage is what one worker has seen in a coverage pass.
type coverage struct {
	values  []map[string]bool // by field
	before  []byte            // the previous state; most fields are equal to it
	enabled []uint64          // by action
	reached []memory.Bits     // by action: the states it leads to; shared by all workers
}

// addCoverage expands all states again to count the values of each field and the steps of each action. If the
// context ends, it goes on for a grace period, and then gives up.
func (s *search) addCoverage(r *result.Search) {
	grace := time.Since(s.started) // as long as the search has taken
	if !s.options.Coverage {
		grace /= 10 // the user has not asked for coverage, and should not wait long for it
	}
	graceCtx, release := supervise.Prolong(s.ctx, grace)
	defer release()
	names, reached := s.m.FieldNames(), make([]memory.Bits, len(s.m.Actions))
	for i := range reached {
		reached[i] = memory.NewBits(s.set.Refs())
		defer reached[i].Close()
	}
	byWorker := make([]coverage, len(s.workers))
	for i := range byWorker {
		byWorker[i] = coverage{enabled: make([]uint64, len(reached)), reached: reached}
		for range names {
			byWorker[i].values = append(byWorker[i].values, map[string]bool{})
		}
	}
	for level := range r.Depth {
		s.visitLevel(level, func(w *worker, _ seen.Ref, state []byte) {
			if graceCtx.Err() == nil {
				byWorker[w.index].add(w, state)
			}
		})
		if graceCtx.Err() != nil {
			return
		}
	}
	s.mergeCoverage(r, byWorker)
}

func (s *search) mergeCoverage(r *result.Search, all []coverage) {
	for i, name := range s.m.FieldNames() {
		values := all[0].values[i]
		for _, c := range all[1:] {
			maps.Copy(values, c.values[i])
		}
		r.Fields = append(r.Fields, result.Values{Field: name, Values: min(len(values), maxValues), More: len(values) > maxValues})
	}
	for i := range r.Actions {
		count := &r.Actions[i]
		action := s.m.Action(count.Action)
		for _, c := range all {
			count.Enabled += c.enabled[action]
		}
		count.Distinct = all[0].reached[action].Count() // all workers share reached
	}
}

func (c *coverage) add(w *worker, state []byte) {
	m := w.search.m
	for i, values := range c.values {
		value := m.FieldBytes(i, state)
		changed := c.before == nil || !bytes.Equal(value, m.FieldBytes(i, c.before))
		// One value beyond maxValues shows that there are more. The lookup, unlike the assignment, allocates no key.
		if changed && len(values) <= maxValues && !values[string(value)] {
			values[string(value)] = true
		}
	}
	c.before = append(c.before[:0], state...)
	// An action counts as enabled once per state. Labels are ordered by action, so its steps are consecutive.
	previousAction := -1
	for i, r := range w.lookUp(state, nil) {
		if bytes.Equal(w.Batch.State(i), state) {
			continue // stuttering
		}
		action := m.ActionOf(w.Batch.Labels[i])
		if action != previousAction {
			c.enabled[action]++
			previousAction = action
		}
		// A successor is missing from the set if the search ended before inserting it.
		if r != seen.Missing {
			c.reached[action].Add(uint64(r))
		}
	}
}
