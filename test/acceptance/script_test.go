package acceptance

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

func TestScripts(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		UpdateScripts:       *update,
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits,
			"interrupt": interrupt},
		Setup: func(env *testscript.Env) error {
			env.Setenv("CLOCK", "simulated")
			return nil
		},
	})
}

// exits runs mc and checks its exit code:
//
//	exits 12 check bug
func exits(ts *testscript.TestScript, _ bool, args []string) {
	wantCode(ts, args[0], ts.Exec("mc", args[1:]...))
}

func wantCode(ts *testscript.TestScript, want string, err error) {
	got := 0
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		got = exit.ExitCode()
	} else {
		ts.Check(err)
	}
	if strconv.Itoa(got) != want {
		ts.Fatalf("exit code %d, want %s", got, want)
	}
}

// interrupt runs mc, sends signals when the search of the spec endless has started, and checks the
// exit code:
//
//	interrupt 130 SIGINT check endless
//
// A comma separates signals that are sent one after the other, a + signals that are sent at once.
func interrupt(ts *testscript.TestScript, _ bool, args []string) {
	if signal.Ignored(syscall.SIGHUP) { // the command would ignore it too, as under nohup
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	cmd := exec.Command("mc", append(args[2:], "--step-timeout=0")...)
	cmd.Dir = ts.MkAbs(".")
	cmd.Env = append(os.Environ(), "STUCK="+ts.Getenv("STUCK"), "SAY_STARTED=started\n")
	cmd.Stdout = ts.Stdout()
	stderr, err := cmd.StderrPipe()
	ts.Check(err)
	ts.Check(cmd.Start())
	defer time.AfterFunc(5*time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
	r := bufio.NewReader(stderr)
	for line := ""; line != "started\n"; {
		line, err = r.ReadString('\n')
		ts.Check(err)
	}
	signals := map[string]os.Signal{"SIGINT": syscall.SIGINT, "SIGTERM": syscall.SIGTERM, "SIGHUP": syscall.SIGHUP}
	for i, group := range strings.Split(args[1], ",") {
		time.Sleep(time.Duration(i) * 200 * time.Millisecond) // signals in quick succession count as one
		for j, name := range strings.Split(group, "+") {
			time.Sleep(time.Duration(j) * 2 * time.Millisecond) // the system merges equal pending signals
			ts.Check(cmd.Process.Signal(signals[name]))
		}
	}
	if _, last, ok := strings.Cut(args[1], ","); ok { // a process that was slow has counted both as one
		go func() {
			for cmd.Process.Signal(signals[last]) == nil {
				time.Sleep(200 * time.Millisecond)
			}
		}()
	}
	_, err = io.Copy(ts.Stderr(), r)
	ts.Check(err)
	wantCode(ts, args[0], cmd.Wait())
}
