package disk

import "testing"

// SkipSyncs makes searches use two partitions, and not wait for the disk.
func SkipSyncs() { minPartitions, syncFile = 2, func(string) error { return nil } }

var realBlockStateWords, realUnindexedWords = blockStateWords, unindexedWords

// UseSmallBlocks makes even tiny searches have many blocks and an index.
func UseSmallBlocks() { blockStateWords, unindexedWords = 4, 3*blockAlignment }

// UseRealBlocks undoes UseSmallBlocks for one test.
func UseRealBlocks(t *testing.T) {
	blockStateWords, unindexedWords = realBlockStateWords, realUnindexedWords
	t.Cleanup(UseSmallBlocks)
}
