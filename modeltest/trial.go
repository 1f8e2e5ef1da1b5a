package modeltest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mc/internal/conformance"
	"mc/internal/machine"
)

// trial is one run of a group on a new system. Only the goroutine of the test uses the spec. The system is only
// called on other goroutines, so that the test goes on if a call blocks.
type trial struct {
	*concurrent
	*group
	systemT     *systemT // the testing.TB that the system gets
	sys         reflect.Value
	allowed     *conformance.Follower // after the calls that come one by one
	results     []byte                // of these calls
	calls       []*call               // those at once
	pendingRead *task                 // the call of Read that has not been evaluated, or nil
	snapshot    snapshot              // its result
	stuck       *task                 // New, Cleanup or a single call, if it has blocked

	launched atomic.Int32 // calls whose goroutine has started
	arrived  atomic.Int32 // calls that have entered meet
	clock    atomic.Int32 // counts the beginnings and ends of calls
}

// task is a call into the system on a goroutine of its own.
type task struct {
	name      string
	goroutine atomic.Value // the beginning of its stack trace: "goroutine 21 "
	done      chan struct{}
	failure   string // why it did not return, if it has ended otherwise; valid when done
	stack     string // of a panic
}

// call is one of the calls at once.
type call struct {
	*task
	request
	begin, end atomic.Int32 // on the clock of the trial; 0 before

	completed machine.Instance // with the results; valid after the end
	err       error
}

// violation is what the system did and the spec does not allow.
type violation struct {
	what       string // the first line of the report
	why        []string
	operations []operation
	final      bool // whether waiting longer cannot help
}

// spawn calls f on a new goroutine, and returns a task that records its end and any panic. The name is for reports.
func spawn(name string, f func()) *task {
	k := &task{name: name, done: make(chan struct{})}
	go func() {
		returned := false
		defer close(k.done)
		defer func() {
			if p := recover(); p != nil {
				k.failure, k.stack = fmt.Sprintf("%s panics: %v", name, p), frames(string(debug.Stack()))
			} else if !returned {
				k.failure = name + " ends its goroutine"
			}
		}()
		// A stack trace begins with "goroutine 21 [running]". Keep the part before the bracket, to find the stack of
		// this goroutine later if it blocks.
		var head [32]byte
		id, _, _ := strings.Cut(string(head[:runtime.Stack(head[:], false)]), "[")
		k.goroutine.Store(id)
		f()
		returned = true
	}()
	return k
}

// ended reports whether the task has ended.
func (k *task) ended() bool {
	select {
	case <-k.done:
		return true
	default:
		return false
	}
}

// wait reports whether the task ends within the limit. It uses several short timers instead of a long one: if the whole
// process is suspended for a while, only one of them expires.
func (k *task) wait(limit time.Duration) bool {
	const parts = 8
	for range parts {
		select {
		case <-k.done:
			return true
		case <-time.After(limit / parts):
		}
	}
	return k.ended()
}

// callAlone calls f, a call into the system, in a new goroutine and waits for it. It returns a violation if the call
// fails or does not return in time, and otherwise nil.
func (r *trial) callAlone(name string, f func()) *violation {
	call := spawn(name, f)
	returned := call.wait(r.timeout)
	if !returned {
		r.stuck = call
		// The call has had the whole timeout, so the violation is final: the test does not wait for it again.
		return &violation{what: name + " waits forever", final: true}
	}
	return r.violationOf(call)
}

// violationOf checks a task that has ended. It returns a violation if the task has ended without returning, as by a
// panic, or if the system has failed the test. Otherwise it returns nil.
func (r *trial) violationOf(k *task) *violation {
	var headline string
	var details []string
	switch {
	case r.systemT.Failed(): // systemT is the testing.TB that the system was given
		headline = "the system fails the test"
		if text := r.systemT.text(); text != "" {
			details = []string{text}
		}
	case k.failure != "": // the task has not returned
		headline = k.failure
		if k.stack != "" {
			details = []string{"the stack was\n" + k.stack}
		}
	default:
		return nil
	}
	// The violation is final: waiting longer cannot help.
	return &violation{what: headline, why: details, operations: r.operations(), final: true}
}

// run makes the group's concurrent calls once, on a new system, and returns the violation, if any. After a violation,
// the system is left as it is, since it may never stop. parallel is whether several processors are in use. Calls must
// return within limit.
func (r *trial) run(parallel bool, limit time.Duration) *violation {
	r.runs++
	// Bring a new system to the state in which the concurrent calls begin. It may legally end up in another one.
	reached, v := r.prepare()
	if v != nil {
		return v
	}
	if !reached { // count the miss for the whole test and for this group
		r.concurrent.missed++
		r.group.misses++
		return r.finish() // cleans up the system, which may fail too
	}
	// If the system was compiled with yields, they call this hook, which varies the schedule from run to run.
	yieldHook = newYieldHook()
	defer func() { yieldHook = nil }()
	r.launch(parallel)
	v = r.await(limit)
	if v != nil {
		return v
	}
	r.checked++
	if r.overlapped() {
		r.overlaps++
	}
	return r.finish()
}

