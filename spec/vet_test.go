package spec

import (
	"testing"

	"mc/internal/test/testenv"
	"mc/internal/vet"
)

// TestVet runs mc vet on all specs. A few sample states are enough, since the test of each
// spec inspects more.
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
