package seen

import (
	"cmp"
	"math/bits"
	"slices"
	"sync/atomic"
	"unsafe"
)

// packing describes how a set stores states without the bits that are the same in all of
// them. Most states have many of these: a field of 8 bits may have only three values, and
// a sequence is usually shorter than its bound.
//
// Each move takes the bits of a mask from a word of the state, rotates them, and combines
// them with others. So a packed word can contain the varying bits of several words, even
// if they are far apart:
//
//	.......a.......b.......c.......d
//	......ef......gh......ij......kl
//	.....efa.....ghb.....ijc.....kld
//
// A search finds new varying bits as it goes on. If there is room for them, they are added
// to the packing, and the packed words of known states remain correct: these bits are 0
// there. Otherwise the set makes a new packing and packs all states again: see Set.Grow.
type packing struct {
	base   []uint64 // a state
	varies []uint64 // by word: the bits that differ from base in some state
	moves  []move
	used   []uint64 // by packed word: the bits in use
	plan   uint64   // packings with the same plan are compatible
}

// move moves the bits of mask from a word of the state to the packed word to.
type move struct {
	mask           uint64
	word, to, turn int
}

// plans counts the packings that were made from scratch.
var plans atomic.Uint64

// newPacking returns a packing for states that differ from base in the given bits. Each
// word and each move takes time for every state, and a word also takes memory.
func newPacking(base, varies []uint64) *packing {
	whole, split := packWords(base, varies, 1), packWords(base, varies, mostPieces)
	if split.cost() < whole.cost() {
		return split
	}
	return whole
}

// cost estimates the time that a packing takes for each state, in moves.
func (p *packing) cost() int { return len(p.moves) + 4*len(p.used) }

// packWords returns a packing with at most the given number of moves for each word.
func packWords(base, varies []uint64, pieces int) *packing {
	p := &packing{
		base: base, varies: make([]uint64, len(base)), used: make([]uint64, 1), plan: plans.Add(1),
	}
	words := make([]int, len(base))
	for i := range words {
		words[i] = i
	}
	// Bits that are hard to place come first.
	slices.SortStableFunc(words, func(i, j int) int {
		return cmp.Compare(bits.OnesCount64(varies[j]), bits.OnesCount64(varies[i]))
	})
	for _, i := range words {
		for !p.add(i, varies[i]&^p.varies[i], pieces) {
			p.used = append(p.used, 0)
		}
	}
	return p
}

// add adds varying bits of a word, with at most the given number of moves. It returns false
// if there is no room for some of them.
func (p *packing) add(word int, more uint64, pieces int) bool {
	for ; more != 0; pieces-- {
		best := p.bestMove(word, more)
		if best.mask == 0 || best.mask != more && pieces == 1 {
			return false
		}
		same := func(m move) bool { return m.word == word && m.to == best.to && m.turn == best.turn }
		if i := slices.IndexFunc(p.moves, same); i >= 0 {
			p.moves[i].mask |= best.mask
		} else {
			p.moves = append(p.moves, best)
		}
		p.used[best.to] |= bits.RotateLeft64(best.mask, best.turn)
		p.varies[word] |= best.mask
		more &^= best.mask
	}
	return true
}

// bestMove returns the move that places the most of some bits of a word in unused bits of a packed word.
func (p *packing) bestMove(word int, wanted uint64) (best move) {
	try := func(to, turn int) {
		fit := wanted &^ bits.RotateLeft64(p.used[to], -turn)
		if bits.OnesCount64(fit) > bits.OnesCount64(best.mask) {
			best = move{mask: fit, word: word, to: to, turn: turn}
		}
	}
	for _, m := range p.moves {
		if m.word == word { // preferred, since it takes no additional time
			try(m.to, m.turn)
		}
	}
	for to := max(0, len(p.used)-openWords); to < len(p.used); to++ {
		for turn := range 64 {
			try(to, turn)
		}
	}
	return best
}

const (
	// mostPieces is the maximum number of moves for the bits of a word that are added at once.
	mostPieces = 4
	// openWords is the number of packed words that can get more bits: the last ones. Otherwise
	// it takes seconds to pack states of several kilobytes.
	openWords = 32
)

