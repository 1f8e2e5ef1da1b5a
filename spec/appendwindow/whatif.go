package appendwindow

import (
	"mc/model"
	"mc/model/story"
)

// whatIf holds the settings that the report's trigger does not need. With their defaults, a request
// has one entry and arrives before its timeout, and neither the leader nor the log worker stops.
type whatIf struct {
	batch                        Index
	mostEarlyTimeouts            uint8
	workerMayStick, leaderMayDie bool
}

func readWhatIf(c *model.Config) whatIf {
	return whatIf{
		batch: Index(c.Int("batch-size", 1, 1, maxEntries,
			"largest number of entries in an AppendEntries request")),
		mostEarlyTimeouts: uint8(c.Int("early-timeouts", 0, 0, 2,
			"number of requests that may time out before they reach the follower")),
		workerMayStick: c.Bool("stuck-worker", false,
			"the follower's log worker may hang in an access to the disk"),
		leaderMayDie: c.Bool("leader-may-die", false, "the leader's process may end"),
	}
}

func (w *whatIf) allowsTimeout(s *State, request Place) bool {
	return request.field != inRequests || s.Used.EarlyTimeouts < w.mostEarlyTimeouts
}

func (s *State) countEarlyTimeout(request Place) {
	if request.field == inRequests {
		s.Used.EarlyTimeouts++
	}
}

func (w *whatIf) actions() []model.Action[State] {
	workerRuns := func(s *State) bool { return !s.WorkerStuck }
	leaderRuns := func(s *State) bool { return s.LeaderAlive }
	return []model.Action[State]{
		model.Act("ElectionTimeout", (*State).electionTimesOut, (*State).changeToCandidate).
			Fair(model.Weak).When(w.leaderMayDie),
		model.Act("WorkerSticks", workerRuns, (*State).injectStuckWorker).When(w.workerMayStick),
		model.Act("LeaderDies", leaderRuns, (*State).injectLeaderDeath).When(w.leaderMayDie),
	}
}

// electionTimesOut reports whether the follower hears nothing more from its leader, and has no
// outstanding operation.
func (s *State) electionTimesOut() bool {
	silent := !s.LeaderAlive && s.Requests.Empty() && s.OldRequests.Empty() &&
		s.Heartbeat.Phase != Sent && s.Notification.Phase != Sent
	return silent && !s.Candidate && !s.hasOutstandingOp()
}

// hasOutstandingOp models FollowerState.outstandingOp, which counts the requests that wait for a
// flush.
func (s *State) hasOutstandingOp() bool { return s.UnsentReplies.Any(s.awaitsFlush) }

// changeToCandidate models FollowerState.run after the election timeout.
func (s *State) changeToCandidate() {
	s.Candidate = true
	story.Say(s, follower, "hears from no leader and starts an election")
}

// stopWorker models SegmentedRaftLogWorker.run when an access to the disk does not return.
func (s *State) stopWorker() {
	s.WorkerStuck = true
	story.Say(s, logWorker, "hangs in an access to the disk")
}

// stopLeader models the end of the leader's process. Its last messages still arrive.
func (s *State) stopLeader() {
	s.LeaderAlive = false
	story.Say(s, leader, "dies")
}
