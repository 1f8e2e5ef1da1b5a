package installsnapshot

import (
	"mc/model"
	"mc/model/story"
)

// Used counts the events whose number is limited.
type Used struct {
	LeaderChanges uint8 // elections and transfers
	Purges        uint8 // of L1's or L2's log
	Resets        uint8 // of the gRPC stream to F
	Restarts      uint8 // of F
}

// faults returns the actions that the trigger of the report does not need: client writes, and failures.
func (r *rules) faults() []model.Action[State] {
	return []model.Action[State]{
		model.Act("Write", func(s *State) bool { return s.LastIndex < r.highestIndex }, (*State).appendTransaction).
			When(r.writes),
		model.Act("PeerDown", func(s *State) bool { return !s.PeerDown }, (*State).stopPeer).
			When(r.whatIf.peerMayBeDown),
		model.Act("PeerUp", func(s *State) bool { return s.PeerDown }, (*State).startPeer).When(r.whatIf.peerMayBeDown),
		model.Act1("StreamReset", model.Values("lost", false, true), r.canReset, (*State).resetClient).
			When(r.most.Resets > 0),
		model.Act("RestartFollower", func(s *State) bool { return s.Used.Restarts < r.most.Restarts }, r.restart).
			When(r.most.Restarts > 0),
		model.Act("DownloadFails", func(s *State) bool { return s.Phase == Requested || s.Phase == Downloading },
			(*State).failDownload).When(r.whatIf.downloadMayFail),
	}
}

// appendTransaction models RaftServerImpl.appendTransaction on the leader.
func (s *State) appendTransaction() {
	s.LastIndex++
	story.Say(s, s.Leader, "appends a client's transaction at index %d", s.LastIndex)
}

// stopPeer stops the peer that does not lead.
func (s *State) stopPeer() {
	s.PeerDown = true
	story.Say(s, s.Leader.other(), "goes down")
}

// startPeer starts the stopped peer again.
func (s *State) startPeer() {
	s.PeerDown = false
	story.Say(s, s.Leader.other(), "is up again")
}

// canReset reports whether the stream can break. A request can be lost with it if the leader has one to send.
func (r *rules) canReset(s *State, requestLost bool) bool {
	hasRequest := s.NextIndex <= s.LastIndex && !r.needsSnapshot(s, s.NextIndex)
	return s.Used.Resets < r.most.Resets && (!requestLost || hasRequest)
}

// resetClient models GrpcLogAppender.resetClient. The leader keeps the nextIndex that it raised for a lost request.
func (s *State) resetClient(requestLost bool) {
	s.Used.Resets++
	s.dropReplies()
	story.Say(s, s.Leader, "loses its gRPC stream to F")
	if requestLost {
		story.Say(s, s.Leader, "AppendEntries %d is lost", s.NextIndex)
		s.NextIndex++
	}
}

// restartLeavesGap reports whether F would start with an open log segment that ends below its DB. Ratis purges only
// closed segments when it loads the log, so the entry after the DB's last one would not fit.
func (s *State) restartLeavesGap() bool {
	return s.StaleSegment || s.SnapshotIndex < s.flushed() && s.flushed() < s.DBIndex
}

// restart models OzoneManagerStateMachine.loadSnapshotInfoFromDB and SegmentedRaftLog.loadLogSegments. The DB and the
// flushed entries remain, and the DB serves as the snapshot.
func (r *rules) restart(s *State) {
	r.recordEscape(s, Restart, true)
	s.Used.Restarts++
	story.Say(s, follower, "restarts with its DB at index %d", s.DBIndex)
	s.StaleSegment = s.restartLeavesGap() && !r.dropStaleSegment // FIX of RATIS-2507
	s.LogEnd, s.SnapshotIndex = s.flushed(), max(s.SnapshotIndex, s.DBIndex)
	if s.StaleSegment { // BUG, RATIS-2507
		story.Say(s, follower, "keeps its open segment, which ends at %d", s.LogEnd)
		story.Faulty(s, "RATIS-2507")
	} else {
		s.LogEnd = max(s.LogEnd, s.SnapshotIndex)
	}
	s.FollowerCommit, s.AppliedIndex, s.TransactionInfo = s.DBIndex, s.DBIndex, s.DBIndex
	s.dropQueued()
	s.AcceptedAppends.Clear()
	s.ChainFailed = false
	story.Lose(s, "notifyInstallSnapshotFromLeader")
	s.resetInstall()
	s.dropReplies()
}

// failDownload models OzoneManager.installSnapshotFromLeader if the download fails.
func (s *State) failDownload() {
	if s.Phase == Requested {
		story.Receive(s, "notifyInstallSnapshotFromLeader")
	}
	s.Phase, s.CheckpointIndex = Null, 0
	story.Say(s, om, "fails to download the checkpoint; returns null")
}
