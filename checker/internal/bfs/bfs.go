// Package bfs is the breadth-first search in memory. [Search] is its entrance, and search.check lists its phases.
package bfs

import (
	"context"
	"time"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/model/result"
)

// Search runs a breadth-first search and checks the requested properties. Some properties, such as temporal ones,
// cannot be checked with symmetry or with a checkpoint. Search lists these in Search.LeftOut, for [CheckLeftOut].
func Search(ctx context.Context, m *machine.Machine, o engine.Options) *result.Search {
	var r *result.Search
	// checkSymmetric may start again with less symmetry, which the levels in a checkpoint would not allow.
	if o.Symmetry && o.Checkpoint == "" {
		r = checkSymmetric(ctx, m, o)
	} else {
		r = checkOnce(ctx, m, o)
	}
	// A step invariant may apply only to some actions. Make its counterexample end with one of them, or mark it as
	// vacuous if none was taken.
	return r.AttributeSteps()
}

// checkOnce runs a single search. With a checkpoint it lists the temporal properties as left out.
func checkOnce(ctx context.Context, m *machine.Machine, o engine.Options) *result.Search {
	requested := m.Requested(o.Properties)
	if o.Checkpoint != "" {
		o.Properties = m.Safety(requested) // temporal properties need the steps, which a checkpoint does not have
	}
	r := newSearch(m, o).checkSupervised(ctx)
	engine.LeaveOutTemporal(r, requested) // does nothing if all requested properties were checked
	return r
}

// CheckLeftOut checks the properties that a first search, r, could not check because it used symmetry or a checkpoint.
// It searches again with the options o, but without those two, and adds the verdicts to r.
//
// It does nothing if r has failed or is incomplete: the second search is at least as large as the first, and
// would only delay its answer.
func CheckLeftOut(ctx context.Context, r *result.Search, o engine.Options) {
	m := r.Machine
	o.Properties = nil
	for _, l := range r.LeftOut {
		if l.Property != "" { // the other entries are symmetric sets
			o.Properties = append(o.Properties, m.Property(l.Property))
		}
	}
	if o.Properties == nil || r.Incomplete != "" || r.Fault != nil || r.Has(result.Failed) {
		return
	}
	o.Symmetry, o.Checkpoint = false, ""
	o.DisableCoverage() // the first search has measured it
	second := newSearch(m, o).checkSupervised(ctx)
	second.AttributeSteps()  // completes the results of step invariants that apply only to some actions
	r.Decide(second.Results) // copies the verdicts that r lacks
	// The counts of r remain those of the first search; the second one's are reported beside them.
	r.Second = &second.Counts
	// Report the problems of the second search: a fault, the reason for missing traces, and an early stop.
	r.Fault, r.NoTraces = second.Fault, second.NoTraces
	engine.SetIncomplete(r, second.Stopped)
	r.Seconds += second.Seconds
	r.MemoryBytes = max(r.MemoryBytes, second.MemoryBytes)
}

// check runs all phases of a search, and releases its memory.
func (s *search) check(ctx context.Context) *result.Search {
	defer s.close()
	s.explore(ctx)
	s.checkLiveness()
	s.rebuildBehaviours()
	return s.report()
}

// wantsCoverage reports whether a search that has found this many states should compute coverage. The options can force
// it on or off, and on wins. By default only a small search computes it, since it takes another pass over the states.
func (s *search) wantsCoverage(states uint64) bool {
	switch {
	case s.options.Coverage:
		return true
	case s.options.NoCoverage:
		return false
	}
	return states <= coverageStates
}

// report returns the results of the search. It adds coverage and growth, for which it reads the states again.
func (s *search) report() *result.Search {
	r := s.plan.Report(&s.summary, s.levelSizes())
	engine.SetIncomplete(r, s.incomplete)
	// The reasons, if any, why counterexamples could not be built and why the checkpoint could not be written.
	r.NoTraces, r.Unsaved = s.noTraces, s.unsaved
	r.MemoryBytes = max(s.peakBytes, s.bytes())
	// All states were expanded, so the properties without a violation or witness are decided too.
	if s.exhausted {
		s.plan.Conclude(r, &s.summary, s.exists)
	}
	if s.graph != nil {
		s.reportLiveness(r)
	}
	// Coverage and growth call the spec's code again, so they are skipped if it has failed.
	canExpand := r.Fault == nil && !s.summary.HasFault() && r.Distinct > 0
	if canExpand && s.wantsCoverage(r.Distinct) {
		s.addCoverage(r)
	}
	// A limit has ended the search. Name the field that keeps it growing, such as a counter without a bound.
	if canExpand && !r.Exhausted && s.incomplete != nil {
		lastNonEmptyLevel := r.Depth - 1 // Depth counts the levels with states, and the first is level 0
		r.Growth = s.describeGrowth(lastNonEmptyLevel)
	}
	r.Seconds = time.Since(s.started).Seconds()
	return r
}
