package bfs

import (
	"time"

	"mc/checker/internal/engine"
)

// watchProgress reports progress until stop is called.
func (s *search) watchProgress() (stop func()) {
	if s.plan.Progress == nil {
		return func() {}
	}
	done, tick := make(chan bool), time.Tick(s.plan.ProgressEvery)
	go func() {
		for {
			select {
			case <-done:
				return
			case <-tick:
				s.plan.Progress(s.currentProgress())
			}
		}
	}()
	// A send, unlike closing the channel, waits for a report that is under way. So none comes after stop.
	return func() { done <- true }
}

// currentProgress returns the progress. It can be called at any time.
func (s *search) currentProgress() engine.Progress {
	p := *s.progress.Load()
	p.Distinct, p.Memory, p.Elapsed = uint64(s.set.Known()), s.bytes(), time.Since(s.started)
	for _, w := range s.workers {
		p.Generated += w.publishedGenerated.Load()
	}
	return p
}
