package bcsidmap

import (
	"fmt"

	"mc/model"
	"mc/model/story"
)

// guarantees returns the properties that hold with the fix in the default scenarios, except for the
// gaps.
func (r *rules) guarantees() []model.Property[State] {
	failure := model.Always("NoUpdateBcsidFailure", func(s *State) bool { return s.Ghost.Fails.Empty() }).
		Doc("no PutBlock writes its block and then fails because the map lacks the container",
			story.Violated("a PutBlock writes its block and fails, because its container is forgotten"),
			story.Lasts(r.whyForgotten))
	return []model.Property[State]{
		r.noPipelineClose(),
		failure,
		model.Always("NoApplyFailure", func(s *State) bool {
			return !s.Ghost.Fails.Has(InReplay) && !s.Ghost.Fails.Has(Live) && !s.Ghost.Fails.Has(InSmallFile)
		}).Doc("no PutBlock from the log fails in this way",
			story.Violated("a PutBlock from the log fails, because its container is forgotten"),
			story.Lasts(r.whyForgotten)),
		model.Always("NoStreamFailure", func(s *State) bool {
			return !s.Ghost.Fails.Has(InMid) && !s.Ghost.Fails.Has(InClose)
		}).Doc("no PutBlock on a stream thread fails in this way",
			story.Violated("a stream's PutBlock fails, because its container is forgotten"),
			story.Lasts(r.whyForgotten)),
		model.Always("NoStuckMissing", r.each(func(s *State, c Container) bool {
			return !(s.Up && s.Group == On && s.quiet() && s.Ghost.Touched.Has(c)) || s.Map.Has(c)
		})).Doc("after a PutBlock, its container is in the map; otherwise the next PutBlock fails too",
			story.Violated("the datanode does not know a container to which it has just written"),
			story.Lasts(r.whyForgotten)),
		model.Always("StateMachineStaysHealthy", func(s *State) bool { return s.Healthy }).
			Doc("the state machine continues to take snapshots and to accept data",
				story.Violated("the replica is unhealthy: it takes no snapshots and refuses data"),
				story.Lasts(r.whyUnhealthy)),
		model.EveryStep("ReaddOnlyFillsHoles", r.readdOnlyFillsHoles).
			Doc("only updateBCSID changes a value that is already in the map",
				story.Violated("adding a container to the map again overwrites its BCSID")),
		model.EveryStep("DiskBcsidNeverGoesBackwards", func(s, t *State) bool {
			for _, c := range r.containers.Values {
				if !t.faulty() && s.exists(c) && t.exists(c) && t.BCSID[c] < s.BCSID[c] {
					return false
				}
			}
			return true
		}).Doc("the BCSID of a container on disk does not decrease",
			story.Violated("the BCSID of a container on disk decreases")),
		model.EveryStep("PersistedStaysPersisted", func(s, t *State) bool {
			for _, w := range r.writers.Values {
				retried := s.Status[w] == Failed && t.Status[w] == Idle
				if t.Blk[w] < s.Blk[w] && !retried && t.exists(r.into[w]) {
					return false
				}
			}
			return true
		}).Doc("no record of a block on disk is replaced by an earlier one",
			story.Violated("an earlier record replaces the final record of a block")),
		model.EveryStep("SnapshotsAreOrderly", func(s, t *State) bool {
			taken := s.SnapIdx != t.SnapIdx || s.SnapMap != t.SnapMap
			return !taken || s.Healthy && s.Apc == Ready && (s.SnapIdx < t.SnapIdx || r.alwaysOnStop)
		}).Doc("snapshots are taken of a healthy state machine, between two log entries, and each is newer than the last",
			story.Violated("a snapshot is taken at the wrong time, or is older than the last one")),
		model.Always("ReplicaCompleteWhenCaughtUp", func(s *State) bool {
			for _, w := range r.writers.Values {
				if s.caughtUp() && !s.faulty() && s.Status[w] == Done && s.Blk[w] != Final {
					return false
				}
			}
			return true
		}).Doc("a replica that has applied the whole log has all blocks that clients have written successfully",
			story.Violated("a replica lacks a block that a client has written successfully"),
			story.Lasts(r.whyUnhealthy)),
		model.Always("MapNotAheadOfDisk", r.each(func(s *State, c Container) bool {
			return s.faulty() || s.Map.Get(c) <= s.BCSID[c]
		})).Doc("no BCSID in the map is higher than on disk",
			story.Violated("a BCSID in the map is higher than on disk")),
		model.Always("NoFalseUnhealthy", r.each(func(s *State, c Container) bool {
			return !s.Ghost.Corrupted.Empty() || s.CState[c] != Unhealthy
		})).Doc("no intact container is marked UNHEALTHY",
			story.Violated("an intact container is marked UNHEALTHY")),
		model.Always("SnapshotHides", r.each(func(s *State, c Container) bool {
			return !(s.Up && s.SnapMap.Has(c)) || s.Map.Has(c)
		})).Doc("containers in the last snapshot are in the map",
			story.Violated("a container in the last snapshot is not in the map")),
		model.Always("LoggedTrackedAfterReplay", r.tracked(func(s *State, c Container) bool {
			return r.logged(s, c, func(e LogEntry) bool { return e.putsBlock() || e.Op == PSF || e.Op == WC })
		})).Doc("after replay, every open container with a write in the log is in the map",
			story.Violated("after replay, the map lacks an open container with a write in the log"),
			story.Lasts(r.whyForgotten)),
		model.Always("UsedTrackedAfterReplay", r.tracked(r.used)).
			Doc("after replay, every open container with blocks is in the map",
				story.Violated("after replay, the map lacks an open container with blocks"),
				story.Lasts(r.whyForgotten)),
		model.Always("MissingHasNoBcsid", r.tracked(func(s *State, c Container) bool { return s.BCSID[c] != 0 })).
			Doc("after replay, open containers that are not in the map have the BCSID 0",
				story.Violated("the map lacks an open container that has a BCSID")),
		model.Eventually("WritesEventuallySucceed", func(s *State) bool {
			for _, w := range r.writers.Values {
				givesUp := s.Status[w] == Failed && !r.retry
				if s.Status[w] != Done && !givesUp && s.Log.Len() < r.log {
					return false
				}
			}
			return true
		}).Doc("every client writes its block eventually, or gives up after a failure",
			story.Violated("a client can never write its block, however often it tries"),
			story.Lasts(r.whyForgotten)),
		model.EventuallyAlways("ReplicaRecovers", func(s *State) bool {
			return s.Up && s.Healthy && int(s.Applied) == s.Log.Len()
		}).Doc("eventually the replica is up and healthy and has applied the log",
			story.Violated("a replica never becomes healthy again"),
			story.Lasts(r.whyUnhealthy)),

		model.Reachable("WritesDone", func(s *State) bool { return s.caughtUp() && r.done(s) }).
			Doc("all writers are done, and the whole log is applied"),
		model.Reachable("TrackedAfterRestart", r.some(func(s *State, c Container) bool {
			return s.Ghost.Crashes > 0 && s.caughtUp() && s.Healthy && r.used(s, c) && s.Map.Has(c)
		})).Doc("after a crash and a restart, the container is in the map"),
	}
}

