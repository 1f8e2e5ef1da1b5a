package appendwindow

import (
	"mc/model"
	"mc/model/guard"
)

// Ghost records what has happened, for properties and bounds. The effects of actions do not depend on it.
type Ghost struct {
	Bad            bool   // an entry was appended after a gap or after it was purged
	ResetWhenStuck bool   // a broken stream has ended a hang
	Escape         Escape // the progress of an installation that ends a hang

	LeaderPurges, LostReplies, Resets, EarlyTimeouts uint8 // how often each has happened so far
}

// environment returns the faults and the leader's purges, with the steps that react to them. The scenario of the bug
// report needs none of these. Faults and purges are not fair, and can happen a limited number of times: the conjuncts
// named "bound" compare a counter in s.Ghost with its limit.
func (r *rules) environment() []model.Action[State] {
	return []model.Action[State]{
		// The leader would send entries, but the request has to name the entry before them, which it has purged.
		guard.Act("AppenderRestart", append(r.sendable(),
			guard.If("previous entry purged", func(s *State) bool { return !s.previousKnown() })), (*State).restartAppender).
			Doc("LogAppenderBase.assertProtos throws, and LeaderStateImpl.restart creates a new appender").
			Fair(model.Weak).
			When(r.maxLeaderPurges > 0),
		// The follower receives a request that was in transit when its stream broke (StreamReset).
		guard.Act("RecvOldLog", guard.All(
			guard.If("request in transit", func(s *State) bool { return !s.OldRequests.Empty() })),
			func(s *State) { r.receive(s, s.OldRequests.Pop()) }).
			Doc("RaftServerImpl.appendEntriesAsync for a request whose stream is broken: the reply is lost").
			Fair(model.Weak).
			When(r.maxOldRequests > 0 && r.maxResets > 0),
		// The follower starts an election, but not while it has accepted requests that are not flushed (outstanding).
		guard.Act("ElectionTimeout", guard.All(
			guard.If("leader dead", func(s *State) bool { return !s.LeaderAlive }),
			guard.If("follower", func(s *State) bool { return !s.Candidate }),
			guard.If("no outstanding operation", func(s *State) bool { return s.outstandingOps() == 0 }),
			guard.If("nothing arrives", func(s *State) bool {
				// No append, heartbeat or install snapshot notification of the dead leader is still in transit.
				return s.Requests.Empty() && s.OldRequests.Empty() &&
					s.Heartbeat.Phase != Sent && s.Notification.Phase != Sent
			})), func(s *State) { s.Candidate = true }).
			Doc("FollowerState.run: no request for some time, and outstandingOp is 0").
			Fair(model.Weak).
			When(r.leaderMayDie),
		r.leaderPurgeAction(),
		r.streamResetAction(),
		guard.Act("LoseReply", guard.All(alive,
			guard.If("bound", func(s *State) bool { return s.Ghost.LostReplies < r.maxLostReplies }),
			guard.If("reply in transit", func(s *State) bool { return !s.Replies.Empty() })), (*State).loseReply).
			Doc("a reply is lost, but the stream continues").
			When(r.maxLostReplies > 0),
		guard.Act("WorkerSticks", guard.All(
			guard.If("log worker runs", func(s *State) bool { return !s.WorkerStuck })),
			func(s *State) { s.WorkerStuck = true }).
			Doc("SegmentedRaftLogWorker hangs while it accesses the disk").
			When(r.workerMayStick),
		guard.Act("LeaderDies", guard.All(alive), func(s *State) { s.LeaderAlive = false }).
			Doc("the leader's process ends; its last messages still arrive").
			When(r.leaderMayDie),
	}
}

