package modeltest

import (
	"fmt"
	"iter"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mc/internal/machine"
	"mc/model"
)

// Concurrent is a randomized linearizability test, with the adapter that [Drive] uses. It leads the system to a state
// of the spec, makes two or more calls that are possible there on goroutines of their own, and repeats that for many
// states and groups of calls. Some order of the calls that agrees with real time must explain what they return and
// the state after them (Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990).
// Each call must also return within Adapter.Timeout. The exception is an action in Adapter.Waits, which may stay
// blocked if the spec still does not allow it after the other calls.
//
// If a run breaks these rules, Concurrent looks for fewer calls that fail. It ends the test with their history, the
// stack of each blocked call, and a command that repeats these calls. It also fails if it could check no run.
//
// A test that passes proves nothing: it logs the number of runs, and the system may fail under a schedule that
// did not occur. Rare schedules are far more likely with the command [mc/modeltest/yields]; without it, the
// log says so.
//
// The clock is real, and Adapter.Read must be safe for concurrent use. Calls that block are never released. A panic
// on a goroutine that the system has started ends the process. Concurrent changes GOMAXPROCS while it runs, so
// its calls in parallel tests take turns.
func Concurrent[Sys, S any](t testing.TB, e *model.Entry, a Adapter[Sys, S]) {
	t.Helper()
	c := &concurrent{driver: a.newDriver(t, e), wantedRuns: a.Runs}
	if c.bubble != "" { // the name of the synctest bubble that the test runs in
		t.Fatal("Concurrent cannot run within testing/synctest")
	}
	if a.Runs <= 0 { // only the default number of runs has a time limit
		c.wantedRuns, c.timeLimit = defaultRuns, defaultTimeLimit
	}
	// A group is a set of calls to make at once, with the steps that lead to their state. If the environment variable
	// has the script of an earlier failure, only that is repeated.
	groups := c.groups(os.Getenv(repeatVariable))
	if len(groups) == 0 {
		t.Fatalf("%s: no two calls are possible at once, so nothing was checked", e.Name)
	}
	exclusive.Lock() // GOMAXPROCS belongs to the whole process
	defer exclusive.Unlock()
	r, f := c.stress(groups, c.wantedRuns, c.timeLimit, c.timeout)
	if f != nil {
		runs := c.runs // before shrink adds its own
		r, f = c.shrink(groups, r, f)
		t.Fatalf("%s: %s\n  Run %d was the first to fail. %s\n", e.Name, r.report(f), runs, indented(c.command(r.script)))
	}
	if c.runs == c.missed { // in a missed run, the system went to another state than the one for the calls
		t.Fatalf("%s: the system never reached a state in which calls are possible at once, so nothing was checked", e.Name)
	}
	t.Logf("%s: %s", e.Name, c.summary(groups))
	if a.Read == nil {
		t.Logf("%s: without Read, no state was compared: only errors, panics and blocked calls were checked", e.Name)
	}
}

// exclusive is held to change GOMAXPROCS and yieldHook.
var exclusive sync.Mutex

// Limits of a test.
const (
	defaultRuns      = 20_000
	defaultTimeLimit = 30 * time.Second // for all of them
	maxGroups        = 1000
	maxGoroutines    = 10_000 // that runs have left behind
	maxMisses        = 10     // of a group that has never been reached
)

// concurrent runs groups of calls.
type concurrent struct {
	*driver
	wantedRuns int
	timeLimit  time.Duration // after which no run begins; 0 for no limit

	runs       int
	missed     int           // runs in which the system chose a way to another state
	overlaps   int           // runs in which calls overlapped
	slept      time.Duration // the time for which the test has chosen to wait for calls
	stoppedWhy string        // why there were fewer runs than wanted
}

// group is a script with its calls prepared.
type group struct {
	script
	oneByOne, atOnce []request
	state            []byte // between them

	checked      int             // runs in which the calls were made and passed
	misses       int             // runs in which the system did not reach the state for the calls
	possible     map[string]bool // by state: whether the calls can begin there
	linearizable map[string]bool // outcomes that the spec is known to allow
}

