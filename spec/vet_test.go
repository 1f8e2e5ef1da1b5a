package spec

import (
	"testing"

	"mc/internal/test/testenv"
	"mc/modeltest"
)

// TestSpecs looks for errors in the code of the specs. Without MC_LONG=1, it takes some of the
// small ones.
func TestSpecs(t *testing.T) {
	for _, def := range testenv.Sample(3, All) {
		if def.Bugs == nil || !testenv.Short() {
			t.Run(def.Name, func(t *testing.T) { modeltest.Vet(t, def) })
		}
	}
}
