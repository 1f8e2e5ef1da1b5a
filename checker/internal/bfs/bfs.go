// Package bfs is the breadth-first search in memory. [Search] is its entrance, and search.check lists its phases.
package bfs

import (
	"context"
	"time"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/result"
)

// Search runs a breadth-first search. It checks the requested properties, except those that symmetry or a checkpoint
// rule out, such as temporal ones. It lists these in Run.LeftOut, for [CheckLeftOut].
func Search(ctx context.Context, m *machine.Machine, o engine.Options) *result.Run {
	if o.Symmetry && o.Checkpoint == "" {
		return checkSymmetric(ctx, m, o).AttributeSteps()
	}
	requested := m.Requested(o.Properties)
	if o.Checkpoint != "" {
		o.Properties = m.Safety(requested) // temporal properties need the steps, which a checkpoint does not have
	}
	r := newSearch(m, o).checkSupervised(ctx)
	engine.LeaveOutTemporal(r, requested)
	return r.AttributeSteps()
}

// CheckLeftOut checks the properties that the first search r has left out because of symmetry or a
// checkpoint. It searches again in memory, without these options and with the other ones of o, and
// adds the verdicts to r.
//
// If r has failed or is incomplete, they stay incomplete: the second search is at least as large as
// the first, and would only delay its answer.
func CheckLeftOut(ctx context.Context, r *result.Run, o engine.Options) {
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
	o.Coverage, o.NoCoverage = false, true // coverage is a matter of the first search
	second := newSearch(m, o).checkSupervised(ctx).AttributeSteps()
	r.Decide(second.Results)
	r.Second = &second.Counts
	r.Fault, r.NoTraces = second.Fault, second.NoTraces
	engine.SetIncomplete(r, second.Stopped)
	r.Seconds += second.Seconds
	r.MemoryBytes = max(r.MemoryBytes, second.MemoryBytes)
}

// check runs all phases of a search, and releases its memory.
func (s *search) check(ctx context.Context) *result.Run {
	defer s.close()
	s.explore(ctx)
	s.checkLiveness()
	s.rebuildBehaviours()
	return s.report()
}

// report returns the results of the search. It adds coverage and growth, for which it reads the states again.
func (s *search) report() *result.Run {
	var sizes []uint64
	for level := range s.levels() {
		sizes = append(sizes, uint64(s.levelSize(level)))
	}
	r := s.plan.Report(&s.summary, sizes)
	engine.SetIncomplete(r, s.incomplete)
	r.NoTraces, r.Unsaved = s.noTraces, s.unsaved
	r.MemoryBytes = s.set.Peak() + s.graphBytes() + s.extraBytes
	if s.exhausted {
		s.plan.Conclude(r, &s.summary, s.exists)
	}
	if s.graph != nil {
		s.reportLiveness(r)
	}
	// Coverage and growth call the spec's code again, so they are skipped if it has failed.
	canExpand := r.Fault == nil && !s.summary.HasFault() && r.Distinct > 0
	wantsCoverage := s.options.Coverage || !s.options.NoCoverage && r.Distinct <= coverageStates
	if canExpand && wantsCoverage {
		s.addCoverage(r)
	}
	if canExpand && !r.Exhausted && s.incomplete != nil {
		lastNonEmptyLevel := r.Depth - 1
		r.Growth = s.describeGrowth(lastNonEmptyLevel)
	}
	r.Seconds = time.Since(s.started).Seconds()
	return r
}
