package bfs

import (
	"mc/checker/internal/engine"
	"mc/internal/machine/memory"
)

// grow enlarges the seen set while no worker uses it. It returns false if the memory limit is reached.
//
// Each worker holds a lock, its gate, while it uses the set, so grow takes all gates. The caller must not hold its own.
// Then this cannot deadlock: a worker that uses the set waits for no other gate, and s.growing lets only one worker at
// a time collect them.
func (s *search) grow() bool {
	s.growing.Lock()
	defer s.growing.Unlock()
	for _, w := range s.workers {
		w.gate.Lock()
		defer w.gate.Unlock()
	}
	if !s.set.Full() {
		return true // another worker was faster
	}
	hasRoom := s.requireRoom(s.set.GrowBytes())
	if !hasRoom {
		return false
	}
	s.set.Grow()
	return true
}

// requireRoom reports whether the search stays within the memory limit with this many additional bytes, and still has
// room to rebuild a behaviour. If not, it stops the search.
func (s *search) requireRoom(extra int64) bool {
	nextChunks := s.set.ChunkBytes() * int64(len(s.workers)) // each worker may allocate one before the next check
	inUse := s.bytes() + s.levelBytes()                      // states and graph, and the bookkeeping of the levels
	forBehaviour := s.trailBytes()
	if s.fits(inUse + forBehaviour + nextChunks + extra) {
		return true
	}
	s.stop(engine.MemoryLimit(s.options.MaxMemory))
	return false
}

// fits reports whether the search may use this many bytes in total. OtherMemory counts against the limit too; a
// MaxMemory of 0 means no limit.
func (s *search) fits(bytes int64) bool {
	return s.options.MaxMemory <= 0 || bytes+s.options.OtherMemory <= s.options.MaxMemory
}

// bytes returns the number of bytes currently used outside the Go heap.
func (s *search) bytes() int64 { return s.set.Bytes() + s.graphBytes() }

// levelBytes estimates the bytes on the Go heap for the bookkeeping of all levels. Each level has a word for each
// worker, and a few more. This matters for a spec with an unbounded counter, whose many tiny levels take more memory
// than its states.
func (s *search) levelBytes() int64 {
	const (
		extraWords = 8 // for the slice of a level, and for its size in the report
		slack      = 2 // the heap doubles between two garbage collections
	)
	return int64(len(s.levelStarts)) * int64(len(s.workers)+extraWords) * memory.WordBytes * slack
}

// recoverMemory stops the search if the system is out of memory. It must be deferred.
func (s *search) recoverMemory() {
	if err := memory.Recovered(recover()); err != nil {
		s.stop(err)
	}
}
