package cli

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"mc/checker"
	"mc/internal/machine"
	"mc/model/result"
	"mc/traces"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // the heap is small, so that collections would take a fifth of the time
	program = "mc"
	os.Exit(m.Run())
}

func TestHelpFitsThePage(t *testing.T) {
	var check func(c *cobra.Command)
	check = func(c *cobra.Command) {
		c.InitDefaultHelpFlag()
		for _, line := range strings.Split(c.Long+"\n"+c.UsageString(), "\n") {
			if n := utf8.RuneCountInString(line); n > columns && c.Name() != "completion" {
				t.Errorf("help of %s: got a line of %d columns, want at most %d: %s", c.Name(), n, columns, line)
			}
		}
		for _, sub := range c.Commands() {
			check(sub)
		}
	}
	check((&app{}).rootCommand())
}

func TestExitOf(t *testing.T) {
	resultOf := func(k machine.Kind, v result.Verdict) result.Result { return result.Result{Kind: k, Verdict: v} }
	invariant := resultOf(machine.Invariant, result.Violated)
	step := resultOf(machine.StepInvariant, result.Violated)
	deadlock := resultOf(machine.NoDeadlock, result.Violated)
	lasso := resultOf(machine.LeadsTo, result.Violated)
	witness := resultOf(machine.Witness, result.Unreachable)
	open := resultOf(machine.Invariant, result.Incomplete)
	for name, c := range map[string]struct {
		search result.Search
		want   int
	}{
		"as expected": {result.Search{Counts: result.Counts{Distinct: 1}, Results: []result.Result{
			resultOf(machine.Invariant, result.Holds), resultOf(machine.Witness, result.Reachable), resultOf(machine.LeadsTo, result.Holds),
		}}, 0},
		"invariant": {result.Search{Counts: result.Counts{Distinct: 1},
			Results: []result.Result{witness, deadlock, step, invariant}, Incomplete: "x"}, 12},
		"step invariant":   {result.Search{Counts: result.Counts{Distinct: 1}, Results: []result.Result{deadlock, lasso, step}}, 12},
		"deadlock":         {result.Search{Counts: result.Counts{Distinct: 1}, Results: []result.Result{lasso, deadlock}}, 11},
		"liveness":         {result.Search{Counts: result.Counts{Distinct: 1}, Results: []result.Result{witness, lasso}}, 13},
		"witness":          {result.Search{Counts: result.Counts{Distinct: 1}, Results: []result.Result{open, witness}}, 10},
		"fault":            {result.Search{Counts: result.Counts{Distinct: 1}, Results: []result.Result{invariant}, FaultTrace: &result.Trace{}}, 14},
		"no initial state": {result.Search{Incomplete: "x", Stopped: checker.ErrNoInitialState, Results: []result.Result{open}}, 10},
		"incomplete":       {result.Search{Counts: result.Counts{Distinct: 1}, Incomplete: "x"}, 20},
		"undecided":        {result.Search{Counts: result.Counts{Distinct: 1}, Results: []result.Result{open}}, 20},
	} {
		if got := reasonOfSearch(&c.search).code(); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestWhyNoPicture(t *testing.T) {
	doc := &traces.Document{Searches: []result.Search{{Results: []result.Result{{Property: "P", Verdict: result.Violated}}}}}
	if got, want := whyNoPicture(doc), "P is violated, but its trace is missing"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNearest(t *testing.T) {
	have := []string{"bcsid-map", "die-hard", "two-phase", "on", "off"}
	for name, want := range map[string]string{
		"bcsidmap": "bcsid-map", "BCSID": "bcsid-map", "diehard": "die-hard", "phase": "two-phase", "of": "on off",
		"zz": "", "raft": "", "": "",
	} {
		if got := strings.Join(nearestNames(name, have), " "); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

func TestProgress(t *testing.T) {
	first := checker.Progress{Distinct: 1_000_000, Depth: 7, Frontier: 2_500, Memory: 3 << 20, Elapsed: 10 * time.Second}
	second := first
	second.Distinct, second.Elapsed = 4_000_000, 20*time.Second

	var out bytes.Buffer
	p := &progress{search: &search{entry: parsed, machine: &machine.Machine{Config: machine.Configuration{Scenario: "usual"}}},
		w: &out, memory: func() int64 { return 0 }}
	p.update(first)
	p.update(second)
	p.erase()
	want := "mc: parsed usual: 1,000,000 states, depth 7, 100,000/s, frontier 2,500, 3.0 MiB\n" +
		"mc: parsed usual: 4,000,000 states, depth 7, 300,000/s, frontier 2,500, 3.0 MiB\n"
	if out.String() != want {
		t.Errorf("elsewhere: got %q, want %q", out.String(), want)
	}

	out.Reset()
	p.terminalWidth, p.printed = 22, checker.Progress{}
	p.update(first)
	p.update(second)
	p.erase()
	if want := eraseLine + "parsed usual: 1,000,0" + eraseLine + "parsed usual: 4,000,0" + eraseLine; out.String() != want {
		t.Errorf("on a terminal: got %q, want %q", out.String(), want)
	}
}

// TestPanicInFormat checks that a panic in one format does not affect other files.
func TestPanicInFormat(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("GITHUB_ACTIONS", "")
	c := &checkCmd{searcher: &searcher{app: &app{stderr: io.Discard}}, outFlags: []string{"json=" + dir + "/a", "json=" + dir + "/b"}}
	c.planOutputs(nil)
	c.outputs[0].Format = traces.Format{Name: "bad", Write: func(io.Writer, *traces.Document, traces.Options) error { panic("spilled") }}
	err := c.writeOutputs()
	if err == nil || !strings.HasPrefix(err.Error(), "--out bad="+dir+"/a: internal error: spilled (") || exitCodeOfError(err) != 70 {
		t.Errorf("got %v", err)
	}
	if text, err := os.ReadFile(filepath.Join(dir, "b")); err != nil || len(text) == 0 {
		t.Errorf("got %q, %v for the other file", text, err)
	}
	if left, _ := os.ReadDir(dir); len(left) != 1 {
		t.Errorf("got %v, want one file", left)
	}
}

func TestFormatOf(t *testing.T) {
	for file, want := range map[string]string{
		"a.svg": "dot", "a-chart.SVG": "chart", "a.json": "json", "dir.svg/a.md": "markdown", "a.gv": "dot",
		"svg": "", "a": "", "": "", "a.svgz": "",
	} {
		o, _ := parseOutput(file)
		if got := o.Name; got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}
