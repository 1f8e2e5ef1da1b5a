//go:build linux

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mc/cli"
	"mc/internal/test/testenv"
	"mc/model/result"
)

// statusFile is where a command leaves a copy of /proc/self/status, in its working directory.
const statusFile = "status"

// TestMain turns the test program into the command if MC_CLIFFS is set.
func TestMain(m *testing.M) {
	if os.Getenv("MC_CLIFFS") != "" {
		code := cli.Main(specs)
		status, err := os.ReadFile("/proc/self/status")
		if err == nil {
			err = os.WriteFile(statusFile, status, 0o666)
		}
		if err != nil {
			log.Fatal(err)
		}
		os.Exit(code)
	}
	testenv.Isolate()
	m.Run()
}

// usage is what a command has used, in seconds and bytes.
type usage struct{ cpu, wall, memory, disk float64 }

const mib = 1 << 20

func cpu(u usage) float64    { return u.cpu }
func wall(u usage) float64   { return u.wall }
func memory(u usage) float64 { return u.memory }
func disk(u usage) float64   { return u.disk }

// command is a command line of check, with the exit code and the number of distinct states that it
// must have.
type command struct {
	args      string
	code      int
	states    uint64
	interrupt bool // send SIGINT after a second
}

// onDisk returns the same search with too little memory for its states.
func (c command) onDisk() command {
	c.args += " --checkpoint states --max-memory 16MiB"
	return c
}

var (
	jobsSearch = command{args: "jobs", states: 2_097_152}
	wideSearch = command{args: "wide", states: 1_000_000}
	deepSearch = command{args: "deep", states: 2_401_600}
	wholeBatch = command{args: "batch", states: 823_543}
	sixClients = command{args: "clients", states: 531_441}
	oneClient  = command{args: "clients --property Served-0", states: 531_441}
)

// cliffs compare a command with another one, or with a limit. Most have once been far beyond their
// targets.
var cliffs = []struct {
	name    string
	target  float64
	measure func(usage) float64
	command command
	base    command // to compare with; by its memory, if the measure is the disk
	limit   float64 // if there is no base
}{
	{"liveness-memory", 1.15, memory,
		command{args: "dials --max-memory 160MiB", states: 1_953_126}, command{}, 160 * mib},
	{"timeout", 1.5, wall, command{args: "miner --timeout 1s", code: 12, states: 1401}, command{}, 1},
	{"interrupt", 1.5, wall, command{args: "miner", code: 12, states: 1401, interrupt: true}, command{}, 1},
	{
		"long-trace", 14, cpu, command{args: "counter", code: 12, states: 24_001},
		command{args: "counter --set limit=3000", code: 12, states: 3001}, 0,
	},
	{"symmetry", 0.2, cpu, command{args: "voters --symmetry", states: 1287},
		command{args: "voters", states: 1_679_616}, 0},
	{"rebuild", 1.6, cpu, command{args: "jobs --property NeverAllDone", code: 12, states: 2_097_152}, jobsSearch, 0},
	{"fair-bag", 1.5, cpu, command{args: "mail", states: 390_625},
		command{args: "mail --set array=true", states: 390_625}, 0},
	{"six-properties", 9, cpu, sixClients, oneClient, 0},
	{"six-memory", 1.4, memory, sixClients, oneClient, 0},
	{
		"family", 1.4, memory, command{args: "clients --set stages=4 --property Served", states: 4096},
		command{args: "clients --set stages=4", states: 4096}, 0,
	},
	{
		"advice", 1.5, cpu, command{args: "batch --property Cancels --set switches=4", code: 13, states: 823_547},
		command{args: "batch --property Cancels", code: 13, states: 823_543}, 0,
	},
	{"nothing-pruned", 1.1, cpu, command{args: "batch --set constraint=true", states: 823_543}, wholeBatch, 0},
	{"pruned-early", 1.15, cpu,
		command{args: "batch --set constraint=true,cancel=true", code: 20, states: 823_543}, wholeBatch, 0},
	{"files-small", 3, cpu, jobsSearch.onDisk(), jobsSearch, 0},
	{"files-wide", 3, cpu, wideSearch.onDisk(), wideSearch, 0},
	{"files-bytes", 3, disk, wideSearch.onDisk(), wideSearch, 0},
	{"files-deep", 6, cpu, deepSearch.onDisk(), deepSearch, 0},
	{
		"files-memory", 1.15, memory,
		command{args: "deep --set ticks=3000 --checkpoint states --max-memory 64MiB", states: 4_801_600},
		command{}, 64 * mib,
	},
}

