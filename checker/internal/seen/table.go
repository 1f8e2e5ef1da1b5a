package seen

import (
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"mc/internal/memory"
)

const (
	refBits = 36
	refMask = 1<<refBits - 1
	tagBits = 64 - refBits
	// The table uses the highest bits of a hash. A slot contains tagBits of them, and
	// its position implies the topBits before these. So growing the table needs neither
	// the states nor their hashes.
	topBits  = 10
	lostBits = 64 - topBits - tagBits

	// A table grows by a factor of 3/2 before more than 5/8 of its slots are used. So
	// it takes 12.8 to 19.2 bytes per state. Smaller tables grow faster, because
	// growing takes time and their size matters less.
	loadNum, loadDen = 5, 8
	growNum, growDen = 3, 2
	smallHomes       = 1 << 19 // 4 MiB: by 8
	mediumHomes      = 1 << 20 // 8 MiB: by 4
	largeHomes       = 1 << 24 // 128 MiB: by 2
	// A table with at least this many homes grows in place.
	movedHomes = 1 << 20

	// tailSlots is the number of slots after the last home, for displaced entries.
	tailSlots = 1 << topBits
)

// table contains the slots of the hash table. The home of a hash h is the slot
// h·homes/2^64 (Lemire, "Fast Random Integer Generation in an Interval", 2019). So a
// table can have any size, and its entries are sorted by hash except for small
// displacements. They keep their order when the table grows.
type table struct {
	slots       []uint64 // the homes and the tail
	homes       uint64
	maxDistance atomic.Int64 // maximum distance of an entry from its home
	bytes       atomic.Int64 // of the slots
}

// use makes an empty table of the given slots.
func (t *table) use(slots []uint64) {
	t.slots, t.homes = slots, uint64(len(slots)-tailSlots)
	t.bytes.Store(int64(len(t.slots)) * wordBytes)
	t.maxDistance.Store(0)
}

func (t *table) close() {
	memory.Release(t.slots)
	t.slots = nil
}

// load returns the number of entries at which the table should grow.
func (t *table) load() int64 { return int64(t.homes / loadDen * loadNum) }

// tagOf returns the part of a hash that is stored in a slot, shifted to its place
// there.
func tagOf(h uint64) uint64 { return h << topBits &^ refMask }

// home returns the slot where probing for a hash starts.
func (t *table) home(h uint64) int {
	hi, _ := bits.Mul64(h>>lostBits<<lostBits, t.homes)
	return int(hi)
}

// claim stores an entry in an empty slot. It returns false if the slot is no longer
// empty.
func (t *table) claim(slot int, h uint64, r Ref) bool {
	if !atomic.CompareAndSwapUint64(&t.slots[slot], 0, tagOf(h)|uint64(r+1)) {
		return false
	}
	t.noteDistance(slot - t.home(h))
	return true
}

// noteDistance updates t.maxDistance for an entry with the given distance from its home.
func (t *table) noteDistance(distance int) {
	if distance < 0 { // it has wrapped around, so the table must not grow in place
		distance = len(t.slots)
	}
	for {
		old := t.maxDistance.Load()
		if int64(distance) <= old || t.maxDistance.CompareAndSwap(old, int64(distance)) {
			return
		}
	}
}

// put stores a new entry in the first empty slot at or after its home.
func (t *table) put(h uint64, r Ref) {
	slot := t.home(h)
	for atomic.LoadUint64(&t.slots[slot]) != 0 || !t.claim(slot, h, r) {
		slot++
		if slot == len(t.slots) {
			slot = 0 // not expected to happen, but allowed
		}
	}
}

// nextHomes returns the number of homes after the next growth. The size of a large table is
// a multiple of 2 MiB, so that the system can use huge pages.
func (t *table) nextHomes() int {
	const unit = 1 << 18
	switch n := int(t.homes); {
	case n < smallHomes:
		return n * 8
	case n < mediumHomes:
		return n * 4
	case n < largeHomes:
		return n * 2
	}
	n := int(t.homes) + tailSlots
	return (n/growDen*growNum+unit-1)/unit*unit - tailSlots
}

// inPlace reports whether the table can grow without reading the states. The position
// of every entry must imply the highest bits of its hash.
func (t *table) inPlace() bool {
	// The homes for one value of the highest bits are a range of this size. Entries must be displaced by less, so that
	// the remaining bits of the hash decide between the range of the slot and the one before.
	rangeSize := t.homes >> topBits
	reach := t.maxDistance.Load()
	large := t.homes >= movedHomes-tailSlots
	return large && reach < tailSlots && uint64(reach)+1 < rangeSize
}

// hashAt returns the hash of the entry in a slot, without the lowest lostBits. The
// table must be able to grow in place. Then the highest bits are those for which the
// home is closest to the slot, but not after it.
func (t *table) hashAt(slot int, v uint64) uint64 {
	rest := v &^ refMask >> topBits                           // the tag, at its place in the hash
	top := min(uint64(slot)<<topBits/t.homes+1, 1<<topBits-1) // an upper bound
	for {
		if h := top<<(64-topBits) | rest; t.home(h) <= slot {
			return h
		}
		top--
	}
}

// enlarge grows a table in place. It extends the slots and moves the entries to their
// new homes, using the given number of goroutines.
//
// An entry in slot p moves to about p·homes/before. So the entries of the upper part
// can all move at once, to slots above it. These are empty or already final. Then the
// entries below can move to the slots that have become free, and so on. At the bottom,
// entries move less than their displacement, so they are copied first.
func (t *table) enlarge(homes, workers int) {
	old := table{homes: t.homes}
	reach := int(t.maxDistance.Load())
	t.slots = memory.Extend(t.slots, homes+tailSlots)
	t.bytes.Store(int64(len(t.slots)) * wordBytes)
	t.homes = uint64(homes)
	t.maxDistance.Store(0)
	end := int(old.homes) + tailSlots
	for {
		// Entries from begin on have their new home at or after end.
		begin := int(float64(end)*float64(old.homes)/float64(homes)) + reach + 2
		if end-begin < end/16 || end < 1<<16 { // further rounds would move too few
			break
		}
		parallel(workers, begin, end, 1<<14, func(from, to int) { t.move(&old, from, to) })
		end = begin
	}
	bottom := slices.Clone(t.slots[:end])
	clear(t.slots[:end])
	for slot, v := range bottom {
		if v != 0 {
			t.put(old.hashAt(slot, v), Ref(v&refMask-1))
		}
	}
}

// move moves the entries in a range of slots to their new homes.
func (t *table) move(old *table, from, to int) {
	for slot := from; slot < to; slot++ {
		if v := t.slots[slot]; v != 0 {
			t.slots[slot] = 0
			t.put(old.hashAt(slot, v), Ref(v&refMask-1))
		}
	}
}

// parallel splits a range into pieces and calls do for each, on several goroutines.
func parallel(workers, begin, end, piece int, do func(from, to int)) {
	var next atomic.Int64
	next.Store(int64(begin))
	var wg sync.WaitGroup
	for range workers {
		wg.Go(func() {
			for {
				from := int(next.Add(int64(piece))) - piece
				if from >= end {
					return
				}
				do(from, min(from+piece, end))
			}
		})
	}
	wg.Wait()
}
