package memory

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// addressRoom returns how many more bytes the process may map under its resource limits.
func addressRoom() int64 {
	var all, data unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_AS, &all) != nil {
		return unlimited
	}
	if unix.Getrlimit(unix.RLIMIT_DATA, &data) != nil {
		return unlimited
	}
	if min(all.Cur, data.Cur) >= unlimited {
		return unlimited
	}
	var allPages, dataPages, other int64
	// The first field of statm is the size of all mappings in pages, and the sixth is the size of
	// data plus stack.
	text, _ := os.ReadFile("/proc/self/statm") // without it, nothing counts as used
	_, _ = fmt.Sscan(string(text), &allPages, &other, &other, &other, &other, &dataPages)
	room := func(limit uint64, pages int64) int64 {
		return int64(min(limit, unlimited)) - pages*int64(os.Getpagesize())
	}
	return min(room(all.Cur, allPages), room(data.Cur, dataPages))
}
