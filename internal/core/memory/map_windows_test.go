//go:build !race

package memory

import (
	"runtime"
	"testing"
)

func TestOutsideHeap(t *testing.T) {
	const words = 1 << 20
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	w := Allocate(words)
	w[words-1] = 7
	w = Extend(w, 2*words)
	defer Release(w)
	runtime.ReadMemStats(&after)
	if w[words-1] != 7 || w[words] != 0 {
		t.Errorf("got %d and %d, want the old word and a zero", w[words-1], w[words])
	}
	if got := after.TotalAlloc - before.TotalAlloc; got >= words*WordBytes {
		t.Errorf("got %d bytes on the Go heap, want hardly any", got)
	}
}
