package bcsidmap

import (
	"slices"

	"mc/model"
	"mc/model/story"
)

// optionalProperties returns properties that hold only in some configurations, and witnesses of the
// effects of the bug.
func (r *rules) optionalProperties() []model.Property[State] {
	return slices.Concat(r.propertiesOfSettings(), r.optionalInvariants(), r.optionalWitnesses())
}

// propertiesOfSettings returns the optional properties that exist only with certain settings.
func (r *rules) propertiesOfSettings() []model.Property[State] {
	var all []model.Property[State]
	if !r.fixed() { // only without the fix, which returns containers to the map
		all = append(all,
			model.EveryStep("StaysOutOfMap", func(s, t *State) bool {
				for _, c := range r.containers.Values {
					if s.Up && t.Up && s.mapLacks(c) && t.BCSIDMap.Has(c) {
						return false
					}
				}
				return true
			}).Doc("a container on disk that is missing from container2BCSIDMap never returns to it",
				story.Violated("a container returns to container2BCSIDMap")))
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
				story.Lasts(r.whyNotInMap)))
	}
	if r.mayLeave { // the datanode may leave the pipeline; its Raft group is then Removed
		all = append(all,
			model.LeadsTo("PipelineClosesOnRequest",
				func(s *State) bool { return s.CloseAsked },
				func(s *State) bool { return s.Group == Removed }).
				Doc("if the datanode asks SCM to close the pipeline, it leaves the pipeline",
					story.Violated("the datanode stays in the pipeline, although it has asked to close it")),
			model.LeadsTo("UnhealthyReplicaLeaves",
				func(s *State) bool { return !s.Healthy },
				func(s *State) bool { return s.Group == Removed || !s.Up }).
				Doc("an unhealthy replica leaves the pipeline, because SCM closes the pipeline",
					story.Violated("an unhealthy replica stays in the pipeline, and nobody is told"),
					story.Lasts(whySCMNotAsked)))
	}
	return all
}

// optionalInvariants returns invariants and step invariants that exist with all settings, but need not hold with
// all. A container's BCSID is the log index of its last committed block. The datanode keeps a copy of it in
// container2BCSIDMap, which it saves in each snapshot.
func (r *rules) optionalInvariants() []model.Property[State] {
	return []model.Property[State]{
		model.EveryStep("MapComesFromSnapshot", func(s, t *State) bool {
			restarts := !s.Up && t.Up
			return !restarts || t.BCSIDMap == s.SnapshotMap
		}).Doc("a restart fills container2BCSIDMap from the last snapshot alone",
			story.Violated("after a restart container2BCSIDMap differs from the last snapshot")),
		model.EveryStep("NoWriteAfterFailure", func(s, t *State) bool {
			anyPutBlockFailed := !s.Ghost.Fails.Empty() // in any container; the spec does not record in which
			for _, w := range r.writers.Values {
				// A PutBlock fails if container2BCSIDMap lacks its container, so only such containers matter.
				notInMap := s.mapLacks(r.containerOf[w])
				writesBlock := t.Block[w] > s.Block[w] // the block's record on disk goes from none to partial to final
				if anyPutBlockFailed && notInMap && writesBlock {
					return false
				}
			}
			return true
		}).Doc("after a PutBlock has failed, no block is written to a container that container2BCSIDMap lacks",
			story.Violated("a container not in container2BCSIDMap takes a block after a PutBlock failed")),
		// Once a healthy datanode has applied the whole log, the map must have each open container for which the log
		// has an entry from a writer.
		model.Always("AnyEntryTrackedAfterReplay", r.inMapAfterReplay(func(s *State, c Container) bool {
			fromWriter := func(e LogEntry) bool { return e.Op != CloseContainer } // writers send all other entries for c
			return r.logged(s, c, fromWriter)
		})).Doc("after a successful replay, every open container with any entry in the log is in container2BCSIDMap, "+
			"even if it is only a stream's entry",
			story.Violated("container2BCSIDMap lacks an open container with an entry in the log"),
			story.Lasts(r.whyNotInMap)),
		model.Always("SnapshotsCoverContainers", func(s *State) bool { return !s.Ghost.SnapshotMissed }).
			Doc("every snapshot contains all containers on disk",
				story.Violated("a snapshot lacks a container that is on disk")),
		model.Always("NothingLostUndetected", func(s *State) bool { return !s.Ghost.Undetected }).
			Doc("a restart detects a decreased BCSID, and the loss of a container with a write up to the last snapshot",
				story.Violated("a restart does not notice that a container is lost or has a lower BCSID")),
		model.Always("GroupRemoveClosesUsed", r.allContainers(func(s *State, c Container) bool {
			inPipeline := s.Group == Member
			return inPipeline || s.ContainerState[c] != Open || !r.hasBlock(s, c)
		})).Doc("after the datanode has left the pipeline, no container with blocks is open",
			story.Violated("a container with blocks stays OPEN after its pipeline is removed")),
		model.Always("GroupRemoveClosesAll", r.allContainers(func(s *State, c Container) bool {
			inPipeline := s.Group == Member
			return inPipeline || s.ContainerState[c] != Open
		})).Doc("after the datanode has left the pipeline, no container is open",
			story.Violated("a container stays open after the datanode has left the pipeline")),
	}
}

// optionalWitnesses returns witnesses of the ways in which the bug occurs, and of its effects.
func (r *rules) optionalWitnesses() []model.Property[State] {
	// fails returns a predicate: updateBCSID has thrown in the situation f.
	fails := func(f Failure) func(*State) bool { return func(s *State) bool { return s.Ghost.Fails.Has(f) } }
	return []model.Property[State]{
		model.Reachable("PutBlockBeforeStreamEntry", func(s *State) bool {
			for _, w := range r.writers.Values {
				// A stream can put two entries into the log: a PutBlock in the middle of the block, and the entry for
				// the stream itself. Index is -1 for an entry that is not there.
				put := s.Log.Index(LogEntry{Op: MidPutBlock, Of: uint8(w)})
				if put >= 0 && put < s.Log.Index(LogEntry{Op: StreamEntry, Of: uint8(w)}) {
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
				failedButOnDisk := s.Status[w] == Failed && s.Block[w] != NoRecord // the block table has w's block
				if s.Up && failedButOnDisk && s.streamFailed() {
					return true
				}
			}
			return false
		}).Doc("a block of a failed stream stays on disk"),
		model.Reachable("ReachUnhealthyWithoutClose", func(s *State) bool {
			return s.caughtUp() && !s.Healthy && !s.CloseAsked
		}).Doc("the state machine is unhealthy and the whole log is applied, but SCM was not asked to close the pipeline"),
		model.Reachable("ReachMissingAfterReplay", r.anyContainer(func(s *State, c Container) bool {
			return s.caughtUp() && s.Healthy && s.ContainerState[c] == Open && !s.BCSIDMap.Has(c)
		})).Doc("the whole log is applied, and an open container is not in container2BCSIDMap"),
		model.Reachable("ReachMissingAgain", r.anyContainer(func(s *State, c Container) bool {
			restartedTwice := s.Ghost.Crashes > 0 && s.Ghost.Stops > 0 // after a crash, and after a regular stop
			incompleteSnapshot := s.Ghost.SnapshotMissed && s.SnapshotIndex > 0
			return s.caughtUp() && s.Healthy && restartedTwice && incompleteSnapshot && s.mapLacks(c)
		})).Doc("a snapshot taken after the first restart lacks the container, and so does container2BCSIDMap after the second restart"),
	}
}
