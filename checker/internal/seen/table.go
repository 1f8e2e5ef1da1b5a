package seen

import (
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"mc/internal/machine/memory"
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
	loadNum, loadDen                   = 5, 8
	growthNumerator, growthDenominator = 3, 2
	smallHomes                         = 1 << 19 // 4 MiB: by 8
	mediumHomes                        = 1 << 20 // 8 MiB: by 4
	largeHomes                         = 1 << 24 // 128 MiB: by 2
	// A table with at least this many slots grows in place. A smaller one is cheap to rebuild.
	minSlotsInPlace = 1 << 20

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

// use makes t an empty table in the given slots. A home is a slot at which probing can start. The last tailSlots slots
// are not homes: they only take entries that collisions have pushed beyond the last home.
func (t *table) use(slots []uint64) {
	t.slots, t.homes = slots, uint64(len(slots)-tailSlots)
	t.bytes.Store(int64(len(t.slots)) * wordBytes)
	t.maxDistance.Store(0)
}

func (t *table) close() {
	memory.Release(t.slots)
	t.slots = nil
}

// loadLimit returns the number of entries at which the table should grow.
func (t *table) loadLimit() int64 { return int64(t.homes / loadDen * loadNum) }

// tagOf returns the part of a hash that is stored in a slot, shifted to its place
// there.
func tagOf(h uint64) uint64 { return h << topBits &^ refMask }

// refOf returns the reference in a slot that is not empty. Slots contain it plus 1, since 0 means empty.
func refOf(entry uint64) Ref { return Ref(entry&refMask - 1) }

// home returns the slot where probing for a hash starts. It ignores the lowest lostBits, which cannot be recovered
// from a slot when the table grows.
func (t *table) home(h uint64) int {
	hi, _ := bits.Mul64(h>>lostBits<<lostBits, t.homes)
	return int(hi)
}

// claim stores an entry in an empty slot. It returns false if the slot is no longer
// empty.
func (t *table) claim(slot int, h uint64, r Ref) bool {
	// An entry has some bits of the hash and the state's reference, plus 1 since 0 means empty.
	entry := tagOf(h) | uint64(r+1)
	claimed := atomic.CompareAndSwapUint64(&t.slots[slot], 0, entry)
	if !claimed {
		return false
	}
	// Growing in place needs to know how far entries are from the slots where probing starts.
	t.noteDistance(slot - t.home(h))
	return true
}

// noteDistance raises t.maxDistance to the distance of a new entry from its home, the slot where probing for it starts.
// The table can grow in place only if all distances are small.
func (t *table) noteDistance(distance int) {
	// Probing has wrapped around the end of the table. A huge distance rules out growing in place.
	if distance < 0 {
		distance = len(t.slots)
	}
	for {
		old := t.maxDistance.Load()
		if int64(distance) <= old || t.maxDistance.CompareAndSwap(old, int64(distance)) {
			return
		}
	}
}

// put stores an entry for a new state, which has the hash h and the reference r. It uses the first empty slot at or
// after the state's home, the slot that h selects.
func (t *table) put(h uint64, r Ref) {
	slot := t.home(h)
	// Skip the slots that are in use. claim stores the entry, unless another goroutine has just taken the slot.
	for atomic.LoadUint64(&t.slots[slot]) != 0 || !t.claim(slot, h, r) {
		slot++
		if slot == len(t.slots) {
			slot = 0 // rare, since the table has spare slots after the last home
		}
	}
}

// nextHomes returns the number of homes (slots where probing can start) after the next growth. Small tables grow by
// larger factors, since growing takes time and their size matters little. A large one grows by 3/2 and is rounded up to
// a multiple of 2 MiB, so that the system can use huge pages.
func (t *table) nextHomes() int {
	const hugePage = 2 << 20 / wordBytes // in slots
	switch n := int(t.homes); {
	case n < smallHomes:
		return n * 8
	case n < mediumHomes:
		return n * 4
	case n < largeHomes:
		return n * 2
	}
	oldSlots := int(t.homes) + tailSlots // probing can go on past the last home, into the tail
	newSlots := oldSlots / growthDenominator * growthNumerator
	roundedUp := (newSlots + hugePage - 1) / hugePage * hugePage
	return roundedUp - tailSlots
}

// canGrowInPlace reports whether the table can grow without reading and hashing the states again.
//
// An entry stores only the middle bits of its hash. The highest topBits must be recovered from its slot, which works if
// every entry is close to its home, the slot where probing for it starts.
func (t *table) canGrowInPlace() bool {
	displacement := t.maxDistance.Load() // the largest distance of an entry from its home
	// The highest bits divide the homes into consecutive ranges, so the range of an entry's home reveals them. If the
	// displacement is less than a range, the home is in the range of the entry's slot or in the one before. The stored
	// bits decide between the two.
	rangeSize := t.homes >> topBits
	recoverable := uint64(displacement)+1 < rangeSize // the 1 allows for the rounding of homes
	// The spare slots after the last home must suffice for any displacement.
	fitsTail := displacement < tailSlots
	large := t.homes+tailSlots >= minSlotsInPlace // a small table is cheap to rebuild
	return large && fitsTail && recoverable
}

// hashAt recovers the hash of an entry from the entry and its slot, so that the table can grow without reading states.
// It requires t.canGrowInPlace.
//
// A hash has three parts. The lowest lostBits are never used. The middle bits are in the entry, as its tag. The highest
// topBits follow from the slot, because an entry lies at or shortly after the home of its hash, where probing starts.
// With larger top bits the home would be after the slot, and with smaller ones it would be too far before it.
func (t *table) hashAt(slot int, entry uint64) uint64 {
	tag := entry &^ refMask  // the low bits of an entry refer to its state
	middle := tag >> topBits // the tag, at its place in the hash
	const maxTop = 1<<topBits - 1
	// Find the largest top bits for which the home is not after the slot. Homes are proportional to hashes, so
	// slot/homes gives an estimate. Start just above it and count down.
	top := min(uint64(slot)<<topBits/t.homes+1, maxTop)
	for {
		if h := top<<(64-topBits) | middle; t.home(h) <= slot {
			return h
		}
		top--
	}
}

// enlarge grows a table in place to the given number of homes, using several goroutines. The home of an entry is the
// slot where probing for it starts.
//
// Homes are proportional to hashes, so all homes grow by the same factor. No entry may land among those that have not
// moved yet. So enlarge works in rounds from the top down: each round moves, in parallel, the entries whose new homes
// lie above all unmoved entries.
func (t *table) enlarge(homes, workers int) {
	const (
		roundingMargin      = 2       // slots, for the error of computing with floats
		fewestSlotsForRound = 1 << 16 // fewer are not worth moving in parallel
		slotsPerCall        = 1 << 14
	)
	old := table{homes: t.homes} // only to recover hashes
	// No entry is further than this from its home.
	displacement := int(t.maxDistance.Load())
	t.slots = memory.Extend(t.slots, homes+tailSlots)
	t.bytes.Store(int64(len(t.slots)) * wordBytes)
	t.homes = uint64(homes)
	t.maxDistance.Store(0)
	end := int(old.homes) + tailSlots // the entries before it have not moved yet
	for {
		// The home of an entry in slot p is at least p-displacement, and grows by the factor homes/old.homes. So the
		// entries from begin on have their new home at or after end.
		begin := int(float64(end)*float64(old.homes)/float64(homes)) + displacement + roundingMargin
		movesLittle := end-begin < end/16 // the round would move only a small share of the remaining slots
		if movesLittle || end < fewestSlotsForRound {
			break
		}
		parallel(workers, begin, end, slotsPerCall, func(from, to int) { t.move(&old, from, to) })
		end = begin
	}
	// The remaining entries could overwrite each other, so take them out and insert them again.
	bottom := slices.Clone(t.slots[:end])
	clear(t.slots[:end])
	for slot, entry := range bottom {
		if entry != 0 {
			t.put(old.hashAt(slot, entry), refOf(entry))
		}
	}
}

// move reinserts the entries of the slots [from, to) after t has grown in place. The caller ensures that their new
// slots lie above all entries that have yet to move.
//
// An entry has only a part of its hash. The rest follows from its slot and the size of the table before it grew, which
// old provides.
func (t *table) move(old *table, from, to int) {
	for slot := from; slot < to; slot++ {
		if entry := t.slots[slot]; entry != 0 { // 0 is an empty slot
			t.slots[slot] = 0
			t.put(old.hashAt(slot, entry), refOf(entry))
		}
	}
}

// parallel splits the range from begin to end into pieces of the given size, and calls do for each, on the given
// number of goroutines. It returns when all calls have returned.
func parallel(workers, begin, end, pieceSize int, do func(from, to int)) {
	var next atomic.Int64
	next.Store(int64(begin))
	var wg sync.WaitGroup
	for range workers {
		wg.Go(func() {
			for {
				from := int(next.Add(int64(pieceSize))) - pieceSize
				if from >= end {
					return
				}
				do(from, min(from+pieceSize, end))
			}
		})
	}
	wg.Wait()
}
