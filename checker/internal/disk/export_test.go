package disk

// MakeSmall makes searches use two partitions, tiny blocks and an index from the first states on, and not wait for
// the disk. It returns a function that restores the defaults of blocks and of the index.
func MakeSmall() (restore func()) {
	minPartitions, syncFile = 2, func(string) error { return nil }
	block, unindexed := blockStateWords, unindexedWords
	blockStateWords, unindexedWords = 4, 3*blockAlignment
	return func() { blockStateWords, unindexedWords = block, unindexed }
}