// BenchmarkCliffs reports the ratio of each case, and its target. Both sides of a ratio run
// alternately.
func BenchmarkCliffs(b *testing.B) {
	for _, c := range cliffs {
		b.Run(c.name, func(b *testing.B) {
			var used, base float64
			for b.Loop() {
				used += c.measure(c.command.run(b))
				if c.limit > 0 {
					base += c.limit
					continue
				}
				u := c.base.run(b)
				u.disk = u.memory
				base += c.measure(u)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(used/base, "ratio")
			b.ReportMetric(c.target, "target")
		})
	}
}

// run runs the command on one core, in a directory of its own, and verifies its result.
func (c command) run(b *testing.B) usage {
	program, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	var out, stderr bytes.Buffer
	cmd := exec.Command(program, strings.Fields("check -q -o json=- --workers 1 "+c.args)...)
	cmd.Dir, cmd.Env = b.TempDir(), append(os.Environ(), "MC_CLIFFS=1", "GOMAXPROCS=1")
	cmd.Stdout, cmd.Stderr = &out, &stderr
	defer os.RemoveAll(cmd.Dir)
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	if c.interrupt {
		timer := time.AfterFunc(time.Second, func() { _ = cmd.Process.Signal(os.Interrupt) })
		defer timer.Stop()
	}
	u := wait(cmd)
	var d struct{ Searches []result.Counts }
	if err := json.Unmarshal(out.Bytes(), &d); err != nil || len(d.Searches) == 0 {
		b.Fatalf("%s: got no search: %v\n%s", c.args, err, &stderr)
	}
	if code, states := cmd.ProcessState.ExitCode(), d.Searches[0].Distinct; code != c.code || states != c.states {
		b.Fatalf("%s: got exit code %d and %d states, want %d and %d\n%s",
			c.args, code, states, c.code, c.states, &stderr)
	}
	u.memory = peakMemory(b, cmd.Dir)
	return u
}

// peakMemory returns the peak resident bytes of the command that has run in dir. It does not use
// Rusage.Maxrss, which Linux starts at the parent's peak: after the case long-trace, the benchmark
// would measure itself.
func peakMemory(b *testing.B, dir string) float64 {
	status, err := os.ReadFile(filepath.Join(dir, statusFile))
	if err != nil {
		b.Fatal(err)
	}
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	var kib float64
	if _, err := fmt.Sscan(peak, &kib); err != nil {
		b.Fatalf("got no VmHWM in %q", status)
	}
	return kib * 1024
}

// wait waits for a command that has just started, and returns the time and the disk space that it
// has used.
func wait(cmd *exec.Cmd) (u usage) {
	started, done := time.Now(), make(chan error)
	go func() { done <- cmd.Wait() }()
	tick := time.Tick(100 * time.Millisecond)
	for {
		select {
		case <-tick:
			u.disk = max(u.disk, bytesIn(cmd.Dir))
		case <-done:
			state := cmd.ProcessState
			u.wall = time.Since(started).Seconds()
			u.cpu = (state.UserTime() + state.SystemTime()).Seconds()
			u.disk = max(u.disk, bytesIn(cmd.Dir))
			return u
		}
	}
}

// bytesIn returns the size of the files in a directory, apart from those that vanish meanwhile.
func bytesIn(dir string) (n float64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			n += float64(info.Size())
		}
		return nil
	})
	return n
}
