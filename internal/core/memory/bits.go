package memory

import (
	"sync/atomic"
)

// Bits is a set of numbers, stored outside the Go heap. It is safe for concurrent use.
type Bits []uint64

// NewBits returns an empty set for numbers below n.
func NewBits(n int) Bits { return Allocate((n + 63) / 64) }

// Has reports whether n is in the set.
func (b Bits) Has(n uint64) bool { return atomic.LoadUint64(&b[n/64])>>(n%64)&1 != 0 }

// Close releases the memory of the set.
func (b Bits) Close() { Release(b) }

// Add adds n. It writes only if n is missing, so that cores can share the cache line.
func (b Bits) Add(n uint64) {
	if !b.Has(n) {
		atomic.OrUint64(&b[n/64], 1<<(n%64))
	}
}
