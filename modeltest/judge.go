package modeltest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"mc/internal/conform"
	"mc/internal/describe"
	"mc/internal/machine"
	"mc/traces"
)

// judge returns why the spec does not allow the answers and the state after the calls, or nil. The follower is in
// the states before them.
func (c *concurrent) judge(f *conform.Follower, answers []answer, after observation) *fault {
	var calls []conform.Call
	var returned, waiting []machine.Instance
	for _, a := range answers {
		if a.end == 0 {
			waiting = append(waiting, a.call)
			continue
		}
		calls = append(calls, conform.Call{Event: c.observation(nil, a.by).Event, Begin: a.begin, End: a.end})
		returned = append(returned, a.call)
	}
	var last []byte   // a state after an order that explains the answers
	var missed *fault // what should have happened in such a state that fits
	ok := f.Order(calls, func(state []byte) bool {
		last = slices.Clone(state)
		if !after.Fits(state) {
			return false
		}
		who, steps := c.missing(state, waiting, after.state != nil)
		if len(steps) > 0 && missed == nil {
			missed = &fault{what: who + " waits forever", why: []string{"the spec allows " + c.either(state, steps)}}
		}
		return len(steps) == 0
	})
	switch {
	case ok:
		return nil
	case missed != nil:
		return missed
	case last != nil:
		return &fault{what: "no linearization leads to the state of the system", why: after.Differences(last)}
	}
	return &fault{what: "the calls are not linearizable", why: c.impossible(f, calls, returned)}
}

// missing returns steps that should happen in a state although nothing happens any more, and who should take them.
// Internal steps count if the state of the system is known, or if they may be what a call waits for.
func (c *concurrent) missing(state []byte, waiting []machine.Instance, known bool) (who string, steps []machine.Label) {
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
	return slices.Compact(lines)
}

// report describes a fault.
func (r *trial) report(f *fault) string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n\n", f.what)
	b := r.allowed.Behaviour()
	if err := traces.Noted(&text, describe.Trace(r.m, b), make([][]string, b.Steps()), traces.TextOptions{}); err != nil {
		return err.Error()
	}
	if len(f.answers) > 0 {
		fmt.Fprintf(&text, "\n  and then at once:\n\n%s", history(f.answers))
	}
	if len(f.why) > 0 {
		text.WriteString("\n")
	}
	for _, line := range f.why {
		fmt.Fprintf(&text, "  ✗ %s\n", line)
	}
	blocked := func(name string, k *task) {
		if k == nil || k.ended() {
			return
		}
		id, _ := k.goroutine.Load().(string)
		for _, stack := range goroutines(func(head string) bool { return strings.HasPrefix(head, id+"[") }) {
			head, frames, _ := strings.Cut(stack, "\n")
			fmt.Fprintf(&text, "\n  %s%s is at %s\n%s\n", k.name, name, strings.TrimPrefix(head, id), frames)
		}
	}
	for i, a := range inOrder(f.answers) {
		blocked(fmt.Sprintf(" on goroutine %d", i+1), a.task)
	}
	blocked("", r.reader)
	blocked("", r.stuck)
	if !f.final {
		fmt.Fprintf(&text, "\n  Nothing changed within %v. If the system is only slow, set Adapter.Timeout.\n", r.timeout)
	}
	return text.String()
}

// inOrder returns the answers in the order in which the calls began.
func inOrder(answers []answer) []answer {
	// A call that has not begun comes last.
	return slices.SortedStableFunc(slices.Values(answers), func(a, b answer) int { return cmp.Compare(uint(a.begin-1), uint(b.begin-1)) })
}

// history returns a table with a column for each goroutine. Time runs downwards.
func history(answers []answer) string {
	answers = inOrder(answers)
	last := 0
	for _, a := range answers {
		last = max(last, a.begin, a.end)
	}
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
	for now := 0; now <= last+1; now++ {
		for i, a := range answers {
			cell := a.at(now, now > last)
			if now == 0 {
				cell = fmt.Sprint("goroutine ", i+1)
			}
			fmt.Fprintf(w, "%s\t", cell)
		}
		fmt.Fprintln(w)
	}
	_ = w.Flush() // a Builder has no errors
	var lines string
	for line := range strings.Lines(text.String()) {
		if line = strings.TrimRight(line, " \n"); line != "" {
			lines += "    " + line + "\n"
		}
	}
	return lines
}

// at returns what the history shows of a call at some time, or after the last one.
func (a answer) at(now int, end bool) string {
	switch {
	case now == a.begin:
		return a.call.String()
	case a.begin == 0 || now < a.begin || a.end > 0 && now > a.end:
		return ""
	case now == a.end && a.err != nil:
		return "fails"
	case now == a.end:
		var results []string
		for _, arg := range a.by.Args[len(a.call.Args):] {
			results = append(results, " "+arg.Name+"="+arg.Value)
		}
		return "returns" + strings.Join(results, ",")
	case !end:
		return "│"
	case a.task.ended() && a.task.failure != "":
		return "ends abnormally"
	}
	return "has not returned"
}
