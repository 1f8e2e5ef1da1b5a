package modeltest

import (
	"context"
	"fmt"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mc/internal/conformance"
	"mc/internal/describe"
	"mc/internal/machine"
)

// A pause stands in place of a step: the test waits for the system to take internal steps.
const pause = ^machine.Label(0)

// A behaviour is the life of one system, from New to Cleanup, and the states of the spec that explain it.
type behaviour struct {
	*driver
	script                          // what the test did
	observed  []observation         // what the system did; the first one is its start
	allowed   *conformance.Follower // the states in which the system may be; a failed step does not advance it
	failure   *failure              // nil if the spec allows all of it
	options   []machine.Label       // of replay: the steps that the test could have taken next
	scripted  bool                  // whether the test, and not fairness, says which internal steps to wait for
	unchanged bool                  // whether the system did not change during the last pause, and nothing followed

	limit     time.Duration // for each call
	calling   atomic.Value  // the name of the last call into the system
	ended     chan *failure
	abandoned bool // whether a call took too long, so that nobody waits for the end
}

// An observation is a step and the state after it. At the start and after a pause, there is no step.
type observation struct {
	conformance.Event
	state snapshot // nil if unknown
}

// snapshot is the part of the state of a system that is compared.
type snapshot interface {
	conformance.Reading
	equal(other snapshot) bool
}

func (d *driver) observation(state snapshot, step ...machine.Instance) observation {
	return observation{conformance.Event{Steps: step, Reading: state}, state}
}

func (b *behaviour) last() observation { return b.observed[len(b.observed)-1] }

// took reports whether the step of an observation can be the instance l, taken in the given state.
func (d *driver) took(o observation, state []byte, l machine.Label) bool {
	return o.Steps != nil && slices.Contains(d.follower.Labels(state, o.Steps[0]), l)
}

// reading is the state of a system in Go.
type reading struct {
	*driver
	state []byte
}

// viewed returns the part of a state that is compared: see Adapter.View.
func (d *driver) viewed(state []byte) []byte {
	if d.view == nil {
		return state
	}
	return d.view(state)
}

func (r *reading) Fits(state []byte) bool { return string(r.viewed(state)) == string(r.state) }

func (r *reading) equal(other snapshot) bool {
	return string(r.state) == string(other.(*reading).state)
}

// Differences returns a placeholder if the states differ although all fields print the same.
func (r *reading) Differences(state []byte) []describe.Difference {
	want := describe.Fields(r.m, r.viewed(state))
	got := describe.Fields(r.m, r.state)
	all := describe.Differences(want, got)
	if len(all) == 0 && !r.Fits(state) {
		all = append(all, describe.Difference{Name: "a field that is not shown", Want: "another value", Got: "one value"})
	}
	return all
}

// failure describes what the system did and the spec does not allow.
type failure struct {
	kind   failureKind
	where  string // the call that failed, if any
	detail string // several lines
}

// failureKind completes a sentence about a call or the system.
type failureKind string

const (
	differs    failureKind = "is in a state that the spec does not allow"
	impossible failureKind = "takes a step that the spec does not allow"
	refuses    failureKind = "returns an error, but the spec allows the step"
	declines   failureKind = "is declined, but the spec allows the step"
	noAnswer   failureKind = "gets no answer"
	panics     failureKind = "panics"
	hangs      failureKind = "does not return"
	waits      failureKind = "waits forever"
	freezes    failureKind = "stops the clock of testing/synctest"
	stops      failureKind = "fails the test"
	exits      failureKind = "ends its goroutine"
	specFails  failureKind = "cannot be compared with the spec"
)

func failureOf(call string, err error) *failure {
	if err == nil {
		return nil
	}
	f := &failure{kind: refuses, where: call, detail: err.Error()}
	switch err.(type) {
	case *protocolError:
		f.kind = noAnswer
	case declinedError:
		f.kind = declines
	}
	return f
}

// slow reports whether the failure is that nothing happened before a timeout.
func (k failureKind) slow() bool { return k == hangs || k == waits }

