// Package modeltest tests specs, and Go code against its spec.
//
// Every spec should have a test with Run, which finds errors in its functions, and Holds, which searches
// all states for violated properties:
//
//	func TestSpec(t *testing.T)  { modeltest.Run(t, lock.Entry) }
//	func TestHolds(t *testing.T) { modeltest.Holds(t, lock.Entry, machine.Selection{}) }
//
// Drive takes the steps of a spec on a real system and compares the states. Accepts does the same for
// events that a program has recorded. Counterexample is a regression test for a single bug.
package modeltest

import (
	"fmt"
	"testing"

	"mc/checker/vet"
	"mc/model"
)

// Budget limits the work. It has the fields States, Walks, Steps and Seed: see mc/checker/vet.Budget.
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
