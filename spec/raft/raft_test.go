package raft

import (
	"testing"

	"mc/internal/machine"
	"mc/internal/result"
	"mc/internal/testenv"
	"mc/modeltest"
)

func TestSpec(t *testing.T) { modeltest.Run(t, Entry) }

// TestScenarios searches the state spaces with the fix. All properties hold.
func TestScenarios(t *testing.T) {
	for _, row := range []struct {
		scenario            string
		distinct, generated uint64
		depth               int
	}{
		{"elections", 346058, 961511, 33},
		{"replication", 167799, 413278, 32},
		{"heartbeats", 112159, 382575, 41},
		{"snapshots", 194363, 874684, 37},
		{"single", 118469, 265719, 40},
		{"membership", 79418, 207951, 37},
		{"joining", 8950, 19167, 31},
	} {
		t.Run(row.scenario, func(t *testing.T) {
			if testenv.Short() && row.distinct > 100_000 {
				t.Skip("large")
			}
			r := modeltest.Search(t, Entry, machine.Selection{Scenario: row.scenario, Fix: []string{"on"}})
			for _, res := range r.Results {
				if res.Verdict != result.Holds && res.Verdict != result.Reachable {
					t.Errorf("%s: got %s", res.Property, res.Verdict)
				}
			}
			if r.Distinct != row.distinct || r.Generated != row.generated || r.Depth != row.depth || !r.Exhausted {
				t.Errorf("got %d distinct, %d generated, depth %d, want %d, %d, %d",
					r.Distinct, r.Generated, r.Depth, row.distinct, row.generated, row.depth)
			}
		})
	}
}
