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

// mayPurge reports whether the settings let peer p purge the entries before first from its log. Without
// purgeUpToSnapshot, a peer purges only entries that it knows the follower F to have. So first is at most one past the
// last of these.
func (r *rules) mayPurge(s *State, p Peer, first Index) bool {
	const initiallyInF = 1 // all peers know that F has had entry 1 since the start
	switch {
	case p == s.Leader:
		knownInF := max(s.MatchIndex, initiallyInF)
		withinLimit := r.purgeUpToSnapshot || first <= knownInF+1
		return withinLimit && r.leaderLogMayStart(s, first) // the setting leader-purged may restrict first further
	case s.PeerDown: // p, the peer that is not the leader, is down
		return false
	}
	// In Ratis, the leader also passes on F's commit index to p. The spec leaves that out.
	return r.purgeUpToSnapshot || first <= initiallyInF+1
}

// mayTransfer reports whether the settings let the other peer become the leader.
func (r *rules) mayTransfer(s *State) bool {
	installing := s.InProgressIndex != 0 // the follower F is installing a snapshot
	if r.stableLeader && installing {
		return false
	}
	if r.transferAfterAllAccepted && s.lastAccepted() != s.LastIndex { // F has yet to accept some entries
		return false
	}
	// The setting leader-purged limits where the log of a leader may start. The new leader must meet that limit too.
	newLeader := s.Leader.other()
	return r.leaderLogMayStart(s, s.FirstIndex[newLeader])
}

// leaderLogMayStart reports whether the log of F's leader may start at first. See the setting leader-purged.
func (r *rules) leaderLogMayStart(s *State, first Index) bool {
	return (!r.purgesOnlyInLog || first <= s.next()) && (!r.purgesAllAccepted || first > s.lastAccepted())
}

// stallOver reports whether OM may replace its DB as far as F's slow disk is concerned: always, unless the settings
// make it wait until all accepted appends are flushed.
func (r *rules) stallOver(s *State) bool { return !r.stallEndsBeforeSwap || s.AcceptedAppends.Empty() }

// environment returns the actions that only some scenarios and claims need: client writes and faults. The group has
// three servers: the follower that installs a snapshot, and two peers, one of which is the leader.
func (r *rules) environment() []model.Action[State] {
	return []model.Action[State]{
		guard.Act("Write", guard.All(
			guard.If("bound", func(s *State) bool { return s.LastIndex < r.highestIndex })),
			func(s *State) { s.LastIndex++ }).
			Doc("RaftServerImpl.appendTransaction: a client's request is added to the leader's log").
			When(r.writes),
		guard.Act("PeerDown", guard.All(guard.If("peer up", func(s *State) bool { return !s.PeerDown })),
			func(s *State) { s.PeerDown = true }).
			Doc("the peer that does not lead stops").
			When(r.peerMayBeDown),
		guard.Act("PeerUp", guard.All(guard.If("peer down", func(s *State) bool { return s.PeerDown })),
			func(s *State) { s.PeerDown = false }).
			Doc("the stopped peer starts again").
			When(r.peerMayBeDown),
		guard.Act1("StreamReset", model.Values("lost", false, true), guard.All(
			guard.If("bound", func(s *State, _ bool) bool { return int(s.Used.Resets) < r.maxResets }),
			guard.If("entry to lose", func(s *State, lost bool) bool {
				if !lost {
					return true
				}
				// An append can be lost with the stream only if the leader has an entry that it can send.
				return !r.needsSnapshot(s, s.NextIndex) && s.NextIndex <= s.LastIndex
			})),
			r.reset).
			Doc("GrpcLogAppender.resetClient: the stream breaks, and an append on it may be lost").
			When(r.maxResets > 0),
		guard.Act("RestartFollower", guard.All(
			guard.If("bound", func(s *State) bool { return int(s.Used.Restarts) < r.maxRestarts })),
			r.restart).
			Doc("OzoneManagerStateMachine.loadSnapshotInfoFromDB, SegmentedRaftLog.loadLogSegments: " +
				"the DB and the flushed log remain").
			When(r.maxRestarts > 0),
		guard.Act("DownloadFails", guard.All(
			guard.If("requested or downloading", func(s *State) bool { return s.Phase == Requested || s.Phase == Downloading })),
			// The installation ends without a checkpoint: the future that OM has given to Ratis completes with null.
			func(s *State) { s.Phase, s.CheckpointIndex = Null, 0 }).
			Doc("OzoneManager.installSnapshotFromLeader returns null").
			When(r.downloadMayFail),
	}
}

// reset models GrpcLogAppender.resetClient: the gRPC stream from the leader to the follower breaks, and the replies on
// it are lost. If entryLost is true, the step also includes the sending of one more entry, which never arrives.
func (r *rules) reset(s *State, entryLost bool) {
	s.Used.Resets++ // counts against the bound on resets
	s.dropReplies()
	if entryLost {
		s.NextIndex++ // the leader raised nextIndex when it sent the entry, and keeps that value
	}
}

// restartLeavesGap reports whether F would start with an open log segment that ends below its DB.
// SegmentedRaftLog.loadLogSegments purges only closed segments, and only a reload closes the open one.
// The entry after the DB's last one then does not fit into the segment (RATIS-2507).
func (s *State) restartLeavesGap() bool {
	return s.StaleSegment || s.SnapshotIndex < s.flushed() && s.flushed() < s.DBIndex
}

// restart restarts the follower F. It keeps its DB and the flushed part of its log, and loses all that is in memory.
func (r *rules) restart(s *State) {
	wasStuck := r.stuck(s)
	s.Used.Restarts++
	// Ratis appends to a file, the open log segment. If the DB is ahead of the log, F may start with a stale segment:
	// one that ends below the DB, so that the next entry does not fit. A fix drops such a segment.
	s.StaleSegment = s.restartLeavesGap() && !r.dropStaleSegment
	s.LogEnd = s.flushed()                            // the entries that were not flushed are lost
	s.SnapshotIndex = max(s.SnapshotIndex, s.DBIndex) // the DB serves as the snapshot
	if !s.StaleSegment {
		s.LogEnd = max(s.LogEnd, s.SnapshotIndex) // the log continues after the snapshot
	}
	s.FollowerCommit, s.AppliedIndex, s.TransactionInfo = s.DBIndex, s.DBIndex, s.DBIndex // all start from the DB
	// F forgets the appends in its queue, a failure that blocked this queue, the installation, and its replies.
	s.AcceptedAppends.Clear()
	s.ChainFailed = false
	s.endInstall()
	s.dropReplies()
	s.recordEscape(Restart, wasStuck) // for the properties: a restart should free a follower that was stuck
}
