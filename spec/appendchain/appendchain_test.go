package appendchain

import (
	"slices"
	"testing"

	"mc/internal/catalog"
	"mc/internal/core/machine"
	"mc/internal/test/machinetest"
	"mc/model"
	"mc/spec/internal/spectest"
)

// TestBugs runs first, because its failure explains those of the other tests.
func TestBugs(t *testing.T) { spectest.CheckBugs(t, Definition) }

type verdicts = spectest.Verdicts

var (
	lost     = names{"LeaderCompleteness"}
	diverged = names{"StateMachineSafety"}
	safety   = names{
		"LeaderCompleteness", "StateMachineSafety", "LogMatching", "CommittedOnMajority", "CommittedEntriesStay",
	}
)

// TestCures checks which switches remove findings 22, 24 and 27 from the model, and which fail.
// TestNoRegression checks that --fix complete holds.
func TestCures(t *testing.T) {
	oneElection := names{"one-election"}
	noLeadingF := set{"f-may-lead": false, "late-requests": false}
	twoCures := names{"chain-duplicates", "recheck-term", "heartbeat-needs-log"}
	threeCures := append(slices.Clone(twoCures), "join-under-lock")

	for statement, all := range map[string][]verdicts{
		"finding-22 loses a write, and chain-duplicates prevents that.": {
			{Scenarios: names{"lost-write"}, Violated: lost},
			{Scenarios: names{"lost-write"}, Fix: names{"chain-duplicates"}, Holds: lost},
		},
		"finding-22 lets the replicas diverge, and chain-duplicates prevents that.": {
			{Scenarios: names{"divergence"}, Violated: diverged},
			{Scenarios: names{"divergence"}, Fix: names{"chain-duplicates"}, Holds: safety},
		},
		"compare-last still takes an entry of another term for a duplicate.": {
			{Scenarios: names{"divergence"}, Fix: names{"compare-last"}, Violated: diverged},
			{Scenarios: oneElection, Fix: names{"compare-last", "recheck-term"}, Violated: diverged},
		},
		"recheck-term stops the stale acknowledgement, but a late request can replace a committed entry.": {
			{Scenarios: oneElection, Set: noLeadingF, Fix: twoCures, Violated: names{"CommittedEntriesStay"}},
		},
		"join-under-lock repairs that, but only as long as F does not become the leader.": {
			{Scenarios: oneElection, Set: noLeadingF, Fix: threeCures, Holds: safety},
			{Scenarios: oneElection, Fix: threeCures, Violated: lost},
		},
		"Without the chain, finding-24 remains, and finding-5 is back.": {
			{Scenarios: names{"no-chain"}, Fix: names{"ack-after-flush"}, Violated: lost},
			{Scenarios: names{"no-chain"}, Fix: names{"recheck-before-append"}, Violated: names{"CommittedOnMajority"}},
		},
		"finding-27 needs the chain.": {
			{Scenarios: names{"old-leader-returns"}, Set: set{"append-chain": false}, Holds: diverged},
		},
	} {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			spectest.CheckVerdicts(t, Definition, statement, all...)
		})
	}
}

// A witness must be reachable in each scenario that declares it, so that --scenario passes too.
func TestEachScenarioReachesItsWitnesses(t *testing.T) {
	t.Parallel()
	for _, scenario := range catalog.DefaultScenarios(Definition) {
		complete := verdicts{Scenarios: names{scenario}, Fix: names{"complete"}}
		for _, p := range machinetest.New(t, Definition, model.Selection{Scenario: scenario}).Properties {
			if p.Kind == machine.Witness {
				complete.Reachable = append(complete.Reachable, p.Name)
			}
		}
		if complete.Reachable != nil {
			spectest.CheckVerdicts(t, Definition, "The bounds allow this witness.", complete)
		}
	}
}

// TestNoCureSufficesAlone also shows that --fix complete needs each of its fixes for the chain.
func TestNoCureSufficesAlone(t *testing.T) {
	t.Parallel()
	complete := names{"chain-duplicates", "recheck-before-append", "heartbeat-needs-log"}
	for _, cure := range append(names{"compare-last", "recheck-term", "join-under-lock"}, complete...) {
		spectest.CheckVerdicts(t, Definition, "No cure suffices alone.",
			verdicts{Scenarios: names{"one-election"}, Fix: names{cure}, Violated: lost})
	}
	for i, omitted := range complete {
		others := slices.Delete(slices.Clone(complete), i, i+1)
		spectest.CheckVerdicts(t, Definition, "The other fixes need "+omitted+".",
			verdicts{Scenarios: names{"three-requests"}, Fix: others, Violated: lost})
	}
}
