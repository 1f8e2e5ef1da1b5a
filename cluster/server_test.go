package cluster

import (
	"context"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/testsuite"

	"mc/spec"
)

// TestMain turns the test program into mc-cluster if MC_CLUSTER is set.
func TestMain(m *testing.M) {
	patience = 2 * time.Second
	if os.Getenv("MC_CLUSTER") != "" {
		os.Exit(Main(spec.All))
	}
	m.Run()
}

// command returns a command of mc-cluster, which is the given copy of the test program.
func command(ctx context.Context, program, server, args string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, strings.Fields(args)...)
	cmd.Env = append(os.Environ(), "MC_CLUSTER=1", "TEMPORAL_ADDRESS="+server, "GITHUB_ACTIONS=")
	return cmd
}

// costs matches the parts of the output that differ from run to run, in text with single spaces.
var costs = regexp.MustCompile(`, \d+ s;|;| [\d.]+ s, .*? of memory(, .*? per state of \d+ bytes)?`)

// check runs mc-cluster check, and compares the exit code. It returns the output with single spaces.
func check(t *testing.T, server, args string, code int) string {
	t.Helper()
	cmd := command(t.Context(), os.Args[0], server, "check -q "+args)
	out, _ := cmd.CombinedOutput()
	if got := cmd.ProcessState.ExitCode(); got != code {
		t.Fatalf("check %s: got exit code %d, want %d:\n%s", args, got, code, out)
	}
	return strings.Join(strings.Fields(costs.ReplaceAllString(strings.Join(strings.Fields(string(out)), " "), " ")), " ")
}

func wantIn(t *testing.T, text, want string) {
	t.Helper()
	if !strings.Contains(text, want) {
		t.Errorf("got %s\nwant %q in it", text, want)
	}
}

// nowhere is an address without a server.
const nowhere = "127.0.0.1:1"

func TestWithoutServer(t *testing.T) {
	saved := " --checkpoint " + filepath.Join(t.TempDir(), "saved")
	wantIn(t, check(t, nowhere, "install-snapshot --scenario slow-disk"+saved, 12), "NeverStuckInstalled is violated")
	wantIn(t, check(t, nowhere, "handshake --fix on --set faults=2", 0), "network faults 2")
	wantIn(t, check(t, nowhere, "two-phase --max-memory 1KiB"+saved+"2", 20), "no Temporal server answers at "+nowhere)
	wantIn(t, check(t, nowhere, "two-phase --partitions 0", 2), "--partitions=0: want 1 to 2000")
	for args, want := range map[string]string{"worker": "no Temporal server answers", "--help": "For large state spaces:"} {
		out, _ := command(t.Context(), os.Args[0], nowhere, args).CombinedOutput()
		wantIn(t, string(out), want)
	}
}

// TestDyingWorkers searches with a real server: first with a worker that is another program, and then while it
// kills and restarts the workers.
func TestDyingWorkers(t *testing.T) {
	program, err := exec.LookPath("temporal")
	if err != nil {
		t.Skip("needs the program temporal, which .ci/run installs if it can: ", err)
	}
	dev, err := testsuite.StartDevServer(t.Context(), testsuite.DevServerOptions{
		ExistingPath: program, LogLevel: "never", ClientOptions: &client.Options{Logger: quiet{}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer dev.Stop()
	server, dir := dev.FrontendHostPort(), t.TempDir()
	inFiles := func(name string) string {
		return " --max-memory 1KiB --partitions 3 --checkpoint " + filepath.Join(dir, name)
	}

	stop := startWorkers(t, otherBuild(t), server, 1, 0)
	wantIn(t, check(t, server, "two-phase"+inFiles("holds"), 20), "another build of the program")
	stop()

	defer startWorkers(t, os.Args[0], server, 2, 2)()
	for _, c := range []struct {
		name, args string
		code       int
	}{{"holds", "two-phase", 0}, {"violated", "handshake --set attempts=1", 12}} {
		got, want := check(t, server, c.args+inFiles(c.name), c.code), check(t, nowhere, c.args, c.code)
		// With so little memory, there is no search that compares the fixes.
		want = strings.Replace(want, " ✓ the fix three-way repairs NoGhostConnection", "", 1)
		if got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.args, got, want)
		}
	}
}

// otherBuild returns a copy of the test program with one more byte.
func otherBuild(t *testing.T) string {
	program, err := os.ReadFile(os.Args[0])
	other := filepath.Join(t.TempDir(), "other")
	if err == nil {
		err = os.WriteFile(other, append(program, 0), 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	return other
}

// startWorkers starts n workers. Each is killed and restarted the given number of times, after about a second.
func startWorkers(t *testing.T, program, server string, n, kills int) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var workers sync.WaitGroup
	for range n {
		workers.Go(func() {
			for range kills {
				life, kill := context.WithTimeout(ctx, time.Second/2+rand.N(time.Second))
				_ = command(life, program, server, "worker --max-memory 64MiB").Run()
				kill()
			}
			_ = command(ctx, program, server, "worker --max-memory 64MiB").Run()
		})
	}
	return func() {
		cancel()
		workers.Wait()
	}
}
