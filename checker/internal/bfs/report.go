package bfs

import (
	"time"

	"mc/internal/result"
)

// report returns the results of the search, including the requested behaviours.
func (s *search) report() *result.Run {
	var sizes []uint64
	for index := range s.lastLevel() + 1 {
		sizes = append(sizes, uint64(s.levelSize(index)))
	}
	unshown := s.rebuildBehaviours()
	r := s.plan.Report(&s.summary, sizes)
	r.Incomplete, r.NoTraces, r.Unsaved = s.incomplete, unshown, s.unsaved
	r.MemoryBytes = s.set.Peak() + s.graphBytes() + s.extraBytes
	if s.exhausted {
		s.plan.Conclude(r, &s.summary, s.exists)
	}
	if s.graph != nil {
		s.reportTemporal(r)
	}
	if r.Fault == nil && !s.summary.HasFault() && r.Distinct > 0 {
		if s.o.Coverage || !s.o.NoCoverage && r.Distinct <= coverageStates {
			s.addCoverage(r)
		}
		if !r.Exhausted && r.Incomplete != "" {
			r.Growth = s.growth(r.Depth - 1)
		}
	}
	r.Seconds = time.Since(s.started).Seconds()
	return r
}
