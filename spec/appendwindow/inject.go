package appendwindow

import "mc/spec/internal/ratis"

// A fault excuses harm in some properties, and uses up a bound. So only the action of the fault records it, with a
// function in this file. A fix that calls stopLeader or stopWorker gets no excuse, and violates OnlyAllowedFaults.

// Injected is what the faults have done.
type Injected struct {
	FirstIndex  Index // where the leader's log begins after the purges of the scenario
	LeaderDead  bool  // the leader's process has ended
	WorkerStuck bool  // the follower's disk hangs
}

// onlyAllowedFaults reports whether each fault that shows in s comes from its action. A broken stream and a lost reply
// excuse nothing, so a fix may cause them.
func onlyAllowedFaults(s *State) bool {
	return s.LeaderAlive != s.Injected.LeaderDead && s.WorkerStuck == s.Injected.WorkerStuck && s.FirstIndex <= s.Injected.FirstIndex
}

// injectPurge lets the leader take a snapshot and purge its log (StateMachineUpdater.takeSnapshot).
func (s *State) injectPurge(start Index) {
	s.Used.LeaderPurges++
	s.Injected.FirstIndex = start
	s.takeLeaderSnapshot(start)
}

// injectReset breaks the streams (GrpcLogAppender.resetClient). The oldest requests in transit, survive in number,
// still reach the follower.
func (s *State) injectReset(kind ratis.ResetKind, survive uint8) {
	s.Used.Resets++
	s.resetClient(kind, survive)
}

// injectLoss loses a reply from a stream that continues. It stands for any cause of a missing reply.
func (s *State) injectLoss() {
	s.Used.LostReplies++
	s.loseReply()
}

// injectStuckWorker lets the log worker hang in an access to the disk.
func (s *State) injectStuckWorker() {
	s.Injected.WorkerStuck = true
	s.stopWorker()
}

// injectLeaderDeath ends the leader's process. Its last messages still arrive.
func (s *State) injectLeaderDeath() {
	s.Injected.LeaderDead = true
	s.stopLeader()
}
