package modeltest

import (
	"slices"
	"time"

	"mc/internal/machine"
)

// counterexample is the result of looking for a shorter behaviour with a failure.
type counterexample struct {
	*behaviour
	shortest bool // whether all shorter behaviours were tried
	flaky    bool // whether the failure did not occur again
}

// replay takes steps and pauses on a new system. It ends before the first step that is not possible. If it takes them
// all, it sets the behaviour's options.
func (d *driver) replay(initial int, steps []machine.Label) *behaviour {
	return d.play(initial, func(b *behaviour) (next machine.Label, ok bool) {
		if taken := len(b.steps); taken < len(steps) {
			next = steps[taken]
			return next, next == pause || b.possible(next)
		}
		// A step that is possible in all allowed states is among those of the first one.
		enabled := b.enabled(b.allowed.State(0))
		b.options = slices.DeleteFunc(enabled, func(l machine.Label) bool { return !b.possible(l) })
		if b.mayPause() {
			b.options = append(b.options, pause)
		}
		return 0, false
	})
}

// shrinker looks for a shorter behaviour that fails.
type shrinker struct {
	*driver
	best  *behaviour
	until time.Time // in real time
	calls int64     // the value of driver.callsMade at which to stop
}

// Limits for the number of calls of the system. The second one is for each step of the behaviour.
const (
	tryCalls  = 40000 // for trying all short behaviours
	dropCalls = 200   // for leaving out steps
)

// shrink looks for a shorter behaviour that fails like b. If b failed by a timeout, the search uses a shorter
// timeout to save time, and the result is confirmed with the full one.
func (d *driver) shrink(b *behaviour, s *space) counterexample {
	timeout := d.timeout
	if b.failure.kind.slow() {
		d.timeout = min(timeout, max(timeout/10, time.Second))
	}
	x := d.shortened(b, s)
	reduced := d.timeout < timeout
	d.timeout = timeout
	if reduced && !x.flaky {
		replayed := d.replay(x.initial, x.steps)
		if replayed.failure == nil { // the system was only slow, so search again with the full timeout
			return d.shortened(b, s)
		}
		x.behaviour = replayed
	}
	return x
}

// shortened returns the shortest behaviour that it finds with the failure of b. It first checks that the failure
// occurs again. Then it tries a shortest path of the spec to the same step, and all shorter behaviours. If there
// are too many of these, it leaves out steps instead.
func (d *driver) shortened(b *behaviour, s *space) counterexample {
	if b.failure.kind == specFails {
		return counterexample{behaviour: b}
	}
	const maxAttempts = 3
	x := &shrinker{driver: d, best: d.replay(b.initial, b.steps)}
	for attempts := 1; attempts < maxAttempts && x.best.failure == nil; attempts++ {
		x.best = d.replay(b.initial, b.steps)
	}
	if x.best.failure == nil {
		return counterexample{behaviour: b, flaky: true}
	}
	if path := s.shortcut(x.best); path != nil {
		x.try(b.initial, path)
	}
	shortest := x.tryAll()
	if !shortest {
		x.dropSteps()
	}
	// If the system makes choices too, a shorter behaviour may have passed by chance.
	return counterexample{behaviour: x.best, shortest: shortest && d.predictable()}
}

// try plays some steps from the initial state with the given index, and returns the behaviour. That replaces x.best if
// it is shorter and fails in the same way, so that shrinking does not drift to another bug.
func (x *shrinker) try(initial int, steps []machine.Label) *behaviour {
	b := x.replay(initial, steps)
	if b.failure == nil || len(b.steps) >= len(x.best.steps) {
		return b
	}
	timedOut, bestTimedOut := b.failure.kind.slow(), x.best.failure.kind.slow()
	if timedOut == bestTimedOut && b.difference() == x.best.difference() {
		x.best = b
	}
	return b
}

// setLimits allows so many more calls of the system, and 10 more seconds.
func (x *shrinker) setLimits(calls int) {
	x.calls, x.until = x.callsMade.Load()+int64(calls), time.Now().Add(10*time.Second)
}

// exhausted reports whether the limits of setLimits are exceeded. In a synctest bubble, time does not count, since
// its clock is simulated.
func (x *shrinker) exhausted() bool {
	return x.callsMade.Load() > x.calls || x.bubble == "" && time.Now().After(x.until)
}

// tryAll plays all behaviours that are shorter than x.best, breadth-first, until one replaces it. It returns false
// if the budget runs out first.
func (x *shrinker) tryAll() bool {
	var queue []script
	for i := range x.m.Init {
		queue = append(queue, script{initial: i})
	}
	budget := tryCalls
	if x.remote != nil {
		budget /= 10 // calls to another process are slower, and such a test may have many failures to shrink
	}
	x.setLimits(budget)
	for len(queue) > 0 && len(queue[0].steps) < len(x.best.steps) {
		if x.exhausted() {
			return false
		}
		prefix := queue[0]
		queue = queue[1:]
		nextSteps := x.try(prefix.initial, prefix.steps).options
		for _, l := range nextSteps {
			queue = append(queue, script{initial: prefix.initial, steps: append(slices.Clip(prefix.steps), l)})
		}
	}
	return true
}

// dropSteps shortens x.best by leaving out runs of consecutive steps, first long ones and then short ones. It
// halves the size of long runs. It tries every size of short runs, since a loop of the spec can have any length.
func (x *shrinker) dropSteps() {
	const shortRun = 16 // steps, at most
	x.setLimits(dropCalls * len(x.best.steps))
	for size := len(x.best.steps) / 2; size > 0; {
		removed := false
		for at := 0; at+size <= len(x.best.steps) && !x.exhausted(); {
			steps := x.best.steps
			// If the rest still fails in the same way, it becomes x.best, and the same position is tried again.
			x.try(x.best.initial, slices.Concat(steps[:at], steps[at+size:]))
			if len(x.best.steps) < len(steps) {
				removed = true
			} else {
				at += max(1, size/shortRun) // long runs are not tried at every position
			}
		}
		if size == 1 && removed {
			continue // repeat the pass until no single step can go
		}
		if size > shortRun {
			size /= 2
		} else {
			size--
		}
	}
}

// predictable reports whether the test chooses everything: no action is internal or has results.
func (d *driver) predictable() bool {
	for i, a := range d.m.Actions {
		if a.Excluded || slices.Contains(d.skip, a.Name) {
			continue
		}
		p := d.actions[i]
		if !p.performed() || p.chosen < len(a.Params) {
			return false
		}
	}
	return true
}

// shortcut returns the steps of the test on a shortest path of the spec that ends with the step at which b failed.
// It returns nil unless the state before that step is known for certain.
func (s *space) shortcut(b *behaviour) (steps []machine.Label) {
	before, known := s.states.Index(b.allowed.State(0))
	if !known || len(b.steps) == 0 || b.allowed.Possible() > 1 {
		return nil
	}
	lastStep := b.steps[len(b.steps)-1]
	isFailedStep := func(e *edge) bool { return e.from == before && e.label == lastStep }
	for _, e := range s.path(isFailedStep, b.initial) {
		if !e.internal {
			steps = append(steps, e.label)
		}
	}
	return steps
}
