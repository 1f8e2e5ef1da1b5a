// Package ozone reproduces mc's counterexamples on released jars of Ozone and Ratis. See README.md.
package ozone

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"mc/internal/test/testenv"
)

// reproductions lists everything that test/ozone/run runs. Each spec has a file with its part.
var reproductions = slices.Concat(nodeHealth, bcsidMap, installSnapshot, appendWindow, appendChain)

// A reproduction is an experiment on one release, and its control.
type reproduction struct {
	name    string  // selects it on the command line
	bug     string  // "HDDS-17067", "finding-4", or "-" if it shows none of mc's known bugs
	program program // the Java program and the release that it runs on

	// run fails the test unless the release behaves as mc predicts.
	run func(t *testing.T, p program)
	// verdict is what the table prints if run passes. The default is "yes"; a release with the fix
	// has "no, fixed".
	verdict string
	// control differs from run in one step, and fails the test unless the system stays healthy. It
	// may be nil.
	control func(t *testing.T, p program)

	times int  // how often both are run; 0 means 3
	quick bool // whether --quick runs it, once
}

var (
	quick = flag.Bool("quick", false, "run only the quick reproductions, once each")
	keep  = flag.Bool("keep", false, "keep the data and logs of runs that pass")
	list  = flag.Bool("list", false, "list the reproductions instead of running them")
	times = flag.Int("times", 0, "run each reproduction `N` times (default 3 for most)")
)

const usage = `usage: test/ozone/run [--quick] [--list] [--keep] [--times N] [NAME...]

NAME is the name of a reproduction, its beginning up to a hyphen, or a bug.
The exit code is 0 if all ran as mc predicts, 1 if not, and 2 if none could run.
`

var (
	selected []reproduction
	results  []*outcome
)

func TestMain(m *testing.M) {
	testenv.Isolate()
	flag.Usage = func() { fmt.Fprint(os.Stderr, usage) }
	flag.Parse()
	var err error
	selected, err = choose(reproductions, flag.Args(), *quick)
	if err == nil && !*list {
		err = checkTools()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "test/ozone/run:", err)
		os.Exit(2)
	}
	if *list {
		w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
		for _, r := range selected {
			fmt.Fprintf(w, "%s\t%s\t%s\n", r.name, r.bug, r.program.release())
		}
		w.Flush()
		return
	}
	code := m.Run()
	if len(results) > 0 && !printTable(os.Stdout, results) {
		code = 1
	}
	os.Exit(code)
}

// choose returns the reproductions that the command line selects.
func choose(all []reproduction, names []string, quick bool) ([]reproduction, error) {
	matches := func(r reproduction, name string) bool {
		return strings.HasPrefix(r.name+"-", name+"-") || strings.EqualFold(r.bug, name)
	}
	for _, name := range names {
		if strings.HasPrefix(name, "-") {
			return nil, fmt.Errorf("%s: options must come before names", name)
		}
		if !slices.ContainsFunc(all, func(r reproduction) bool { return matches(r, name) }) {
			return nil, fmt.Errorf("%s: no such reproduction; see --list", name)
		}
	}
	var chosen []reproduction
	for _, r := range all {
		named := len(names) == 0 || slices.ContainsFunc(names, func(name string) bool { return matches(r, name) })
		if named && (r.quick || !quick) {
			chosen = append(chosen, r)
		}
	}
	if len(chosen) == 0 && len(all) > 0 {
		return nil, fmt.Errorf("--quick: none of %s is quick", strings.Join(names, ", "))
	}
	return chosen, nil
}

// outcome counts the runs of a reproduction that passed.
type outcome struct {
	reproduction
	runs, reproduced, healthy int
}

// TestReproductions runs the selected reproductions and their controls, and counts the runs that
// pass.
func TestReproductions(t *testing.T) {
	start := time.Now()
	for i, r := range selected {
		res := &outcome{reproduction: r, runs: cmp.Or(max(*times, 0), r.times, 3)}
		if *quick {
			res.runs = max(*times, 1)
		}
		t.Run(r.name, func(t *testing.T) {
			results = append(results, res)
			elapsed := time.Since(start).Round(time.Second)
			fmt.Printf("\n[%d/%d, %v] %s on %s\n", i+1, len(selected), elapsed, r.name, r.program.release())
			r.program.build(t)
			for n := range res.runs {
				if passes(t, fmt.Sprint("run", n+1), r.run, r.program) {
					res.reproduced++
				}
				if r.control != nil && passes(t, fmt.Sprint("control", n+1), r.control, r.program) {
					res.healthy++
				}
			}
		})
	}
}

// passes runs a subtest and reports whether it ran and passed. A skipped one has shown nothing.
func passes(t *testing.T, name string, f func(*testing.T, program), p program) bool {
	finished := false
	ok := t.Run(name, func(t *testing.T) {
		f(t, p)
		finished = true
	})
	return ok && finished
}

// printTable prints the results and reports whether all runs passed.
func printTable(out io.Writer, results []*outcome) bool {
	ok := true
	cell := func(text string, passed, runs int) string {
		if passed < runs {
			text, ok = "FAILED", false
		}
		return fmt.Sprintf("%s %d/%d", text, passed, runs)
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, "\nname\tbug\trelease\treproduced\tcontrol\n")
	for _, r := range results {
		control := "-"
		if r.control != nil {
			control = cell("healthy", r.healthy, r.runs)
		}
		reproduced := cell(cmp.Or(r.verdict, "yes"), r.reproduced, r.runs)
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", r.name, r.bug, r.program.release(), reproduced, control)
	}
	w.Flush()
	return ok
}
