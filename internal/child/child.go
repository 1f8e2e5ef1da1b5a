// Package child starts processes that cannot outlive their parent.
package child

import (
	"context"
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

// Run starts cmd like [Start], and waits for it. If ctx ends first, Run kills the process and
// returns the cause.
func Run(ctx context.Context, cmd *exec.Cmd) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	kill, err := Start(cmd)
	if err != nil {
		return err
	}
	defer kill()
	defer context.AfterFunc(ctx, kill)()
	err = cmd.Wait()
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}
