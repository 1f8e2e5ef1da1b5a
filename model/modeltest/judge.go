package modeltest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mc/checker/conform"
	"mc/model/machine"
	"mc/model/modeltest/schedule"
	"mc/traces"
)

// together is the title of the calls in a report.
const together = "and then at once:"

// judge returns why the spec does not allow the answers and the state after the calls, or "". The follower is in
// the states before them.
func (c *concurrent) judge(f *conform.Follower, answers []answer, after observation) string {
	var calls []conform.Call
	var returned, waiting []machine.Instance
	for _, a := range answers {
		switch {
		case a.err != nil:
			return c.report(f, answers, a.call.String()+" returns an error, but the spec allows the call", a.err.Error())
		case a.end == 0:
			waiting = append(waiting, a.call)
		default:
			calls = append(calls, conform.Call{Event: c.observation(nil, a.by).Event, Begin: a.begin, End: a.end})
			returned = append(returned, a.call)
		}
	}
	var last []byte // a state after an order that explains the answers
	missed := ""    // what should have happened in such a state that fits
	ok := f.Order(calls, func(state []byte) bool {
		if last = slices.Clone(state); !after.Fits(state) {
			return false
		}
		missing := c.missing(state, waiting)
		missed = cmp.Or(missed, c.either(state, missing))
		return len(missing) == 0
	})
	switch {
	case ok:
		return ""
	case missed != "" && len(waiting) > 0:
		return c.report(f, answers, waiting[0].String()+" waits forever", "but the spec allows "+missed)
	case missed != "":
		return c.report(f, answers, "the system waits forever", "but the spec allows "+missed)
	case last != nil:
		return c.report(f, answers, "no order of the calls leads to the state of the system", after.Differences(last)...)
	}
	return c.report(f, answers, "no order of the calls explains what they return", c.impossible(f, calls, returned)...)
}

// missing returns the steps that should happen in a state although nothing happens any more.
func (c *concurrent) missing(state []byte, waiting []machine.Instance) []machine.Label {
	steps, _ := c.spec.Restart(state).Due()
	for _, call := range waiting {
		for _, l := range c.spec.Labels(state, call) {
			if next, _, _ := c.eval.Step(state, l); next != nil && !slices.Contains(steps, l) {
				steps = append(steps, l)
			}
		}
	}
	return steps
}

// impossible names the answers without which an order explains the others, and what they could be. Each call has
// an instance without its results.
func (c *concurrent) impossible(f *conform.Follower, calls []conform.Call, asked []machine.Instance) (lines []string) {
	state := f.State(0)
	for i, call := range calls {
		would := slices.DeleteFunc(f.Labels(state, asked[i]), func(l machine.Label) bool {
			calls[i].Steps = []machine.Instance{c.m.Instance(state, l)}
			return !f.Order(calls, nil)
		})
		if calls[i] = call; len(would) > 0 {
			lines = append(lines, fmt.Sprintf("%s is impossible; the spec allows %s", call.Steps[0], c.either(state, would)))
		}
	}
	return lines
}

// report describes a failure. The first line is the same for all failures of this kind.
func (c *concurrent) report(f *conform.Follower, answers []answer, what string, why ...string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n\n", what)
	b := f.Behaviour()
	if err := traces.Noted(&text, c.m.Trace(b), make([][]string, b.Steps()), traces.TextOptions{}); err != nil {
		return err.Error()
	}
	fmt.Fprintf(&text, "\n  %s\n", together)
	places := schedule.Waiting()
	for _, a := range answers {
		line := fmt.Sprintf("%s waits, at %s", a.call, places[a.call.String()])
		if a.err != nil {
			line = a.call.String() + " fails"
		} else if a.end > 0 {
			line = a.by.String()
		}
		fmt.Fprintf(&text, "    %s\n", line)
	}
	for _, line := range why {
		fmt.Fprintf(&text, "  ✗ %s\n", line)
	}
	return text.String()
}
