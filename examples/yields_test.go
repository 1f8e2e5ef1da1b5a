package examples

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

var full = flag.Bool("full", false, "run each bug 10 times and each correct program 50 times, and test -race")

// goIn runs the go command in a directory.
func goIn(dir string, args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func mustGo(t *testing.T, dir string, args ...string) string {
	t.Helper()
	out, err := goIn(dir, args...)
	if err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}

// toolexec builds the command yields as the module in dir sees it, and returns the flag that uses it.
// The tests add -trimpath, so that all of them and those of the docs share one build of the standard library.
func toolexec(t *testing.T, dir string) string {
	t.Helper()
	tool := filepath.Join(t.TempDir(), "yields.exe")
	mustGo(t, dir, "build", "-o", tool, "mc/modeltest/yields")
	return "-toolexec=" + tool
}

// concurrentCases are the tests that use modeltest.Concurrent, with what they must find.
var concurrentCases = []struct{ dir, test, finds string }{
	{"concurrent", "TestBugAtomicStatement", "N: the system has 1, the spec has 2"},
	{"concurrent", "TestBugBesideJanitor", "the calls are not linearizable"},
	{"concurrent", "TestBugCondContext", "Wait waits forever"},
	{"concurrent", "TestBugDoubleClose", "Cancel panics: close of closed channel"},
	{"concurrent", "TestBugQueueFour", "Get waits forever"},
	{"concurrent", "TestBugQueueWakeup", "Get waits forever"},
	{"pond", "TestPool", "Submit waits forever"},
	{"puddle", "TestPool", "waits forever"},
	{"semaphore", "TestSemaphore", `Acquire\(client=., n=1\) waits forever`},
	{"ttlcache", "TestCache", `SeesAll\(ok=false\) is impossible`},
	{"concurrent", "TestOKJanitor", ""},
	{"concurrent", "TestOKPipe", ""},
	{"concurrent", "TestOKPool", ""},
	{"concurrent", "TestOKQueue", ""},
	{"concurrent", "TestOKSleepLocked", ""},
	{"concurrent", "TestOKTimer", ""},
}

// TestRates runs the cases with yields. With -full, each bug must be found in 9 of 10 attempts, and no correct
// program may fail in 50. Otherwise a bug has up to three attempts, and a correct program one.
func TestRates(t *testing.T) {
	bin, tool := t.TempDir(), toolexec(t, ".")
	mustGo(t, ".", "test", tool, "-trimpath", "-vet=off", "-c", "-o", bin, "./concurrent", "./pond", "./puddle", "./semaphore", "./ttlcache")
	var all sync.WaitGroup
	slots := make(chan struct{}, 8) // most of the time is spent waiting for blocked calls
	for _, c := range concurrentCases {
		attempt := func() bool {
			slots <- struct{}{}
			defer func() { <-slots }()
			out, err := exec.Command(filepath.Join(bin, c.dir+".test"), "-test.v", "-test.run=^"+c.test+"$").CombinedOutput()
			right := err != nil && regexp.MustCompile(c.finds).Match(out)
			if c.finds == "" {
				right = err == nil && strings.Contains(string(out), "no failure in") && !strings.Contains(string(out), "no yields")
			}
			if !right {
				t.Logf("%s", out)
			}
			return right
		}
		all.Go(func() {
			if !*full {
				attempts, ok := 1, false
				if c.finds != "" {
					attempts = 3
				}
				for ; attempts > 0 && !ok; attempts-- {
					ok = attempt()
				}
				if !ok {
					t.Errorf("%s/%s: want %q", c.dir, c.test, c.finds)
				}
				return
			}
			attempts, want := 10, 9
			if c.finds == "" {
				attempts, want = 50, 50
			}
			var right atomic.Int32
			var these sync.WaitGroup
			for range attempts {
				these.Go(func() {
					if attempt() {
						right.Add(1)
					}
				})
			}
			these.Wait()
			t.Logf("%s/%s: right in %d of %d", c.dir, c.test, right.Load(), attempts)
			if int(right.Load()) < want {
				t.Fail()
			}
		})
	}
	all.Wait()
}

// TestBuildModes finds a bug with yields in a module of a user, in the ways in which modules are built.
func TestBuildModes(t *testing.T) {
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	require := [][]string{{"mod", "edit", "-require=mc@v0.0.0", "-replace=mc=" + root}, {"mod", "tidy"}}
	for _, mode := range []struct {
		name  string
		setup [][]string
		flags []string
	}{
		{"cover", require, []string{"-cover"}},
		{"tags", require, []string{"-tags=special"}},
		{"vendor", append(require[:2:2], []string{"mod", "vendor"}), []string{"-mod=vendor"}},
		{"workspace", [][]string{{"work", "init", ".", root}}, nil},
		{"race", require, []string{"-race", "-cover"}},
	} {
		t.Run(mode.name, func(t *testing.T) {
			if mode.name == "race" && !*full {
				t.Skip("compiles the standard library again; needs -full")
			}
			t.Setenv("GOFLAGS", "")
			t.Setenv("GOWORK", "")
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS("testdata/user")); err != nil {
				t.Fatal(err)
			}
			mustGo(t, dir, "mod", "init", "example.org/user")
			for _, args := range mode.setup {
				mustGo(t, dir, args...)
			}
			test := append([]string{"test", "-v", "-trimpath", "-vet=off", toolexec(t, dir)}, mode.flags...)
			out, _ := goIn(dir, test...)
			want := []string{"--- FAIL: TestLostUpdate", "N: the system has 1, the spec has 2", "--- PASS: TestCorrect"}
			switch mode.name {
			case "cover":
				want = append(want, "coverage: 100.0% of statements")
			case "tags":
				want = append(want, "--- PASS: TestSpecial", "-tags=special -run")
			case "race":
				want = append(want, "--- FAIL: TestDataRace", "DATA RACE", "-race -run")
			}
			for _, text := range want {
				if !strings.Contains(out, text) || strings.Contains(out, "no yields") {
					t.Fatalf("got\n%s\nwant %q, with yields", out, text)
				}
			}
		})
	}
}