// questions returns properties that hold only in some configurations, and witnesses of the
// effects of the bug.
func (r *rules) questions() []model.Property[State] {
	fails := func(f Failure) func(*State) bool { return func(s *State) bool { return s.Ghost.Fails.Has(f) } }
	var all []model.Property[State]
	if !r.fixed() { // the purpose of the fix is to change this
		all = append(all,
			model.EveryStep("StaysOutOfMap", func(s, t *State) bool {
				for _, c := range r.containers.Values {
					if s.Up && t.Up && s.lacks(c) && t.Map.Has(c) {
						return false
					}
				}
				return true
			}).Doc("a container on disk that is missing from the map never returns to it",
				story.Violated("a container that was missing from the map is in it again")))
	}
	if r.retry {
		all = append(all,
			model.Eventually("WritersMoveOn", func(s *State) bool {
				for _, w := range r.writers.Values {
					if s.Status[w] != Done && s.Status[w] != Refused {
						return false
					}
				}
				return true
			}).Doc("each writer succeeds eventually, or is refused and uses another container",
				story.Violated("a client tries the same container forever, and never succeeds"),
				story.Lasts(r.whyForgotten)))
	}
	if r.remove {
		all = append(all,
			model.LeadsTo("PipelineClosesOnRequest",
				func(s *State) bool { return s.CloseAsked },
				func(s *State) bool { return s.Group == Removed }).
				Doc("if the datanode asks SCM to close the pipeline, it leaves the Raft group",
					story.Violated("the datanode stays in the Raft group, although it has asked to close it")),
			model.LeadsTo("UnhealthyReplicaLeaves",
				func(s *State) bool { return !s.Healthy },
				func(s *State) bool { return s.Group == Removed || !s.Up }).
				Doc("an unhealthy replica leaves the Raft group, because SCM closes the pipeline",
					story.Violated("an unhealthy replica stays in the pipeline, and nobody is told"),
					story.Lasts(whyUntold)))
	}
	return append(all,
		model.EveryStep("MapNeverGoesBackwards", func(s, t *State) bool {
			for c, v := range s.Map.All() {
				if s.Up && t.Up && (!t.Map.Has(c) || t.Map.Get(c) < v) {
					return false
				}
			}
			return true
		}).Doc("while the datanode is up, no value in the map decreases or disappears",
			story.Violated("the BCSID of a container in the map decreases")),
		model.EveryStep("MapComesFromSnapshot", func(s, t *State) bool { return s.Up || !t.Up || t.Map == s.SnapMap }).
			Doc("a restart fills the map from the last snapshot alone",
				story.Violated("after a restart the map differs from the last snapshot")),
		model.EveryStep("NoWriteAfterFailure", func(s, t *State) bool {
			for _, w := range r.writers.Values {
				if !s.Ghost.Fails.Empty() && s.lacks(r.into[w]) && t.Blk[w] > s.Blk[w] {
					return false
				}
			}
			return true
		}).Doc("after a PutBlock has failed, no other block is written to the container",
			story.Violated("a forgotten container takes another block after a PutBlock has failed")),
		model.Always("QuietMapMatchesDisk", r.each(func(s *State, c Container) bool {
			return !(s.caughtUp() && s.Healthy && s.Ghost.Touched.Has(c) && s.Map.Has(c)) || s.Map.Get(c) == s.BCSID[c]
		})).Doc("when the whole log is applied, the BCSIDs in the map and on disk are equal",
			story.Violated("the BCSID of a container in the map remains different from that on disk")),
		model.Always("AnyEntryTrackedAfterReplay", r.tracked(func(s *State, c Container) bool {
			return r.logged(s, c, func(e LogEntry) bool { return e.Op != CC })
		})).Doc("after replay, every open container with any entry in the log is in the map, even if it is only a stream's entry",
			story.Violated("after replay, the map lacks an open container with an entry in the log"),
			story.Lasts(r.whyForgotten)),
		model.Always("SnapshotsCoverContainers", func(s *State) bool { return !s.Ghost.SnapMissed }).
			Doc("every snapshot contains all containers on disk",
				story.Violated("a snapshot lacks a container that is on disk")),
		model.Always("NothingLostUndetected", func(s *State) bool { return !s.Ghost.Undetected }).
			Doc("a restart detects containers that are lost or whose BCSID has decreased",
				story.Violated("a restart does not notice that a container is lost or has a lower BCSID")),
		model.Always("GroupRemoveClosesUsed", r.each(func(s *State, c Container) bool {
			return s.Group == On || s.CState[c] != Open || !r.used(s, c)
		})).Doc("after the datanode has left the group, no container with blocks is open",
			story.Violated("a container with blocks stays open after the datanode has left the group")),
		model.Always("GroupRemoveClosesAll", r.each(func(s *State, c Container) bool {
			return s.Group == On || s.CState[c] != Open
		})).Doc("after the datanode has left the group, no container is open",
			story.Violated("a container stays open after the datanode has left the group")),

		model.Reachable("PutBlockBeforeStreamEntry", func(s *State) bool {
			for _, w := range r.writers.Values {
				put := s.Log.Index(LogEntry{Op: PBMid, Of: uint8(w)})
				if put >= 0 && put < s.Log.Index(LogEntry{Op: SE, Of: uint8(w)}) {
					return true
				}
			}
			return false
		}).Doc("a stream's PutBlock precedes its entry in the log"),
		model.Reachable("ReachReplayFails", fails(InReplay)).Doc("a PutBlock fails during replay"),
		model.Reachable("ReachLiveFails", fails(Live)).Doc("a new PutBlock from the log fails"),
		model.Reachable("ReachPsfFails", fails(InSmallFile)).Doc("a PutSmallFile fails"),
		model.Reachable("ReachMidFails", fails(InMid)).Doc("a stream's PutBlock in the middle of a block fails"),
		model.Reachable("ReachCloseFails", fails(InClose)).Doc("the last PutBlock of a stream fails"),
		model.Reachable("ReachAbortedBlockStays", func(s *State) bool {
			for _, w := range r.writers.Values {
				if s.Up && s.Status[w] == Failed && s.Blk[w] != NoRecord && (s.Ghost.Fails.Has(InMid) || s.Ghost.Fails.Has(InClose)) {
					return true
				}
			}
			return false
		}).Doc("a block of a failed stream stays on disk"),
		model.Reachable("ReachUnhealthyWithoutClose", func(s *State) bool {
			return s.caughtUp() && !s.Healthy && !s.CloseAsked
		}).Doc("the state machine is unhealthy and the whole log is applied, but SCM was not asked to close the pipeline"),
		model.Reachable("ReachMissingAfterReplay", r.some(func(s *State, c Container) bool {
			return s.caughtUp() && s.Healthy && s.CState[c] == Open && !s.Map.Has(c)
		})).Doc("the whole log is applied, and an open container is not in the map"),
		model.Reachable("ReachMissingAgain", r.some(func(s *State, c Container) bool {
			return s.caughtUp() && s.Healthy && s.Ghost.Crashes > 0 && s.Ghost.Stops > 0 &&
				s.Ghost.SnapMissed && s.SnapIdx > 0 && s.lacks(c)
		})).Doc("a snapshot taken after the first restart lacks the container, and so does the map after the second restart"),
		model.Reachable("ReachHealedByWriteChunk", r.some(r.healedByWriteChunk)).
			Doc("replaying a WriteChunk adds the container of a stream to the map before the stream's PutBlock is replayed"),
		model.Reachable("ReachOtherContainerRefused", func(s *State) bool {
			for _, w := range r.writers.Values {
				if r.mode[w] == WriteChunk && s.Status[w] == Refused {
					return true
				}
			}
			return false
		}).Doc("the data of a WriteChunk are refused"))
}

