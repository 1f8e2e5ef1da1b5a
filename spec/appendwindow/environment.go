package appendwindow

import (
	"slices"

	"mc/model"
	"mc/model/guard"
)

// Ghost records what has happened, for properties and bounds. Actions do not depend on it.
type Ghost struct {
	Bad            bool // an entry was appended after a gap or after it was purged
	ResetWhenStuck bool // a reset or restart has ended a hang
	Escape         Escape

	LeaderPurges, LostReplies, Resets, Restarts, EarlyTimeouts uint8
}

// environment returns the actions that only other scenarios and claims need. Faults and purges can
// happen a limited number of times and are not fair.
func (r *rules) environment() []model.Action[State] {
	bound := func(count func(*Ghost) uint8, most uint8) part {
		return part{"bound", func(s *State) bool { return count(&s.Ghost) < most }}
	}
	return []model.Action[State]{
		guard.Act("AppenderRestart", with(slices.Concat(r.sendable(), []part{
			{"previous entry purged", func(s *State) bool { return !s.previousKnown() }}})...), r.appenderRestart).
			Doc("LogAppenderBase.assertProtos throws, and LeaderStateImpl.restart creates a new appender").
			Fair(model.Weak).
			When(r.leaderPurges > 0),
		guard.Act("RecvOldLog", with(
			part{"request in transit", func(s *State) bool { return !s.OldRequests.Empty() }}),
			func(s *State) { r.receive(s, s.OldRequests.Pop()) }).
			Doc("RaftServerImpl.appendEntriesAsync for a request whose stream is broken: the reply is lost").
			Fair(model.Weak).
			When(r.old > 0 && r.resets > 0),
		guard.Act("ElectionTimeout", with(
			part{"leader dead", func(s *State) bool { return !s.LeaderAlive }},
			part{"follower", func(s *State) bool { return !s.Candidate }},
			part{"no outstanding operation", func(s *State) bool { return s.outstandingOps() == 0 }},
			part{"nothing arrives", func(s *State) bool {
				return s.Requests.Empty() && s.OldRequests.Empty() && s.Heartbeat.Phase != Sent && s.Notification.Phase != Sent
			}}), func(s *State) { s.Candidate = true }).
			Doc("FollowerState.run: no request for some time, and outstandingOp is 0").
			Fair(model.Weak).
			When(r.leaderMayDie),
		guard.Act1("LeaderPurge", model.Between[Index]("start", 1, int(r.last)), with1([]part{alive,
			bound(func(g *Ghost) uint8 { return g.LeaderPurges }, r.leaderPurges),
			{"new entries committed", func(s *State) bool { return s.LeaderCommit > s.LeaderSnapshot }}},
			guard.If("purgeable", r.purgeable)), r.leaderPurge).
			Doc("StateMachineUpdater.takeSnapshot and SegmentedRaftLog.purgeImpl on the leader: " +
				"drops closed segments; they may end at any entry but the last").
			When(r.leaderPurges > 0),
		guard.Act2("StreamReset", model.Values("kind", r.kinds...), model.Between[uint8]("survive", 0, int(r.old)), guard.All(
			guard.If("leader alive", func(s *State, _ ResetKind, _ uint8) bool { return s.LeaderAlive }),
			guard.If("bound", func(s *State, _ ResetKind, _ uint8) bool { return s.Ghost.Resets < r.resets }),
			guard.If("that many in transit", func(s *State, _ ResetKind, n uint8) bool {
				return int(n) <= s.Requests.Len() && s.OldRequests.Len()+int(n) <= maxOld
			})), r.streamReset).
			Doc("GrpcLogAppender.resetClient, from AppendLogResponseHandler.onError or onCompleted").
			When(r.resets > 0),
		guard.Act2("FollowerRestart", model.Values("kept", KeptFlushed, KeptWritten),
			model.Between[Index]("commit", 0, int(r.last)), guard.All(
				guard.If("leader alive", func(s *State, _ Kept, _ Index) bool { return s.LeaderAlive }),
				guard.If("bound", func(s *State, _ Kept, _ Index) bool { return s.Ghost.Restarts < r.restarts }),
				guard.If("commit index recorded", recorded)), r.followerRestart).
			Doc("the follower's process restarts, and the leader sees an error of the streams. " +
				"RaftLogBase.open takes the commit index from the snapshot or from the last metadata entry").
			When(r.restarts > 0),
		guard.Act("LoseReply", with(alive,
			bound(func(g *Ghost) uint8 { return g.LostReplies }, r.lostReplies),
			part{"reply in transit", func(s *State) bool { return !s.Replies.Empty() }}), r.loseReply).
			Doc("a reply is lost, but the stream continues").
			When(r.lostReplies > 0),
		guard.Act("WorkerSticks", with(
			part{"log worker runs", func(s *State) bool { return !s.WorkerStuck }}),
			func(s *State) { s.WorkerStuck = true }).
			Doc("SegmentedRaftLogWorker hangs while it accesses the disk").
			When(r.stuckWorker),
		guard.Act("LeaderDies", with(alive), func(s *State) { s.LeaderAlive = false }).
			Doc("the leader's process ends; its last messages still arrive").
			When(r.leaderMayDie),
	}
}