// extended returns a compatible packing with additional varying bits, or nil if there is no
// room for them.
func (p *packing) extended(varies []uint64) *packing {
	e := *p
	e.varies, e.moves, e.used = slices.Clone(p.varies), slices.Clone(p.moves), slices.Clone(p.used)
	for i, all := range varies {
		if !e.add(i, all&^p.varies[i], mostPieces) {
			return nil
		}
	}
	return &e
}

// addVarying adds to varies the bits in which consecutive states differ from base.
func (p *packing) addVarying(varies, states []uint64) {
	for state := range slices.Chunk(states, len(p.base)) {
		for i, word := range state {
			varies[i] |= word ^ p.base[i]
		}
	}
}

// fits reports whether a state differs from base only in known varying bits.
func (p *packing) fits(state []uint64) bool {
	for i, word := range state {
		if (word^p.base[i])&^p.varies[i] != 0 {
			return false
		}
	}
	return true
}

// pack writes the packed words of consecutive states to out. It reports whether all states
// fit. The packed words of the others are meaningless.
func (p *packing) pack(states, out []uint64) (fit bool) {
	words, stride := len(p.base), len(p.used)
	block := max(1, packedAtOnce/words)
	more := uint64(0)
	for n := len(states) / words; n > 0; n -= block {
		now := min(block, n)
		more |= p.packBlock(states[:now*words], out[:now*stride])
		states, out = states[now*words:], out[now*stride:]
	}
	return more == 0
}

// packedAtOnce is the number of words that fit into the fastest cache.
const packedAtOnce = 1 << 11

// packBlock packs states word by word, so that each loop needs only registers. It returns 0
// if they fit.
func (p *packing) packBlock(states, out []uint64) (more uint64) {
	words, stride := len(p.base), len(p.used)
	n := len(states) / words
	clear(out)
	for i, base := range p.base {
		more |= differ(unsafe.Pointer(&states[i]), n, words*wordBytes, base, ^p.varies[i])
	}
	for i := range p.moves {
		m := &p.moves[i]
		to, from := unsafe.Pointer(&out[m.to]), unsafe.Pointer(&states[m.word])
		moveBits(to, from, n, stride*wordBytes, words*wordBytes, p.base[m.word], m.mask, m.turn)
	}
	return more
}

// differ returns the bits of a mask in which a word of any of n states differs from base.
//
//go:noinline
func differ(from unsafe.Pointer, n, stateBytes int, base, mask uint64) (more uint64) {
	for at := (n - 1) * stateBytes; at >= 0; at -= stateBytes {
		more |= *(*uint64)(unsafe.Add(from, at)) ^ base
	}
	return more & mask
}

// moveBits makes a move for n states.
//
//go:noinline
func moveBits(to, from unsafe.Pointer, n, packedBytes, stateBytes int, base, mask uint64, turn int) {
	next := (n - 1) * packedBytes
	for at := (n - 1) * stateBytes; at >= 0; at -= stateBytes {
		*(*uint64)(unsafe.Add(to, next)) |= bits.RotateLeft64((*(*uint64)(unsafe.Add(from, at))^base)&mask, turn)
		next -= packedBytes
	}
}

// unpack writes a state to state.
func (p *packing) unpack(packed, state []uint64) {
	copy(state, p.base)
	from, to := unsafe.Pointer(&packed[0]), unsafe.Pointer(&state[0])
	for i := range p.moves {
		m := &p.moves[i]
		word := (*uint64)(unsafe.Add(to, m.word*wordBytes))
		*word ^= bits.RotateLeft64(*(*uint64)(unsafe.Add(from, m.to*wordBytes)), -m.turn) & m.mask
	}
}

// translate unpacks the first n states of a chunk with one packing, and packs them into out with another.
func translate(from, to *packing, packed, out []uint64, n int) {
	words := len(from.base)
	states := make([]uint64, max(1, packedAtOnce/words)*words)
	for n > 0 {
		now := min(n, len(states)/words)
		for i := range now {
			from.unpack(packed[i*len(from.used):], states[i*words:][:words])
		}
		to.pack(states[:now*words], out)
		packed, out, n = packed[now*len(from.used):], out[now*len(to.used):], n-now
	}
}
