package traces

import (
	"fmt"
	"strings"

	"mc/internal/describe/diff"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/model/result"
)

// This file has the texts for the lanes, arrows and faulty branches of a step.

// lanePrefix returns the lane of Steps[i] with a colon, or "" if the step has no sentence.
func lanePrefix(t *result.Trace, i int) string {
	if t.Steps[i].Text == "" {
		return ""
	}
	return t.Steps[i].Lane + ": "
}

// stepTexts returns a text for Steps[i], and details for small print: its sentence and its action or, if it has no
// sentence, its action and the fields that it changes. For Steps[0] they are the name and the fields of the state.
func stepTexts(t *result.Trace, i int) (text, details string) {
	if i == 0 {
		return firstStateName(t), stateText(t.Steps[0].Fields)
	}
	step := &t.Steps[i]
	if step.Text != "" {
		return step.Text, step.String()
	}
	before := t.Steps[firstFolded(t, i)-1].Fields
	return step.String(), strings.Join(diff.Texts(diff.ChangedBy(step.Args, before, step.Fields)), "; ")
}

// faultyMark returns the mark below a step that takes a faulty branch, such as "^ BUG HDDS-17573".
func faultyMark(b machine.FaultyBranch) string { return plain.Join(" ", "^ BUG", b.Bug) }

// messageTexts describes the messages that Steps[i] says it receives, and then those that it sends.
func messageTexts(t *result.Trace, i int) []string {
	var received, sent []string
	for _, a := range t.Arrows {
		switch {
		case a.Derived || a.Sent == a.Received:
		case a.Received == i:
			received = append(received, fmt.Sprintf("receives %s from %s, step %d", a.Text, a.From, t.Skipped+a.Sent))
		case a.Sent == i && a.Received == 0:
			sent = append(sent, fmt.Sprintf("sends %s to %s (not received in these steps)", a.Text, a.To))
		case a.Sent == i:
			sent = append(sent, fmt.Sprintf("sends %s to %s, step %d", a.Text, a.To, t.Skipped+a.Received))
		}
	}
	return append(received, sent...)
}
