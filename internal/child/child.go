// Package child starts processes that cannot outlive a test.
package child

import (
	"os/exec"
	"sync"
)

// Start starts cmd and returns a function that kills it. The function may be called several times.
// The caller must still call cmd.Wait.
//
// On Unix the process gets a process group of its own, which includes the processes that it starts.
// The whole group is killed, also when the calling process ends in any way: by Ctrl-C, by the
// timeout of go test or by SIGKILL. On other systems only the process itself is killed, and only by
// the returned function.
func Start(cmd *exec.Cmd) (kill func(), err error) {
	kill, err = start(cmd)
	if err != nil {
		return nil, err
	}
	return sync.OnceFunc(kill), nil
}
