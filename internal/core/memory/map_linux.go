//go:build !race

package memory

import "golang.org/x/sys/unix"

// preferHuge requests huge pages. It ignores errors.
func preferHuge(b []byte) { _ = unix.Madvise(b, unix.MADV_HUGEPAGE) }

// extend grows w to the given number of words. The system may move its pages to a new address, but
// does not copy them.
func extend(w []uint64, words int) ([]uint64, error) {
	if len(w) == 0 {
		return allocate(words)
	}
	b, err := unix.Mremap(Bytes(w), words*WordBytes, unix.MREMAP_MAYMOVE)
	if len(b) >= hugeBytes {
		preferHuge(b)
	}
	return Words(b), err
}
