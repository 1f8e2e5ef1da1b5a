package ring

import (
	"testing"

	"mc/model"
	"mc/modeltest"
)

func TestSpec(t *testing.T) { modeltest.Run(t, Entry) }

// TestCounts compares the numbers of states with those of SPIN 6.5.2 for the same algorithm with
// the same steps, without partial-order reduction. SPIN also counts a state before the first
// process exists.
func TestCounts(t *testing.T) {
	for _, c := range []struct {
		scenario string
		procs    int
		spin     uint64
	}{
		{"large-steps", 3, 211}, {"large-steps", 4, 2_473}, {"large-steps", 5, 36_481},
		{"small-steps", 3, 1_183}, {"small-steps", 4, 25_129},
	} {
		r := modeltest.Search(t, Entry, model.Selection{Scenario: c.scenario, Set: map[string]any{"procs": c.procs}})
		if r.Distinct != c.spin-1 || !r.Exhausted {
			t.Errorf("%s, %d processes: got %d states, want %d", c.scenario, c.procs, r.Distinct, c.spin-1)
		}
	}
}
