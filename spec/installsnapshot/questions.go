package installsnapshot

import (
	"fmt"

	"mc/model"
	"mc/model/story"
)

// questions returns properties that hold only in some configurations, and witnesses of the
// effects of the bug.
func (r *rules) questions() []model.Property[State] {
	escaped := func(way Escape) func(*State) bool {
		return func(s *State) bool { return s.Ghost.Escape == way && s.InProg == 0 }
	}
	var all []model.Property[State]
	if !r.appendPath && !r.reloadAtEnd { // the purpose of these fixes is to change this
		all = append(all, model.EveryStep("OnlyNotificationEndsInstall", func(s, t *State) bool {
			ends := s.Phase.finished() && !t.Phase.finished() && s.Used.Restarts == t.Used.Restarts
			return !ends || r.shouldNotify(s, s.View)
		}).Doc("the result of an installation is read only if the leader lacks the entry that F needs next",
			story.Violated("F reads the result of an installation without a notification")))
	}
	return append(all,
		model.Always("NeverStuckNull", func(s *State) bool { return !(r.stuck(s) && s.Phase == Null) }).
			Doc("F never has a failed installation that nothing will look at",
				story.Violated("F holds a failed installation that nothing will look at"),
				story.Lasts(r.whyStuck)),
		model.Always("NeverStuckRefused", func(s *State) bool {
			return !(r.stuck(s) && s.refused() && s.next() < s.First[s.Leader])
		}).Doc("F is never stuck while its leader keeps notifying it of an index below that of the installation",
			story.Violated("F throws at every notification of its leader"),
			story.Lasts(r.whyStuck)),
		model.LeadsTo("NotStuckIsUsed",
			func(s *State) bool { return s.Phase.finished() },
			func(s *State) bool { return s.InProg == 0 || r.stuck(s) }).
			Doc("a finished installation is used or becomes stuck; this shows that the definition of stuck is complete",
				story.Violated("F does not use a finished installation, although its leader would notify it"),
				story.Lasts(r.whyUnused)),
		model.EveryStep("InstallBlocksAppends", func(s, t *State) bool {
			return s.InProg == 0 || t.Acc.Len() <= s.Acc.Len()
		}).Doc("F accepts no appends during an installation",
			story.Violated("F accepts an append during an installation")),
		model.EveryStep("CommitIndexFixedDuringInstall", func(s, t *State) bool {
			return s.InProg == 0 || t.InProg == 0 || s.FCommit == t.FCommit
		}).Doc("F's commit index does not change during an installation, as a comment in OM claims",
			story.Violated("F's commit index changes during an installation")),
		model.EveryStep("RestartEndsInstall", func(s, t *State) bool {
			return s.Used.Restarts == t.Used.Restarts || t.InProg == 0
		}).Doc("after a restart no installation is in progress",
			story.Violated("F is still installing after a restart")),
		model.LeadsTo("CommitsWithPeerDown",
			func(s *State) bool { return s.PeerDown && s.Commit < s.Last },
			func(s *State) bool { return !s.PeerDown || s.Commit == s.Last }).
			Doc("while the other peer is down, the leader and F commit new entries",
				story.Violated("one peer is down, and F does not replace it: nothing is committed any more"),
				story.Lasts(r.whyBehind)),
		model.LeadsTo("EscapeWorks",
			func(s *State) bool { return s.Ghost.Escape != NoEscape },
			func(s *State) bool { return s.InProg == 0 || s.Ghost.Escape == NoEscape }).
			Doc("when a way out of the stuck state opens, F takes it, unless another event closes it",
				story.Violated("F does not use its installation, although it is notified again or restarted"),
				story.Lasts(r.whyStuck)),
		model.LeadsTo("EscapeAboveInstallWorks",
			func(s *State) bool { return s.Ghost.Escape != NoEscape && !s.refused() },
			func(s *State) bool { return s.InProg == 0 || s.Ghost.Escape == NoEscape }).
			Doc("F takes the way out if the leader's first index is not below that of the installation",
				story.Violated("F does not use its installation, although it is notified again or restarted"),
				story.Lasts(r.whyStuck)),

		model.Reachable("CommitsWhileStuck", func(s *State) bool { return r.stuck(s) && s.Commit > s.Ckpt && s.Ckpt > 0 }).
			Doc("the cluster commits entries beyond the checkpoint while F is stuck"),
		model.Reachable("StuckAsObserved", func(s *State) bool {
			return r.stuck(s) && s.First[s.Leader] < s.next() && s.next() < s.Ckpt
		}).Doc("F is stuck, and its next index lies between the leader's first index and the checkpoint"),
		model.Reachable("StuckWithinPurgeGap", func(s *State) bool { return r.stuck(s) && s.Last-s.LogEnd < r.purgeGap }).
			Doc("F is stuck, although it lacks fewer entries than a purge removes"),
		model.Reachable("StuckWithNoMargin", func(s *State) bool { return r.stuck(s) && s.PeerDown && s.Commit < s.Last }).
			Doc("F is stuck, the other peer is down, and a write waits for a majority"),
		model.Reachable("EscapeByRestart", escaped(Restart)).Doc("a restart has freed F from the stuck state"),
		model.Reachable("EscapeByPurge", escaped(Purge)).Doc("a purge beyond its next index has freed F from the stuck state"),
		model.Reachable("EscapeByLeader", escaped(NewLeader)).Doc("a leader whose log begins beyond F's next index has freed F from the stuck state"))
}

// whyUnused explains why F does not use a finished installation although it is not stuck: the leader
// notifies F only after F has rejected the entry that it needs next.
func (r *rules) whyUnused(s *State) string {
	next := s.next()
	if r.notify == model.Strong || !s.Phase.finished() || r.shouldNotify(s, next) || !r.shouldNotify(s, s.afterReject(next, next)) {
		return ""
	}
	return fmt.Sprintf("%v notifies F only if the rejection of entry %d arrives before that of a heartbeat, and a heartbeat may always overtake it.", s.Leader, next)
}

// Escape is an event that opens a way out of the stuck state.
type Escape uint8

// The events.
const (
	NoEscape Escape = iota
	Restart
	Purge
	NewLeader
)

// opens records whether a step opens a way out of the stuck state. A step of the same kind
// that does not open one may close an open one.
func (s *State) opens(way Escape, out bool) {
	s.Ghost.Escape = NoEscape
	if out {
		s.Ghost.Escape = way
	}
}
