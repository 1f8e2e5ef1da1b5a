package testenv

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// Kilobytes returns the named memory size of this process, such as VmRSS, from /proc/self/status.
// It skips the test if that file cannot be read.
func Kilobytes(t *testing.T, name string) (n int64) {
	t.Helper()
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Skip(err)
	}
	for line := range strings.Lines(string(status)) {
		if rest, ok := strings.CutPrefix(line, name+":"); ok {
			if _, err := fmt.Sscan(rest, &n); err != nil {
				t.Fatal(err)
			}
		}
	}
	return n
}
