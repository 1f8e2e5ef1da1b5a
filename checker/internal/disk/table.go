package disk

import (
	"bytes"
	"slices"

	"mc/checker/internal/seen"
	"mc/internal/memory"
)

// hasher must be the same in all processes. The upper half of a hash selects the partition, and the lower half is the
// fingerprint.
var hasher = seen.NewHasher(1)

func partitionOf(hash uint64, partitions int) int { return scaled(uint32(hash>>32), partitions) }
func fingerprintOf(hash uint64) uint32            { return uint32(hash) }

// scaled maps x to a number below n, and keeps the order.
func scaled(x uint32, n int) int { return int(uint64(x) * uint64(n) >> 32) }

// hashAll returns the hashes of consecutive states, in the memory of buffer.
func hashAll(states []uint64, stateWords int, buffer []uint64) []uint64 {
	n := len(states) / stateWords
	buffer = slices.Grow(buffer[:0], n)[:n]
	hasher.HashAll(states, stateWords, buffer)
	return buffer
}

// table is a set of candidates, in memory of a fixed size. Candidates that turn out to be known are marked.
type table struct {
	stateWords int
	n          int // number of candidates

	// By candidate, in the order of insertion.
	states       []uint64
	fingerprints []uint32
	known        []uint32 // 1 or 0

	slots    []uint32 // open addressing with linear probing: the number of a candidate plus 1, or 0
	filter   filter   // of the fingerprints; saves probing for nearly all other states
	suspects []uint32 // the numbers of the candidates that may be known: see findSuspects
	hashes   []uint64 // buffer
}

// tableWords is the number of words that a table needs for each candidate, in addition to the state.
const tableWords = 3

// reset empties the table, and places it in the given memory, which has room for at least two candidates.
func (t *table) reset(words []uint64) {
	room := len(words) / (t.stateWords + tableWords)
	take := func(n int) []uint64 {
		taken := words[:n:n]
		words = words[n:]
		return taken
	}
	t.n, t.states = 0, take(room*t.stateWords)
	clear(words)
	t.slots, t.filter = memory.Halves(take(room)), take(room/2)
	rest := memory.Halves(words)
	t.fingerprints, t.known, t.suspects = rest[:room], rest[room:2*room], rest[2*room:][:0:room]
}

func (t *table) state(i int) []uint64 { return t.states[i*t.stateWords:][:t.stateWords] }

// is reports whether a candidate is equal to a state with the given fingerprint.
func (t *table) is(i int, fingerprint uint32, state []uint64) bool {
	if t.stateWords == 1 {
		return t.states[i] == state[0]
	}
	return t.fingerprints[i] == fingerprint && bytes.Equal(memory.Bytes(t.state(i)), memory.Bytes(state))
}

// slot returns the slot of a state, or the empty one where it belongs. At most half of the slots are used.
func (t *table) slot(fingerprint uint32, state []uint64) *uint32 {
	for i := scaled(fingerprint, len(t.slots)); ; i++ {
		if i == len(t.slots) {
			i = 0
		}
		if n := t.slots[i]; n == 0 || t.is(int(n-1), fingerprint, state) {
			return &t.slots[i]
		}
	}
}

// add adds states until the table is full, and returns the remaining ones.
func (t *table) add(states []uint64) (rest []uint64) {
	t.hashes = hashAll(states, t.stateWords, t.hashes)
	for _, h := range t.hashes {
		if t.n == len(t.known) {
			break
		}
		fingerprint := fingerprintOf(h)
		if slot := t.slot(fingerprint, states[:t.stateWords]); *slot == 0 {
			copy(t.state(t.n), states)
			t.fingerprints[t.n] = fingerprint
			t.filter.add(fingerprint)
			t.n++
			*slot = uint32(t.n)
		}
		states = states[t.stateWords:]
	}
	return states
}

// markKnown marks the candidates that are equal to one of the states.
func (t *table) markKnown(states []uint64) {
	t.hashes = hashAll(states, t.stateWords, t.hashes)
	for i, h := range t.hashes {
		fingerprint := fingerprintOf(h)
		if !t.filter.mayHave(fingerprint) {
			continue
		}
		if n := *t.slot(fingerprint, states[i*t.stateWords:][:t.stateWords]); n != 0 {
			t.known[n-1] = 1
		}
	}
}

// findSuspects lists the unmarked candidates that the filter of a partition may have. They are in the order of the
// slots, and so nearly sorted by fingerprint.
func (t *table) findSuspects(partition filter) {
	t.suspects = t.suspects[:0]
	for _, n := range t.slots {
		if n != 0 && t.known[n-1] == 0 && partition.mayHave(t.fingerprints[n-1]) {
			t.suspects = append(t.suspects, n-1)
		}
	}
}

// pruneSuspects removes the suspects that have been marked.
func (t *table) pruneSuspects() {
	t.suspects = slices.DeleteFunc(t.suspects, func(i uint32) bool { return t.known[i] != 0 })
}

// suspectFingerprints yields the fingerprints of the suspects.
func (t *table) suspectFingerprints(yield func(uint32) bool) {
	for _, i := range t.suspects {
		if !yield(t.fingerprints[i]) {
			return
		}
	}
}

// takeNew returns the unmarked candidates in the order of insertion, and adds them to the filter of a partition.
// Afterwards the table must be reset.
func (t *table) takeNew(partition filter) []uint64 {
	fresh := t.states[:0]
	for i, known := range t.known[:t.n] {
		if known == 0 {
			fresh = append(fresh, t.state(i)...)
			partition.add(t.fingerprints[i])
		}
	}
	return fresh
}
