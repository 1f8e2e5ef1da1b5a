//go:build linux

package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestMain turns the test program into the command if MC_CLIFFS is set.
func TestMain(m *testing.M) {
	if os.Getenv("MC_CLIFFS") != "" {
		main()
	}
	m.Run()
}

// usage is what a command has used, in seconds and bytes.
type usage struct{ cpu, wall, memory, disk float64 }

const (
	mib     = 1 << 20
	inFiles = " --checkpoint states --max-memory 16MiB"
)

func cpu(u usage) float64    { return u.cpu }
func wall(u usage) float64   { return u.wall }
func memory(u usage) float64 { return u.memory }
func disk(u usage) float64   { return u.disk }

// cliffs compare a command with another one, or with a limit. Each has once been far beyond its target.
var cliffs = []struct {
	name   string
	target float64
	what   func(usage) float64
	args   string
	code   int
	base   string  // the command to compare with, by its memory if what is the disk
	limit  float64 // if there is no base
}{
	{name: "liveness-memory", target: 1.15, what: memory, args: "dials --max-memory 160MiB", limit: 160 * mib},
	{name: "timeout", target: 1.5, what: wall, args: "miner --timeout 1s", code: 12, limit: 1},
	{name: "interrupt", target: 1.5, what: wall, args: "miner SIGINT", code: 12, limit: 1},
	{name: "long-trace", target: 14, what: cpu, args: "counter", code: 12, base: "counter --set limit=3000"},
	{name: "symmetry", target: 0.2, what: cpu, args: "voters --symmetry", base: "voters"},
	{name: "rebuild", target: 1.6, what: cpu, args: "jobs --property NeverAllDone", code: 12, base: "jobs"},
	{name: "fair-bag", target: 1.5, what: cpu, args: "mail", base: "mail --set array=true"},
	{name: "six-properties", target: 9, what: cpu, args: "clients", base: "clients --property Served-0"},
	{name: "six-memory", target: 1.4, what: memory, args: "clients --property Served", base: "clients --property Served-0"},
	{name: "files-small", target: 3, what: cpu, args: "jobs" + inFiles, base: "jobs"},
	{name: "files-wide", target: 3, what: cpu, args: "wide" + inFiles, base: "wide"},
	{name: "files-bytes", target: 3, what: disk, args: "wide" + inFiles, base: "wide"},
	{name: "files-deep", target: 6, what: cpu, args: "deep" + inFiles, base: "deep"},
}

// BenchmarkCliffs reports the ratio of each case, and its target. Both sides of a ratio run alternately.
func BenchmarkCliffs(b *testing.B) {
	for _, c := range cliffs {
		b.Run(c.name, func(b *testing.B) {
			var used, base float64
			for b.Loop() {
				u, code := check(b, c.args)
				if code != c.code {
					b.Fatalf("%s: got exit code %d, want %d", c.args, code, c.code)
				}
				used, base = used+c.what(u), base+c.limit
				if c.base != "" {
					u, _ = check(b, c.base)
					u.disk = u.memory
					base += c.what(u)
				}
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(used/base, "ratio")
			b.ReportMetric(c.target, "target")
		})
	}
}

// check runs the command check on one core. If args end with SIGINT, it sends that signal after a second.
func check(b *testing.B, args string) (u usage, code int) {
	args, interrupt := strings.CutSuffix(args, " SIGINT")
	program, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	cmd := exec.Command(program, strings.Fields("check -q --workers 1 "+args)...)
	cmd.Dir, cmd.Env = b.TempDir(), append(os.Environ(), "MC_CLIFFS=1", "GOMAXPROCS=1")
	defer os.RemoveAll(cmd.Dir)
	started, done := time.Now(), make(chan error)
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	if interrupt {
		defer time.AfterFunc(time.Second, func() { _ = cmd.Process.Signal(os.Interrupt) }).Stop()
	}
	go func() { done <- cmd.Wait() }()
	for tick := time.Tick(100 * time.Millisecond); ; {
		select {
		case <-tick:
			u.disk = max(u.disk, bytesIn(cmd.Dir))
		case <-done:
			state := cmd.ProcessState
			u.cpu, u.wall = (state.UserTime() + state.SystemTime()).Seconds(), time.Since(started).Seconds()
			u.memory, u.disk = float64(state.SysUsage().(*syscall.Rusage).Maxrss<<10), max(u.disk, bytesIn(cmd.Dir))
			return u, state.ExitCode()
		}
	}
}

// bytesIn returns the size of the files in a folder, apart from those that vanish meanwhile.
func bytesIn(dir string) (n float64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			n += float64(info.Size())
		}
		return nil
	})
	return n
}
