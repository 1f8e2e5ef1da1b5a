package raft

import (
	"testing"

	"mc/internal/testenv"
	"mc/modeltest"
	"mc/spec/internal/spectest"
)

func TestSpec(t *testing.T) { modeltest.Run(t, Entry) }

// TestScenarios searches the state spaces with the fix. All properties hold.
func TestScenarios(t *testing.T) {
	for _, search := range []spectest.Search{
		{Scenario: "elections", Fix: "on", Distinct: 346058, Generated: 961511, Depth: 33},
		{Scenario: "replication", Fix: "on", Distinct: 167799, Generated: 413278, Depth: 32},
		{Scenario: "heartbeats", Fix: "on", Distinct: 112159, Generated: 382575, Depth: 41},
		{Scenario: "snapshots", Fix: "on", Distinct: 194363, Generated: 874684, Depth: 37},
		{Scenario: "single", Fix: "on", Distinct: 118469, Generated: 265719, Depth: 40},
		{Scenario: "membership", Fix: "on", Distinct: 79418, Generated: 207951, Depth: 37},
		{Scenario: "joining", Fix: "on", Distinct: 8950, Generated: 19167, Depth: 31},
	} {
		t.Run(search.Scenario, func(t *testing.T) {
			if testenv.Short() && search.Distinct > 100_000 {
				t.Skip("large")
			}
			spectest.CheckSearches(t, Entry, []spectest.Search{search})
		})
	}
}