// prepare starts the system, and makes the sequential calls that lead to the state where the concurrent calls begin. It
// reports whether the system has reached that state. It returns false without a violation if the system makes other
// choices that the spec also allows.
func (r *trial) prepare() (bool, *violation) {
	r.systemT = &systemT{TB: r.t}
	r.systemT.ctx, r.systemT.cancel = context.WithCancel(r.t.Context())
	initial := r.m.Init[r.initial]
	r.allowed = r.follower.Restart(initial) // tracks the states in which the system may be, according to the spec
	// Starting a Go system returns no error.
	v := r.callAlone("New", func() { r.sys, _ = r.start(r.systemT, initial) })
	if v != nil {
		return false, v
	}
	for _, step := range r.oneByOne {
		// The system may take internal steps. Wait until the call is allowed in every state that it may be in.
		allowed, v := r.waitUntil(func() bool { return r.allowed.Certain(step.Instance) })
		if !allowed {
			return false, v
		}
		v = r.callAndCheck(step)
		if v != nil {
			return false, v
		}
	}
	return r.waitUntil(r.ready)
}

// callAndCheck makes a sequential call that the spec allows, checks its results against the spec, and advances
// r.allowed. It returns a violation if the call fails or returns wrong results.
func (r *trial) callAndCheck(step request) *violation {
	var taken machine.Instance // the step with the results that the system returns
	var err error
	v := r.callAlone(step.String(), func() { taken, err = step.perform(r.sys) })
	if v != nil {
		return v
	}
	if err != nil { // the violation is final: waiting for the system cannot help
		what := step.String() + " " + string(refuses) // "returns an error, but the spec allows the step"
		return &violation{what: what, why: []string{err.Error()}, final: true}
	}
	var noState snapshot // the system's state is not read after a sequential call
	v = r.follow(r.observation(noState, taken))
	if v != nil {
		return v
	}
	// Runs with equal results share a cached verdict, so the results become part of the cache key.
	r.results = appendArgs(r.results, taken)
	return nil
}

// follow advances r.allowed by an observation from the sequential part of the trial, where no calls overlap. It returns
// a violation if the spec does not allow the observation. The violation is final: waiting longer cannot help.
func (r *trial) follow(o observation) *violation {
	ok, err := r.allowed.Step(o.Event)
	if err != nil {
		return &violation{what: "the system " + string(specFails), why: []string{err.Error()}, final: true}
	}
	if !ok {
		const eventName = "the call" // in the explanation
		_, why, _ := r.allowed.Explain(o.Event, eventName)
		return &violation{what: "the system differs from the spec, although the calls come one by one", why: why, final: true}
	}
	return nil
}

// ready reports whether the trial can begin its concurrent calls, r.atOnce. After the sequential calls before them, the
// system may be in any state of r.allowed. The spec must allow the concurrent calls in each of these states.
func (r *trial) ready() bool {
	// The calls were chosen for r.state, but the sequential calls may have led the system elsewhere.
	if !r.allowed.Has(r.state) {
		return false
	}
	count := r.allowed.Possible()
	for i := range count {
		state := r.allowed.State(i)
		// The answers are cached by state, since many trials make the same calls.
		ok, known := r.possible[string(state)]
		if !known {
			ok = r.possibleAtOnce(state, r.atOnce)
			r.possible[string(state)] = ok
		}
		if !ok {
			return false
		}
	}
	return true
}

// waitUntil waits a short time until condition is true, and reports whether it is. The condition is about r.allowed,
// the states in which the spec may be now. These change when the system takes an internal step, one that no call
// causes. To notice that, waitUntil reads the system's state after each nap. It returns a violation if the spec does
// not allow that state.
func (r *trial) waitUntil(condition func() bool) (bool, *violation) {
	for nap := time.Microsecond; !condition(); nap *= 4 {
		canObserve := r.read != nil
		// r.allowed includes the states after internal steps. If it has only one state, there is no such step.
		canChange := r.allowed.Possible() != 1
		if !canObserve || !canChange || nap > r.shortWait {
			return false, nil
		}
		time.Sleep(nap)
		var state snapshot
		read := func() { state, _ = r.read(r.sys) } // only an external process returns errors, and a trial has none
		if f := r.callAlone("Read", read); f != nil {
			return false, f
		}
		if f := r.follow(r.observation(state)); f != nil {
			return false, f
		}
	}
	return true, nil
}

