package cli

import (
	"math"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// memoryShare is the share of the memory that a search uses by default. The rest is for
// the Go heap, which --max-memory does not count, and for other processes.
const memoryShare = 0.8

// DefaultMemory returns the default of --max-memory in bytes: 80 % of the physical memory, or of
// the container's (cgroup) limit if that is smaller. It returns 0, for no limit, if both are
// unknown.
func DefaultMemory() int64 {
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
