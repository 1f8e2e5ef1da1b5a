package traces

import (
	"cmp"
	"slices"

	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/model/result"
)

// testCase is a result as a CI system sees it. JUnit and GitHub annotations are made of these.
type testCase struct {
	name     string
	status   testStatus
	message  string // one line; describes the problem, if any
	kind     string // kind of problem or property
	location machine.Location
	result   *result.Result // nil if the test is about the search as a whole
	trace    *result.Trace  // may be nil
}

type testStatus uint8

const (
	passed  testStatus = iota
	failed             // the property is violated, or the witness unreachable
	errored            // it could not be checked completely
	skipped            // it has proved nothing or only what is known, and does not affect the exit code
)

// testCases returns a test for each property of a search. It adds one for the search itself if that has
// ended abnormally and no other test has an error, so that CI never takes such a search for a success.
func testCases(run *result.Run) []testCase {
	var tests []testCase
	for i := range run.Results {
		tests = append(tests, propertyTest(run, &run.Results[i]))
	}
	hasError := slices.ContainsFunc(tests, func(t testCase) bool { return t.status == errored })
	search := testCase{name: "search", status: errored, kind: "incomplete", location: run.Location}
	switch {
	case run.FaultTrace != nil:
		search.name, search.kind, search.trace = "spec error", "fault", run.FaultTrace
		search.message = run.Spec + " has an error: " + run.FaultTrace.Fault
	case endReason(run) != "" && !hasError:
		search.message = "incomplete: " + endReason(run)
	case len(tests) == 0:
		search.message = "incomplete: no property was checked"
	default:
		return tests
	}
	return append(tests, search)
}

// propertyTest returns the test for a result of a run.
func propertyTest(run *result.Run, r *result.Result) testCase {
	t := testCase{name: r.Property, kind: string(r.Kind), location: r.Location, result: r, trace: r.Trace}
	t.message = r.Property + ": " + resultText(r)
	if reason := cmp.Or(r.Reason, endReason(run)); reason != "" && r.Status() == result.Undecided {
		t.message += ", since " + reason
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
		t.status = errored
		// A violation may end the search before it has ruled out deadlocks. The violation's own test reports that.
		if deadlockSkipped(r) {
			t.status = skipped
		}
	}
	return t
}

// details returns the trace of a test and the command that repeats its search.
func (t *testCase) details(run *result.Run) string {
	var text string
	if t.trace != nil {
		text = "\n" + behaviour{Trace: t.trace, result: t.result}.text(TextOptions{})
	}
	if run.Command != "" {
		text += "\nrepeat: " + plain.Escape(run.Command) + "\n"
	}
	return text
}
