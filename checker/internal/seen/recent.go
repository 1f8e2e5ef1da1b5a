package seen

import "math/bits"

// recent is a small cache of the packed states that a writer has looked up last. In a
// breadth-first search, most known successors are successors of a state shortly before. The
// cache finds them before the table is read.
//
// Each state has one place. New states replace old ones.
type recent struct {
	states   []uint64
	stride   int    // words of a packed state
	shift    int    // the place of a state with hash h is h>>shift
	layoutID uint64 // of the packing of the states
}

// recentWords is the size of the cache. It fits into the fastest cache of a processor.
const recentWords = 1 << 11

// reset empties the cache and adapts it to another packing. An empty place is all zeros, and so is the packed form of
// p.base. The cache therefore treats that state as known, so it must be in the set.
func (r *recent) reset(p *packing) {
	r.stride, r.layoutID = len(p.used), p.layoutID
	// The number of places is the largest power of two that fits, but at least 2: r.shift must stay below 64.
	placeBits := max(1, bits.Len(uint(recentWords/r.stride))-1)
	r.shift = 64 - placeBits
	r.states = make([]uint64, r.stride<<placeBits)
}

// hashFactor is odd and has about as many ones as zeros.
const hashFactor = 0x9e3779b97f4a7c15

// drop removes the cached states from a list of packed states, and adds the others to the cache. It moves the states
// that are left to the front, writes their former positions to positions, and returns their number. The caller must
// insert them, or stop the search. So each state in the cache is in the set or about to be.
func (r *recent) drop(states []uint64, positions []int32) (left int) {
	// Both loops are branch-free: the processor cannot predict which states are known. So they copy each state to the
	// front, but count it only if it differs from the cached one. The &63 saves the check of the shift count.
	// A state has one place in the cache, chosen by the highest bits of a multiplicative hash. The first loop is the
	// faster form of the second, for states of one word.
	if r.stride == 1 {
		for i, state := range states {
			place := &r.states[state*hashFactor>>(r.shift&63)]
			differ := *place ^ state
			*place = state
			states[left], positions[left] = state, int32(i)
			left += oneUnlessZero(differ)
		}
		return left
	}
	stride := r.stride
	for i := 0; i < len(states); i += stride {
		state, h := states[i:][:stride], uint64(0)
		for _, word := range state {
			h = (h ^ word) * hashFactor
		}
		place, kept := r.states[int(h>>(r.shift&63))*stride:][:stride], states[left*stride:][:stride]
		differ := uint64(0)
		for j, word := range state {
			differ |= place[j] ^ word
			place[j], kept[j] = word, word
		}
		positions[left] = int32(i / stride)
		left += oneUnlessZero(differ)
	}
	return left
}

// oneUnlessZero returns 0 for 0, and otherwise 1, without a branch.
func oneUnlessZero(x uint64) int { return int((x | -x) >> 63) }
