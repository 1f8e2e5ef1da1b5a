package spec

import (
	"fmt"
	"strings"
	"testing"

	"mc/internal/test/testenv"
	"mc/modeltest"
)

// TestSpecs looks for errors in the code of the specs. Without MC_LONG=1, it takes some of the
// small ones.
func TestSpecs(t *testing.T) {
	for _, def := range testenv.Sample(3, All) {
		if def.Bugs == nil || !testenv.Short() {
			t.Run(def.Name, func(t *testing.T) { modeltest.Vet(noForcedSuccess{t}, def) })
		}
	}
}

// noForcedSuccess fails the test at the hint that fairness may hide a livelock, which Vet only logs.
type noForcedSuccess struct{ *testing.T }

func (t noForcedSuccess) Log(args ...any) {
	t.T.Log(args...)
	if strings.Contains(fmt.Sprint(args...), "because fairness ignores") {
		t.Fail()
	}
}