// groups returns the test cases, smallest first. Each is a group: steps that lead to a state, and calls to make at once
// there. repeat is the value of the environment variable that selects a single case, or "".
func (c *concurrent) groups(repeat string) (all []*group) {
	c.t.Helper()
	if repeat != "" {
		script := c.parse(repeat, forConcurrent) // skips the test if the case is for another spec, or for Drive
		return []*group{c.group(script)}
	}
	reachable := c.explore() // the states of the spec, as far as the budget allows
	for script := range c.scripts(reachable) {
		all = append(all, c.group(script))
		if len(all) == maxGroups {
			break
		}
	}
	return all
}

// group prepares the requests of a script. The test first performs the script's steps one by one, which leads to
// g.state, and there makes its calls all at once. group ends the test if the spec does not allow the steps.
func (c *concurrent) group(s script) *group {
	c.t.Helper()
	g := &group{script: s, state: c.m.Init[s.initial], possible: map[string]bool{}, linearizable: map[string]bool{}}
	for i, l := range s.steps {
		if c.performs(l) { // the system takes the other steps on its own
			g.oneByOne = append(g.oneByOne, c.request(g.state, l))
		}
		next, _, _ := c.eval.Step(g.state, l) // nil if the step is not enabled, or has a fault
		if next == nil {
			// Generated scripts are valid, so the user has given this one in the environment variable.
			c.t.Fatalf("%s: the spec does not allow step %d", repeatVariable, i+1)
		}
		g.state = slices.Clone(next)
	}
	g.atOnce = c.requests(g.state, s.calls)
	return g
}

// requests returns the calls for some steps from a state.
func (c *concurrent) requests(state []byte, labels []machine.Label) (all []request) {
	for _, l := range labels {
		all = append(all, c.request(state, l))
	}
	return all
}

// usedPatience returns the share of patience that is used up. It reaches 1 when the whole patience has elapsed, or when
// the test has slept for a sixth of it to wait for the system. slept is the sum of the intended durations, so a busy
// machine does not affect the second limit.
func usedPatience(patience, elapsed, slept time.Duration) float64 {
	const sleepWeight = 6
	return float64(max(sleepWeight*slept, elapsed)) / float64(patience)
}

// stress runs the groups in turn, each time on a new system. A group is a set of calls to make at once, with the steps
// that lead to their state. stress returns the first trial that fails with its violation, or nil. It ends after the
// given number of runs, or when patience has passed, unless that is 0. Calls must return within limit.
//
// It begins on one processor, where runs are cheap and do not depend on the load of the machine, and later uses
// several.
func (c *concurrent) stress(groups []*group, runs int, patience, limit time.Duration) (*trial, *violation) {
	procs := runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(procs)
	// The share of the runs and of the time that is spent on one processor. It is small, because goroutines rarely
	// switch there unless they block.
	serialShare := 0.25
	if yieldsLinked { // the tool modeltest/yields has rewritten the system to switch goroutines between statements
		serialShare = 0.75
	}
	start, sleptBefore := time.Now(), c.slept
	goroutinesBefore := runtime.NumGoroutine()
	parallel := false
	groups = slices.Clone(groups)
	for i := 0; i < runs && len(groups) > 0; i++ {
		progress := float64(i) / float64(runs) // the used share of the runs or, if that is larger, of the time
		if patience > 0 {
			progress = max(progress, usedPatience(patience, time.Since(start), c.slept-sleptBefore))
		}
		switch {
		case progress >= 1:
			c.stoppedWhy = "There was no time for more; see Adapter.Runs."
			return nil, nil
		case runtime.NumGoroutine()-goroutinesBefore > maxGoroutines:
			c.stoppedWhy = fmt.Sprintf("The runs ended because they left %d goroutines behind.", maxGoroutines)
			return nil, nil
		case progress >= serialShare && !parallel && runtime.NumCPU() > 1:
			runtime.GOMAXPROCS(max(procs, 2))
			parallel = true
		}
		at := i % len(groups)
		run := &trial{concurrent: c, group: groups[at]}
		if failure := run.run(parallel, limit); failure != nil {
			return run, failure
		}
		// A run misses if the steps lead the system to another state than the group's. Drop a group that always misses.
		if g := run.group; g.checked == 0 && g.misses >= maxMisses {
			groups = slices.Delete(groups, at, at+1)
		}
	}
	return nil, nil
}

