package spec

import (
	"testing"

	"mc/internal/test/testenv"
	"mc/internal/vet"
	"mc/modeltest"
)

// TestSpecs looks for errors in the code of the specs. Without MC_LONG=1, it takes some of the small ones.
func TestSpecs(t *testing.T) {
	for _, e := range testenv.Sample(3, All) {
		if e.Bug == "" || !testenv.Short() {
			t.Run(e.Name, func(t *testing.T) { modeltest.Run(t, e) })
		}
	}
}

// TestVet runs mc vet on all specs. A few sample states are enough, since TestSpecs inspects more.
func TestVet(t *testing.T) {
	if testenv.Short() {
		t.Skip("searches each scenario, and tries each setting")
	}
	for _, e := range All {
		t.Run(e.Name, func(t *testing.T) {
			r := vet.Spec(t.Context(), e, vet.Options{Settings: true, Budget: vet.Budget{States: 50, Walks: 2, Steps: 20}})
			for _, f := range r.Diagnostics {
				t.Errorf("%s:%d: %s", f.File, f.Line, f.Text)
			}
			for _, what := range r.Incomplete {
				t.Errorf("incomplete: %s", what)
			}
		})
	}
}
