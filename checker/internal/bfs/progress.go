package bfs

import (
	"time"

	"mc/checker/internal/engine"
)

// currentProgress returns the progress. It can be called at any time.
func (s *search) currentProgress() engine.Progress {
	p := *s.progress.Load()
	p.Distinct, p.Memory, p.Elapsed = uint64(s.set.Known()), s.bytes(), time.Since(s.started)
	for _, w := range s.workers {
		p.Generated += w.publishedGenerated.Load()
	}
	return p
}
