package seen

import (
	"math/rand/v2"
	"slices"
	"testing"

	"mc/internal/test/testenv"
)

func TestRecentDropsOnlyKnownStates(t *testing.T) {
	for _, stride := range []int{1, 2, 3, 4, recentWords} {
		random := rand.New(rand.NewPCG(uint64(stride), 0))
		known := map[[4]uint64]bool{{}: true}
		var recent recent
		recent.reset(&packing{used: make([]uint64, stride)})
		dropped := 0
		for range 1 + testenv.Size(1500, 4000)/stride {
			var batch []uint64
			for range 64 * stride {
				batch = append(batch, random.Uint64N(8)<<random.IntN(61))
			}
			rest, at := slices.Clone(batch), make([]int32, 64)
			at = at[:recent.drop(rest, at)]
			for i := range 64 {
				state := batch[i*stride:][:stride]
				var key [4]uint64
				copy(key[:], state)
				if len(at) > 0 && int(at[0]) == i {
					if !slices.Equal(state, rest[:stride]) {
						t.Fatalf("stride %d: got %v, want %v", stride, rest[:stride], state)
					}
					rest, at = rest[stride:], at[1:]
				} else if known[key] {
					dropped++
				} else {
					t.Fatalf("stride %d: dropped %v, which is new", stride, state)
				}
				known[key] = true
			}
			if len(at) > 0 {
				t.Fatalf("stride %d: position %d is left, but was not in the batch", stride, at[0])
			}
		}
		if stride == 1 && dropped == 0 {
			t.Error("dropped nothing")
		}
	}
}