// launch starts the concurrent calls in a random order, each on its own goroutine, and gives them the time to return if
// they do not block. parallel reports whether the calls may run on several processors.
func (r *trial) launch(parallel bool) {
	n := int32(len(r.atOnce))
	r.calls = make([]*call, n)
	// The delays vary widely between runs, so that both narrow and wide races occur.
	spread := 64 << rand.IntN(7) // the longest delay of a call: 64 to 4,096 iterations of an empty loop
	for _, i := range rand.Perm(int(n)) {
		c := &call{request: r.atOnce[i]}
		r.calls[i] = c
		c.task = spawn(c.request.String(), func() {
			r.launched.Add(1)
			for r.launched.Load() < n { // wait until all goroutines have started
				runtime.Gosched() // moves to the global queue, where every processor looks
			}
			if parallel {
				// Wait for another call, so that the two begin at almost the same time, apart from a random delay.
				delay := rand.IntN(spread)
				r.meet(delay)
			} else {
				// On one processor, only yielding can vary the order of the calls.
				yield(rand.IntN(1 << rand.IntN(6))) // up to 31 times, but mostly a few
			}
			// The clock is a counter that orders the beginnings and ends of all calls.
			c.begin.Store(r.clock.Add(1))
			c.completed, c.err = c.perform(r.sys)
			c.end.Store(r.clock.Add(1))
		})
	}
	r.yieldToCalls()
}

// yieldToCalls lets the goroutines of the calls run until all have returned. A call may block forever, so it gives up
// after a number of turns.
func (r *trial) yieldToCalls() {
	// The code under test may be instrumented to yield the processor, up to longestYield times in a row. Allow for
	// several such pauses.
	const maxTurns = 6 * longestYield
	running := func(c *call) bool { return !c.task.ended() }
	for turns := 0; turns < maxTurns && slices.ContainsFunc(r.calls, running); {
		runtime.Gosched()
		if int(r.launched.Load()) == len(r.calls) { // turns count only after all have started
			turns++
		}
	}
}

// meet spins until a second call has arrived, so that the two begin within nanoseconds. It gives up after some
// microseconds: on a busy machine, the other call may get no processor. Then it spins delay more times.
func (r *trial) meet(delay int) {
	const maxSpins = 1 << 15
	arrival := r.arrived.Add(1)
	// The first two calls wait for 2 arrivals, the next two for 4. An odd last call has no partner to wait for.
	awaited := min(arrival+arrival%2, int32(len(r.calls)))
	for spins := 0; spins < maxSpins && r.arrived.Load() < awaited; spins++ {
	}
	for range delay {
	}
}

// await polls the system until the spec allows what the concurrent calls have done, and then returns nil. It returns
// the violation if the limit passes, or if the violation is final: waiting cannot change it. It can be called again
// with a longer limit.
func (r *trial) await(limit time.Duration) *violation {
	// Add up the requested sleeps instead of reading the clock, so that a slow machine gets more time.
	slept := time.Duration(0)
	longestNap := limit / 16 // so that the wait exceeds the limit only a little
	for nap := 10 * time.Microsecond; ; nap = min(2*nap, longestNap) {
		f := r.check(limit)                  // limit is also the timeout for reading the state of the system
		readTimedOut := r.pendingRead != nil // the call of Adapter.Read is still running
		if f == nil || f.final || readTimedOut || slept > limit {
			return f
		}
		time.Sleep(nap)
		slept += nap
		r.slept += nap // the total of the whole test, which has a time budget too
	}
}

// check returns a violation if the spec does not allow what the concurrent calls have done so far, or the state in
// which the system is now. Otherwise it returns nil. limit is the time that the adapter's Read may take.
func (r *trial) check(limit time.Duration) *violation {
	// First look for a call that has panicked or ended its goroutine.
	for _, c := range r.calls {
		if !c.task.ended() {
			continue
		}
		if f := r.violationOf(c.task); f != nil {
			return f
		}
	}
	operations := r.operations()
	r.discardOldRead(limit)
	// Many runs have the same outcome, so checks are cached. The key has all results so far, and the times at which the
	// calls began and ended.
	key := slices.Clone(r.results)
	for _, a := range operations {
		if a.err != nil { // the system has refused the call; waiting cannot change that, so the violation is final
			return &violation{
				what: a.call.String() + " " + string(refuses), why: []string{a.err.Error()},
				operations: operations, final: true,
			}
		}
		// The times count the beginnings and ends of a few calls, so they fit into a byte.
		key = appendArgs(append(key, byte(a.begin), byte(a.end)), a.completed)
	}
	// First check the operations with any final state. Read the state only if they pass, so that Read rarely runs at
	// the same time as one of the calls.
	var anyState snapshot
	f := r.checkCached(key, operations, anyState)
	canRead := r.read != nil // the adapter has a Read function
	if f != nil || !canRead {
		return f
	}
	return r.checkState(key, operations, limit)
}

