//go:build unix

package child

import (
	"os/exec"
	"syscall"
)

func start(cmd *exec.Cmd) (kill func(), err error) {
	// The leader of the group is a shell that kills the group at the end of its input. Only this
	// process has the other end of the pipe, and the kernel closes that however the process ends.
	leader := exec.Command("/bin/sh", "-c", "read line; kill -9 0")
	leader.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	pipe, err := leader.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := leader.Start(); err != nil {
		return nil, err
	}
	kill = func() {
		// A negative process ID stands for the whole group.
		_ = syscall.Kill(-leader.Process.Pid, syscall.SIGKILL)
		_ = pipe.Close()
		_ = leader.Wait()
	}
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = new(syscall.SysProcAttr)
	}
	cmd.SysProcAttr.Setpgid = true
	cmd.SysProcAttr.Pgid = leader.Process.Pid
	if err := cmd.Start(); err != nil {
		kill()
		return nil, err
	}
	return kill, nil
}
