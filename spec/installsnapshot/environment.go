package installsnapshot

import (
	"mc/model"
	"mc/model/guard"
)

// Used counts events whose number is limited.
type Used struct {
	LeaderChanges uint8 // number of leader changes so far
	Purges        uint8 // number of purges so far
	Resets        uint8 // number of broken streams so far
	Restarts      uint8 // number of restarts of F so far
}

// mayPurge reports whether the settings let peer p purge its log below first.
func (r *rules) mayPurge(s *State, p Peer, first Index) bool {
	switch {
	case p == s.Leader:
		return r.mayStart(s, first) && (r.purgeUpToSnapshot || first <= max(s.MatchIndex, 1)+1)
	case s.PeerDown:
		return false
	}
	return r.purgeUpToSnapshot || first <= 2 // this peer has not heard from F since the start
}

// mayTransfer reports whether the settings let the other peer become the leader.
func (r *rules) mayTransfer(s *State) bool {
	if r.stableLeader && s.InProgressIndex != 0 || r.acceptsAll && s.lastAccepted() != s.LastIndex {
		return false
	}
	return r.mayStart(s, s.FirstIndex[s.Leader.other()])
}

// mayStart reports whether the log of F's leader may start at first. See the setting leader-purged.
func (r *rules) mayStart(s *State, first Index) bool {
	return (!r.purgesInLog || first <= s.next()) && (!r.purgesAccepted || first > s.lastAccepted())
}

// stallOver reports whether the settings let OM continue although accepted appends may wait for the
// disk.
func (r *rules) stallOver(s *State) bool { return !r.stallEnds || s.AcceptedAppends.Empty() }

// environment returns the actions that only some scenarios and claims need: client writes and faults.
func (r *rules) environment() []model.Action[State] {
	return []model.Action[State]{
		guard.Act("Write", guard.All(
			guard.If("bound", func(s *State) bool { return s.LastIndex < r.indices })),
			func(s *State) { s.LastIndex++ }).
			Doc("RaftServerImpl.appendTransaction: a client's request is added to the leader's log").
			When(r.writes),
		guard.Act("PeerDown", guard.All(guard.If("peer up", func(s *State) bool { return !s.PeerDown })),
			func(s *State) { s.PeerDown = true }).
			Doc("the peer that does not lead stops").
			When(r.peerDown),
		guard.Act("PeerUp", guard.All(guard.If("peer down", func(s *State) bool { return s.PeerDown })),
			func(s *State) { s.PeerDown = false }).
			Doc("the stopped peer starts again").
			When(r.peerDown),
		guard.Act1("StreamReset", model.Values("lost", false, true), guard.All(
			guard.If("bound", func(s *State, _ bool) bool { return int(s.Used.Resets) < r.resets }),
			guard.If("entry to lose", func(s *State, lost bool) bool {
				return !lost || !r.needsSnapshot(s, s.NextIndex) && s.NextIndex <= s.LastIndex
			})),
			r.reset).
			Doc("GrpcLogAppender.resetClient: the stream breaks, and an append on it may be lost").
			When(r.resets > 0),
		guard.Act("RestartFollower", guard.All(
			guard.If("bound", func(s *State) bool { return int(s.Used.Restarts) < r.restarts })),
			r.restart).
			Doc("OzoneManagerStateMachine.loadSnapshotInfoFromDB, SegmentedRaftLog.loadLogSegments: " +
				"the DB and the flushed log remain").
			When(r.restarts > 0),
		guard.Act("DownloadFails", guard.All(
			guard.If("requested or downloading", func(s *State) bool { return s.Phase == Requested || s.Phase == Downloading })),
			func(s *State) { s.Phase, s.CheckpointIndex = Null, 0 }).
			Doc("OzoneManager.installSnapshotFromLeader returns null").
			When(r.nullReturn),
	}
}

// reset breaks the stream. If lost is true, the leader has just sent an entry on it, and keeps the raised
// nextIndex.
func (r *rules) reset(s *State, lost bool) {
	s.Used.Resets++
	s.dropReplies()
	if lost {
		s.NextIndex++
	}
}

// restartLeavesGap reports whether F would start with an open log segment that ends below its DB.
// SegmentedRaftLog.loadLogSegments purges only closed segments, and only a reload closes the open one.
// The entry after the DB's last one then does not fit into the segment (RATIS-2507).
func (s *State) restartLeavesGap() bool {
	return s.StaleSegment || s.SnapshotIndex < s.flushed() && s.flushed() < s.DBIndex
}

// restart restarts F. It keeps its DB and the flushed part of its log.
func (r *rules) restart(s *State) {
	stuck := r.stuck(s)
	s.Used.Restarts++
	s.StaleSegment = s.restartLeavesGap() && !r.dropStaleSegment
	s.LogEnd = s.flushed()
	s.SnapshotIndex = max(s.SnapshotIndex, s.DBIndex)
	if !s.StaleSegment {
		s.LogEnd = max(s.LogEnd, s.SnapshotIndex)
	}
	s.FollowerCommit, s.AppliedIndex, s.TransactionInfo = s.DBIndex, s.DBIndex, s.DBIndex
	s.AcceptedAppends.Clear()
	s.ChainFailed = false
	s.endInstall()
	s.dropReplies()
	s.recordEscape(Restart, stuck)
}
