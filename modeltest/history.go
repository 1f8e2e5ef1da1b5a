package modeltest

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"text/tabwriter"

	"mc/internal/describe"
	"mc/traces"
)

// report describes a violation: the steps before the calls, their history, and the stacks of those that block.
func (r *trial) report(f *violation) string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n\n", f.what)
	text.WriteString(traces.Steps(describe.Trace(r.m, r.allowed.Behaviour()), nil, traces.TextOptions{}))
	if len(f.operations) > 0 {
		fmt.Fprintf(&text, "\n  and then at once:\n\n%s", history(f.operations))
	}
	if len(f.why) > 0 {
		text.WriteString("\n")
	}
	for _, line := range f.why {
		fmt.Fprintf(&text, "  ✗ %s\n", line)
	}
	for i, op := range inOrder(f.operations) { // numbered like the columns of the history
		text.WriteString(op.task.blockedAt(fmt.Sprintf(" on goroutine %d", i+1)))
	}
	// Read, New, Cleanup or a single call may block too. For a nil task, blockedAt returns "".
	text.WriteString(r.pendingRead.blockedAt(""))
	text.WriteString(r.stuck.blockedAt(""))
	if !f.final { // waiting longer might have helped
		fmt.Fprintf(&text, "\n  Nothing changed within %v. If the system is only slow, set Adapter.Timeout.\n", r.timeout)
	}
	return text.String()
}

// blockedAt returns the stack of a task for a report, with a suffix for its name. It returns "" if the task
// is nil or has ended.
func (k *task) blockedAt(suffix string) string {
	if k == nil || k.ended() {
		return ""
	}
	// The stack of a goroutine begins like "goroutine 21 [select]:". id is the part before the bracket.
	id, _ := k.goroutine.Load().(string)
	stacks := goroutines(func(head string) bool { return strings.HasPrefix(head, id+"[") })
	if stacks == nil {
		return ""
	}
	return fmt.Sprintf("\n  %s%s is at %s\n", k.name, suffix, strings.TrimPrefix(stacks[0], id))
}

// inOrder returns the operations in the order in which the calls began.
func inOrder(operations []operation) []operation {
	begin := func(a operation) int { return cmp.Or(a.begin, math.MaxInt) } // a call that has not begun comes last
	return slices.SortedStableFunc(slices.Values(operations), func(a, b operation) int { return cmp.Compare(begin(a), begin(b)) })
}

// history returns a table with a column for each goroutine. Time runs downwards.
func history(operations []operation) string {
	operations = inOrder(operations)
	last := 0
	for _, a := range operations {
		last = max(last, a.begin, a.end)
	}
	var text strings.Builder
	const padding = 3 // spaces between columns
	w := tabwriter.NewWriter(&text, 0, 0, padding, ' ', 0)
	// The clock counts from 1 to last. Row 0 has the headings, and the row after last shows calls that did not
	// return.
	for now := 0; now <= last+1; now++ {
		summaryRow := now > last
		for i, a := range operations {
			cell := a.cell(now, summaryRow)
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
		line = strings.TrimRight(line, " \n")
		if line != "" {
			lines += "    " + line + "\n"
		}
	}
	return lines
}

// cell returns the text for a call in the table of the history, which has a column for each call and a row for each
// time. The summary row follows the last event, and shows the calls that have not returned.
func (a operation) cell(now int, summaryRow bool) string {
	switch {
	case now == a.begin:
		return a.call.String()
	case a.begin == 0 || now < a.begin || a.end > 0 && now > a.end: // it is not running; a time of 0 means "not yet"
		return ""
	case now == a.end && a.err != nil:
		return "fails"
	case now == a.end:
		var results []string
		for _, arg := range a.completed.Args[len(a.call.Args):] { // the results follow the arguments
			results = append(results, " "+arg.Name+"="+arg.Value)
		}
		return "returns" + strings.Join(results, ",")
	case !summaryRow: // the call is still running
		return "│"
	case a.task.ended() && a.task.failure != "":
		return "ends abnormally"
	}
	return "has not returned"
}
