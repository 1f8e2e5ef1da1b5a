package traces

import (
	"cmp"
	"slices"

	"mc/internal/machine"
	"mc/internal/result"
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

// status is the status of a test. A broken test could not be checked completely. A skipped one has
// shown nothing, or only what is known, and does not affect the exit code.
type status uint8

const (
	passed status = iota
	failed
	broken
	skipped
)

// testOf returns the test for a result. Ended is why its search ended early, or "".
func testOf(r *result.Result, ended string) test {
	t := test{name: r.Property, kind: string(r.Kind), shown: Behaviour{Trace: r.Trace, Result: r}, at: r.Location}
	t.message = r.Property + ": " + outcome(r)
	if why := cmp.Or(r.Reason, ended); why != "" && r.Status() == result.Undecided {
		t.message += ", since " + why
	}
	if r.Meaning != "" {
		t.message += ": " + meaningText(r.Meaning, r.Expected)
	}
	switch r.Status() {
	case result.Failed:
		t.status = failed
	case result.KnownGap:
		t.status, t.message = skipped, "known gap: "+r.Gap+" ("+r.Property+" is "+verdictText(r)+")"
	case result.Vacuous:
		t.status, t.message = skipped, vacuousText(r)
	case result.Undecided:
		t.status = broken
		if abandoned(r) { // another test of the search fails
			t.status = skipped
		}
	}
	return t
}

// testsOf returns a test for each property of a search, and one for the search if these do not show
// how it ended.
func testsOf(r *result.Run) (all []test) {
	why := cmp.Or(r.Crash, r.Incomplete)
	for i := range r.Results {
		all = append(all, testOf(&r.Results[i], why))
	}
	switch f := r.FaultTrace; {
	case f != nil:
		return append(all, test{"spec error", broken, r.Spec + " has an error: " + f.Fault, "fault", Behaviour{Trace: f}, r.Location})
	case why != "" && !slices.ContainsFunc(all, func(t test) bool { return t.status == broken }):
		return append(all, test{name: "search", status: broken, kind: "incomplete", message: "incomplete: " + why, at: r.Location})
	case all == nil:
		return []test{{name: "search", status: broken, kind: "incomplete", message: "incomplete: no property was checked", at: r.Location}}
	}
	return all
}

// qualified reports whether a test passes, but its verdict says less than "holds".
func (t *test) qualified() bool {
	r := t.shown.Result
	return t.status == passed && verdictText(r) != string(r.Verdict)
}

// details returns the trace of a test and the command that repeats its search.
func (t *test) details(r *result.Run) (text string) {
	if t.shown.Trace != nil {
		text = "\n" + t.shown.Text(TextOptions{})
	}
	if r.Command != "" {
		text += "\nrepeat: " + Plain(r.Command) + "\n"
	}
	return text
}
