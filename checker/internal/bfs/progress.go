package bfs

import (
	"slices"
	"time"

	"mc/checker/internal/engine"
)

// currentProgress returns the progress. It can be called at any time.
func (s *search) currentProgress() engine.Progress {
	p := *s.progress.Load()
	p.Distinct = uint64(s.set.Known())
	p.Memory = s.bytes()
	p.Elapsed = time.Since(s.started)
	for _, w := range s.workers {
		p.Generated += w.publishedGenerated.Load()
	}
	s.phasesMutex.Lock()
	defer s.phasesMutex.Unlock()
	if len(s.phases) > 0 {
		p.Phase = s.phases[0]
	}
	return p
}

// beginPhase names a phase in progress reports until end is called. If workers are in different
// phases, the reports name the phase that began first.
func (s *search) beginPhase(name string) (end func()) {
	s.phasesMutex.Lock()
	defer s.phasesMutex.Unlock()
	s.phases = append(s.phases, name)
	return func() {
		s.phasesMutex.Lock()
		defer s.phasesMutex.Unlock()
		s.phases = slices.DeleteFunc(s.phases, func(other string) bool { return other == name })
	}
}