// discardOldRead waits up to limit for a call of Read that an earlier check has left running. It discards the result,
// which may be out of date. If the call still does not end, it stays in r.pendingRead, and checkState waits for it.
func (r *trial) discardOldRead(limit time.Duration) {
	if r.pendingRead == nil {
		return
	}
	ended := r.pendingRead.wait(limit)
	if ended {
		r.pendingRead = nil
	}
}

// checkState reads the state of the system, and returns why the spec does not allow it after the operations, or nil.
// The key identifies the operations in the cache of allowed outcomes.
//
// Adapter.Read may block, so it runs on a goroutine of its own. If it exceeds the limit, it keeps running, and the next
// call of checkState waits for it instead of starting another.
func (r *trial) checkState(key []byte, operations []operation, limit time.Duration) *violation {
	if r.pendingRead == nil {
		// read returns an error only for a system in another process, and this one is a Go value.
		r.pendingRead = spawn("Read", func() { r.snapshot, _ = r.read(r.sys) })
	}
	if !r.pendingRead.wait(limit) {
		return &violation{what: "Read waits forever", operations: operations}
	}
	reader := r.pendingRead
	r.pendingRead = nil
	if f := r.violationOf(reader); f != nil {
		return f
	}
	key = slices.Concat(key, []byte{0}, r.snapshot.(*reading).state) // the 0 separates the operations from the state
	return r.checkCached(key, operations, r.snapshot)
}

// checkCached returns a violation unless the spec allows some order of the operations that ends in the given state, or
// in any state if that is nil. It caches successes under key, which identifies the operations and the state.
func (r *trial) checkCached(key []byte, operations []operation, state snapshot) *violation {
	// The result also depends on the states in which the spec may be before the calls. If there are several, they
	// depend on earlier results of Read, which are not in the key.
	cacheable := r.allowed.Possible() == 1
	if cacheable && r.linearizable[string(key)] {
		return nil
	}
	v := r.checkLinearizable(r.allowed, operations, r.observation(state))
	if v == nil {
		if cacheable {
			r.linearizable[string(key)] = true
		}
		return nil
	}
	v.operations = operations
	// Waiting can resolve the violation only if the system may still change: by an internal step, or by a running call.
	running := func(a operation) bool { return a.end == 0 } // end is set when the call returns
	mayChange := len(r.internal) > 0 || slices.ContainsFunc(operations, running)
	v.final = !mayChange
	return v
}

// operation is what a call has done so far.
type operation struct {
	call, completed machine.Instance // without and with the results
	err             error
	begin, end      int // 0 if it has not begun, or not returned
	task            *task
}

// operations returns what each of the concurrent calls has done so far.
func (r *trial) operations() []operation {
	all := make([]operation, len(r.calls))
	for i, c := range r.calls {
		all[i] = operation{call: c.Instance, end: int(c.end.Load()), begin: int(c.begin.Load()), task: c.task}
		if all[i].end > 0 { // the call has returned, so its goroutine has written the results
			all[i].completed, all[i].err = c.completed, c.err
		}
	}
	return all
}

// overlapped reports whether a call began while another one was running.
func (r *trial) overlapped() bool {
	for _, c := range r.calls {
		begin, end := c.begin.Load(), c.end.Load()
		started, running := begin > 0, end == 0
		// The clock advances by 1 whenever a call begins or ends. So any tick during c belongs to another call.
		if started && (end > begin+1 || running && r.clock.Load() > begin) {
			return true
		}
	}
	return false
}

// finish cancels the context of the system, and calls the functions that it has passed to Cleanup, the last one first.
// It returns a violation if one of them panics or blocks, or if the system has failed the test at any time.
func (r *trial) finish() *violation {
	r.systemT.cancel()
	if len(r.systemT.cleanups) == 0 && !r.systemT.Failed() {
		return nil
	}
	// callAlone also reports an earlier failure of the test, so it is needed even without cleanups.
	v := r.callAlone("Cleanup", func() {
		for _, cleanup := range slices.Backward(r.systemT.cleanups) {
			cleanup()
		}
	})
	if v != nil {
		v.operations = r.operations()
	}
	return v
}

// appendArgs appends the arguments of a step to the key of a cache.
func appendArgs(key []byte, step machine.Instance) []byte {
	for _, a := range step.Args {
		key = append(key, a.Value...)
		key = append(key, 0) // a separator
	}
	if step.Element != nil { // different elements may have the same text
		key = fmt.Appendf(key, "%#v", step.Element)
	}
	return key
}
