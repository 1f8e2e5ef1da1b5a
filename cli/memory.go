package cli

import "mc/internal/memorylimit"

// DefaultMemory returns the default of --max-memory in bytes: 80 % of the physical memory, or of
// the container's (cgroup) limit if that is smaller. It returns 0, for no limit, if both are
// unknown.
func DefaultMemory() int64 { return memorylimit.Default() }
