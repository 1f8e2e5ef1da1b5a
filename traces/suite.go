package traces

import (
	"cmp"
	"slices"

	"mc/model/machine"
)

// test is a result for a CI system.
type test struct {
	name    string
	status  status
	message string    // one line; describes the problem, if any
	kind    string    // kind of problem or property
	shown   Behaviour // may have no trace
	at      machine.Location
}

// status is the status of a test. A broken test could not be judged completely.
type status uint8

const (
	passed status = iota
	failed
	broken
	skipped
)

// statusOf returns the status of a result.
func statusOf(r *machine.Result) status {
	switch {
	case r.Known():
		return skipped
	case r.Verdict == machine.Incomplete:
		return broken
	case r.Verdict == machine.Violated || r.Verdict == machine.Unreachable:
		return failed
	}
	return passed
}

// testsOf returns a test for each property of a search, and one for the search if these do not show
// how it ended.
func testsOf(r *machine.Run) (all []test) {
	why := cmp.Or(r.Crash, r.Incomplete)
	for _, res := range r.Results {
		t := test{res.Property, statusOf(&res), res.Property + ": " + outcome(&res), string(res.Kind), Behaviour{Trace: res.Trace, Result: &res}, res.Location}
		if t.status == broken && why != "" {
			t.message += ", since " + why
		}
		if t.status == skipped {
			t.message = "known gap: " + res.Gap + " (" + res.Property + " is " + verdictText(&res) + ")"
		} else if res.Meaning != "" {
			t.message += ": " + res.Meaning
		}
		all = append(all, t)
	}
	switch f := r.FaultTrace; {
	case f != nil:
		return append(all, test{"spec error", broken, r.Spec + " has an error: " + f.Fault, "fault", Behaviour{Trace: f}, r.Location})
	case why != "" && !slices.ContainsFunc(all, func(t test) bool { return t.status == broken }):
		return append(all, test{name: "search", status: broken, kind: "incomplete", message: "incomplete: " + why, at: r.Location})
	case all == nil:
		return []test{{name: "search", at: r.Location}}
	}
	return all
}

// details returns the trace of a test and the command that repeats its search.
func (t *test) details(r *machine.Run) (text string) {
	if t.shown.Trace != nil {
		text = "\n" + t.shown.Text(TextOptions{})
	}
	if r.Command != "" {
		text += "\nrepeat: " + Plain(r.Command) + "\n"
	}
	return text
}