// each returns a predicate that reports whether all containers satisfy p, and some one
// that reports whether any does.
func (r *rules) each(p func(*State, Container) bool) func(*State) bool {
	return func(s *State) bool {
		for _, c := range r.containers.Values {
			if !p(s, c) {
				return false
			}
		}
		return true
	}
}

func (r *rules) some(p func(*State, Container) bool) func(*State) bool {
	none := r.each(func(s *State, c Container) bool { return !p(s, c) })
	return func(s *State) bool { return !none(s) }
}

// tracked returns a predicate that reports whether all open containers that satisfy p are
// in the map once the log is applied.
func (r *rules) tracked(p func(*State, Container) bool) func(*State) bool {
	return r.each(func(s *State, c Container) bool {
		return !(s.caughtUp() && s.Healthy && s.CState[c] == Open && p(s, c)) || s.Map.Has(c)
	})
}

// used reports whether c has a block.
func (r *rules) used(s *State, c Container) bool {
	for _, w := range r.writers.Values {
		if r.into[w] == c && s.Blk[w] != NoRecord {
			return true
		}
	}
	return false
}

// faulty reports whether the disk has lost or corrupted data. Some guarantees then do not
// apply.
func (s *State) faulty() bool { return !s.Ghost.Lost.Empty() || !s.Ghost.Corrupted.Empty() }

