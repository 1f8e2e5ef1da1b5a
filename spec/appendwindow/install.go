package appendwindow

import (
	"mc/model"
	"mc/model/guard"
)

// Notification is a request to install a snapshot, or its reply.
type Notification struct {
	Phase Phase
	At    Index // for Sent the leader's first index, for Already and SnapshotInstalled that of the snapshot
}

// install returns the actions for installing a snapshot. The follower needs one if the
// leader's log no longer has the entries that it lacks.
func (r *rules) install() []model.Action[State] {
	return []model.Action[State]{
		guard.Act("Notify", with(alive,
			part{"no notification in transit", func(s *State) bool { return s.Inst.Phase == Idle }},
			part{"no heartbeat due", func(s *State) bool { return !s.MustHb }},
			part{"purged", func(s *State) bool { return s.mustInstall() }}),
			func(s *State) { s.Inst = Notification{Sent, s.LStart} }).
			Doc("GrpcLogAppender.notifyInstallSnapshot, called if shouldNotifyToInstallSnapshot returns true").
			Fair(model.Weak).
			When(r.leaderPurges > 0),
		guard.Act("RecvNotify", with(
			part{"notification in transit", func(s *State) bool { return s.Inst.Phase == Sent }}), r.recvNotify).
			Doc("SnapshotInstallationHandler.notifyStateMachineToInstallSnapshot").
			Fair(model.Weak).
			When(r.leaderPurges > 0),
		guard.Act("InstallDone", with(
			part{"in progress", func(s *State) bool { return s.InProg != 0 && s.Installed == 0 }}),
			func(s *State) { s.Installed = s.LSnap }).
			Doc("StateMachine.FollowerEventApi.notifyInstallSnapshotFromLeader: its future completes").
			Fair(model.Weak).
			When(r.leaderPurges > 0 && !r.sync),
		guard.Act("RecvNotifyReply", with(alive,
			part{"reply in transit", func(s *State) bool { return s.Inst.Phase > Sent }}), r.recvNotifyReply).
			Doc("GrpcLogAppender.InstallSnapshotResponseHandler.onNext: counts as the first reply of the stream (Event.SNAPSHOT_REPLY), but does not change the RequestMap; a heartbeat follows").
			Fair(model.Weak).
			When(r.leaderPurges > 0),
	}
}

// mustInstall models LogAppenderBase.shouldNotifyToInstallSnapshot: the log begins after the
// next entry to send.
func (s *State) mustInstall() bool { return s.Next < s.LNext && s.Next < s.LStart }

func (r *rules) recvNotify(s *State) {
	switch first := s.Inst.At; {
	case s.InProg == 0 && s.FSnap+1 >= first:
		s.Inst = Notification{Already, s.FSnap}
	case s.InProg == 0 && r.sync:
		r.reload(s, s.LSnap)
	case s.InProg == 0:
		s.InProg = first
		s.Inst = Notification{Phase: InProgress}
	case s.Installed != 0:
		snapshot := s.Installed
		s.InProg, s.Installed = 0, 0
		r.reload(s, snapshot)
	default:
		s.Inst = Notification{Phase: InProgress}
	}
}

// reload makes an installed snapshot the state of the follower; its log then begins after
// the snapshot. Closing the open segment of the log flushes it, so replies that were waiting
// for a flush can be sent. With orphan, queued writes are dropped instead, and their replies
// are never sent.
func (r *rules) reload(s *State, snapshot Index) {
	s.Inst = Notification{SnapshotInstalled, snapshot}
	if r.orphan {
		for i, o := range s.Owed.Indexed() {
			if o.Need > s.FWritten {
				o.Need = Never
				s.Owed.Put(i, o)
				s.Blocked = r.appendChain
			}
		}
	}
	s.Purge = 0
	s.FStart = max(s.FStart, closed+1)
	if snapshot >= s.FLast {
		s.FStart = snapshot + 1
		s.FLast, s.FWritten, s.FFlushed = snapshot, snapshot, snapshot
	}
	s.FSnap, s.FCommit = max(s.FSnap, snapshot), max(s.FCommit, snapshot)
	if s.Ghost.Escape == Purged {
		s.Ghost.Escape = Installed
	}
}

func (r *rules) recvNotifyReply(s *State) {
	n := s.Inst
	s.Inst = Notification{}
	s.FirstReply, s.MustHb = true, true
	if n.Phase == Already || n.Phase == SnapshotInstalled {
		s.Match, s.LfSnap, s.Next = n.At, n.At, n.At+1
		r.acknowledged(s)
	}
}

// Escape is the progress of an installation that ends a hang.
type Escape uint8

// The stages.
const (
	NoEscape  Escape = iota
	Purged           // the leader has purged its log while the appender was hanging
	Installed        // after that, the follower has installed a snapshot
)

// purgeable reports whether a purge can make the leader's log begin at start. The last entry
// is in the open segment, which is never dropped.
func (r *rules) purgeable(s *State, start Index) bool {
	bound := s.LCommit
	if !r.purgeUpToSnapshot {
		bound = min(bound, s.FCommit)
	}
	return s.LStart <= start && start <= bound+1 && start < s.LNext
}

func (r *rules) leaderPurge(s *State, start Index) {
	s.Ghost.LeaderPurges++
	if r.hung(s) {
		s.Ghost.Escape = Purged
	}
	s.LSnap, s.LStart = s.LCommit, start
}
