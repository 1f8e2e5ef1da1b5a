package disk

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"mc/internal/test/testenv"
)

// TestIndex adds runs and compares lookups with a map. Some fingerprints are so close or so
// frequent that their entries overflow many pages, also beyond the last one.
func TestIndex(t *testing.T) {
	for seed := range testenv.Size[uint64](12, 40) {
		r := rand.New(rand.NewPCG(seed, 0))
		fingerprint := []func() uint32{
			r.Uint32,
			func() uint32 { return r.Uint32N(3) },
			func() uint32 { return math.MaxUint32 - r.Uint32N(50) },
			func() uint32 { return r.Uint32N(8) << 29 },
		}[seed%4]
		w, p := &worker{s: &Search{dir: t.TempDir()}}, &partition{}
		want := map[uint32][]uint32{} // blocks by fingerprint
		var block uint32
		for range 1 + r.IntN(12) {
			var entries []uint64
			for range []int{pageEntries, 1 + r.IntN(600)}[r.IntN(2)] {
				f := fingerprint()
				entries = append(entries, newEntry(f, int64(block)*blockAlignment))
				want[f] = append(want[f], block)
				block++
			}
			if err := w.addRun(t.Context(), p, entries, int64(block)*blockAlignment); err != nil {
				t.Fatal(err)
			}
		}
		for _, f := range append(slices.Collect(maps.Keys(want)), 0, 1<<31+1, math.MaxUint32) {
			var got []uint32
			for _, run := range p.runs {
				blocks, err := w.findBlocks(run, slices.Values([]uint32{f}), 1)
				if err != nil {
					t.Fatal(err)
				}
				got = append(got, blocks...)
			}
			if !slices.Equal(got, want[f]) {
				t.Fatalf("seed %d, fingerprint %x: got the blocks %v, want %v", seed, f, got, want[f])
			}
		}
		p.close()
	}
}
