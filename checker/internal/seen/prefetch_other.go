//go:build !amd64

package seen

import "unsafe"

// prefetch reads the given slots. The reads are independent, so the processor loads
// many cache lines at once.
func prefetch(slots *uint64, at []int) {
	var sum uint64
	for _, i := range at {
		sum += *(*uint64)(unsafe.Add(unsafe.Pointer(slots), i*wordBytes))
	}
	keep(sum) // otherwise the compiler would remove the reads
}

// keep uses a value, so that the compiler does not remove the reads that computed it.
//
//go:noinline
func keep(uint64) {}
