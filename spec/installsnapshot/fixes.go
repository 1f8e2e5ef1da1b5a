package installsnapshot

// The fix of the report is in rejectInProgress. These are the alternatives. Three more are single
// conditions: cancel-stale-appends in reload, hold-apply in the guard of Apply, and drop-stale-segment
// in restart.

// givesUp reports whether OM fails the future because of its log or its leader, if it looks at them.
// F's log may now have the entry that it lacked when the leader notified it.
func (r *rules) givesUp(s *State, log, leader bool) bool {
	return log && s.hasFirst() || leader && s.LeaderMoved
}

func (s *State) hasFirst() bool { return s.LogEnd >= s.InProgressIndex }

// completed runs the rest of the callback of OM's future: nothing, a reload (before RATIS-1481), or a
// reload that also ends the installation.
func (r *rules) completed(s *State) {
	if r.reloadEarly || r.reloadAtEnd {
		r.reload(s)
	}
	if r.reloadAtEnd {
		s.endInstall()
	}
}
