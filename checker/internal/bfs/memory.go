package bfs

import (
	"mc/checker/internal/engine"
	"mc/internal/memory"
)

// grow lets the set grow while no worker uses it. It returns false if the memory limit is reached.
func (s *search) grow() bool {
	s.growing.Lock()
	defer s.growing.Unlock()
	for _, w := range s.workers {
		w.gate.Lock()
		defer w.gate.Unlock()
	}
	if s.set.Full() { // unless another worker was faster
		if s.exceeds(s.set.GrowBytes()) {
			return false
		}
		s.set.Grow()
	}
	return true
}

// exceeds reports whether the search would exceed the memory limit with this many additional
// bytes. Then it gives up.
func (s *search) exceeds(extra int64) bool {
	extra += s.set.ChunkBytes() * int64(len(s.workers)) // for the next batches
	why := s.noRoom(s.bytes() + s.levelBytes() + s.trailBytes() + extra)
	if why != "" {
		s.full.Store(true)
		s.stop(why)
	}
	return why != ""
}

// noRoom returns the reason why the search cannot use this many bytes in total, or "".
func (s *search) noRoom(bytes int64) string {
	if limit := s.o.MaxMemory; limit > 0 && bytes+s.o.OtherMemory > limit {
		return engine.MemoryLimit + " of " + engine.Grouped(limit) + " bytes"
	}
	return ""
}

// bytes returns the number of bytes currently used outside the Go heap.
func (s *search) bytes() int64 { return s.set.Bytes() + s.graphBytes() }

// levelBytes returns the number of bytes on the Go heap that grow with the depth. In a search without a bound on a
// counter, they are more than the states.
func (s *search) levelBytes() int64 {
	const (
		others = 8 // words for the slice of a level, and for its size in the report
		slack  = 2 // the heap doubles between two collections
	)
	return int64(len(s.levels)) * int64(len(s.workers)+others) * memory.WordBytes * slack
}

// recoverMemory stops the search if the system is out of memory. It must be deferred.
func (s *search) recoverMemory() {
	if err := memory.Recovered(recover()); err != nil {
		s.stop(err.Error())
	}
}
