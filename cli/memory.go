package cli

import (
	"math"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// memoryShare is the share of the memory that a search uses by default. The rest is for
// the Go heap, which --max-memory does not count, and for other processes.
const memoryShare = 0.8

// DefaultMemory returns the default of --max-memory in bytes: 80 % of the physical memory, or of the
// limit of the container (cgroup) if that is smaller. It returns 0, for no limit, if both are unknown.
func DefaultMemory() int64 {
	return shareOfSmallest(memlimit.FromSystem, memlimit.FromCgroup)
}

// limitHeap makes the garbage collector keep Go's heap within maxMemory if it can, unless that is 0 or tiny. Otherwise
// a spec with a large heap would double it by the builds that follow a search.
func limitHeap(maxMemory int64) {
	if maxMemory > 2*processBytes {
		current := debug.SetMemoryLimit(-1)
		debug.SetMemoryLimit(min(current, maxMemory-processBytes))
	}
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
