//go:build (amd64 || arm64) && !race

package seen

// prefetch starts loading the cache lines of the given slots. It does not wait for
// them.
//
//go:noescape
func prefetch(slots *uint64, at []int)
