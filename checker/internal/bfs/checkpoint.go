package bfs

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"mc/checker/internal/checkpoint"
	"mc/checker/internal/engine"
	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/machine/memory"
)

// With Options.Checkpoint, a search appends each complete level to a file. If the file has levels
// already, the search reads them and continues with the next one. All else is as without the
// file: the states are in memory.

// levelSummary is what a search knows after a level, except for its states.
type levelSummary struct {
	engine.Summary
	ChecksOverflow bool
}

// restore opens the checkpoint and adds its levels, if it has any. If that fails, it stops the search.
func (s *search) restore() {
	file, err := checkpoint.Open(s.options.Checkpoint, checkpoint.Identify(s.m, s.options.Properties, s.options.Symmetry))
	if err != nil {
		s.stop(err)
		return
	}
	s.checkpoint = file
	// allFit becomes false if the memory limit is reached; insertPart has then stopped the search.
	w, allFit := s.workers[0], true
	insert := func(states []uint64) { // into the seen set; w.query holds the states that are still to be inserted
		w.writer.Prepare(&w.query, states)
		for allFit && w.query.Pending() {
			allFit = w.insertPart()
		}
	}
	// Read calls insert for the states of each level and then s.addLevel. saved gets the summary of the last level.
	var saved levelSummary
	err = file.Read(s.ctx, &saved, insert, s.addLevel)
	if err != nil {
		s.stop(err)
	}
	if s.levels() == 0 { // nothing was saved
		return
	}
	// The saved search had begun to check steps for integer overflow, so this one must go on with that.
	if saved.ChecksOverflow {
		s.enableOverflowCheck()
	}
	// If states are missing, the search is stopped. The saved discoveries are not used then, since the states on the
	// way to them may be among the missing ones.
	if allFit && err == nil {
		s.restoreSummary(saved.Summary)
	}
	// Publish the restored counts as the progress.
	s.collect()
}

// restoreSummary adopts the saved counts and discoveries. If the spec has changed since they were saved, it drops them
// and stops the search.
func (s *search) restoreSummary(saved engine.Summary) {
	s.summary = saved
	if !s.specUnchanged() { // it evaluates the first levels again, and compares them with s.summary
		s.summary = engine.Summary{}
		s.stop(errors.New(s.options.Checkpoint + " is the checkpoint of a spec with other steps or properties"))
	}
}

// recheckedStates is the number of restored states that are evaluated again.
const recheckedStates = 1 << 16

// specUnchanged evaluates the first restored levels again, and reports whether they have the same steps and discoveries
// as when they were saved. They can differ even for the same program and settings, because the functions of a spec may
// have captured other input, such as a limit from a file.
//
// If the search is stopped meanwhile, it skips states, so a difference means nothing and the result is true. That is
// safe, because a stopped search never reports that a property holds.
func (s *search) specUnchanged() bool {
	states := 0
	for level := range s.levels() {
		states += s.levelSize(level)
		// Rechecking everything would take as long as the saved search, so later levels are trusted.
		if states > recheckedStates {
			return true
		}
		if !s.levelAgrees(level) && !s.stopped() {
			return false
		}
	}
	// All levels were small enough to recheck. So the saved counts of steps, which are totals over all levels, can be
	// compared too. compareSteps returns nil if they agree.
	return s.compareSteps() == nil || s.stopped()
}

// levelAgrees reports whether all successors of a level are known, and the level has exactly the saved discoveries.
//
// It evaluates a level from a checkpoint again, to notice a changed spec. A discovery is a violation or witness of a
// property; a state exhibits it if the state, or a step from it, is such a violation or witness.
func (s *search) levelAgrees(level int) bool {
	expanded := level < s.lastLevel() // the successors of the last level are not saved
	possible := s.possibleDiscoveries(level, expanded)
	found := make([]atomic.Bool, len(possible))
	var unknownSuccessor atomic.Bool
	s.visitLevel(level, func(w *worker, _ seen.Ref, state []byte) {
		defer w.Clear() // discards the successors that w generates below
		if expanded && slices.Contains(w.lookUp(state, allSuccessors), seen.Missing) {
			unknownSuccessor.Store(true)
		}
		for i := range possible {
			if w.Exhibits(&possible[i], state) {
				found[i].Store(true)
			}
		}
	})
	for i, d := range possible {
		saved := s.summary.Discovery(d.Goal)
		savedHere := saved != nil && saved.Level == level
		if found[i].Load() != savedHere {
			return false
		}
	}
	return !unknownSuccessor.Load()
}

// possibleDiscoveries returns the discoveries (violations or witnesses) that the search in the checkpoint could have
// made in a level: one for each property that it has checked there. expanded reports whether that search has generated
// the successors of the level.
func (s *search) possibleDiscoveries(level int, expanded bool) (all []engine.Discovery) {
	for _, p := range s.options.Properties {
		d := engine.Discovery{Goal: machine.Goal{Property: p}, Level: level, Steps: level}
		if saved := s.summary.Discovery(d.Goal); saved != nil && saved.Level < level {
			continue // it was already decided
		}
		scope := s.m.Properties[p].Kind.Scope()
		if scope == machine.OnSteps {
			d.Steps++ // the behaviour includes the violating step
		}
		// Properties of states are checked in every level. Those of steps and deadlocks are checked only when the level
		// is expanded. Temporal ones (OnBehaviours) are not checked level by level.
		if scope == machine.OnStates || expanded && scope != machine.OnBehaviours {
			all = append(all, d)
		}
	}
	return all
}

// writeLevel appends the last level to the checkpoint file, if there is one. If that fails, the search continues
// without the file, and Run.Unsaved has the reason.
func (s *search) writeLevel() {
	// After a fault or stop the level may lack states, and a search that continued from it would miss them.
	if s.checkpoint == nil || s.summary.HasFault() || s.stopped() {
		return
	}
	// The workers collect states in buffers of their own, and take turns to write them.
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
		return // visitLevel may have skipped states, so the level must not count
	}
	for _, w := range busy { // write what is left in their buffers
		write(w)
	}
	err := s.checkpoint.EndLevel(levelSummary{Summary: s.summary, ChecksOverflow: s.checksOverflow})
	if err != nil {
		s.closeCheckpoint(err)
	}
}

// closeCheckpoint closes the checkpoint file, if it is open. err is the error that has ended the writing, or nil. It
// records err, or else an error of closing, so that the report can explain why the search is not saved.
func (s *search) closeCheckpoint(err error) {
	if s.checkpoint == nil {
		return
	}
	err = cmp.Or(err, s.checkpoint.Close())
	if err != nil {
		s.unsaved = err.Error()
	}
	s.checkpoint = nil
}