// play runs a new system from the initial state with the given index. The function next returns the next step of the
// test, or false at the end.
//
// The system runs on a goroutine of its own, so that play returns if a call hangs.
func (d *driver) play(initial int, next func(b *behaviour) (machine.Label, bool)) *behaviour {
	allowed := d.follower.Restart(d.m.Init[initial])
	b := &behaviour{driver: d, script: script{initial: initial}, allowed: allowed, limit: d.timeout}
	b.ended = make(chan *failure, 2) // both a timeout and finish may send
	if d.remote != nil {
		// The timeouts of a process give more precise errors. Let those expire first: one for
		b.limit += d.remote.timeout + 2*exitTimeout
	}
	d.playing.Store(b)
	go func() {
		t := &systemT{TB: d.t}
		t.ctx, t.cancel = context.WithCancel(d.t.Context())
		defer b.finish(t)
		b.run(t, next)
	}()
	b.failure = <-b.ended
	return b
}

// run starts the system and takes steps until one fails or next returns false.
func (b *behaviour) run(t *systemT, next func(*behaviour) (machine.Label, bool)) {
	sys := b.startSystem(t)
	for b.failure == nil {
		l, ok := next(b)
		if !ok {
			break
		}
		b.steps = append(b.steps, l)
		if l == pause {
			b.wait(t, sys)
		} else {
			b.takeStep(t, sys, l)
		}
	}
	// Fairness may demand more steps of the system.
	if b.read != nil && !b.scripted {
		b.waitUntilMayStay(t, sys)
	}
}

// startSystem starts the system and compares its state with the spec.
func (b *behaviour) startSystem(t *systemT) (sys reflect.Value) {
	name := "New"
	if b.remote != nil {
		name = resetAction
	}
	b.attempt(t, name, func() (err error) {
		sys, err = b.start(t, b.m.Init[b.initial])
		return err
	})
	b.observe(b.readSettled(t, sys))
	return sys
}

// takeStep performs a step on the system, and compares the result with the spec.
func (b *behaviour) takeStep(t *systemT, sys reflect.Value, l machine.Label) {
	b.unchanged = false
	r := b.request(b.allowed.State(0), l)
	taken := r.Instance
	b.attempt(t, r.String(), func() (err error) {
		taken, err = r.perform(sys)
		return err
	})
	b.observe(b.readSettled(t, sys, taken), taken)
}

// waitUntilMayStay waits as long as fairness forces the system to leave its state for good.
func (b *behaviour) waitUntilMayStay(t *systemT, sys reflect.Value) {
	for b.failure == nil {
		if _, mustLeave := b.allowed.Due(); !mustLeave {
			return
		}
		b.wait(t, sys)
	}
}

// wait lets time pass until the system changes, and compares its state with the spec. If nothing changes, that is a
// failure only if fairness demands that the system leave its state for good.
func (b *behaviour) wait(t *systemT, sys reflect.Value) {
	due, mustLeave := b.allowed.Due()
	limit := b.waitLimit(len(due) > 0)
	state, passed := b.pollUntilChange(t, sys, limit)
	b.unchanged = state == nil || state.equal(b.last().state)
	b.chargePause(passed)
	b.observe(state)
	if b.failure != nil || !b.unchanged {
		return
	}
	if b.scripted { // Replay itself reports a step that does not happen
		return
	}
	observable := b.read != nil
	switch {
	case observable && mustLeave:
		detail := fmt.Sprintf("Nothing changed for %v. If the system is only slow, set Adapter.Timeout.", limit)
		b.failure = &failure{kind: waits, detail: detail}
	case !observable && len(due) > 0:
		// Assume that the due steps have happened: keep only the states of the spec in which the system may rest.
		b.allowed.Rest()
	}
}

// chargePause subtracts a pause from the budget.
func (b *behaviour) chargePause(passed time.Duration) {
	if b.bubble == "" {
		b.pauseBudget -= passed
		return
	}
	// Simulated time is free, so the budget limits only the number of useless pauses. Each counts as one short wait.
	if b.unchanged {
		b.pauseBudget -= b.shortWait
	}
}

