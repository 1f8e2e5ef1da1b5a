package bcsidmap

// container returns the container of an entry other than Conf.
func (r *rules) container(e LogEntry) Container {
	if e.Op == CloseContainer {
		return Container(e.Of)
	}
	return r.into[e.Of]
}

func (s *State) exists(c Container) bool { return s.ContainerState[c] != Nowhere }

// lacks reports whether c exists but is not in the map.
func (s *State) lacks(c Container) bool { return s.exists(c) && !s.BCSIDMap.Has(c) }

// writable reports whether a command may write to c or create it.
func (s *State) writable(c Container) bool {
	return !s.MissingContainers.Has(c) && (s.ContainerState[c] == Open || s.ContainerState[c] == Nowhere)
}

// putBack adds an existing container to the map again. v is the BCSID that the thread read
// when it found that the map lacks c.
func (r *rules) putBack(s *State, c Container, v Index) {
	if r.overwrite {
		s.BCSIDMap.Put(c, v)
	} else {
		s.BCSIDMap.PutIfAbsent(c, v)
	}
	s.MissingContainers.Remove(c)
}

// update is the last part of updateBCSID. The map has c.
func (r *rules) update(s *State, c Container, v Index) {
	if r.updateMax {
		v = max(v, s.BCSIDMap.Get(c))
	}
	s.BCSIDMap.Put(c, v)
}

// next returns the entry that is being applied or comes next.
func (s *State) next() LogEntry { return s.Log.At(int(s.Applied)) }

// logged reports whether the log has an entry of c that satisfies the condition.
func (r *rules) logged(s *State, c Container, such func(LogEntry) bool) bool {
	for e := range s.Log.All() {
		if e.Op != Conf && r.container(e) == c && such(e) {
			return true
		}
	}
	return false
}

func (e LogEntry) putsBlock() bool { return e.Op == MidPutBlock || e.Op == LastPutBlock }

func (s *State) send(op Op, w Writer) {
	s.Log.Push(LogEntry{Op: op, Of: uint8(w), Try: s.Attempt[w]})
}

// quiet reports whether no command is in progress.
func (s *State) quiet() bool { return s.ApplyPC == Ready && s.StreamPC == [maxWriters]PC{} }

func (s *State) caughtUp() bool {
	return s.Up && s.Group == On && s.quiet() && int(s.Applied) == s.Log.Len()
}
