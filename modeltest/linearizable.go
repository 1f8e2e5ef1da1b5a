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
		calls = append(calls, conformance.Call{Event: c.observation(nil, a.completed).Event, Begin: a.begin, End: a.end})
		returned = append(returned, a.call)
	}
	var last []byte       // a state after an order that explains the operations
	var missed *violation // set if such a state fits the system, but a step is overdue there
	ok := f.Linearizable(calls, func(state []byte) bool {
		last = slices.Clone(state)
		if !after.Fits(state) {
			return false
		}
		// The last argument says whether the state of the system was read, so that a missing internal step would show.
		who, steps := c.overdueSteps(state, waiting, after.state != nil)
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

// overdueSteps returns the steps that the spec demands in a state in which the system has come to rest, and who
// should take them. These are the enabled steps of a call that is still waiting, or else internal steps that
// fairness demands. Internal steps count only if the state of the system is known, or a call may be waiting for
// them.
func (c *concurrent) overdueSteps(state []byte, waiting []machine.Instance, known bool) (who string, steps []machine.Label) {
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
	if known || len(waiting) > 0 {
		steps, _ = c.follower.Restart(state).Due()
	}
	return "the system", steps
}

// impossibleResults returns a line for each call for which another result would make the calls linearizable. The
// line lists those results. asked[i] is the instance of calls[i] without its results.
func (c *concurrent) impossibleResults(f *conformance.Follower, calls []conformance.Call, asked []machine.Instance) (lines []string) {
	state := f.State(0)
	for i, call := range calls {
		// Try each other result of this call, with the results of all other calls as they were.
		would := slices.DeleteFunc(f.Labels(state, asked[i]), func(l machine.Label) bool {
			calls[i].Steps = []machine.Instance{c.m.Instance(state, l)}
			return !f.Linearizable(calls, nil)
		})
		calls[i] = call
		if len(would) > 0 {
			lines = append(lines, fmt.Sprintf("%s is impossible; the spec allows %s", call.Steps[0], c.joinSteps(state, would)))
		}
	}
	return slices.Compact(lines)
}
