package raft

import (
	"testing"

	"mc/internal/test/testenv"
	"mc/modeltest"
	"mc/spec/internal/spectest"
)

func TestSpec(t *testing.T) { modeltest.Run(t, Entry) }

// TestReelected checks that the witness needs two different leaders, and not just a second term.
func TestReelected(t *testing.T) {
	leaderOfTerm2 := func(firstLeader ID, log Entries) *State {
		s := &State{Leader: [maxTerms + 1]ID{None, firstLeader, 0}}
		s.Server[0], s.Log[0] = Server{Role: Leader, Term: 2, Commit: 2}, log
		return s
	}
	both, onlyOwn := Entries{0, 1, 2, 2, 2}, Entries{0, 0, 2, 2, 2} // the terms [1 2] and [2 2]
	for name, c := range map[string]struct {
		state *State
		want  bool
	}{
		"after another leader": {leaderOfTerm2(1, both), true},
		"the first leader":     {leaderOfTerm2(None, onlyOwn), false},
		"the same leader":      {leaderOfTerm2(0, both), false},
	} {
		if got := c.state.committedAfterOtherLeader(0); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestRejectionIsNoDuplicate(t *testing.T) {
	const room = 3
	var s State
	for _, reject := range []bool{true, false, true} {
		s.Send(Packet{Message: Message{Type: MsgAppResp, From: 1, Term: 1, Index: 1, Reject: reject}}, room)
	}
	if got := s.Network.Len(); got != 2 {
		t.Errorf("got %d messages, want an acceptance and a rejection", got)
	}
}

// TestScenarios searches the state spaces with the fix. All properties hold.
func TestScenarios(t *testing.T) {
	for _, search := range []spectest.Search{
		{Scenario: "elections", Fix: "on", Distinct: 346058, Generated: 961511, Depth: 33},
		{Scenario: "replication", Fix: "on", Distinct: 167799, Generated: 413278, Depth: 32},
		{Scenario: "heartbeats", Fix: "on", Distinct: 112159, Generated: 382575, Depth: 41},
		{Scenario: "snapshots", Fix: "on", Distinct: 193883, Generated: 873628, Depth: 37},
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
