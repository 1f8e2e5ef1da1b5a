//go:build !linux || race

package memory

// extend copies w to a new allocation of the given number of words, and releases w.
func extend(w []uint64, words int) ([]uint64, error) {
	longer, err := allocate(words)
	if err == nil {
		copy(longer, w)
		Release(w)
	}
	return longer, err
}
