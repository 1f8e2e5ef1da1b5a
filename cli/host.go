package cli

import (
	"io/fs"
	"math"
	"os"
	"path"
	"strconv"
	"strings"

	"github.com/pbnjay/memory"
)

// memoryShare is the share of the memory that a search uses by default. The rest is for
// the Go heap, which --max-memory does not count, and for other processes.
const memoryShare = 0.8

// DefaultMemory returns the default of --max-memory in bytes, or 0 for no limit.
func DefaultMemory() int64 { return shareOf(memoryIn(os.DirFS("/"), memory.TotalMemory())) }

func shareOf(bytes uint64) int64 {
	return int64(min(uint64(float64(bytes)*memoryShare), math.MaxInt64))
}

// memoryIn returns the smallest memory limit of this process in bytes: the physical memory, or that of
// its control group (cgroup) or a parent group. Go's runtime does the same for cores. It reads the
// files below root, which may be missing or malformed, as on systems other than Linux. 0 means unknown.
func memoryIn(root fs.FS, physical uint64) uint64 {
	least := physical
	take := func(file string) {
		if n := number64(root, file); n > 0 && (least == 0 || n < least) {
			least = n
		}
	}
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) {
		parts := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(parts) < 3 {
			continue
		}
		mount, file := "sys/fs/cgroup", "memory.max" // cgroup version 2
		if parts[0] != "0" || parts[1] != "" {
			if !strings.Contains(","+parts[1]+",", ",memory,") {
				continue
			}
			mount, file = "sys/fs/cgroup/memory", "memory.limit_in_bytes"
		}
		// In a container, the path may be that of the host. Missing files set no limit.
		for group := path.Clean("/" + parts[2]); ; group = path.Dir(group) {
			take(path.Join(mount, group, file))
			if group == "/" {
				break
			}
		}
	}
	return least
}

// number64 returns the number in a file, or 0 if there is none (such as "max").
func number64(root fs.FS, file string) uint64 {
	text, _ := fs.ReadFile(root, file)
	n, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		return 0
	}
	return n
}
