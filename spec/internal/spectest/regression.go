package spectest

import (
	"fmt"
	"slices"
	"testing"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/core/machine"
	"mc/internal/test/checkertest"
	"mc/internal/test/machinetest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
	"mc/model/story"
	"mc/traces"
)

// CheckNoRegression is the test in the README's recipe for CI. It asks only whether an edit has made something worse, so
// that an edit which removes a known bug passes. It has three parts:
//
//  1. A fix that Ozone does not have yet can hide new harm. So without any fix, every default check must hold, except
//     those that testdata/failing.txt lists.
//  2. With all known fixes, every check must hold in the default scenarios and in the scenarios of the known bugs.
//  3. With all known fixes, every required property must hold under each combination of the conditions c.
//
// With MC_LONG=1, the second part searches all scenarios, and the third also searches triples. The test ends with the
// first part that fails, and prints that part's shortest counterexample.
func CheckNoRegression(t *testing.T, e *model.Definition, c Conditions) {
	t.Parallel()
	c.validate(t, e)
	checkWithoutFixes(t, e)
	checkComplete(t, e)
	checkConditions(t, e, c)
}

func checkWithoutFixes(t testing.TB, e *model.Definition) {
	listed := readFailing(t, e)
	var expected []expectation
	for _, scenario := range catalog.DefaultScenarios(e) {
		expected = append(expected, expectation{
			on:        model.Selection{Scenario: scenario},
			except:    listed,
			statement: "Without any fix, every check must hold, unless " + failingFile + " lists it.",
			advice: "If the old code does the same harm after these steps, this is only a new\n" +
				"symptom of a known bug. To accept it, rewrite the list and commit the diff:\n" + updateCommand(e),
		})
	}
	requireAll(t, e, expected)
	requireWitnesses(t, e, nil)
}

func checkComplete(t testing.TB, e *model.Definition) {
	complete := []string{"complete"}
	var expected []expectation
	for _, s := range e.Scenarios {
		ofBug := slices.ContainsFunc(e.Bugs, func(b story.Bug) bool { return slices.Contains(b.Scenarios, s.Name) })
		if s.Default || ofBug || !testenv.Short() {
			expected = append(expected, expectation{
				on:        model.Selection{Scenario: s.Name, Fix: complete},
				statement: fmt.Sprintf("With the fixes of all known bugs, all properties must hold in the scenario %s.", s.Name),
			})
		}
	}
	requireAll(t, e, expected)
	requireWitnesses(t, e, complete)
}

func checkConditions(t testing.TB, e *model.Definition, c Conditions) {
	var expected []expectation
	for _, names := range c.combinations(!testenv.Short()) {
		expected = append(expected, expectation{
			on:        model.Selection{Set: c.Base.With(c.settings(names)), Fix: []string{"complete"}},
			statement: fmt.Sprintf("With the fixes of all known bugs, all properties must hold under the conditions %q.", names),
		})
	}
	requireAll(t, e, expected)
}

// An expectation is a search in which the default properties must hold.
type expectation struct {
	on                model.Selection
	except            []check // these may fail
	statement, advice string  // are printed above and below a counterexample
}

// requireAll ends the test unless all expectations are met. One fault usually fails many checks, so it prints only the
// shortest counterexample. If several are equally short, it prints the first.
func requireAll(t testing.TB, e *model.Definition, expected []expectation) {
	var shortest *result.Result
	var failed expectation
	for _, x := range expected {
		o := checker.Options{Traces: true, StopAt: checker.StopAtMillion}
		if shortest != nil {
			o.MaxDepth = shortest.Steps + 1 // deeper states are in no shorter counterexample
		}
		search := searchDefaults(t, e, x.on, x.except, o)
		for _, r := range search.Results {
			if r.Fails() && (shortest == nil || r.Steps < shortest.Steps) {
				shortest, failed = &r, x
			}
		}
		if shortest == nil {
			requireDecided(t, e, x.on, search)
		}
	}
	if shortest != nil {
		t.Fatalf("%s\n%s: got %s, want holds\n%s\nTo repeat it: %s\n%s", failed.statement, shortest.Property, shortest.Verdict,
			traces.Text(shortest, traces.TextOptions{}), command(e, failed.on, shortest.Property), failed.advice)
	}
}

// maxStates ends a search that an edit has made endless.
const maxStates = 5_000_000

// searchDefaults checks the default properties of a selection, except for witnesses and the given checks. A spec error
// ends the test.
func searchDefaults(t testing.TB, e *model.Definition, on model.Selection, except []check, o checker.Options) *result.Search {
	m := machinetest.New(t, e, on)
	o.Workers, o.MaxStates = 1, maxStates
	o.Properties = slices.DeleteFunc(mustHold(e, m), func(p int) bool {
		return slices.Contains(except, check{on.Scenario, m.Properties[p].Name})
	})
	search := checkertest.Check(t, m, o)
	if search.EvalErrorBehaviour != nil {
		t.Fatalf("%v\nTo repeat it: %s", search.EvalErrorBehaviour.EvalError, command(e, on))
	}
	return search
}

// mustHold returns the default properties of m without its witnesses, which need not be reachable in each scenario.
func mustHold(e *model.Definition, m *machine.Machine) []int {
	return slices.DeleteFunc(catalog.DefaultProperties(e, m), func(p int) bool { return m.Properties[p].Kind == machine.Witness })
}

// requireDecided ends the test if the search has left a property incomplete.
func requireDecided(t testing.TB, e *model.Definition, on model.Selection, search *result.Search) {
	for _, r := range search.Results {
		if r.Verdict == result.Incomplete {
			t.Fatalf("%s is incomplete: %s\nTo repeat it: %s", r.Property, r.Reason, command(e, on, r.Property))
		}
	}
}

// requireWitnesses ends the test unless, with the given fixes, each required witness is reachable in some default scenario.
func requireWitnesses(t testing.TB, e *model.Definition, fixes []string) {
	m := machinetest.New(t, e, model.Selection{})
	for _, i := range m.Requested(nil) {
		p := m.Properties[i]
		reaches := func(scenario string) bool {
			return checkProperty(t, e, model.Selection{Scenario: scenario, Fix: fixes}, p.Name).Verdict == result.Reachable
		}
		if p.Kind == machine.Witness && !slices.ContainsFunc(catalog.DefaultScenarios(e), reaches) {
			t.Fatalf("%s is unreachable in all default scenarios.\nTo repeat it: %s", p.Name, command(e, model.Selection{Fix: fixes}, p.Name))
		}
	}
}
