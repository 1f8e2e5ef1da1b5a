package installsnapshot

// next returns the index of the entry that F needs next, after its log and its snapshot. Entries that it has accepted,
// but not yet appended to the log, do not count.
func (s *State) next() Index { return max(s.LogEnd, s.SnapshotIndex) + 1 }

// flushed returns the last entry of F's log on disk: the one before the first append that is written but not flushed,
// or the end of the log if there is no such append.
func (s *State) flushed() Index {
	for a := range s.AcceptedAppends.All() {
		if a.Stage == Written {
			return a.From - 1
		}
	}
	return s.LogEnd
}

// lastAccepted returns the last entry that the follower F has accepted. The entry is in F's log, or in an accepted
// AppendEntries request that is not flushed yet.
func (s *State) lastAccepted() Index {
	last := s.LogEnd
	for a := range s.AcceptedAppends.All() {
		last = max(last, a.To)
	}
	return last
}

// findAccepted returns the position in AcceptedAppends of the accepted append that contains entry i, or -1.
func (s *State) findAccepted(i Index) int {
	for n, a := range s.AcceptedAppends.Indexed() {
		if a.From <= i && i <= a.To {
			return n
		}
	}
	return -1
}

// countAccepted returns the number of accepted appends in a stage.
func (s *State) countAccepted(stage Stage) (n int) {
	for a := range s.AcceptedAppends.All() {
		if a.Stage == stage {
			n++
		}
	}
	return n
}

// canAccept reports whether F can accept another append. The state must have room for it. Without the append chain,
// none may be waiting for the log either, because the thread that writes an append also reads the next request.
func (r *rules) canAccept(s *State) bool {
	return s.AcceptedAppends.Len() < maxQueued && (r.appendChain || s.countAccepted(Queued) == 0)
}

// successPending reports whether the leader still has to receive a SUCCESS reply from the follower, sent or not.
func (s *State) successPending() bool {
	// The follower replies to an accepted append when it has flushed the entries.
	for a := range s.AcceptedAppends.All() {
		if a.Current { // false if the reply can no longer reach the current leader
			return true
		}
	}
	inTransit := s.SuccessReply != 0 // the field has the matchIndex in the reply, or 0 if there is no reply
	return inTransit
}

// dropQueued drops the AppendEntries requests that the follower has accepted, but not yet written to its log.
func (s *State) dropQueued() {
	for i := s.AcceptedAppends.Len() - 1; i >= 0; i-- { // backwards, since Remove shifts the later ones
		if s.AcceptedAppends.At(i).Stage == Queued {
			s.AcceptedAppends.Remove(i)
		}
	}
}

// requestStatus is known if the request of a reply is still in pendingRequests. A rejection clears them.
type requestStatus uint8

const (
	known requestStatus = iota
	forgotten
)

func (q requestStatus) String() string { return [...]string{"known", "forgotten"}[q] }

// status returns known if the rejected request is still in pendingRequests, the leader's table of the requests that
// await a reply. It returns forgotten if the leader has cleared that table since it sent the request.
func (r Rejection) status() requestStatus {
	if r.First == 0 { // the model erases First when the table is cleared
		return forgotten
	}
	return known
}

// dropReplies drops all replies of the follower F to the leader: those in transit, and those that F will send once it
// has flushed the appends that it has accepted.
func (s *State) dropReplies() {
	// At most one reply of each kind is in transit, and the zero value stands for none.
	s.EntryReply = Rejection{} // INCONSISTENCY
	s.SuccessReply = 0         // SUCCESS
	s.InstallReply = 0         // SNAPSHOT_INSTALLED or ALREADY_INSTALLED
	for i, a := range s.AcceptedAppends.Indexed() {
		a.Current = false // F still performs the append, but its reply goes nowhere
		s.AcceptedAppends.Put(i, a)
	}
}
