package spec

import (
	"testing"

	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
	"mc/modeltest"
	"mc/spec/classic/alternatingbit"
	"mc/spec/classic/dekker"
	"mc/spec/classic/handshake"
	"mc/spec/classic/ring"
)

func TestClassicFixes(t *testing.T) {
	for _, def := range []*model.Definition{dekker.Definition, handshake.Definition} {
		if r := modeltest.Search(t, def, model.Selection{}); !r.Has(result.Failed) {
			t.Errorf("%s: got no violation without the fix", def.Name)
		}
		modeltest.Holds(t, def, model.Selection{Fix: []string{"on"}})
	}
}

// TestSameValueAgain checks that an earlier packet with the same value does not count as the
// arrival of a later one.
func TestSameValueAgain(t *testing.T) {
	everyPacketMayBeLost := model.Selection{Set: map[string]any{"values": 1, "fairness": "weak"}}
	if r := modeltest.Search(t, alternatingbit.Definition, everyPacketMayBeLost, "Arrives"); !r.Has(result.Failed) {
		t.Error("got no violation, want a packet that never arrives")
	}
}

// TestRingCounts compares the numbers of states with those of SPIN 6.5.2 for the same algorithm
// with the same steps, without partial-order reduction. SPIN also counts a state before the first
// process exists.
func TestRingCounts(t *testing.T) {
	for _, c := range testenv.Sample(3, []struct {
		scenario string
		procs    int
		spin     uint64
	}{
		{"large-steps", 3, 211}, {"large-steps", 4, 2_473}, {"large-steps", 5, 36_481},
		{"small-steps", 3, 1_183}, {"small-steps", 4, 25_129},
	}) {
		sel := model.Selection{Scenario: c.scenario, Set: map[string]any{"procs": c.procs}}
		r := modeltest.Search(t, ring.Definition, sel)
		if r.Distinct != c.spin-1 || !r.Exhausted {
			t.Errorf("%s, %d processes: got %d states, want %d", c.scenario, c.procs, r.Distinct, c.spin-1)
		}
	}
}
