// Package spectest has what the tests of several specs share: it pins state counts and counterexamples, and
// compares searches with and without symmetry.
package spectest

import (
	"strings"
	"testing"

	"mc/checker"
	"mc/internal/test/checkertest"
	"mc/internal/test/machinetest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
	"mc/modeltest"
)

// A Search is the expected result of a complete search.
type Search struct {
	Scenario, Fix       string
	Distinct, Generated uint64
	Depth               int
	Failed              string // the violated properties and unreachable witnesses, separated by spaces
}

// CheckSearches runs the searches, without MC_LONG=1 every third, and reports an error if a result differs or a bound
// cuts a search.
func CheckSearches(t *testing.T, e *model.Entry, searches []Search) {
	t.Helper()
	for _, want := range testenv.Sample(3, searches) {
		r := modeltest.Search(t, e, model.Selection{Scenario: want.Scenario, Fix: []string{want.Fix}})
		var failed []string
		for _, res := range r.Results {
			if res.Verdict != result.Holds && res.Verdict != result.Reachable {
				failed = append(failed, res.Property)
			}
		}
		got := Search{want.Scenario, want.Fix, r.Distinct, r.Generated, r.Depth, strings.Join(failed, " ")}
		if got != want || !r.Exhausted || r.Cut > 0 {
			t.Errorf("got %+v (exhausted %v, %d cut), want %+v", got, r.Exhausted, r.Cut, want)
		}
	}
}

// Counterexample returns the steps that violate a property, after it has replayed them. steps[loop:] repeat
// forever; loop is -1 if there is no loop. It ends the test if there is no counterexample.
func Counterexample(t *testing.T, e *model.Entry, on model.Selection, property string) (steps []string, loop int) {
	t.Helper()
	r := modeltest.Search(t, e, on, property)
	b := r.Results[0].Behaviour
	if b == nil {
		t.Fatalf("%+v: %s: got %s, want violated", on, property, r.Results[0].Verdict)
	}
	if err := r.Machine.Replay(b); err != nil {
		t.Errorf("%+v: %s: %v", on, property, err)
	}
	if b.Loop >= 0 && b.Drifts() {
		t.Errorf("%+v: %s: the loop does not return to state %d", on, property, b.Loop)
	}
	for _, l := range b.Labels {
		steps = append(steps, r.Machine.Instance(nil, l).String()) // without a state, elements are named by place
	}
	return steps, b.Loop
}

// CheckSymmetry searches a scenario with two interchangeable members, with and without symmetry. The verdicts of
// the safety properties must be the same. With symmetry, the search must find between 50 percent and maxPercent of the
// states.
func CheckSymmetry(t *testing.T, e *model.Entry, on model.Selection, maxPercent uint64) {
	t.Helper()
	m := machinetest.New(t, e, on)
	var o checker.Options
	for _, p := range m.Requested(nil) {
		if !m.Properties[p].Kind.Temporal() {
			o.Properties = append(o.Properties, p)
		}
	}
	whole := checkertest.Check(t, m, o)
	o.Symmetry = true
	reduced := checkertest.Check(t, m, o)
	if reduced.Fault != nil {
		t.Fatalf("%+v: %v", on, reduced.Fault.Fault)
	}
	// With two members, symmetry merges at most two states into one. A state that the exchange leaves equal is not
	// merged, so somewhat more than half remain.
	if reduced.Distinct < whole.Distinct/2 || reduced.Distinct > whole.Distinct*maxPercent/100 {
		t.Errorf("%+v: got %d orbits of %d states, want about half", on, reduced.Distinct, whole.Distinct)
	}
	for i, r := range reduced.Results {
		if r.Verdict != whole.Results[i].Verdict {
			t.Errorf("%+v: %s: got %s, want %s", on, r.Property, r.Verdict, whole.Results[i].Verdict)
		}
	}
}
