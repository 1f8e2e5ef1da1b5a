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
		event := c.observation(nil, a.completed).Event // the call with its results; the state after it is unknown (nil)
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
		stateWasRead := after.state != nil // then a missing internal step would show
		who, steps := c.overdueSteps(state, waiting, stateWasRead)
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

// overdueSteps returns the steps that the spec still demands in a state in which the system has come to rest, and who
// should take them. These are the enabled steps of a call that is still waiting, or else internal steps that fairness
// demands. A missing internal step counts only if the test can notice it: the test has read the state of the system, or
// a call may be waiting for the step.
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
	if stateRead || len(waiting) > 0 {
		fromState := c.follower.Restart(state) // a copy of the follower that starts in this state
		steps, _ = fromState.Due()             // the internal steps that fairness demands there
	}
	return "the system", steps
}

// impossibleResults explains why calls are not linearizable. If another result of one call would make them
// linearizable, it returns a line with that call and all such results. The follower f is in the states before the
// calls. asked[i] is the instance of calls[i] without its results.
func (c *concurrent) impossibleResults(f *conformance.Follower, calls []conformance.Call, asked []machine.Instance) (lines []string) {
	state := f.State(0) // one of the possible states, in which labels are looked up and named
	for i, call := range calls {
		// Each label is this call with one of its possible results. Try it, and leave the other calls as they were.
		allowed := slices.DeleteFunc(f.Labels(state, asked[i]), func(l machine.Label) bool {
			calls[i].Steps = []machine.Instance{c.m.Instance(state, l)}
			return !f.Linearizable(calls, nil)
		})
		calls[i] = call // undo the trials
		if len(allowed) > 0 {
			line := fmt.Sprintf("%s is impossible; the spec allows %s", call.Steps[0], c.joinSteps(state, allowed))
			lines = append(lines, line)
		}
	}
	return slices.Compact(lines) // equal calls give equal lines
}
