package installsnapshot

import (
	"cmp"
	"fmt"

	"mc/model"
	"mc/model/story"
)

// Ghost records what has happened, for properties. Actions do not depend on it.
type Ghost struct {
	Ignored       bool   // F has rejected an append because of a finished installation
	DoubleApplied bool   // F has applied an entry that its DB already contained
	Escape        Escape // the event that has opened a way out of the stuck state
}

// guarantees returns the properties that hold with the fix in the default scenarios, except for the
// gaps.
func (r *rules) guarantees() []model.Property[State] {
	return []model.Property[State]{r.neverStuck(),
		model.LeadsTo("FinishedInstallIsUsed",
			func(s *State) bool { return s.Phase.finished() },
			func(s *State) bool { return s.InProg == 0 }).
			Doc("the result of an installation is used, and F accepts appends again",
				story.Violated("F waits forever for the end of an installation that has finished"),
				story.Lasts(r.whyStuck)),
		model.EveryStep("StuckIsAbsorbing", func(s, t *State) bool {
			rescue := s.Used.Restarts != t.Used.Restarts || s.Used.LeaderChanges != t.Used.LeaderChanges ||
				s.First[s.Leader] != t.First[s.Leader]
			return !r.stuck(s) || rescue || r.stuck(t)
		}).Doc("only a restart of F, a new leader or a purge by the leader ends the stuck state",
			story.Violated("F gets out of an unused installation without a restart, purge or new leader")),
		model.EventuallyAlways("FollowerCatchesUp", func(s *State) bool { return s.InProg == 0 && s.Applied == s.Last }).
			Doc("eventually no installation is in progress and F has applied the whole log",
				story.Violated("F never catches up with its leader"),
				story.Lasts(r.whyBehind)),
		model.Always("NoDoubleApply", func(s *State) bool { return !s.Ghost.DoubleApplied }).
			Doc("F never applies an entry that its DB already contains; OM would terminate",
				story.Violated("F applies an entry that its database already contains; OM would terminate")),
		model.Always("AppendChainAlive", func(s *State) bool { return !s.Broken }).
			Doc("the log never rejects an accepted append; if it did, all later ones would fail",
				story.Violated("F cannot add an accepted entry to its log, and fails all later ones too"),
				story.Lasts(whyBroken)),

		model.Reachable("InstallFinishes", func(s *State) bool { return s.Phase == Done || s.Snap > 1 }).
			Doc("an installation finishes"),
		model.Reachable("InstallUsed", func(s *State) bool {
			return s.InProg == 0 && s.Snap > 1 && s.Applied == s.Last
		}).Doc("F has used a checkpoint and has caught up"),
	}
}

// whyStuck explains why nothing ends the stuck state. A purge helps if it removes F's next entry and
// the leader's log then does not begin below the index of the installation.
func (r *rules) whyStuck(s *State) string {
	first, next := s.First[s.Leader], s.next()
	switch {
	case !r.stuck(s):
		return ""
	case r.unnotified(s):
		return fmt.Sprintf("F needs entry %d next, and %v's log begins at %d, so %[2]v does not tell F to use its database. To end this, restart F or delete entry %[4]d.",
			next, s.Leader, first, max(next, s.InProg-1))
	}
	return fmt.Sprintf("%v tells F to install a database, because its log begins at entry %d. F refuses, because its installation began with entry %d. To end this, restart F.",
		s.Leader, first, s.InProg)
}

// whyBroken explains why F's log takes no more entries.
func whyBroken(s *State) string {
	if !s.Broken {
		return ""
	}
	return fmt.Sprintf("F's log ends at entry %d and takes no more entries, because all appends after a failed one fail too. To end this, restart F.", s.LogEnd)
}

// whyBehind explains why F does not catch up.
func (r *rules) whyBehind(s *State) string { return cmp.Or(r.whyStuck(s), whyBroken(s)) }
