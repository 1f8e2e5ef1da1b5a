package installsnapshot

import (
	"slices"

	"mc/model"
	"mc/model/story"
)

// optionalProperties returns properties that hold only in some configurations, and witnesses of the effects of the bug.
func (r *rules) optionalProperties() []model.Property[State] {
	return slices.Concat(r.resultProperties(), installProperties(), r.recoveryProperties(), r.stuckWitnesses())
}

// resultProperties returns the properties about how the follower F reads the result of a snapshot installation. The
// result is a checkpoint (the phase Done), or null after a failure (the phase Null). F is stuck if no install
// notification from the leader will make it read the result.
func (r *rules) resultProperties() []model.Property[State] {
	var all []model.Property[State]
	if !r.readResultOnAppend { // only without the fix, which lets any request read the result
		all = append(all, model.EveryStep("OnlyNotificationEndsInstall", func(s, t *State) bool {
			// A restart of F also makes the result disappear, but does not read it.
			readsResult := s.Phase.finished() && !t.Phase.finished() && s.Used.Restarts == t.Used.Restarts
			return !readsResult || r.shouldNotify(s)
		}).Doc("the result of an installation is read only by an install notification",
			story.Violated("F reads the result of an installation without a notification")))
	}
	return append(all,
		model.Always("NeverStuckCheckpoint", func(s *State) bool { return !(r.stuck(s) && s.Phase == Done) }).
			Doc("F never has an installed checkpoint that no notification will make it reload",
				story.Violated("F has installed a checkpoint, but never reloads its state machine"),
				story.Lasts(r.whyStuck)),
		model.Always("NeverStuckNull", func(s *State) bool { return !(r.stuck(s) && s.Phase == Null) }).
			Doc("F never has a null result of an installation that no notification will read",
				story.Violated("F's installation has failed, but stays in progress forever"),
				story.Lasts(r.whyStuck)),
		model.LeadsTo("NotStuckIsUsed",
			func(s *State) bool { return s.Phase.finished() },
			func(s *State) bool {
				resultRead := s.InProgressIndex == 0 // F has no installation in progress any more
				return resultRead || r.stuck(s)
			}).
			Doc("a finished installation is used or becomes stuck; this shows that the definition of stuck is complete",
				story.Violated("F does not use a finished installation, although its leader would notify it")))
}

// installProperties returns the properties about what the follower F does during a snapshot installation, and after a
// restart. InProgressIndex is 0 if no installation is in progress. A step that restarts F raises Used.Restarts.
func installProperties() []model.Property[State] {
	return []model.Property[State]{
		model.EveryStep("InstallBlocksAppends", func(s, t *State) bool {
			return s.InProgressIndex == 0 || t.AcceptedAppends.Len() <= s.AcceptedAppends.Len()
		}).Doc("F accepts no AppendEntries during an installation",
			story.Violated("F accepts AppendEntries during an installation")),
		model.EveryStep("CommitIndexFixedDuringInstall", func(s, t *State) bool {
			return s.InProgressIndex == 0 || t.InProgressIndex == 0 || s.FollowerCommit == t.FollowerCommit
		}).Doc("F's commitIndex does not change during an installation, as a comment in OM claims",
			story.Violated("F's commitIndex changes during an installation")),
		model.EveryStep("RestartEndsInstall", func(s, t *State) bool {
			return s.Used.Restarts == t.Used.Restarts || t.InProgressIndex == 0
		}).Doc("after a restart no installation is in progress",
			story.Violated("F is still installing after a restart")),
		model.Always("RestartLeavesNoGap", func(s *State) bool { return !s.StaleSegment }).
			Doc("after a restart, F's open log segment does not end below its snapshot index",
				story.Violated("F restarts with a gap between its Raft log and its DB (RATIS-2507)")),
	}
}

