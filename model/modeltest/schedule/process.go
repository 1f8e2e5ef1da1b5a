package schedule

import (
	"encoding/json"
	"fmt"
	rand1 "math/rand"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// Variable is the environment variable with the Options of Test, as JSON.
const Variable = "MC_RACE"

// resultVariable names the file for the Result of a search in a process of its own.
const resultVariable = "MC_RACE_RESULT"

var options, resultFile = taken(Variable), taken(resultVariable)

// taken removes an environment variable, so that processes started by a test do not see it.
func taken(name string) string {
	value := os.Getenv(name)
	os.Unsetenv(name)
	return value
}

// Test takes the place of a test function. It runs the test under many schedules, in another process, which may
// end in any way. A fault is reported only if it happens again in a new process: package variables keep their
// values from one schedule to the next.
func Test(t *testing.T, f func(*testing.T)) {
	t.Helper()
	var o Options
	if err := json.Unmarshal([]byte(options), &o); err != nil {
		f(t)
		return
	}
	if file := resultFile; file != "" {
		leave = func(r Result) { save(file, r); os.Exit(0) }
		r := Search(t, o, f)
		if o.Repeat == "" {
			leave(r)
		}
		save(file, r) // package testing prints what the test has logged
		return
	}
	r, output := search(t, o)
	if r.Fault != "" && o.Repeat == "" {
		o.Repeat = r.Schedule
		again, text := search(t, o)
		if output = text; kindOf(again.Fault) != kindOf(r.Fault) {
			r = Result{Outside: fmt.Sprintf("in one schedule: %s\nThis did not happen again in a new process, so it depends on package variables or on chance.", r.Fault)}
		} else if r.Always && !strings.HasPrefix(r.Fault, "waits") {
			r = Result{Outside: fmt.Sprintf("%s under every schedule. If it passes now, it may need a clock that never stands still.", kindOf(r.Fault))}
		} else if o.Ticks = true; r.Fault == failed && !Bubbled {
			if slow, _ := search(t, o); slow.Fault == "" {
				r = Result{Outside: "the test fails only if two timers strike at exactly the same time"}
			}
		}
	}
	if r.Outside != "" {
		t.Logf("outside control: %s\nThe test runs once, as always.", r.Outside)
		f(t)
		return
	}
	if r.Fault == "" {
		t.Log(r.Summary())
		return
	}
	t.Errorf("%s\n\n%s%s\nTo repeat only this:\n  race -repeat %s%s %s -run '^%s$'", r.Fault, r.Steps, logOf(output), r.Schedule, o.flags(), o.Package, t.Name())
}

// logOf returns what a test has written, without what package testing adds.
func logOf(output string) string {
	var lines []string
	for _, line := range strings.Split(output, "\n") {
		if text := strings.TrimSpace(line); text != "" && text != "PASS" && text != "FAIL" && !strings.HasPrefix(text, "---") {
			lines = append(lines, line+"\n")
		}
	}
	return strings.Join(lines, "")
}

// flags returns the flags that a schedule depends on.
func (o *Options) flags() (flags string) {
	if o.Early {
		flags += " -early"
	}
	if o.Leaks {
		flags += " -leaks"
	}
	return flags
}

// Summary describes a search without a fault.
func (r *Result) Summary() string {
	text := fmt.Sprintf("no fault in %d schedules", r.Runs)
	switch {
	case r.Complete:
		text = fmt.Sprintf("%s (%d differ)", Complete, r.Differ)
	case r.Chance != "":
		text += "; chance decides, too: " + r.Chance
	case r.Cut != "":
		text += "; some have no end: " + r.Cut
	}
	return text
}

// search runs the test in another process.
func search(t *testing.T, o Options) (r Result, output string) {
	file := filepath.Join(t.TempDir(), "result")
	value, err := json.Marshal(o)
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command(os.Args[0], "-test.run="+Pattern(t), "-test.count=1")
	c.Env = append(os.Environ(), Variable+"="+string(value), resultVariable+"="+file)
	out, err := c.CombinedOutput()
	data, _ := os.ReadFile(file)
	if json.Unmarshal(data, &r) != nil {
		r.Outside = fmt.Sprintf("the process ended (%v):\n%s", err, out)
	}
	return r, string(out)
}

// Pattern returns the value of -run that selects only t.
func Pattern(t testing.TB) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
}

func save(file string, r Result) {
	data, err := json.Marshal(r)
	if err == nil {
		err = os.WriteFile(file, data, 0o600)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// leave ends the process with a result.
var leave = func(r Result) {
	fmt.Printf("--- FAIL: outside control: %s\n", r.Outside)
	os.Exit(1)
}

// Outside ends a search of something that the search cannot control.
func Outside(why string) { leave(Result{Outside: why}) }

// Beyond returns f, which starts goroutines of its own or waits for other processes.
func Beyond[F any](at string, f F) F {
	if current() != nil {
		Outside(at)
	}
	return f
}

// Aside returns f, which leaves the process. The search goes on, but is never complete.
func Aside[F any](at string, f F) F {
	if current() != nil {
		hide()
		random.Store(&at)
		show()
	}
	return f
}

// Shared returns f, which uses something that the standard library shares between goroutines, such as a file.
func Shared[F any](at string, f F) F {
	At(at, &library)
	return f
}

var library byte

// Random is rand.New of math/rand/v2 for a point with random numbers. A schedule always has the same ones.
func Random(at string) *rand.Rand {
	g := current()
	if g == nil {
		return rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64()))
	}
	hide()
	defer show()
	random.Store(&at)
	r := running.Load()
	return rand.New(rand.NewPCG(r.seed, uint64(r.seq.Add(1))))
}

// Random1 is the same for math/rand.
func Random1(at string) *rand1.Rand { return rand1.New(source{Random(at)}) }

type source struct{ *rand.Rand }

func (s source) Int63() int64 { return s.Int64() }
func (source) Seed(int64)     {}

var random atomic.Pointer[string] // the last point where chance decides

var progress atomic.Int64 // steps of all runs

// patience is the time without a step after which watch looks for the reason.
const patience = 10 * time.Second

// watch ends a search if a goroutine neither stops nor waits for something that testing/synctest knows.
func watch() (stop func()) {
	ended := make(chan bool)
	go func() {
		for last := int64(-1); ; last = progress.Load() {
			select {
			case <-ended:
				return
			case <-time.After(patience):
				if progress.Load() == last {
					Outside("a goroutine runs forever, or waits for something other than a channel or a lock of the test:\n" + strings.Join(Busy("synctest bubble"), "\n\n"))
				}
			}
		}
	}()
	return func() { close(ended) }
}

// Busy returns the stacks of the goroutines that stop the clock of a bubble. Its name is as in stacks:
// "synctest bubble 1", or without the number for all bubbles.
func Busy(bubble string) (stacks []string) {
	buf, name := make([]byte, 1<<20), regexp.MustCompile(bubble+`\b`)
	for _, stack := range strings.Split(string(buf[:runtime.Stack(buf, true)]), "\n\n") {
		if head, _, _ := strings.Cut(stack, "\n"); name.MatchString(head) && !strings.Contains(head, "durable") {
			stacks = append(stacks, head+"\n"+Frames(stack))
		}
	}
	return stacks
}