func (r *rules) appenderRestart(s *State) {
	s.NextIndex, s.MatchIndex, s.FollowerSnapshotIndex, s.FirstReplyReceived = 1, 0, 0, false
	s.dropStreams()
}

// outstandingOps models outstandingOp of FollowerState: requests that are accepted but not
// flushed.
func (s *State) outstandingOps() (n int) {
	for i := range s.UnsentReplies.Len() {
		if s.unflushed(s.UnsentReplies.At(i)) {
			n++
		}
	}
	return n
}

// streamReset drops all messages in transit except for the first requests, which survive.
func (r *rules) streamReset(s *State, kind ResetKind, survive uint8) {
	s.Ghost.Resets++
	s.Ghost.ResetWhenStuck = s.Ghost.ResetWhenStuck || r.stuck(s)
	for i := range int(survive) {
		q := s.Requests.At(i)
		q.Track = Untracked
		s.OldRequests.Push(q)
	}
	s.dropStreams()
	s.FirstReplyReceived = kind == Complete
	if kind == Complete {
		s.NextIndex = s.MatchIndex + 1
	}
}

// lastKept returns the last entry of the follower's log after a restart.
func (s *State) lastKept(kept Kept) Index {
	if kept == KeptWritten {
		return max(s.LastWritten, s.SnapshotIndex)
	}
	return max(s.FlushIndex, s.SnapshotIndex)
}

// recorded reports whether a restarted follower can find this commit index: in its snapshot,
// or in a metadata entry, which the leader appends after it has committed other entries.
func recorded(s *State, kept Kept, commit Index) bool {
	return commit == s.SnapshotIndex || s.SnapshotIndex < commit && commit <= s.LeaderCommit && commit < s.lastKept(kept)
}

func (r *rules) followerRestart(s *State, kept Kept, commit Index) {
	s.Ghost.Restarts++
	s.Ghost.ResetWhenStuck = s.Ghost.ResetWhenStuck || r.stuck(s)
	s.dropStreams()
	s.FirstReplyReceived = false
	s.OldRequests.Clear()
	s.Notification = Notification{}
	last := s.lastKept(kept)
	s.LastAccepted, s.LastWritten, s.FlushIndex = last, last, last
	s.FollowerCommit = commit
	s.PurgeLogAfter = 0
	s.InProgressIndex, s.InstalledIndex, s.WorkerStuck, s.ChainBlocked = 0, 0, false, false
}

func (r *rules) loseReply(s *State) {
	s.Ghost.LostReplies++
	switch s.Replies.Pop().Track {
	case Armed:
		s.LostPending++
	case Fired:
		s.LostTimedOut++
	}
}
