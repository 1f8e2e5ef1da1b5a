// Package modeltest tests specs, and Go code against its spec.
//
// Every spec should have a test with Run, which finds errors in its functions, and Holds, which searches
// all states for violated properties:
//
//	func TestSpec(t *testing.T)  { modeltest.Run(t, lock.Entry) }
//	func TestHolds(t *testing.T) { modeltest.Holds(t, lock.Entry, machine.Selection{}) }
//
// [Drive] takes the steps of a spec on a real system and compares the states, in Go with an [Adapter] and in any
// other language with a [ProcessAdapter]. [Replay] does so for one behaviour, and [Accepts] for
// events that a program has recorded. [Concurrent] is a randomized linearizability test.
package modeltest

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/conform"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/internal/vet"
	"mc/model"
	"mc/traces"
)

// Budget limits the work. It has the fields States, Walks, Steps and Seed: see mc/internal/vet.Budget.
type Budget vet.Budget

// mostStates limits the search of each scenario in Run.
const mostStates = 1 << 17

// Run fails the test for each error that mc vet finds in a spec, such as guards that write, effects that
// are not deterministic, and actions that are never enabled. It does not look for settings without effect.
func Run(t testing.TB, e *model.Entry) {
	t.Helper()
	r := vet.Spec(t.Context(), e, vet.Options{MaxStates: mostStates})
	for _, f := range r.Findings {
		text := fmt.Sprintf("%s:%d: %s: %s", f.File, f.Line, e.Name, f.Text)
		if f.Hint {
			t.Log(text)
		} else {
			t.Error(text)
		}
	}
	for _, text := range r.Incomplete {
		t.Log(e.Name + ": " + text)
	}
}

// Holds searches all states of a spec in one configuration. It fails the test unless the named
// properties hold and the named witnesses are reachable. Without names, it checks those that mc check
// checks. It prints the same counterexample. Known gaps fail the test, as with mc check --strict. If a
// property holds only vacuously or up to the spec's bound, Holds logs that.
func Holds(t testing.TB, e *model.Entry, on machine.Selection, properties ...string) {
	t.Helper()
	r := Search(t, e, on, properties...)
	r.Require()
	switch {
	case len(r.Results) == 0:
		t.Errorf("%s has no property", e.Name)
	case !r.Passed():
		t.Error(report(r))
	case r.Has(result.Vacuous) || r.Cut > 0:
		t.Log(report(r))
	}
}

// Search searches a spec like Holds and returns the result, whatever the verdicts are. It fails the
// test only if the spec has a fault.
func Search(t testing.TB, e *model.Entry, on machine.Selection, properties ...string) *result.Run {
	t.Helper()
	m := machineOf(t, e, on)
	o := checker.Options{Traces: true}
	for _, name := range properties {
		if m.Named(name) == nil {
			t.Fatalf("%s has no property %s", m.Name, name)
		}
		for _, member := range m.Named(name) {
			o.Properties = append(o.Properties, m.Property(member))
		}
	}
	r := result.NewRun(m, o.Properties)
	found, err := checker.Check(t.Context(), m, o)
	if err != nil {
		t.Fatal(err)
	}
	r.Settle(found)
	r.Bug, r.Location = e.Bug, catalog.Location(e)
	if r.Fault != nil {
		t.Fatal(report(r))
	}
	return r
}

// report returns the output of mc check.
func report(r *result.Run) string {
	var text strings.Builder
	if err := traces.Report(&text, []result.Run{*r}, &traces.Choice{}); err != nil {
		return err.Error()
	}
	return text.String()
}

// Accepts reads events that a program has written with package record. It fails the test unless a
// behaviour of the spec explains them, and names the first event that does not fit. The time is linear
// in the number of events if few states are possible at a time.
//
// The program writes no events for the internal actions. They can happen at any time.
func Accepts(t testing.TB, e *model.Entry, on machine.Selection, events io.Reader, internal ...string) {
	t.Helper()
	AcceptsAll(t, e, on, []io.Reader{events}, internal...)
}

// AcceptsAll is Accepts for the recordings of several processes. Only the events of the same recording have an
// order.
func AcceptsAll(t testing.TB, e *model.Entry, on machine.Selection, events []io.Reader, internal ...string) {
	t.Helper()
	n, err := conform.Check(machineOf(t, e, on), internal, events...)
	if no := new(conform.Rejection); errors.As(err, &no) {
		t.Fatal(no)
	} else if err != nil {
		t.Fatalf("%s: after %d events: %v", e.Name, n, err)
	}
	t.Logf("%s allows all %d events", e.Name, n)
}

// machineOf returns a spec in one configuration, or ends the test.
func machineOf(t testing.TB, e *model.Entry, on machine.Selection) *machine.Machine {
	t.Helper()
	m, err := e.Machine(on)
	if err != nil {
		t.Fatal(err)
	}
	return m
}
