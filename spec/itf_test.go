package spec

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/conformance"
	"mc/internal/machine"
	"mc/internal/test/checkertest"
	"mc/internal/test/machinetest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
	"mc/traces"
)

// TestITFRoundTrip writes each trace of each spec in ITF, and checks it as a given run. That must yield the same
// behaviour, and the same violation.
func TestITFRoundTrip(t *testing.T) {
	itf := traces.Formats[slices.IndexFunc(traces.Formats, func(f traces.Format) bool { return f.Name == "itf" })]
	maxStates := testenv.Size[uint64](3000, 300_000)
	seen := map[string]bool{}
	for _, e := range testenv.Sample(3, All) {
		m := machinetest.New(t, e, model.Selection{Scenario: catalog.DefaultScenarios(e)[0]})
		var all []int
		for i := range m.Properties {
			all = append(all, i)
		}
		for _, symmetry := range slices.Compact([]bool{false, len(m.Symmetry) > 0}) {
			o := checker.Options{Properties: all, Traces: true, Symmetry: symmetry, MaxStates: maxStates, NoCoverage: true}
			for _, want := range checkertest.Check(t, m, o).Results {
				if want.Trace == nil {
					continue
				}
				file := conformance.File{Name: "f", Reader: strings.NewReader(itf.Draw(want.Trace))}
				search, err := conformance.CheckRun(m, nil, []int{m.Property(want.Property)}, file)
				if err != nil || search.Result(conformance.Match).Verdict != result.NotViolated {
					t.Fatalf("%s, %s: got %v, %+v", e.Name, want.Property, err, search)
				}
				if got := search.Given.Trace.Behaviour; !sameBehaviour(got, want.Behaviour) || search.Given.Several {
					t.Errorf("%s, %s: got another behaviour, or several", e.Name, want.Property)
				}
				got := search.Result(want.Property)
				// After a run, mc searches fewer states for a goal than a check may.
				undecided := want.Kind == machine.AlwaysPossible && got != nil && got.Verdict == result.Incomplete
				if want.Kind == machine.Witness { // one run cannot violate it
					if got != nil || len(search.LeftOut) != 1 {
						t.Errorf("%s, %s: got %+v, want it left out", e.Name, want.Property, got)
					}
				} else if want.Fails() && !undecided && (got == nil || !got.Fails() || got.Steps != want.Steps) {
					t.Errorf("%s, %s: got %+v, want a violation after %d steps", e.Name, want.Property, got, want.Steps)
				}
				seen[e.Name] = true
				seen["a lasso"] = seen["a lasso"] || want.Behaviour.Loop != machine.NoLoop
				seen["symmetry"] = seen["symmetry"] || symmetry
				seen["several initial states"] = seen["several initial states"] || len(m.Init) > 1
			}
		}
		if !seen[e.Name] {
			t.Errorf("%s: got no trace", e.Name)
		}
	}
	for what, has := range seen {
		if !has {
			t.Errorf("got no trace with %s", what)
		}
	}
}

func sameBehaviour(a, b *machine.Behaviour) bool {
	return reflect.DeepEqual(a.States, b.States) && slices.Equal(a.Labels, b.Labels) && a.Loop == b.Loop
}
