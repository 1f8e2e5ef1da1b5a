// Package seen implements the set of states that a search has seen. It is concurrent
// and exact, and its memory is outside the Go heap.
//
// # Layout
//
// States are stored in an arena of large chunks, in the order in which each Writer
// inserted them. They are packed: see type packing. A hash table with open addressing and
// linear probing has a slot of 8 bytes for each state. It contains a 28-bit tag of the hash
// and a 36-bit reference into the arena:
//
//	slot = tag<<36 | reference+1, or 0 if empty
//
// If the tag matches, a lookup compares the whole packed state. So hits are exact, and hash
// collisions cannot hide a state.
//
// # Concurrency
//
// A writer first appends a new state to its own chunk and then claims the slot by
// compare-and-swap. So every reader of the slot sees the complete state. If another
// writer has claimed the slot for the same state, the copy is overwritten later. No
// operation waits, except that Grow needs exclusive access. The search calls it once
// for thousands of states.
//
// # Performance
//
// A lookup reads a random slot and usually a state. In a large search, both are cache
// misses. A core waits about a hundred nanoseconds for one miss, but only about ten for
// each of many concurrent misses. So a search prepares a Query, which prefetches the
// slots. It generates the next batch of successors before it looks up the states.
// BenchmarkSet compares the set with the time to read a random word.
//
// The following did not help: grouping slots by cache lines, a plain store instead of
// compare-and-swap for a single writer, batches of 512 states, and prefetching the
// states to compare.
package seen

import (
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"

	"mc/internal/machine/memory"
)

const (
	wordBytes = memory.WordBytes

	// MaxBatch is the maximum number of states per call of Insert.
	MaxBatch = 512
)

// Ref is the position of a state in the arena. References are dense enough to index a
// bitmap of Set.Refs bits.
type Ref uint64

// Missing is the reference of a state that is not in the set.
const Missing = ^Ref(0)

// Set is a set of states. The package comment describes which methods can be called
// concurrently.
type Set struct {
	table
	*arena
	Hasher
	limit   atomic.Int64 // number of states at which the table must grow
	writers []*Writer
	peak    int64 // maximum of Bytes while the table was growing

	packing atomic.Pointer[packing]
	wider   atomic.Pointer[packing] // set if packing has no room for some varying bits: Grow then changes to this one
	mu      sync.Mutex              // held to change the two packings

	// states is the approximate size of the set. Writers update it rarely, because a
	// cache line that two cores write moves between them each time.
	_      memory.Padding
	states atomic.Int64
	_      memory.Padding
}

// New returns an empty set with the given number of writers. Each goroutine that inserts states needs its own.
//
// base is a state with which the set compares all others. To save memory, the set stores only the bits that vary: those
// in which some state has differed from base.
func New(base []byte, writers int) *Set {
	const packedWords = 1 // the minimum, since no bit varies yet
	s := &Set{Hasher: NewHasher(rand.Uint64()), arena: newArena(packedWords)}
	noVaryingBits := make([]uint64, len(base)/wordBytes)
	s.packing.Store(newPacking(slices.Clone(memory.Words(base)), noVaryingBits))
	// A home is a slot of the hash table at which probing can start. The table should grow when 5/8 of the homes are
	// used, but each writer may first insert another batch of MaxBatch states. With 8*MaxBatch homes for each writer,
	// the free 3/8 hold 3*MaxBatch states for each, which is more than enough.
	const fewestHomes, homesPerWriter = 1 << 13, 8 * MaxBatch
	homes := max(fewestHomes, homesPerWriter*writers)
	s.table.use(memory.Allocate(homes + tailSlots)) // the tail takes the entries that probe past the last home
	s.limit.Store(s.table.loadLimit())
	for i := range writers {
		s.writers = append(s.writers, &Writer{set: s, index: i})
	}
	return s
}

// SkipKnown makes lookups faster for a caller that needs only the new states. Each writer gets a cache of recent
// states. Prepare drops a state from a Query if it is in that cache, and leaves its Ref undefined.
//
// An empty cache seems to contain the base state, the one that was passed to New, since both are stored as zeros. So
// the caller must insert the base state before it calls SkipKnown.
func (s *Set) SkipKnown() {
	for _, w := range s.writers {
		w.recent = &recent{}
	}
}

// Close releases the memory. The set must not be used afterwards.
func (s *Set) Close() {
	s.table.close()
	s.arena.close()
}

// Len returns the number of states. It must not be called concurrently with Insert.
func (s *Set) Len() (n int) {
	for _, w := range s.writers {
		n += w.inserted
	}
	return n
}

// Known returns a lower bound close to Len. It can be called at any time.
func (s *Set) Known() int { return int(s.states.Load()) }

