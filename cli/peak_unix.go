//go:build unix

package cli

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"syscall"
)

// peakMemory returns the largest resident set of this process so far in bytes, or 0 if that is unknown.
func peakMemory() int64 {
	// On Linux, getrusage would include the peak of the process that has started this one.
	status, _ := os.ReadFile("/proc/self/status")
	var kib int64
	if _, rest, found := strings.Cut(string(status), "VmHWM:"); found {
		_, _ = fmt.Sscan(rest, &kib)
		return kib << 10
	}
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil {
		return 0
	}
	if runtime.GOOS == "darwin" { // it counts bytes, and all others KiB
		return int64(usage.Maxrss)
	}
	return int64(usage.Maxrss) << 10
}
