package traces

import (
	"mc/model/machine"
)

// suite contains the results of one search or claim for a CI system.
type suite struct {
	name, class string // class is the class name of its tests
	about       string
	run         *machine.Run // nil for a claim
	seconds     float64
	tests       []test
}

// test is a single result.
type test struct {
	name    string
	status  status
	message string       // one line; describes the problem, if any
	kind    string       // kind of problem or property
	run     *machine.Run // may be nil
	result  *machine.Result
	trace   *machine.Trace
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

// suitesOf returns the results of a document.
func suitesOf(d *Document) (all []suite) {
	for i := range d.Runs {
		all = append(all, runSuite(&d.Runs[i]))
	}
	return all
}

// problems returns the failed and broken tests.
func problems(d *Document) (all []test) {
	for _, s := range suitesOf(d) {
		for _, t := range s.tests {
			if t.status == failed || t.status == broken {
				all = append(all, t)
			}
		}
	}
	return all
}

func runSuite(r *machine.Run) suite {
	s := suite{name: selection(r.Spec, r.Bug, r.Config), class: r.Spec, run: r, seconds: r.Seconds}
	open := false
	for i := range r.Results {
		t := resultTest(r, &r.Results[i])
		open = open || t.status == broken
		s.tests = append(s.tests, t)
	}
	if f := r.FaultTrace; f != nil {
		s.tests = append(s.tests, faultTest(r))
	} else if r.Incomplete != "" && !open {
		s.tests = append(s.tests, test{name: "search", status: broken, kind: "incomplete", message: "incomplete: " + r.Incomplete, run: r, at: r.Location})
	}
	if len(s.tests) == 0 {
		s.tests = append(s.tests, test{name: "search", message: statistics(r), run: r, at: r.Location})
	}
	return s
}

func resultTest(r *machine.Run, res *machine.Result) test {
	t := test{name: res.Property, status: statusOf(res), kind: string(res.Kind), run: r, result: res, at: res.Location}
	t.message = res.Property + ": " + outcome(res)
	if res.Verdict == machine.Incomplete && r.Incomplete != "" {
		t.message += ", since " + r.Incomplete
	}
	if res.Meaning != "" {
		t.message += ": " + res.Meaning
	}
	if t.status == skipped {
		t.message = "known gap: " + res.Gap + " (" + res.Property + " is " + verdictText(res) + ")"
	}
	if t.status != passed {
		t.trace = res.Trace
	}
	return t
}

// faultTest returns the test for a spec error.
func faultTest(r *machine.Run) test {
	return test{name: "spec error", status: broken, kind: "fault", message: r.Spec + " has an error: " + r.FaultTrace.Fault, run: r, trace: r.FaultTrace, at: r.Location}
}