// Bytes returns the memory in use. It includes only the chunks assigned to writers, not
// all memory reserved from the system. It can be called at any time.
func (s *Set) Bytes() int64 { return s.table.bytes.Load() + s.arena.bytes.Load() }

// Peak returns the maximum of Bytes so far.
func (s *Set) Peak() int64 { return max(s.peak, s.Bytes()) }

// Refs returns an upper bound for references: every Ref is less than it.
func (s *Set) Refs() int { return s.chunks() * chunkStates }

// Writers returns the writers of the set.
func (s *Set) Writers() []*Writer { return s.writers }

// Read writes the bytes of a state to state. It must not be called concurrently with Grow.
func (s *Set) Read(r Ref, state []byte) {
	s.packing.Load().unpack(unsafe.Slice((*uint64)(s.at(r)), s.stride), memory.Words(state))
}

// Owner returns the writer that inserted the state and the state's number in the
// writer's sequence. It must not be called concurrently with Insert.
func (s *Set) Owner(r Ref) (writer, seq int) {
	chunk, offset := r>>chunkBits, int(r&(chunkStates-1))
	owner := s.owners[chunk]
	return owner.writer, owner.first + offset
}

// Exists reports whether r is the reference of a state. Not all numbers below Refs are.
// It must not be called concurrently with Insert.
func (s *Set) Exists(r Ref) bool {
	writer, seq := s.Owner(r)
	return seq < s.writers[writer].inserted
}

// Ref returns the reference of a state, or Missing.
func (s *Set) Ref(state []byte) Ref {
	var q Query
	s.writers[0].Find(&q, memory.Words(state)) // any writer will do: Find does not change it
	return q.Refs[0]
}

// same reports whether the given number of words at a and b are equal. A loop is faster than a call, since most states
// are short.
func same(a, b unsafe.Pointer, words int) bool {
	for i := range words {
		if *(*uint64)(unsafe.Add(a, i*wordBytes)) != *(*uint64)(unsafe.Add(b, i*wordBytes)) {
			return false
		}
	}
	return true
}

// Full reports whether the set must grow before the next batches: some states need a wider packing, or the table has
// reached its load limit.
func (s *Set) Full() bool { return s.wider.Load() != nil || s.states.Load() > s.limit.Load() }

// GrowBytes returns the additional memory that Grow needs.
func (s *Set) GrowBytes() int64 {
	// s.wider is set if some states need more bits than the packed states have.
	if next := s.wider.Load(); next != nil {
		// Grow builds a second hash table of the same size, and makes each stored state longer.
		secondTableWords := len(s.slots)
		oldWords, newWords := s.stride, len(next.used) // of a packed state
		stateCapacity := s.Refs()                      // the number of states for which memory is allocated
		longerStatesWords := stateCapacity * (newWords - oldWords)
		return int64(secondTableWords+longerStatesWords) * wordBytes
	}
	// Otherwise Grow enlarges the table.
	more := int64(s.nextHomes()) + tailSlots
	// memory.Extends reports whether this system can enlarge an allocation without a copy.
	if s.canGrowInPlace() && memory.Extends {
		more -= int64(len(s.slots)) // the old slots become part of the new table
	}
	return more * wordBytes
}

// ChunkBytes returns the maximum memory that a writer allocates at once. It must not be called
// concurrently with Grow.
func (s *Set) ChunkBytes() int64 {
	stride := s.stride
	// If some states need more bits than the packed states have, Grow will change to a wider packing.
	if next := s.wider.Load(); next != nil {
		stride = len(next.used) // the words of a packed state after that
	}
	return int64(chunkStates*stride) * wordBytes
}

// Grow makes room in a set that is Full. It must not be called concurrently with methods that read or insert states.
// If there is not enough memory, it panics and changes nothing.
//
// The set stores states packed: a packing keeps only the bits in which states differ. If a new state does not fit the
// packing, Grow switches to a wider one. Otherwise it gives the hash table more homes, the slots where probing starts.
func (s *Set) Grow() {
	// Record the memory that is in use while growing, for Peak.
	s.peak = max(s.peak, s.Bytes()+s.GrowBytes())
	wider, current := s.wider.Load(), s.packing.Load()
	switch {
	case wider != nil:
		// The table must be filled again, since hashes are computed from packed states.
		sameSize := int(s.homes)
		s.rebuild(sameSize, wider)
		s.wider.Store(nil)
	case s.canGrowInPlace():
		s.enlarge(s.nextHomes(), len(s.writers))
	default:
		// Rebuilding reads all states anyway, so also compute the packing anew. The new one may be faster.
		s.rebuild(s.nextHomes(), newPacking(current.base, current.varies))
	}
	// The number of states at which the set is Full again.
	s.limit.Store(s.table.loadLimit())
}