func (r *rules) done(s *State) bool {
	for _, w := range r.writers.Values {
		if s.Status[w] != Done {
			return false
		}
	}
	return true
}

func (r *rules) readdOnlyFillsHoles(s, t *State) bool {
	for _, c := range r.containers.Values {
		if !s.Up || !t.Up || s.Map.Has(c) == t.Map.Has(c) && s.Map.Get(c) == t.Map.Get(c) {
			continue
		}
		if !s.Map.Has(c) && t.exists(c) || r.updates(s, t, c) {
			continue
		}
		return false
	}
	return true
}

// updates reports whether the step from s to t is an updateBCSID of c.
func (r *rules) updates(s, t *State, c Container) bool {
	if s.Apc == Update && t.Apc == Ready {
		return r.container(s.next()) == c
	}
	for _, w := range r.writers.Values {
		if s.Spc[w] == Update && t.Spc[w] == Ready {
			return r.into[w] == c
		}
	}
	return false
}

func (r *rules) healedByWriteChunk(s *State, c Container) bool {
	if s.Ghost.Crashes == 0 || !s.caughtUp() || !s.Healthy || !s.Map.Has(c) || s.SnapMap.Has(c) {
		return false
	}
	for i, e := range s.Log.Indexed() {
		if i < int(s.Ghost.RecLen) && e.putsBlock() && r.into[e.Of] == c && r.mode[e.Of] == Raft {
			return r.logged(s, c, func(e LogEntry) bool { return e.Op == WC })
		}
	}
	return false
}

