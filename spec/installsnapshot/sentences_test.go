package installsnapshot

import (
	"testing"

	"mc/spec/internal/spectest"
)

// TestFacts checks what sentences say about the state of F and its leader.
func TestFacts(t *testing.T) {
	type sentence = *spectest.Sentence[State]
	index := func(x sentence, i int) Index { return Index(x.Number(i)) }
	on := func(x sentence, fix string) bool { return x.Setting(fix) == "on" }
	first := func(s *State) Index { return s.FirstIndex[s.Leader] }
	rulesOf := func(x sentence) *rules {
		r := &rules{needsPrevious: x.Setting("needs-previous") == "true", dropStaleSegment: on(x, "drop-stale-segment")}
		for r.missingPrevious.String() != x.Setting("missing-previous") {
			r.missingPrevious++
		}
		return r
	}
	restarted := func(x sentence) *State {
		s := *x.To
		rulesOf(x).restart(&s)
		return &s
	}
	spectest.CheckSentences(t, Entry, spectest.Facts[State]{
		`(L\d) sends none: its first index is (\d), and F's nextIndex is (\d)`: func(x sentence) bool {
			return x.Part(1) == x.To.Leader.String() && rulesOf(x).neverNotified(x.To) &&
				index(x, 2) == first(x.To) && index(x, 3) == x.To.next()
		},
		`purge past index (\d)`: func(x sentence) bool {
			s := *x.To
			s.FirstIndex[s.Leader] = index(x, 1) + 1
			return !rulesOf(x).neverNotified(&s) && !s.refusesNotifications()
		},
		`first index (\d) is below the (\d) of the installation`: func(x sentence) bool {
			return index(x, 1) == first(x.To) && index(x, 2) == x.To.InProgressIndex && x.To.refusesNotifications()
		},
		`F's log stays at index (\d)`: func(x sentence) bool {
			return x.To.ChainFailed && index(x, 1) == x.To.LogEnd
		},
		`Do not restart F`: func(x sentence) bool { return restarted(x).StaleSegment },
		`segment ends at index (\d) and its DB at (\d)`: func(x sentence) bool {
			return index(x, 1) == x.To.LogEnd && index(x, 2) == x.To.DBIndex && x.To.LogEnd < x.To.DBIndex
		},

		`F lacks entry (\d)`: func(x sentence) bool {
			accepted := x.Setting("append-compose") == "true" && x.From.findAccepted(index(x, 1)) >= 0
			return index(x, 1) > max(x.From.LogEnd, x.From.SnapshotIndex) && !accepted
		},
		`F has purged entry (\d)`: func(x sentence) bool { return index(x, 1) < x.From.SnapshotIndex },
		`has purged previous entry (\d)`: func(x sentence) bool {
			return index(x, 1) == first(x.From)-1 && x.From.NextIndex == first(x.From)
		},
		`as already committed`: func(x sentence) bool {
			return x.From.NextIndex <= max(x.From.FollowerCommit, x.From.TransactionInfo)
		},
		`F appends, but has not flushed`: func(x sentence) bool { return x.To.LogEnd > x.From.LogEnd },
		`its flush is slow`:              func(x sentence) bool { return x.To.flushed() < x.To.LogEnd },
		`installation in progress`: func(x sentence) bool {
			return x.From.InProgressIndex != 0 && x.To.InProgressIndex != 0
		},
		`F reloads the state machine at index (\d)`: func(x sentence) bool {
			return x.To.InProgressIndex == 0 && x.To.SnapshotIndex >= x.From.CheckpointIndex && index(x, 1) == x.To.DBIndex
		},
		`ends the failed installation`: func(x sentence) bool {
			return x.From.Phase == Null && x.To.InProgressIndex == 0
		},
		`nextIndex (\d) < first index (\d)`: func(x sentence) bool {
			return index(x, 1) == x.From.NextIndex && index(x, 2) == first(x.From) && index(x, 1) < index(x, 2) && x.To.Phase == Requested
		},

		`a checkpoint at index \d from (L\d)`: func(x sentence) bool {
			return (x.Part(1) == x.To.Leader.String()) != x.To.LeaderMoved
		},
		`from (L\d), which no longer leads`: func(x sentence) bool { return x.Part(1) != x.To.Leader.String() },
		`the reload waits for a notification`: func(x sentence) bool {
			return x.To.Phase == Done && !on(x, "ratis-append-path")
		},
		`the reload waits for any request`: func(x sentence) bool {
			return x.To.Phase == Done && on(x, "ratis-append-path")
		},
		`the OM DB is already at index (\d)`: func(x sentence) bool {
			return x.To.AppliedIndex <= index(x, 1) && index(x, 1) == x.From.DBIndex
		},
		`the append chain fails`: func(x sentence) bool { return x.To.ChainFailed },
		`F's log now has entry (\d)`: func(x sentence) bool {
			return (on(x, "om-check-preswap") || on(x, "om-check-postswap")) &&
				index(x, 1) == x.From.InProgressIndex && x.From.LogEnd >= index(x, 1)
		},
		`the leader has changed`: func(x sentence) bool {
			return x.From.LeaderMoved && on(x, "leader-check-complete")
		},
	})
}
