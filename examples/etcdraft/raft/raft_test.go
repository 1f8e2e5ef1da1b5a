package raft

import (
	"testing"

	"mc/model"
	"mc/model/result"
	"mc/modeltest"
)

func TestSpec(t *testing.T) { modeltest.Vet(t, Definition) }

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

// TestScenarios checks that all properties hold with the fix. Five of them are the safety
// properties of Raft, from figure 3 of the paper by Ongaro and Ousterhout.
func TestScenarios(t *testing.T) {
	for _, want := range []struct {
		scenario            string
		distinct, generated uint64
		depth               int
	}{
		{"elections", 346058, 961511, 33},
		{"replication", 167799, 413278, 32},
		{"heartbeats", 112159, 382575, 41},
		{"snapshots", 193883, 873628, 37},
		{"single", 118469, 265719, 40},
		{"membership", 79418, 207951, 37},
		{"joining", 8950, 19167, 31},
	} {
		t.Run(want.scenario, func(t *testing.T) {
			r := modeltest.Search(t, Definition, model.Selection{Scenario: want.scenario, Fix: []string{"on"}})
			if !r.Passed() || !r.Exhausted || r.Pruned > 0 {
				t.Errorf("got passed %v, exhausted %v and %d states cut, want a complete pass",
					r.Passed(), r.Exhausted, r.Pruned)
			}
			if r.Distinct != want.distinct || r.Generated != want.generated || r.Depth != want.depth {
				t.Errorf("got %d distinct, %d generated, depth %d, want %+v", r.Distinct, r.Generated, r.Depth, want)
			}
		})
	}
}

func TestSnapshotNeeded(t *testing.T) {
	modeltest.Holds(t, Definition, model.Selection{Scenario: "snapshots"}, "SnapshotNeeded")
}

// TestTwoLeaders finds etcd-io/etcd#12133: without the fix, a term can have two leaders if a server
// starts an election while it has to apply a membership change.
func TestTwoLeaders(t *testing.T) {
	r := modeltest.Search(t, Definition, model.Selection{Scenario: "membership"}, "ElectionSafety")
	if got := r.Results[0]; got.Verdict != result.Violated || got.Steps != 21 {
		t.Errorf("got %s after %d steps, want a violation after 21", got.Verdict, got.Steps)
	}
}
