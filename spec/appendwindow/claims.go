package appendwindow

import (
	"mc/model/story"
)

// Short names for the tables below.
type (
	names = []string
	set   = story.Settings
)

const (
	report = "RATIS-2145"
	ours   = story.Ours

	flushFix = "flush-before-non-write"
)

var (
	bothFixes = names{"on", flushFix}

	// In these configurations the leader sends requests again: two in transit of up to two entries each, or one
	// at a time of one entry. With the fix, ever more of them may be unanswered.
	resendTwo = set{"window": 2, "entries": 2, "batch": 2, "early-timeouts": 1, "resets": 1}
	resendOne = set{"window": 1, "entries": 3, "wires": 1, "early-timeouts": 1, "resets": 1}
	// The same, and requests of the broken stream still arrive.
	oldStreamTwo = resendTwo.With(set{"old-stream": 2})
	oldStreamOne = resendOne.With(set{"old-stream": 1})
	// The same, and the leader's purge makes the follower install a snapshot, which purges
	// the follower's log.
	purged = set{"window": 1, "entries": 2, "wires": 1, "resets": 1, "old-stream": 1, "leader-purges": 1}
	// The leader's purge makes the follower reload while a write is queued.
	dropped = set{"window": 1, "follower-purges": false, "leader-purges": 1, "entries": 4}
)

