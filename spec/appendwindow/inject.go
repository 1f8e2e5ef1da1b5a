package appendwindow

import "mc/spec/internal/ratis"

// Some harm is nobody's bug: a follower whose leader is dead need not catch up. The properties
// allow such harm, and we say that the event excuses it. A scenario also allows only so many of
// these events. For both reasons, the state records which of them have happened.
//
// A bad fix could pass by causing such an event itself. So only the functions in this file record
// the events, and only the actions of the faults and the operator call them. If a fix calls
// stopLeader or stopWorker, the record is missing, and OnlyAllowedFaults fails.

// Injected is what the faults have done.
type Injected struct {
	FirstIndex  Index // where the leader's log begins after the purges of the scenario
	LeaderDead  bool  // the leader's process has ended
	WorkerStuck bool  // the follower's disk hangs
}

// onlyAllowedFaults reports whether each fault that shows in s was caused by the fault's own
// action. No property makes an exception for a broken stream or a lost reply. A fix gains nothing
// by causing these, so it may do so.
func onlyAllowedFaults(s *State) bool {
	return s.LeaderAlive != s.Injected.LeaderDead &&
		s.WorkerStuck == s.Injected.WorkerStuck &&
		s.FirstIndex <= s.Injected.FirstIndex
}

// injectPurge lets the leader take a snapshot and purge its log (StateMachineUpdater.takeSnapshot).
func (s *State) injectPurge(start Index) {
	s.Used.LeaderPurges++
	s.Injected.FirstIndex = start
	s.takeLeaderSnapshot(start)
}

// injectReset breaks the streams (GrpcLogAppender.resetClient). The oldest requests in transit,
// survive in number, still reach the follower.
func (s *State) injectReset(kind ratis.ResetKind, survive uint8) {
	s.Used.Resets++
	s.resetClient(kind, survive)
}

// injectLoss loses a reply from a stream that continues. It stands for any cause of a missing
// reply.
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