// shrink looks for a smaller failure. A group is a test case: some steps in sequence, and then concurrent calls. A
// trial is one run of a group. first is the trial that has failed, and found is its violation. shrink tries ever
// smaller groups until none fails, and returns the smallest trial that fails, with its violation.
func (c *concurrent) shrink(groups []*group, first *trial, found *violation) (*trial, *violation) {
	size := func(g *group) int { return len(g.steps) + len(g.calls) }
	smaller := func(than *group) []*group {
		return slices.DeleteFunc(slices.Clone(groups), func(g *group) bool { return size(g) >= size(than) })
	}
	// To save time, each round gets only a part of the runs, of the total time and of the timeout for calls.
	runs, roundTime, callTimeout := c.wantedRuns/4, defaultTimeLimit/6, c.timeout/20
	best, bestViolation := first, found
	for {
		next, failure := c.stress(smaller(best.group), runs, roundTime, callTimeout)
		if failure == nil {
			break
		}
		best, bestViolation = next, failure
	}
	// A violation is final if waiting cannot change it. Any other, such as a blocked call, may be due to the short
	// timeout. So wait for the calls again, with the whole timeout.
	if best != first && !bestViolation.final {
		bestViolation = best.await(c.timeout)
	}
	if bestViolation == nil {
		return first, found // the smaller group was only slow
	}
	return best, bestViolation
}

// summary describes what was checked. A group is a set of concurrent calls, with the steps that lead to their state.
func (c *concurrent) summary(groups []*group) string {
	checkedGroups := 0
	for _, g := range groups {
		if g.checked > 0 {
			checkedGroups++
		}
	}
	checkedRuns := c.runs - c.missed // a missed run did not reach the state for its calls
	lines := []string{
		fmt.Sprintf("no failure in %d runs of %d groups of up to %d calls", checkedRuns, checkedGroups, c.atOnce),
		fmt.Sprintf("Calls overlapped in %d runs. Other schedules may fail.", c.overlaps),
	}
	if c.missed > 0 {
		lines = append(lines, fmt.Sprintf("In %d more runs, the system did not reach the state for the calls.", c.missed))
	}
	if c.stoppedWhy != "" {
		lines = append(lines, c.stoppedWhy)
	}
	if !yieldsLinked {
		lines = append(lines, "The code has no yields, so rare schedules hardly ever occur. To add them:",
			"  "+indented(withYields("", c.testArguments())))
	}
	return strings.Join(lines, "\n")
}

// indented indents all lines but the first for a report.
func indented(text string) string { return strings.ReplaceAll(text, "\n", "\n  ") }

// scripts yields the scripts that lead to a state of s and then make two or more calls that are possible at once. Those
// with the fewest steps and calls in total come first.
func (c *concurrent) scripts(s *space) iter.Seq[script] {
	const minCalls = 2
	maxCalls := c.atOnce
	pathTo := shortestPaths(s) // by state; the last path is the longest
	maxSteps := len(pathTo[len(pathTo)-1].steps)
	return func(yield func(script) bool) {
		for total := minCalls; total <= maxSteps+maxCalls; total++ {
			for i, path := range pathTo {
				callCount, state := total-len(path.steps), s.states.State(i)
				if callCount < minCalls || callCount > maxCalls {
					continue
				}
				// The same call may occur several times.
				for calls := range multisets(c.callable(state), callCount) {
					// One caller cannot make two calls at once.
					usable := !c.sameCaller(state, calls) && c.possibleAtOnce(state, c.requests(state, calls))
					if usable && !yield(script{initial: path.initial, steps: path.steps, calls: calls}) {
						return
					}
				}
			}
		}
	}
}