// claims lists the statements of the report and our own that support docs/bugs.md. The IDs are stable, so they have gaps.
var claims = []story.Claim{
	{ID: "1", Source: report,
		Text: "A follower can stop receiving entries forever, although the leader has more of them.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1", "stall-2"}, Violated: names{"NoPermanentHang", "FollowerCatchesUp"}}}},
	{ID: "1b", Source: report,
		Text: "This happens when the follower takes a snapshot.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1", "stall-2"}, Violated: names{"NoPermanentHang"}},
			{Scenarios: names{"stall-1", "stall-2"}, Set: set{"follower-purges": false}, Holds: names{"NoPermanentHang"}}}},
	{ID: "3", Source: report,
		Text: "Heartbeats succeed all the time.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1", "stall-2"}, Holds: names{"HeartbeatsFlow"}}}},
	{ID: "4", Source: report,
		Text: "Because heartbeats succeed, the follower does not start an election.",
		Refined: "It does not start one, but heartbeats are the reason only if replies were lost. " +
			"A follower that waits for a flush does not start an election even if its leader is dead.",
		Cases: []story.Case{
			{Scenarios: names{"leader-dies"}, Holds: names{"NoElectionWhileLed"}, Violated: names{"OrphanElects"}},
			{Scenarios: names{"lost-1"}, Set: set{"leader-may-die": true}, Holds: names{"NoElectionWhileLed", "OrphanElects"}}}},
	{ID: "5", Source: report,
		Text: "The last request that timed out ends just before nextIndex. The follower has all entries of the " +
			"window, and pendingRequests has exactly as many requests as the window allows.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1", "stall-2", "stall-3"}, Holds: names{"StuckShape", "WindowRespected"}}}},
	{ID: "5b", Source: report,
		Text: "The follower's commitIndex stands still, below the end of its log.",
		Refined: "It stands still in every hang. If a flush is missing, it is below the end of the log. " +
			"If replies were lost, it can have reached the end.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1", "stall-2", "stall-3"}, Holds: names{"CommitStandsStill", "CommitBelowLogEnd"}},
			{Scenarios: names{"lost-1", "lost-2"}, Holds: names{"CommitStandsStill"}, Violated: names{"CommitBelowLogEnd"}}}},
	{ID: "10", Source: ours,
		Text: "Every reply that is lost permanently occupies a place in the window. When all places are occupied, " +
			"the appender hangs, whether or not the follower has its own fix.",
		Cases: []story.Case{
			{Scenarios: names{"lost-1", "lost-2"}, Violated: names{"NoPermanentHang"}},
			{Scenarios: names{"lost-1", "lost-2"}, Fix: names{flushFix}, Violated: names{"NoPermanentHang"}}}},
	{ID: "14", Source: report,
		Text: "It is sufficient to remove a request from pendingRequests when it times out. " +
			"Then the follower gets all entries, whether a purge skips a flush, replies are lost, or the log worker is stuck.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1"}, Set: set{"entries": 2}, Fix: names{"on"},
				Holds: names{"NoPermanentHang", "FollowerCatchesUp"}},
			{Scenarios: names{"stall-2"}, Set: set{"entries": 3}, Fix: names{"on"},
				Holds: names{"NoPermanentHang", "FollowerCatchesUp"}},
			{Scenarios: names{"stall-3"}, Set: set{"entries": 4}, Fix: names{"on"}, Holds: names{"NoPermanentHang"}},
			{Scenarios: names{"lost-1", "lost-2", "stuck-worker"}, Fix: names{"on"},
				Holds: names{"NoPermanentHang", "FollowerCatchesUp"}}}},
	{ID: "15", Source: ours,
		Text: "The leader's fix neither flushes the last entries nor sends a lost reply again, " +
			"so the leader may never learn which entries the follower has.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1"}, Set: set{"entries": 2}, Fix: names{"on"}, Violated: names{"LeaderLearns"}},
			{Scenarios: names{"lost-1", "stuck-worker"}, Fix: names{"on"}, Violated: names{"LeaderLearns"}}}},
	{ID: "16", Source: ours,
		Text: "With the fixes of the leader and of the follower, the follower gets all entries and the leader learns of it.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1"}, Set: set{"entries": 2}, Fix: bothFixes,
				Holds: names{"FollowerCatchesUp", "LeaderLearns", "HeartbeatsFlow"}},
			{Scenarios: names{"stall-2"}, Set: set{"entries": 3}, Fix: bothFixes,
				Holds: names{"FollowerCatchesUp", "LeaderLearns", "HeartbeatsFlow"}}}},
	{ID: "17", Source: report,
		Text: "Perhaps the follower's purge of its log has a hidden defect. It has: RATIS-2116.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1", "stall-2"}, Violated: names{"NoPermanentHang"}},
			{Scenarios: names{"stall-1", "stall-2"}, Fix: names{flushFix}, Holds: names{"NoPermanentHang"}}}},
	{ID: "17b", Source: ours,
		Text: "The defect of the follower's purge is RATIS-2116: a write is not flushed if a purge follows it. " +
			"The fix of RATIS-2116 alone ends the reported deadlock.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1", "stall-2"}, Fix: names{flushFix},
				Holds: names{"NoPermanentHang", "FollowerCatchesUp", "LeaderLearns", "HeartbeatsFlow"}}}},
	{ID: "19", Source: report,
		Text: "Without a reset or restart, the hang ends if and only if the leader purges its log beyond nextIndex. " +
			"Then the follower gets all entries.",
		Cases: []story.Case{
			{Scenarios: names{"purge-escape"}, Holds: names{"ExitOnlyByPurge", "PurgeFrees", "PurgeRestores"},
				Reachable: names{"HungAndPurged"}}}},
	{ID: "24", Source: ours,
		Text: "Requests whose replies are lost can stay in pendingRequests after an installation, because only a " +
			"rejected heartbeat or request clears it. They stay if no heartbeat is sent during the installation.",
		Cases: []story.Case{
			{Scenarios: names{"lost-1"}, Set: set{"entries": 4, "leader-purges": 1}, Reachable: names{"StillStuckAfterInstall"}}}},
	{ID: "25", Source: ours,
		Text: "A reset of the stream, with or without an error, ends a hang. Then the follower gets all entries.",
		Cases: []story.Case{
			{Scenarios: names{"stall-1", "stall-2"}, Set: set{"resets": 1}, Holds: names{"ResetCures"}}}},
	{ID: "26", Source: report,
		Text: "After a timeout it is safe to send more requests, because the follower checks each of them. " +
			"It appends no entry after a gap and none that it has purged.",
		Cases: []story.Case{
			{Set: oldStreamTwo, Holds: names{"NoBadAppend", "CommitWithinLog"}},
			{Set: oldStreamOne, Holds: names{"NoBadAppend", "CommitWithinLog"}},
			{Set: purged, Holds: names{"NoBadAppend", "CommitWithinLog"}},
			{Set: oldStreamTwo, Fix: names{"on"}, Holds: names{"NoBadAppend", "CommitWithinLog"}},
			{Set: oldStreamOne.With(set{"owed": 5}), Fix: names{"on"}, Holds: names{"NoBadAppend", "CommitWithinLog"}},
			{Set: purged, Fix: names{"on"}, Holds: names{"NoBadAppend", "CommitWithinLog"}}}},
	{ID: "29", Source: ours,
		Text: "Related: if an installation drops queued writes, their requests are never answered, " +
			"and the appender hangs again, with or without the follower's fix.",
		Cases: []story.Case{
			{Set: set{"leader-purges": 1, "orphan-on-install": true, "entries": 4}, Fix: names{flushFix},
				Violated: names{"NoPermanentHang", "FollowerCatchesUp"}}}},
	{ID: "29b", Source: ours,
		Text: "Related: if an installation drops queued writes, with both fixes the follower gets all entries, " +
			"but the leader does not learn of it.",
		Cases: []story.Case{
			{Set: set{"leader-purges": 1, "orphan-on-install": true, "entries": 4}, Fix: bothFixes,
				Holds: names{"FollowerCatchesUp"}, Violated: names{"LeaderLearns"}}}},
	{ID: "29c", Source: ours,
		Text: "Related: since Ratis 3.1.3 the follower's log then takes no more entries until a restart, " +
			"because each append waits for the one before. Neither fix helps.",
		Cases: []story.Case{
			{Set: set{"leader-purges": 1, "orphan-on-install": true, "entries": 4, "append-chain": true}, Fix: bothFixes,
				Violated: names{"FollowerCatchesUp"}},
			{Set: set{"leader-purges": 1, "entries": 4, "append-chain": true}, Fix: bothFixes, Holds: names{"FollowerCatchesUp"}}}},
	{ID: "29d", Source: ours,
		Text: "If the reload completes the futures of the writes that it drops, the follower gets all entries and the " +
			"leader learns of it.",
		Cases: []story.Case{
			{Scenarios: names{"ozone-2.2.0"}, Set: dropped, Violated: names{"FollowerCatchesUp"}},
			{Scenarios: names{"ozone-2.2.0"}, Set: dropped, Fix: names{"complete-dropped-writes"},
				Holds: names{"FollowerCatchesUp", "LeaderLearns"}}}},
	{ID: "30", Source: ours,
		Text: "Related: a request without new entries is acknowledged immediately, " +
			"even if its entries are not flushed yet. If the reply waits for the flush, as since Ratis 3.1.3, " +
			"all acknowledged entries are on disk.",
		Cases: []story.Case{
			{Set: resendTwo, Violated: names{"AckedIsDurable"}},
			{Set: resendOne, Violated: names{"AckedIsDurable"}},
			{Set: resendTwo, Fix: names{"on"}, Violated: names{"AckedIsDurable"}},
			{Set: resendOne, Fix: names{"on"}, Violated: names{"AckedIsDurable"}},
			{Set: resendTwo.With(set{"append-chain": true}), Holds: names{"AckedIsDurable"}},
			{Set: resendOne.With(set{"append-chain": true}), Holds: names{"AckedIsDurable"}},
			{Set: resendTwo.With(set{"append-chain": true}), Fix: names{"on"}, Holds: names{"AckedIsDurable"}},
			{Set: resendOne.With(set{"append-chain": true, "owed": 5}), Fix: names{"on"}, Holds: names{"AckedIsDurable"}}}},
	{ID: "30a", Source: ours,
		Text: "Without the append chain, it is sufficient that the reply to a repeated request waits for the flush of its entries.",
		Cases: []story.Case{
			{Set: oldStreamTwo, Violated: names{"AckedIsDurable"}},
			{Set: oldStreamTwo, Fix: names{"ack-after-flush"}, Holds: names{"AckedIsDurable"}},
			{Set: oldStreamTwo, Fix: names{"complete", "ack-after-flush"}, Holds: names{"AckedIsDurable"}}}},
	{ID: "31", Source: ours,
		Text: "Related: a stream that breaks with an error does not change nextIndex. If there are no more entries to " +
			"send, the leader never learns whether the last ones arrived.",
		Cases: []story.Case{
			{Set: set{"window": 2, "entries": 3, "resets": 1, "reset-kinds": "error"}, Violated: names{"LeaderLearns"}}}},
	{ID: "31a", Source: ours,
		Text: "If the reply to a heartbeat carries a matchIndex, the leader learns of the last entries after a broken stream " +
			"and, with its own fix, after a lost reply. No entry is acknowledged before it is flushed.",
		Cases: []story.Case{
			{Set: set{"window": 2, "entries": 3, "resets": 1, "reset-kinds": "error"}, Fix: names{"match-on-heartbeat"},
				Holds: names{"LeaderLearns", "AckedIsDurable"}},
			{Scenarios: names{"ozone-2.2.0"}, Set: set{"entries": 2, "resets": 1, "old-stream": 1}, Fix: names{"match-on-heartbeat"},
				Holds: names{"LeaderLearns", "AckedIsDurable"}},
			{Scenarios: names{"lost-1"}, Fix: names{"on", "match-on-heartbeat"}, Holds: names{"LeaderLearns", "AckedIsDurable"}}}},
	{ID: "34", Source: ours,
		Text: "Since Ratis 3.1.3 (RATIS-2235) an append waits for the flush of the one before. There, " +
			"the leader's fix alone would not end the deadlock: the leader sends more entries, " +
			"but they do not reach the follower's log. The follower's fix ends it.",
		Cases: []story.Case{
			{Scenarios: names{"stall-2"}, Set: set{"append-chain": true}, Violated: names{"NoPermanentHang", "FollowerCatchesUp"}},
			{Scenarios: names{"stall-2"}, Set: set{"append-chain": true}, Fix: names{"on"},
				Holds: names{"NoPermanentHang"}, Violated: names{"FollowerCatchesUp"}},
			{Scenarios: names{"stall-2"}, Set: set{"append-chain": true}, Fix: names{flushFix},
				Holds: names{"NoPermanentHang", "FollowerCatchesUp", "LeaderLearns"}}}},
}
