package seen

import (
	"math/bits"
	"sync/atomic"

	"mc/internal/machine/memory"
)

const (
	// A table is full when 3/4 of its slots are used, and then grows by half. So it takes 5.3 to 8 bytes for each state,
	// or twice that with wide slots. One that is smaller than smallSlots grows faster, since its size matters less
	// than the time for growing.
	loadNum, loadDen = 3, 4
	smallSlots       = 1 << 20

	// narrowRefBits is the most bits of a narrow slot that a reference may take. With a tag of less than 4 bits, too
	// many lookups would compare states.
	narrowRefBits = 28
)

// shape is the size of a table, and the layout of its slots.
//
// A slot has a reference plus 1 in its lowest bits, or is 0 if it is empty. The other bits are the tag, which are the
// lowest bits of the state's hash. A bucket is a word with two narrow slots or one wide one. A new slot is shifted in
// from below.
type shape struct {
	slots            int
	slotBits         uint // 32 or 64
	refMask, tagMask uint64
}

// newShape returns the shape for an even number of slots. Its references suffice for a state in each slot, and for a
// chunk of each writer that is not full. Its slots are narrow if they take at most mostRefBits.
func newShape(slots, writers, mostRefBits int) shape {
	s, refBits := shape{slots: slots, slotBits: 32}, bits.Len(uint(slots+writers*chunkStates))
	if refBits > mostRefBits {
		s.slotBits = 64
	}
	s.refMask = 1<<refBits - 1
	s.tagMask = (1<<s.slotBits - 1) &^ s.refMask
	return s
}

// words returns the number of buckets.
func (s *shape) words() int { return s.slots / int(64/s.slotBits) }

// loadLimit returns the number of states at which the table should grow.
func (s *shape) loadLimit() int64 { return int64(s.slots / loadDen * loadNum) }

// nextSlots returns the number of slots after growing.
func (s *shape) nextSlots() int {
	if s.slots < smallSlots {
		return min(8*s.slots, smallSlots)
	}
	return s.slots / 4 * 6
}

// tag returns the tag for a hash, at its place in a slot.
func (s *shape) tag(hash uint64) uint64 { return hash * (s.refMask + 1) & s.tagMask }

// hasRoom reports whether a bucket has an empty slot.
func (s *shape) hasRoom(bucket uint64) bool { return bucket>>((64-s.slotBits)&63) == 0 }

// table is a hash table with linear probing over buckets.
type table struct {
	shape
	buckets []uint64
	bytes   atomic.Int64
}

// use makes t an empty table in the given zeroed memory, and releases the old one.
func (t *table) use(s shape, buckets []uint64) {
	t.close()
	t.shape, t.buckets = s, buckets
	t.bytes.Store(int64(len(buckets)) * wordBytes)
}

func (t *table) close() {
	memory.Release(t.buckets)
	t.buckets = nil
}

// home returns the bucket where probing for a hash starts: hash·buckets/2^64 (Lemire, "Fast Random Integer Generation
// in an Interval", 2019). So a table can have any size.
func home(hash uint64, buckets int) int {
	hi, _ := bits.Mul64(hash, uint64(buckets))
	return int(hi)
}

// claim adds a slot for a state to the bucket at an index, which had the value old and had room. It returns false if
// the bucket has changed since.
func (t *table) claim(at int, old, hash uint64, r Ref) bool {
	return atomic.CompareAndSwapUint64(&t.buckets[at], old, old<<t.slotBits|t.tag(hash)|uint64(r+1))
}

// put adds a state that is not in the table. Probing starts at the bucket at.
func (t *table) put(at int, hash uint64, r Ref) {
	for {
		bucket := atomic.LoadUint64(&t.buckets[at])
		if !t.hasRoom(bucket) {
			at++
			if at == len(t.buckets) {
				at = 0
			}
		} else if t.claim(at, bucket, hash, r) {
			return
		}
	}
}