// waitLimit returns how long a pause may last, depending on whether an internal step is due.
func (b *behaviour) waitLimit(due bool) time.Duration {
	switch {
	case b.scripted: // the test has listed this step, so it is expected even if it is not due
		return b.timeout
	case !due:
		return b.shortWait
	}
	// Before the test sees a change, the system may pass through several states of the spec that the test cannot
	// distinguish. Allow one timeout for each.
	indistinguishable := b.allowed.Possible()
	if b.read != nil {
		indistinguishable = b.allowed.Fitting()
	}
	return b.timeout * time.Duration(indistinguishable)
}

// pollUntilChange reads the state at growing intervals, until it differs from the last observation, a call
// fails or the limit has passed. It returns the last state, which is nil if states are not compared.
func (b *behaviour) pollUntilChange(t *systemT, sys reflect.Value, limit time.Duration) (state snapshot, passed time.Duration) {
	const shortest = 100 * time.Microsecond
	// A sleep must stay well below the limit, and below the timeout after which b.call reports a hang.
	const leastPolls = 16
	longest := max(shortest, min(limit, b.timeout)/leastPolls)
	if b.remote != nil { // it runs in real time, so long sleeps slow the test
		longest = min(longest, pollInterval)
	}
	before := b.last().state
	state = before
	for interval := shortest; passed < limit && b.failure == nil; interval = min(2*interval, longest) {
		// Sleep inside b.call, so that it notices if a goroutine of the system fails the test meanwhile.
		b.call(t, "a goroutine of the system", func() { time.Sleep(interval) })
		if b.afterWait != nil && b.failure == nil {
			b.call(t, "Wait", func() { b.afterWait(sys) })
		}
		state = b.readState(t, sys)
		passed += interval
		if state != nil && !state.equal(before) {
			break
		}
	}
	return state, passed
}

// mayPause reports whether a pause makes sense: the system may change, and either the test can read the change or
// the pause costs no real time.
func (b *behaviour) mayPause() bool {
	mayChange := b.allowed.Possible() > b.allowed.Fitting()
	if !mayChange || b.unchanged || b.pauseBudget <= 0 {
		return false
	}
	return b.read != nil || b.bubble != ""
}

// possible reports whether the test can take a step now, whichever state the system is in.
func (b *behaviour) possible(l machine.Label) bool {
	return b.allowed.Certain(b.request(b.allowed.State(0), l).Instance)
}

// enabled returns the steps that the test can take in a state of the spec.
func (d *driver) enabled(state []byte) []machine.Label {
	_, _ = d.eval.Successors(state, d.batch) // there are none outside the bound, or after a fault
	return slices.DeleteFunc(slices.Clone(d.batch.Labels), func(l machine.Label) bool { return !d.performs(l) })
}

// readState reads the state of the system. It returns nil if states are not compared.
func (b *behaviour) readState(t *systemT, sys reflect.Value) (state snapshot) {
	if b.read != nil && b.failure == nil {
		b.attempt(t, "Read", func() (err error) {
			state, err = b.read(sys)
			return err
		})
	}
	return state
}

// pollInterval is the longest time between two readings of a process while the test waits for it.
const pollInterval = 50 * time.Millisecond

// readSettled reads the state of the system after a step. A process may show the effect late, so the read is
// repeated until the state fits the spec or ProcessAdapter.Settle has passed.
func (b *behaviour) readSettled(t *systemT, sys reflect.Value, step ...machine.Instance) snapshot {
	state := b.readState(t, sys)
	if b.remote == nil || b.remote.settle <= 0 {
		return state
	}
	for until := time.Now().Add(b.remote.settle); b.failure == nil && time.Now().Before(until); {
		observed := b.observation(state, step...)
		closest := b.allowed.Closest(observed.Event)
		if state.Fits(closest) {
			break
		}
		time.Sleep(pollInterval)
		state = b.readState(t, sys)
	}
	return state
}

// attempt is like call, but an error from f is a failure too.
func (b *behaviour) attempt(t *systemT, what string, f func() error) {
	var err error
	b.call(t, what, func() { err = f() })
	if b.failure == nil {
		b.failure = failureOf(what, err)
	}
}

