// Package memorylimit chooses the default memory limit of a search, for mc check and go test alike.
package memorylimit

import (
	"math"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// memoryShare is the share of the memory that a search uses by default. The rest is for
// the Go heap, which the limit does not count, and for other processes.
const memoryShare = 0.8

// Default returns the limit in bytes: a share of the physical memory, or of the container's (cgroup)
// limit if that is smaller. It returns 0, for no limit, if both are unknown.
func Default() int64 {
	return shareOfSmallest(memlimit.FromSystem, memlimit.FromCgroup)
}

// shareOfSmallest returns memoryShare of the smallest limit in bytes, or 0 if there is none.
// It ignores a provider that fails, as FromCgroup does on systems other than Linux.
func shareOfSmallest(providers ...memlimit.Provider) int64 {
	var smallest uint64
	for _, provider := range providers {
		limit, err := provider()
		if err == nil && limit > 0 && (smallest == 0 || limit < smallest) {
			smallest = limit
		}
	}
	share := uint64(float64(smallest) * memoryShare)
	return int64(min(share, math.MaxInt64))
}
