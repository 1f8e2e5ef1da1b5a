package bcsidmap

import "mc/model"

// Ghost records what has happened. Only properties read it.
type Ghost struct {
	Fails          model.Set[Failure, uint8] // the situations in which updateBCSID has thrown
	ReplayEnd      Index                     // the length of the log at the last restart
	FailedEntry    Index                     // the entry that an I/O error has kept from being applied, or 0
	SnapshotMissed bool                      // a snapshot has lacked a container that was on disk
	Undetected     bool                      // a restart has not detected a loss or a corruption
}

// ContainerGhost records what has happened to a container. Properties read it, and so do the guards of disk faults.
type ContainerGhost struct {
	Covered   bool // the last snapshot covers a write to it, which no replay restores
	Lost      bool // the disk has lost it
	Corrupted bool // the disk has lost its BCSID

	WriteFailed bool // an I/O error has hit a write to it
}

// Failure is a situation in which updateBCSID throws.
type Failure uint8

// The situations.
const (
	InReplay    Failure = iota // for a PutBlock that was in the log at the restart
	Live                       // for a later PutBlock from the log
	InSmallFile                // for a PutSmallFile
	InMid                      // for a PutBlock without Raft, in the middle of a block
	InClose                    // for the last one
)

func (f Failure) String() string {
	return [...]string{"replay", "new entry", "PutSmallFile", "mid-stream", "stream close"}[f]
}

func (s *State) recordApplyFailure() {
	switch e, index := s.entry(); {
	case e.Op == PutSmallFile:
		s.Ghost.Fails.Add(InSmallFile)
	case index <= s.Ghost.ReplayEnd:
		s.Ghost.Fails.Add(InReplay)
	default:
		s.Ghost.Fails.Add(Live)
	}
}

func (s *State) recordStreamFailure(kind Record) {
	if kind == Final {
		s.Ghost.Fails.Add(InClose)
	} else {
		s.Ghost.Fails.Add(InMid)
	}
}

func (s *State) applyFailed() bool {
	return s.Ghost.Fails.Has(InReplay) || s.Ghost.Fails.Has(Live) || s.Ghost.Fails.Has(InSmallFile)
}

func (s *State) streamFailed() bool { return s.Ghost.Fails.Has(InMid) || s.Ghost.Fails.Has(InClose) }

func (r *rules) recordSnapshot(s *State) {
	for c := range s.Containers {
		k := &s.Containers[c]
		k.Ghost.Covered = false
		if k.State != Absent && k.InSnapshot.None() {
			s.Ghost.SnapshotMissed = true
		}
	}
	for i := range int(s.SnapshotIndex) {
		if e := s.Log.At(i); e.Op != Conf && e.Op != CloseContainer {
			k := &s.Containers[r.containerOf(e)]
			k.Ghost.Covered = k.State != Absent
		}
	}
}

func (s *State) recordRestart() {
	s.Ghost.ReplayEnd = Index(s.Log.Len())
	if s.anyContainer(func(k Container) bool {
		if k.State == Absent {
			return k.Ghost.Covered && !k.Missing
		}
		return k.Ghost.Corrupted && k.State != Unhealthy
	}) {
		s.Ghost.Undetected = true
	}
}

func (s *State) anyContainer(p func(Container) bool) bool {
	return p(s.Containers[0]) || p(s.Containers[1])
}

func (s *State) anyLost() bool { return s.anyContainer(func(k Container) bool { return k.Ghost.Lost }) }

func (s *State) anyCorrupted() bool {
	return s.anyContainer(func(k Container) bool { return k.Ghost.Corrupted })
}

// diskFaulty reports whether the disk has lost something, or failed a write. Then it is right to give up the replica.
func (s *State) diskFaulty() bool {
	return s.anyContainer(func(k Container) bool { return k.Ghost.Lost || k.Ghost.Corrupted || k.Ghost.WriteFailed })
}
