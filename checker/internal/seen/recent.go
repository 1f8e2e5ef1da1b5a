package seen

import "math/bits"

// recent is a small cache of the packed states that a writer has looked up last. In a
// breadth-first search, most known successors are successors of a state shortly before. The
// cache finds them before the table is read.
//
// Each state has one place. New states replace old ones.
type recent struct {
	states []uint64
	stride int
	shift  int    // the place of a state with hash h is h>>shift
	plan   uint64 // of the packing
}

// recentWords is the size of the cache. It fits into the fastest cache of a processor.
const recentWords = 1 << 11

// reset empties the cache for another plan. Then it contains only the base of the packing,
// which must be in the set: all its packed bits are 0.
func (r *recent) reset(p *packing) {
	r.stride, r.plan = len(p.used), p.plan
	places := max(1, bits.Len(uint(recentWords/r.stride))-1) // drop needs a shift below 64
	r.shift = 64 - places
	r.states = make([]uint64, r.stride<<places)
}

// factor is odd and has about as many ones as zeros.
const factor = 0x9e3779b97f4a7c15

// drop removes the states that are in the cache from a list of states, and adds the others
// to the cache. It writes the positions of those that are left to at, and returns their
// number. The caller must insert them, or stop the search. So each state in the cache is in the set or about to be.
func (r *recent) drop(states []uint64, at []int32) (left int) {
	// Both loops are branch-free: the processor cannot predict which states are known.
	if r.stride == 1 {
		for i, x := range states {
			place := &r.states[x*factor>>(r.shift&63)]
			differ := *place ^ x
			*place = x
			states[left], at[left] = x, int32(i)
			left += oneUnlessZero(differ)
		}
		return left
	}
	stride := r.stride
	for i := 0; i < len(states); i += stride {
		state, h := states[i:][:stride], uint64(0)
		for _, word := range state {
			h = (h ^ word) * factor
		}
		place, kept := r.states[int(h>>(r.shift&63))*stride:][:stride], states[left*stride:][:stride]
		differ := uint64(0)
		for j, word := range state {
			differ |= place[j] ^ word
			place[j], kept[j] = word, word
		}
		at[left] = int32(i / stride)
		left += oneUnlessZero(differ)
	}
	return left
}

// oneUnlessZero returns 0 for 0, and otherwise 1, without a branch.
func oneUnlessZero(x uint64) int { return int((x | -x) >> 63) }
