package seen

import (
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"

	"mc/internal/test/testenv"
)

// TestPacking packs random states with more and more varying bits. Unpacking must return the
// same states, also after an extension.
func TestPacking(t *testing.T) {
	seeds := testenv.Size[uint64](60, 2000)
	extended, planned := 0, 0
	for seed := range seeds {
		r := rand.New(rand.NewPCG(seed, 0))
		words := 1 + r.IntN(9)
		base, varies := make([]uint64, words), make([]uint64, words)
		for i := range base {
			base[i] = r.Uint64()
		}
		p := newPacking(base, varies)
		var states, packed []uint64 // all states, packed with the current plan
		for range 1 + r.IntN(12) {
			for range 1 + r.IntN(8) {
				varies[r.IntN(words)] |= 1 << r.IntN(64) * (1 + r.Uint64N(4))
			}
			if e := p.extended(varies); e != nil {
				p = e
				extended++
			} else {
				p = newPacking(base, varies)
				planned++
				packed = make([]uint64, len(states)/words*len(p.used))
				if !p.pack(states, packed) {
					t.Fatalf("seed %d: known states do not fit", seed)
				}
			}
			more := make([]uint64, 300*words)
			for i := range more {
				more[i] = base[i%words] ^ varies[i%words]&r.Uint64()
			}
			out := make([]uint64, 300*len(p.used))
			if !p.pack(more, out) {
				t.Fatalf("seed %d: states do not fit", seed)
			}
			states, packed = append(states, more...), append(packed, out...)
			got := make([]uint64, words)
			for i := range len(states) / words {
				p.unpack(packed[i*len(p.used):], got)
				if want := states[i*words:][:words]; !slices.Equal(got, want) {
					t.Fatalf("seed %d: state %d: got %x, want %x", seed, i, got, want)
				}
			}
			used, vary := 0, 0
			for _, u := range p.used {
				used += bits.OnesCount64(u)
			}
			for _, v := range varies {
				vary += bits.OnesCount64(v)
			}
			if used != vary || len(p.used) > 2+vary/32 {
				t.Errorf("seed %d: %d varying bits take %d bits of %d words", seed, vary, used, len(p.used))
			}
			other := slices.Clone(states[:words])
			i := r.IntN(words)
			other[i] ^= 1 << r.IntN(64)
			if got, want := p.pack(other, out), (other[i]^base[i])&^varies[i] == 0; got != want ||
				p.fits(other) != want {
				t.Fatalf("seed %d: got fit %v, %v, want %v", seed, got, p.fits(other), want)
			}
		}
	}
	if extended == 0 || planned == 0 {
		t.Errorf("%d packings were extended, %d made again; want both", extended, planned)
	}
}
