package bfs

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"

	"mc/checker/internal/checkpoint"
	"mc/checker/internal/engine"
	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/memory"
)

// With Options.Checkpoint, a search appends each complete level to a file. If the file has levels
// already, the search reads them and continues with the next one. All else is as without the
// file: the states are in memory.

// note is what a search knows after a level, except for its states.
type levelSummary struct {
	engine.Summary
	Wraps bool // search.checksWraps
}

// restore opens the file and restores the search. It returns false if there is no complete
// level.
func (s *search) restore() bool {
	var err error
	if s.checkpoint, err = checkpoint.Open(s.o.Checkpoint, checkpoint.Identify(s.m, s.o.Properties, s.o.Symmetry)); err != nil {
		s.stop(err.Error())
		return false
	}
	w, n, whole := s.workers[0], levelSummary{}, true
	err = s.checkpoint.Read(&n, func(states []uint64) {
		for w.out.Prepare(&w.query, states); whole && w.query.Pending(); {
			whole = w.insertPart()
		}
	}, s.addLevel)
	if err != nil {
		s.stop(err.Error())
	}
	if s.lastLevel() < 0 {
		return false
	}
	if whole && err == nil { // otherwise the states of its findings may be missing
		s.summary = n.Summary
	}
	if n.Wraps {
		s.checkOverflow()
	}
	if whole && err == nil && !s.agrees() {
		s.summary = engine.Summary{}
		s.stop(s.o.Checkpoint + " is the checkpoint of a spec with other steps or properties")
	}
	s.collect()
	return true
}

// recheckedStates is the number of restored states that are evaluated again.
const recheckedStates = 1 << 16

// agrees reports whether the first restored levels have the same steps and findings now. The description of a search
// does not cover what the functions of a spec have captured, such as a limit from a file.
func (s *search) agrees() bool {
	states := 0
	for index := range s.lastLevel() + 1 {
		states += s.levelSize(index)
		if states > recheckedStates {
			return true
		}
		if !s.levelAgrees(index) && !s.stopped() {
			return false
		}
	}
	return s.compareSteps() == nil || s.stopped()
}

// levelAgrees reports whether all successors of a level are known, and it shows exactly the recorded findings.
func (s *search) levelAgrees(index int) bool {
	expanded := index < s.lastLevel()
	var open []engine.Discovery
	for _, p := range s.o.Properties {
		f, scope := engine.Discovery{Goal: machine.Goal{Property: p}, Level: index, Steps: index}, s.m.Properties[p].Kind.Scope()
		if scope == machine.OnSteps {
			f.Steps++
		}
		found := s.summary.Discovery(f.Goal)
		if (found == nil || found.Level >= index) && (scope == machine.OnStates || expanded && scope != machine.OnBehaviours) {
			open = append(open, f)
		}
	}
	var stray atomic.Bool
	shown := make([]atomic.Bool, len(open))
	s.visitLevel(index, func(w *worker, _ seen.Ref, state []byte) {
		defer w.Clear()
		if expanded && slices.Contains(w.lookUp(state, nil), seen.Missing) {
			stray.Store(true)
		}
		for i := range open {
			if w.Exhibits(&open[i], state) {
				shown[i].Store(true)
			}
		}
	})
	for i, f := range open {
		found := s.summary.Discovery(f.Goal)
		if shown[i].Load() != (found != nil && found.Level == index) {
			return false
		}
	}
	return !stray.Load()
}

// writeLevel appends the last level to the file. If that fails, the search continues without it, and
// the results say so.
func (s *search) writeLevel() {
	if s.checkpoint == nil || s.summary.HasFault() || s.stopped() {
		return
	}
	var writing sync.Mutex
	write := func(w *worker) {
		writing.Lock()
		defer writing.Unlock()
		s.checkpoint.Add(w.unwritten)
		w.unwritten = w.unwritten[:0]
	}
	busy := s.visitLevel(s.lastLevel(), func(w *worker, _ seen.Ref, state []byte) {
		if len(w.unwritten)+len(state)/memory.WordBytes > checkpoint.BatchWords {
			write(w)
		}
		w.unwritten = append(w.unwritten, memory.Words(state)...)
	})
	if s.stopped() {
		return // each may have skipped states, so the level must not count
	}
	for _, w := range busy {
		write(w)
	}
	if err := s.checkpoint.EndLevel(levelSummary{s.summary, s.checksOverflow}); err != nil {
		s.closeCheckpoint(err)
	}
}

// closeCheckpoint closes the file, if it is open. If that fails or err is not nil, the results say so.
func (s *search) closeCheckpoint(err error) {
	if s.checkpoint == nil {
		return
	}
	if err = cmp.Or(err, s.checkpoint.Close()); err != nil {
		s.unsaved = err.Error()
	}
	s.checkpoint = nil
}