// rebuild replaces the hash table by one with the given number of homes (slots where probing can start).
//
// proposed is another packing, a compressed format for the stored states. rebuild converts the states to it if the
// current packing is too narrow or slower.
func (s *Set) rebuild(homes int, proposed *packing) {
	// Allocate first, so that nothing has changed if there is not enough memory.
	newSlots := memory.Allocate(homes + tailSlots)
	current := s.packing.Load()
	tooNarrow := s.wider.Load() != nil // states that wait to be inserted do not fit the current packing
	if tooNarrow || proposed.cost() < current.cost() {
		s.repack(current, proposed, newSlots) // it needs newSlots only to release them if it runs out of memory
	}
	oldSlots := s.slots
	s.table.use(newSlots)
	s.fill() // enters all stored states into the new table
	memory.Release(oldSlots)
}

// repack moves all states to a new arena, and converts them from one packing to another. They keep their references.
// If there is not enough memory, it releases newSlots, which the caller has allocated for the next table, and panics.
//
// An arena stores states in chunks, each filled by one writer. Chunks are cut from larger allocations, the pieces.
func (s *Set) repack(from, to *packing, newSlots []uint64) {
	old, fresh := s.arena, newArena(len(to.used))
	// Allocate all new chunks first. That may panic, which must happen before any old piece is released.
	reserved := false
	defer func() {
		if !reserved {
			fresh.close()
			memory.Release(newSlots)
		}
	}()
	lastChunks := make([][]uint64, len(s.writers)) // by writer: the chunk that it is filling
	// old.owners describes each old chunk. Allocating in that order gives each new chunk the index of the old one.
	for _, owner := range old.owners {
		_, lastChunks[owner.writer] = fresh.newChunk(owner.writer, owner.first)
	}
	reserved = true

	// Convert and release one piece at a time, so that the states are never all in memory twice.
	firstChunk := 0
	for _, piece := range old.pieces {
		chunksInPiece := len(piece) / (chunkStates * old.stride)
		end := min(firstChunk+chunksInPiece, len(old.owners))
		s.eachChunk(firstChunk, end, func(c, states int) {
			translate(from, to, old.chunk(c), fresh.chunk(c), states)
		})
		memory.Release(piece)
		firstChunk = end
	}
	s.arena.replace(fresh)
	s.packing.Store(to)
	for i, w := range s.writers {
		w.lastChunk = lastChunks[i]
	}
}

// extend makes the packing, which stores only the bits of a state that are known to vary, cover the given states too.
// Other writers can go on with the old packing meanwhile: the extended one gives the same words for all states that fit
// both.
//
// If the packed words have no room for the new bits, all states must be packed again. extend then only prepares that
// packing in s.wider, and Grow changes to it.
func (s *Set) extend(states []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	current, prepared := s.packing.Load(), s.wider.Load()
	varies := slices.Clone(current.varies)
	if prepared != nil { // an earlier call has run out of room; keep the bits that it has added
		copy(varies, prepared.varies)
	}
	current.addVarying(varies, states)
	if prepared == nil {
		extended := current.extended(varies) // nil if there is no room
		if extended != nil {
			s.packing.Store(extended)
			return
		}
	}
	s.wider.Store(newPacking(current.base, varies))
}

// fill inserts all states into an empty table. It reads the arena once, in order. There
// are no comparisons, because all states are different.
func (s *Set) fill() {
	s.eachChunk(0, s.chunks(), func(c, states int) {
		var hashes [MaxBatch]uint64
		words, firstRef := s.chunk(c), c*chunkStates
		for from := 0; from < states; from += MaxBatch {
			to := min(from+MaxBatch, states)
			s.HashAll(words[from*s.stride:to*s.stride], s.stride, hashes[:to-from])
			for i := from; i < to; i++ {
				s.put(hashes[i-from], Ref(firstRef+i))
			}
		}
	})
}

// eachChunk calls do for the chunks first to end-1, with the number of states in each. It uses as many goroutines as
// there are writers.
func (s *Set) eachChunk(first, end int, do func(chunk, states int)) {
	const chunksPerCall = 1
	parallel(len(s.writers), first, end, chunksPerCall, func(chunk, _ int) {
		owner := s.owners[chunk]
		// The writer that owns the chunk has inserted this many states since it began the chunk.
		sinceFirst := s.writers[owner.writer].inserted - owner.first
		do(chunk, min(chunkStates, sinceFirst)) // only the last chunk of a writer is not full
	})
}
