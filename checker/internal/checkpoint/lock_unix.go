//go:build unix

package checkpoint

import (
	"fmt"
	"os"
	"syscall"
)

// lock locks a file until it is closed or the process ends.
func lock(f *os.File) error {
	if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		return fmt.Errorf("%s is in use by another search", f.Name())
	}
	return nil
}
