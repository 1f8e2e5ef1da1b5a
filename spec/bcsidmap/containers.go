package bcsidmap

// container returns the container that a log entry changes. e.Of is the container itself for CloseContainer, and
// otherwise the writer that sent e. The entry must not be Conf, which belongs to Raft and has no container.
func (r *rules) container(e LogEntry) Container {
	if e.Op == CloseContainer {
		return Container(e.Of)
	}
	return r.containerOf[e.Of]
}

// exists reports whether c is on disk.
func (s *State) exists(c Container) bool { return s.ContainerState[c] != Absent }

// mapLacks reports whether c exists but is not in the map.
func (s *State) mapLacks(c Container) bool { return s.exists(c) && !s.BCSIDMap.Has(c) }

// writable reports whether a command may write to c or create it.
func (s *State) writable(c Container) bool {
	return !s.MissingContainers.Has(c) && (s.ContainerState[c] == Open || s.ContainerState[c] == Absent)
}

// readdContainer adds an existing container to container2BCSIDMap again, so that it no longer counts as missing.
//
// bcsid is the container's BCSID, which the thread has read in an earlier step. Another thread may have put a newer one
// into the map since. The released code overwrites it (readdOverwrites), and the fix keeps it.
func (r *rules) readdContainer(s *State, c Container, bcsid Index) {
	if r.readdOverwrites {
		s.BCSIDMap.Put(c, bcsid)
	} else {
		s.BCSIDMap.PutIfAbsent(c, bcsid)
	}
	s.MissingContainers.Remove(c)
}

// nextEntry returns the entry that is being applied or comes next.
func (s *State) nextEntry() LogEntry {
	return s.Log.At(int(s.Applied)) // At counts from 0, so this entry has the index Applied+1
}

// logged reports whether the Raft log has an entry for container c that satisfies matches.
func (r *rules) logged(s *State, c Container, matches func(LogEntry) bool) bool {
	for e := range s.Log.All() {
		// A Conf entry is one of Raft itself, and belongs to no container.
		if e.Op != Conf && r.container(e) == c && matches(e) {
			return true
		}
	}
	return false
}

// putsBlock reports whether the entry is a PutBlock.
func (e LogEntry) putsBlock() bool { return e.Op == MidPutBlock || e.Op == LastPutBlock }

// appendEntry appends an entry of w to the log.
func (s *State) appendEntry(op Op, w Writer) {
	s.Log.Push(LogEntry{Op: op, Of: uint8(w), Try: s.Attempt[w]})
}

// quiet reports whether no command is in progress.
func (s *State) quiet() bool { return s.ApplyPC == Ready && s.StreamPC == [maxWriters]PC{} }

// caughtUp reports whether the datanode is in the pipeline and has applied the whole log.
func (s *State) caughtUp() bool {
	return s.Up && s.Group == Member && s.quiet() && int(s.Applied) == s.Log.Len()
}
