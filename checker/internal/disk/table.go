package disk

import (
	"slices"

	"mc/checker/internal/seen"
	"mc/internal/memory"
)

// hasher must be the same on all machines. The highest bits of a hash select the part, the middle ones a
// bit of the filter, and the lowest ones a slot.
var hasher = seen.NewHasher(1)

// scaled maps the lowest 32 bits of a hash to a number below n.
func scaled(h uint64, n int) int { return int(uint64(uint32(h)) * uint64(n) >> 32) }

func partOf(h uint64, parts int) int { return scaled(h>>32, parts) }

// hashAll returns the hashes of consecutive states, in the memory of buffer.
func hashAll(states []uint64, stride int, buffer []uint64) []uint64 {
	n := len(states) / stride
	buffer = slices.Grow(buffer[:0], n)[:n]
	hasher.HashAll(states, stride, buffer)
	return buffer
}

// table is a set of candidates in memory of a fixed size. Unlike a seen.Set, it is made for looking up
// states that are not there.
type table struct {
	stride int
	states []uint64 // in the order of insertion
	n      int      // their number
	slots  []uint32 // open addressing: the number of a state plus 1, or 0
	filter []uint32 // two bits for each state; rejects 99 % of the other states
	known  []uint32 // by state: 1 if it is dropped
	hashes []uint64
}

// tableWords is the number of words that a table needs for each state, in addition to the state.
const tableWords = 2

// reset empties the table, and places it in the given memory.
func (t *table) reset(words []uint64) {
	room := len(words) / (t.stride + tableWords)
	rest := memory.Halves(words[room*t.stride:])
	clear(rest)
	t.states, t.n = words[:room*t.stride], 0
	t.slots, t.filter, t.known = rest[:2*room], rest[2*room:3*room], rest[3*room:4*room]
}

func (t *table) state(i int) []uint64 { return t.states[i*t.stride:][:t.stride] }

// slot returns the slot of a state, or the empty one where it belongs.
func (t *table) slot(h uint64, state []uint64) *uint32 {
	for i := scaled(h, len(t.slots)); ; i++ {
		if i == len(t.slots) {
			i = 0
		}
		if n := t.slots[i]; n == 0 || slices.Equal(t.state(int(n-1)), state) {
			return &t.slots[i]
		}
	}
}

// filterBits returns the place of a hash in a filter.
func filterBits(filter []uint32, h uint64) (word *uint32, bits uint32) {
	return &filter[scaled(h>>20, len(filter))], 1<<(h&31) | 1<<(h>>5&31)
}

// add adds states until the table is full, and returns the remaining ones.
func (t *table) add(states []uint64) (rest []uint64) {
	t.hashes = hashAll(states, t.stride, t.hashes)
	for _, h := range t.hashes {
		if t.n == len(t.known) {
			break
		}
		if slot := t.slot(h, states[:t.stride]); *slot == 0 {
			copy(t.state(t.n), states)
			t.n++
			*slot = uint32(t.n)
			word, bits := filterBits(t.filter, h)
			*word |= bits
		}
		states = states[t.stride:]
	}
	return states
}

// drop drops the given states. It is the innermost loop of a deep search.
func (t *table) drop(states []uint64) {
	t.hashes = hashAll(states, t.stride, t.hashes)
	filter := t.filter
	for i, h := range t.hashes {
		if word, bits := filterBits(filter, h); *word&bits == bits {
			if n := *t.slot(h, states[i*t.stride:][:t.stride]); n != 0 {
				t.known[n-1] = 1
			}
		}
	}
}

// remaining returns the states that were not dropped. Afterwards the table must be reset.
func (t *table) remaining() []uint64 {
	kept := t.states[:0]
	for i, known := range t.known[:t.n] {
		if known == 0 {
			kept = append(kept, t.state(i)...)
		}
	}
	return kept
}