// observe records an observation, and sets b.failure if the spec does not allow it.
func (b *behaviour) observe(state snapshot, step ...machine.Instance) {
	if b.failure != nil {
		return
	}
	o := b.observation(state, step...)
	b.observed = append(b.observed, o)
	ok, err := b.allowed.Step(o.Event)
	switch {
	case err != nil:
		b.failure = &failure{kind: specFails, detail: err.Error()}
	case !ok && state == nil: // no state was compared, so the step itself is wrong
		b.failure = &failure{kind: impossible}
	case !ok:
		b.failure = &failure{kind: differs}
	}
}

// call runs f, a call into the system, and sets b.failure if f panics or fails the test. If f hangs, it makes play
// return. Reports name the call by what.
func (b *behaviour) call(t *systemT, what string, f func()) {
	b.calling.Store(what) // for abort
	timeout := time.AfterFunc(b.limit, func() {
		b.ended <- &failure{kind: hangs, where: what, detail: fmt.Sprintf("after %v", b.limit)}
	})
	returned := false
	defer func() {
		r := recover()
		if !timeout.Stop() {
			b.abandoned = true
		}
		if b.abandoned { // by this call, or by an earlier one if this is a cleanup
			runtime.Goexit() // play has returned, and its caller now owns b
		}
		b.callsMade.Add(1)
		switch {
		case b.failure != nil: // the first failure counts
		case r != nil:
			b.failure = &failure{kind: panics, where: what, detail: fmt.Sprintf("%v\n%s", r, frames(string(debug.Stack())))}
		case t.Failed():
			b.failure = &failure{kind: stops, where: what, detail: t.text()}
		case !returned: // f has called runtime.Goexit
			b.failure = &failure{kind: exits, where: what}
		}
	}()
	f()
	if b.bubble != "" {
		synctest.Wait() // until all goroutines of the system block, so that equal steps have equal results
	}
	returned = true
}

// finish ends the behaviour as package testing ends a test: it cancels the context, and calls the functions that were
// passed to Cleanup, the last one first. Then it makes play return.
func (b *behaviour) finish(t *systemT) {
	defer func() { // deferred, since a cleanup function may end the goroutine
		if !b.abandoned {
			b.ended <- b.failure
		}
	}()
	t.cancel()
	for len(t.cleanups) > 0 {
		f := t.cleanups[len(t.cleanups)-1]
		t.cleanups = t.cleanups[:len(t.cleanups)-1]
		b.call(t, "Cleanup", f)
	}
	// b.call notices if a goroutine of the system has failed the test since the last call, so call it once more.
	b.call(t, "a goroutine of the system", func() {})
}

// systemT is the testing.TB of one behaviour. A failure ends the behaviour, but not the test.
type systemT struct {
	testing.TB
	ctx      context.Context
	cancel   context.CancelFunc
	cleanups []func()

	failed   atomic.Bool
	mu       sync.Mutex
	messages []string
}

func (t *systemT) Context() context.Context { return t.ctx }
func (t *systemT) Cleanup(f func())         { t.cleanups = append(t.cleanups, f) }

func (t *systemT) note(failed bool, text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if failed {
		t.failed.Store(true)
	}
	text = strings.TrimSuffix(text, "\n")
	if text != "" {
		t.messages = append(t.messages, text)
	}
}

func (t *systemT) text() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Join(t.messages, "\n")
}

func (t *systemT) Failed() bool                      { return t.failed.Load() }
func (t *systemT) Helper()                           {}
func (t *systemT) Log(args ...any)                   { t.note(false, fmt.Sprintln(args...)) }
func (t *systemT) Logf(format string, args ...any)   { t.note(false, fmt.Sprintf(format, args...)) }
func (t *systemT) Fail()                             { t.note(true, "") }
func (t *systemT) Error(args ...any)                 { t.note(true, fmt.Sprintln(args...)) }
func (t *systemT) Errorf(format string, args ...any) { t.note(true, fmt.Sprintf(format, args...)) }
func (t *systemT) FailNow()                          { t.Fail(); runtime.Goexit() }
func (t *systemT) Fatal(args ...any)                 { t.Error(args...); runtime.Goexit() }
func (t *systemT) Fatalf(format string, args ...any) { t.Errorf(format, args...); runtime.Goexit() }
