package modeltest

import (
	"fmt"
	"slices"

	"mc/internal/conformance"
	"mc/internal/machine"
)

// checkLinearizable returns nil if some order of the operations that have returned is allowed by the spec, leads to
// the state in after, and leaves no step overdue. Otherwise it returns why not. The follower f is in the states
// before the calls.
//
// A step is overdue if the spec allows a blocked call to return, or fairness demands an internal step.
func (c *concurrent) checkLinearizable(f *conformance.Follower, operations []operation, after observation) *violation {
	var calls []conformance.Call
	var returned, waiting []machine.Instance
	for _, a := range operations {
		if a.end == 0 { // it has not returned
			waiting = append(waiting, a.call)
			continue
		}
		var unknownState snapshot                               // the system cannot be read between concurrent calls
		event := c.observation(unknownState, a.completed).Event // completed is the call with its results
		calls = append(calls, conformance.Call{Event: event, Begin: a.begin, End: a.end})
		returned = append(returned, a.call)
	}
	var last []byte       // a state after an order that explains the operations
	var missed *violation // set if such a state fits the system, but a step is overdue there
	ok := f.Linearizable(calls, func(state []byte) bool {
		last = slices.Clone(state)
		if !after.Fits(state) {
			return false
		}
		stateWasRead := after.state != nil                         // then a missing internal step would show
		who, steps := c.overdueSteps(state, waiting, stateWasRead) // who is a blocked call, or "the system"
		if len(steps) > 0 && missed == nil {
			missed = &violation{what: who + " waits forever", why: []string{"the spec allows " + c.joinSteps(state, steps)}}
		}
		return len(steps) == 0
	})
	switch {
	case ok:
		return nil
	case missed != nil:
		return missed
	case last != nil:
		return &violation{what: "no linearization leads to the state of the system", why: after.Differences(last)}
	}
	return &violation{what: "the calls are not linearizable", why: c.impossibleResults(f, calls, returned)}
}

// overdueSteps returns the steps that the system should have taken before it came to rest in a state, and who should
// have taken them. If a call that has not returned (one of waiting) has enabled steps, it returns those. Otherwise it
// returns the internal steps that fairness demands. stateRead is true if the test has read the system's state.
func (c *concurrent) overdueSteps(
	state []byte, waiting []machine.Instance, stateRead bool,
) (who string, steps []machine.Label) {
	for _, call := range waiting {
		for _, l := range c.follower.Labels(state, call) {
			if next, _, _ := c.eval.Step(state, l); next != nil {
				steps = append(steps, l)
			}
		}
		if len(steps) > 0 {
			return call.String(), steps
		}
	}
	// The test notices a missing internal step only if it has read the state, or a call may be waiting for the step.
	if stateRead || len(waiting) > 0 {
		steps = c.dueInternalSteps(state)
	}
	return "the system", steps
}

// dueInternalSteps returns the steps that the system must take on its own in a state, without a call by the test,
// because the spec declares them fair.
func (c *concurrent) dueInternalSteps(state []byte) []machine.Label {
	// A follower tracks the states of the spec in which the system may be.
	fromState := c.follower.Restart(state) // a copy that starts in state; c.follower does not change
	steps, _ := fromState.Due()
	return steps
}

// impossibleResults explains why calls are not linearizable. If another result of one call would make them
// linearizable, it returns a line with that call and all such results. The follower f is in the states before the
// calls. asked[i] is the instance of calls[i] without its results.
func (c *concurrent) impossibleResults(f *conformance.Follower, calls []conformance.Call, asked []machine.Instance) (lines []string) {
	state := f.State(0) // one of the possible states, in which labels are looked up and named
	for i, call := range calls {
		// Try each result that this call could have had, and leave the other calls as they were.
		var allowed []machine.Label
		for _, withResult := range f.Labels(state, asked[i]) {
			calls[i].Steps = []machine.Instance{c.m.Instance(state, withResult)}
			if f.Linearizable(calls, nil) {
				allowed = append(allowed, withResult)
			}
		}
		calls[i] = call // undo the trials
		if len(allowed) > 0 {
			line := fmt.Sprintf("%s is impossible; the spec allows %s", call.Steps[0], c.joinSteps(state, allowed))
			lines = append(lines, line)
		}
	}
	return slices.Compact(lines) // equal calls give equal lines
}
