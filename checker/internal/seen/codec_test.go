package seen

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// TestCodec packs random states with one codec, and unpacks them with another one for the same
// mask.
func TestCodec(t *testing.T) {
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 0))
		base, varying := make([]uint64, 1+r.IntN(40)), r.Uint64()&r.Uint64()|1
		for i := range base {
			base[i] = r.Uint64()
		}
		states := slices.Repeat(base, 1+r.IntN(300))
		for i := range states {
			states[i] ^= r.Uint64() & (varying << (i % len(base)))
		}
		states[0] = base[0] ^ 1
		narrow, prefix := NewCodec(base, make([]uint64, len(base))), []uint64{7}
		if out, fit := narrow.Pack(prefix, states); fit || !slices.Equal(out, prefix) {
			t.Fatalf("seed %d: an empty mask has packed the states", seed)
		}
		mask := narrow.MaskFor(states)
		packed, fit := NewCodec(base, mask).Pack(prefix, states)
		if !fit || packed[0] != 7 || !slices.Equal(NewCodec(base, mask).Unpack(nil, packed[1:]), states) {
			t.Fatalf("seed %d: the states have changed", seed)
		}
	}
}
