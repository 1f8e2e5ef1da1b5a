package modeltest

import (
	"fmt"
	"slices"

	"mc/internal/conformance"
	"mc/internal/machine"
)

// checkLinearizable returns why the spec does not allow the operations and the state after the calls, or nil. The follower is in
// the states before them.
func (c *concurrent) checkLinearizable(f *conformance.Follower, operations []operation, after observation) *violation {
	var calls []conformance.Call
	var returned, waiting []machine.Instance
	for _, a := range operations {
		if a.end == 0 {
			waiting = append(waiting, a.call)
			continue
		}
		calls = append(calls, conformance.Call{Event: c.observation(nil, a.by).Event, Begin: a.begin, End: a.end})
		returned = append(returned, a.call)
	}
	var last []byte       // a state after an order that explains the operations
	var missed *violation // what should have happened in such a state that fits
	ok := f.Linearizable(calls, func(state []byte) bool {
		last = slices.Clone(state)
		if !after.Fits(state) {
			return false
		}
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

// overdueSteps returns steps that should happen in a state although nothing happens any more, and who should take them.
// Internal steps count if the state of the system is known, or if they may be what a call waits for.
func (c *concurrent) overdueSteps(state []byte, waiting []machine.Instance, known bool) (who string, steps []machine.Label) {
	for _, call := range waiting {
		for _, l := range c.spec.Labels(state, call) {
			if next, _, _ := c.eval.Step(state, l); next != nil {
				steps = append(steps, l)
			}
		}
		if len(steps) > 0 {
			return call.String(), steps
		}
	}
	if known || len(waiting) > 0 {
		steps, _ = c.spec.Restart(state).Due()
	}
	return "the system", steps
}

// impossibleResults names the operations without which an order explains the others, and what they could be. Each call has
// an instance without its results.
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