// leaderPurgeAction returns the action in which the leader takes a snapshot and purges its log. The parameter start is
// the first index that remains in the log.
func (r *rules) leaderPurgeAction() model.Action[State] {
	starts := model.Between[Index]("start", 1, int(r.lastEntry))
	// For1 adapts conditions that do not depend on start to an action with that parameter.
	canPurge := guard.For1[Index](alive,
		guard.If("bound", func(s *State) bool { return s.Ghost.LeaderPurges < r.maxLeaderPurges }),
		guard.If("new entries committed", func(s *State) bool { return s.LeaderCommit > s.LeaderSnapshot }))
	dropsOnlyCommitted := guard.If("purgeable", (*State).purgeable)
	return guard.Act1("LeaderPurge", starts, append(canPurge, dropsOnlyCommitted), r.leaderPurge).
		Doc("StateMachineUpdater.takeSnapshot and SegmentedRaftLog.purgeImpl on the leader: " +
			"drops closed segments; they may end at any entry but the last").
		When(r.maxLeaderPurges > 0)
}

// streamResetAction returns the action in which the gRPC stream from the leader to the follower breaks. The parameter
// survive is the number of requests in transit that still reach the follower. They move from s.Requests to
// s.OldRequests, and get no reply.
func (r *rules) streamResetAction() model.Action[State] {
	kinds := model.Values("kind", r.resetKinds...)
	survivors := model.Between[uint8]("survive", 0, int(r.maxOldRequests))
	return guard.Act2("StreamReset", kinds, survivors, guard.All(
		guard.If("leader alive", func(s *State, _ ResetKind, _ uint8) bool { return s.LeaderAlive }),
		guard.If("bound", func(s *State, _ ResetKind, _ uint8) bool { return s.Ghost.Resets < r.maxResets }),
		guard.If("that many in transit", func(s *State, _ ResetKind, survive uint8) bool {
			room := maxOld - s.OldRequests.Len() // maxOld is the capacity of s.OldRequests
			return int(survive) <= s.Requests.Len() && int(survive) <= room
		})), r.streamReset).
		Doc("GrpcLogAppender.resetClient, from AppendLogResponseHandler.onError or onCompleted").
		When(r.maxResets > 0)
}

// restartAppender replaces the appender and its FollowerInfo. The new one knows nothing about the follower, and starts
// at the first entry.
func (s *State) restartAppender() {
	s.NextIndex, s.MatchIndex, s.FollowerSnapshotIndex, s.FirstReplyReceived = 1, 0, 0, false
	s.dropStreams()
}

// outstandingOps returns the number of requests that the follower has accepted but not flushed. It models the counter
// outstandingOp of FollowerState in Ratis: the follower starts no election unless that is 0.
func (s *State) outstandingOps() (n int) {
	for i := range s.UnsentReplies.Len() {
		if s.awaitsFlush(s.UnsentReplies.At(i)) {
			n++
		}
	}
	return n
}

// streamReset breaks the gRPC streams to the follower. The first survive requests in transit still reach the follower,
// and all other messages are dropped. kind is how the leader learns of it: by onCompleted or by onError.
func (r *rules) streamReset(s *State, kind ResetKind, survive uint8) {
	s.Ghost.Resets++
	// Record for the properties whether replication was stuck at some reset.
	s.Ghost.ResetWhenStuck = s.Ghost.ResetWhenStuck || r.stuck(s)
	for i := range int(survive) {
		q := s.Requests.At(i)
		q.Track = NotPending // the reset clears pendingRequests
		s.OldRequests.Push(q)
	}
	s.dropStreams()
	if kind == Complete {
		// Ratis counts onCompleted as a reply, and sends all unacknowledged entries again.
		s.FirstReplyReceived = true
		s.NextIndex = s.MatchIndex + 1
	} else {
		// After onError the leader keeps nextIndex, and sends only one request until it gets a reply.
		s.FirstReplyReceived = false
	}
}

// loseReply drops the next reply in transit to the leader. If its request is still in the leader's pendingRequests, it
// stays there and keeps its place in the window. The state only counts such requests, by whether they have timed out.
func (s *State) loseReply() {
	s.Ghost.LostReplies++
	switch s.Replies.Pop().Track {
	case Pending:
		s.LostPending++
	case TimedOut:
		s.LostTimedOut++
	}
}