// recoveryProperties returns the liveness properties about whether the follower F works again.
//
// An escape is an event that should free F when it is stuck in a snapshot installation: a restart, a purge of the
// leader's log, or a new leader. Ghost.Escape records it, until a later event may have undone it.
func (r *rules) recoveryProperties() []model.Property[State] {
	return []model.Property[State]{
		model.LeadsTo("CommitsWithPeerDown",
			func(s *State) bool { return s.PeerDown && s.LeaderCommit < s.LastIndex },
			func(s *State) bool { return !s.PeerDown || s.LeaderCommit == s.LastIndex }).
			Doc("while the other peer is down, the leader and F commit new entries",
				story.Violated("one peer is down, and F does not replace it: nothing is committed any more"),
				story.Lasts(r.whyBehind)),
		model.LeadsTo("EscapeWorks",
			func(s *State) bool { return s.Ghost.Escape != NoEscape },
			func(s *State) bool {
				undone := s.Ghost.Escape == NoEscape
				return s.canAppend() || undone
			}).
			Doc("after a restart, or a purge past its nextIndex, a stuck F can append again, unless another event intervenes",
				story.Violated("F takes no entries, although it is notified again or restarted"),
				story.Lasts(r.whyBehind)),
		model.LeadsTo("EscapeAboveInstallWorks",
			func(s *State) bool {
				// After these escapes, the leader sends a new install snapshot notification. F refuses it if its index
				// is below that of the installation in progress.
				notifiedAgain := s.Ghost.Escape == Purge || s.Ghost.Escape == NewLeader
				return notifiedAgain && !s.refusesNotifications()
			},
			func(s *State) bool {
				installEnded, undone := s.InProgressIndex == 0, s.Ghost.Escape == NoEscape
				return installEnded || undone
			}).
			Doc("a purge past F's nextIndex ends the installation if the leader's first index is not below the notified one",
				story.Violated("F does not reload, although it is notified again"),
				story.Lasts(r.whyStuck)),
	}
}

// stuckWitnesses returns witnesses of the situations in which the follower F is stuck, and of the events that free it.
//
// F rejects appends while it installs a snapshot, and ends the installation only at the leader's next install snapshot
// notification. It is stuck if the download has finished, but that notification never comes or makes F throw.
func (r *rules) stuckWitnesses() []model.Property[State] {
	// Ghost.Escape is the last event that should have freed F, and canAppend shows that it has. Below, s.next() is F's
	// nextIndex, and the checkpoint is the snapshot that F has installed.
	escaped := func(way Escape) func(*State) bool {
		return func(s *State) bool { return s.Ghost.Escape == way && s.canAppend() }
	}
	return []model.Property[State]{
		model.Reachable("CommitsWhileStuck", func(s *State) bool {
			hasCheckpoint := s.CheckpointIndex > 0 // a failed download leaves none
			return r.stuck(s) && hasCheckpoint && s.LeaderCommit > s.CheckpointIndex
		}).Doc("F is stuck, and the cluster has committed entries beyond the checkpoint"),
		model.Reachable("StuckAsObserved", func(s *State) bool {
			return r.stuck(s) && s.FirstIndex[s.Leader] < s.next() && s.next() < s.CheckpointIndex
		}).Doc("F is stuck, and its nextIndex lies between the leader's first index and the checkpoint"),
		model.Reachable("StuckWithinPurgeGap", func(s *State) bool { return r.stuck(s) && s.LastIndex-s.LogEnd < r.purgeGap }).
			Doc("F is stuck, although it lacks fewer entries than a purge removes"),
		model.Reachable("StuckWithNoMargin", func(s *State) bool { return r.stuck(s) && s.PeerDown && s.LeaderCommit < s.LastIndex }).
			Doc("F is stuck, the other peer is down, and a write waits for a majority"),
		model.Reachable("EscapeByRestart", escaped(Restart)).
			Doc("a restart has freed F from the stuck state"),
		model.Reachable("EscapeByPurge", escaped(Purge)).
			Doc("a purge beyond its nextIndex has freed F from the stuck state"),
		model.Reachable("EscapeByLeader", escaped(NewLeader)).
			Doc("a leader whose log begins beyond F's nextIndex has freed F from the stuck state"),
	}
}

// canAppend reports whether F can append entries to its log.
func (s *State) canAppend() bool { return s.InProgressIndex == 0 && !s.StaleSegment }

// Escape is an event that should end the stuck state.
type Escape uint8

// The events.
const (
	NoEscape Escape = iota
	Restart
	Purge
	NewLeader
)

// recordEscape records an event (a restart, a purge or a new leader) for the properties. shouldFree is true if the
// follower is stuck after a snapshot installation and the event should free it; the properties then check that it does.
// Any other event clears the record, because it may undo the effect of an earlier one.
func (s *State) recordEscape(event Escape, shouldFree bool) {
	s.Ghost.Escape = NoEscape
	if shouldFree {
		s.Ghost.Escape = event
	}
}