// shortestPaths returns a shortest script to each state of s. The states are in breadth-first order, so the last script
// is the longest.
func shortestPaths(s *space) []script {
	paths := make([]script, s.states.Len())
	for i := range paths {
		step, parent := s.states.Step(i)
		if parent < 0 { // an initial state; these come first, so i is also its index among them
			paths[i] = script{initial: i}
		} else {
			paths[i] = script{initial: paths[parent].initial, steps: append(slices.Clip(paths[parent].steps), step)}
		}
	}
	return paths
}

// multisets yields each way to choose n labels from a list, with repetition and without regard to order.
func multisets(from []machine.Label, n int) iter.Seq[[]machine.Label] {
	return func(yield func([]machine.Label) bool) {
		if n == 0 {
			yield(nil)
			return
		}
		for i, first := range from {
			for rest := range multisets(from[i:], n-1) {
				if !yield(append([]machine.Label{first}, rest...)) {
					return
				}
			}
		}
	}
}

// callable returns the calls that the test can begin in a state. These are the enabled steps, and all instances of
// blocking actions: such a call may begin at any time, and waits until its step is enabled.
//
// Some arguments of an instance are results that the system returns. Instances that differ only in those are the same
// call, so callable returns only the first of them.
func (c *concurrent) callable(state []byte) (all []machine.Label) {
	steps := c.enabled(state)
	for i, a := range c.m.Actions {
		if c.actions[i].waits && !a.Excluded {
			// An instance without arguments matches all instances of the action, enabled or not.
			steps = append(steps, c.follower.Labels(state, machine.Instance{Action: a.Name})...)
		}
	}
	for _, l := range steps {
		call := c.request(state, l).Instance // without the arguments that the system returns
		sameCall := c.follower.Labels(state, call)
		if len(sameCall) > 0 && !slices.Contains(all, sameCall[0]) {
			all = append(all, sameCall[0])
		}
	}
	return all
}

// sameCaller reports whether two of the calls come from the same caller, who cannot make them at once. The caller is
// the argument for the parameter c.callerParam, such as client=c1.
func (c *concurrent) sameCaller(state []byte, labels []machine.Label) bool {
	callers := map[machine.Arg]bool{}
	for _, l := range labels {
		for _, a := range c.m.Instance(state, l).Args {
			if a.Name != c.callerParam {
				continue
			}
			if callers[a] {
				return true
			}
			callers[a] = true
		}
	}
	return false
}

// possibleAtOnce reports whether the calls can be made at once in a state. In every order, the spec must allow each
// call when its turn comes, unless it is one that waits. And in some order, all calls must return.
func (c *concurrent) possibleAtOnce(state []byte, calls []request) bool {
	// A set of calls is a number with a bit for each call. after[set] has the states after these calls and any
	// internal steps. Adding a call gives a larger number, so each entry is filled before the loop gets to it.
	after := []*machine.Tree{c.m.NewTree(state)}
	for len(after) < 1<<len(calls) {
		after = append(after, c.m.NewTree())
	}
	for set, states := range after {
		for at := 0; at < states.Len(); at++ {
			withinBound, fault := c.eval.Successors(states.State(at), c.batch) // fills c.batch
			if !withinBound || fault != nil {
				return false // the spec does not define what may happen next
			}
			c.addSuccessors(states, at, c.follower.Internal) // the loop gets to these states too
			for i, call := range calls {
				bit := 1 << i
				if set&bit != 0 {
					continue // the call has taken its step
				}
				steps := c.follower.Labels(states.State(at), call.Instance)
				isStepOfCall := func(l machine.Label) bool { return slices.Contains(steps, l) }
				enabled := c.addSuccessors(after[set|bit], at, isStepOfCall)
				if !enabled && !call.waits {
					return false
				}
			}
		}
	}
	afterAllCalls := after[len(after)-1]
	return afterAllCalls.Len() > 0
}

// addSuccessors adds the states of c.batch whose labels are selected to a tree, and reports whether there were any.
// parent is the number of the state whose successors c.batch holds.
func (c *concurrent) addSuccessors(to *machine.Tree, parent int, selects func(machine.Label) bool) (found bool) {
	for n, l := range c.batch.Labels {
		if selects(l) {
			to.Add(c.batch.State(n), l, parent)
			found = true
		}
	}
	return found
}