// fixed reports whether something adds the container of a stream to the map again.
func (r *rules) fixed() bool { return r.readdStream || r.readd[PBMid] || r.readd[SE] }

// whyForgotten explains why PutBlocks to a container continue to fail.
func (r *rules) whyForgotten(s *State) string {
	if why := r.whyUnhealthy(s); why != "" {
		return why
	}
	if !s.Up || s.Group != On || r.fixed() || r.has(WriteChunk) && r.readd[WC] {
		return ""
	}
	for _, c := range r.containers.Values {
		if s.lacks(c) && r.used(s, c) {
			return r.onlyCreated(c)
		}
	}
	return ""
}

func (r *rules) onlyCreated(c Container) string {
	creator := "a stream"
	if !r.has(Raft, NoRaft, Close) {
		creator = "a WriteChunk"
	}
	return fmt.Sprintf("%v is added to the map only when %s creates it, but it exists already.", c, creator)
}

// whyUnhealthy explains why a restart does not help an unhealthy replica.
func (r *rules) whyUnhealthy(s *State) string {
	if !s.Up || s.Group != On || s.Healthy {
		return ""
	}
	after := r.replayed(s)
	if after.Healthy {
		return ""
	}
	again := ""
	if after.Applied == s.SMApplied+1 {
		again = " again"
	}
	c := r.container(s.Log.At(int(after.Applied) - 1))
	switch {
	case !after.lacks(c):
		return fmt.Sprintf("after a restart, log entry %d fails%s, because %v is %s.", after.Applied, again, c, after.why(c))
	case r.fixed():
		return fmt.Sprintf("after a restart, log entry %d fails%s, because the map lacks %v.", after.Applied, again, c)
	}
	return fmt.Sprintf("%s After a restart, log entry %d fails%s.", r.onlyCreated(c), after.Applied, again)
}

// replayed returns the state after a restart and the replay of the log, up to the first entry that
// fails.
func (r *rules) replayed(s *State) *State {
	t, same := *s, *r
	same.confOnRestart = false // the log may be full
	same.goDown(&t)
	same.restart(&t)
	for t.Healthy && int(t.Applied) < t.Log.Len() {
		switch t.Apc {
		case Ready:
			r.applyBegin(&t)
		case Put:
			r.applyPut(&t)
		case Body:
			r.applyBody(&t)
		case Update:
			r.applyUpdate(&t)
		}
	}
	return &t
}

// whyUntold explains why SCM is not asked to close the pipeline of an unhealthy replica.
func whyUntold(s *State) string {
	if s.Healthy || s.CloseAsked || int(s.Applied) < s.Log.Len() {
		return ""
	}
	return fmt.Sprintf("the datanode asks SCM to close the pipeline when it applies another entry for the container, but the log ends at entry %d.", s.Log.Len())
}
