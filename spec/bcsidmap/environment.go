package bcsidmap

import (
	"mc/model"
	"mc/model/guard"
)

// environment returns the actions in which SCM closes a container or the pipeline, and in which the disk loses or
// corrupts a container. serving0 and serving1 add to a guard that the datanode is up and in the pipeline.
func (r *rules) environment() []model.Action[State] {
	down := guard.If("down", func(s *State, _ Container) bool { return !s.Up })
	exists := guard.If("container exists", func(s *State, c Container) bool { return s.exists(c) })
	caughtUp := guard.If("caught up", func(s *State) bool { return s.caughtUp() })
	// The datanode leaves the pipeline when SCM closes it. With leaveOnRequest, SCM does so only if the datanode has
	// asked for it (CloseAsked).
	leave := guard.Act("GroupRemove", serving0(caughtUp,
		guard.If("close asked", func(s *State) bool { return !r.leaveOnRequest || s.CloseAsked })), r.leave).
		Doc("ClosePipelineCommandHandler, ContainerStateMachine.notifyGroupRemove: quasi-closes the containers in container2BCSIDMap").
		When(r.mayLeave)
	// SCM eventually closes a pipeline if it is asked to. Without a request, it need not.
	if r.leaveOnRequest {
		leave = leave.Fair(model.Weak)
	}

	return []model.Action[State]{
		guard.Act1("AppendCloseContainer", r.containers, serving1(exists,
			guard.If("first time", func(s *State, c Container) bool {
				return s.Log.Index(LogEntry{Op: CloseContainer, Of: uint8(c)}) < 0
			}),
			guard.If("room in the log", func(s *State, _ Container) bool { return s.Log.Len() < r.maxLogEntries })),
			func(s *State, c Container) { s.Log.Push(LogEntry{Op: CloseContainer, Of: uint8(c)}) }).
			Doc("CloseContainerCommandHandler: SCM closes the container through the log").
			Fair(model.Weak).
			When(r.mayClose),
		leave,
		guard.Act1("Lose", r.containers, guard.All(down, exists,
			guard.If("first time", func(s *State, _ Container) bool { return s.Ghost.Lost.Empty() })), r.loseContainer).
			Doc("a container on disk is lost").
			When(r.mayLose),
		guard.Act1("Corrupt", r.containers, guard.All(down, exists,
			guard.If("first time", func(s *State, _ Container) bool { return s.Ghost.Corrupted.Empty() }),
			// Only a BCSID that the snapshot covers is corrupted; the replay of the log would restore a later one.
			guard.If("in the snapshot", func(s *State, c Container) bool {
				return 0 < s.BCSID[c] && s.BCSID[c] <= s.SnapshotIndex
			})),
			func(s *State, c Container) {
				s.BCSID[c] = 0
				s.Ghost.Corrupted.Add(c)
			}).
			Doc("the BCSID in a container's database becomes 0").
			When(r.mayCorrupt),
	}
}

// Membership is the datanode's membership in the Raft group.
type Membership uint8

// The two memberships.
const (
	Member Membership = iota
	Removed
)

// Ghost records what has happened, for properties and bounds. Actions do not depend on it.
type Ghost struct {
	Fails          model.Set[Failure, uint8] // the situations in which updateBCSID has failed
	Touched        Containers                // containers with a PutBlock since the last start
	ReplayEnd      Index                     // length of the log at the last restart
	SnapshotMissed bool                      // a snapshot lacked a container that was on disk
	Covered        Containers                // containers on disk with a log entry when the last snapshot was taken
	Lost           Containers                // containers that were lost from the disk
	Corrupted      Containers                // containers whose data was corrupted
	Undetected     bool                      // a restart did not detect a loss or a corruption
	Crashes        uint8                     // number of crashes so far
	Stops          uint8                     // number of regular stops so far
	Snapshots      uint8                     // number of snapshots so far
}

// Failure is a situation in which updateBCSID fails.
type Failure uint8

// The failures of updateBCSID.
const (
	InReplay    Failure = iota // for a PutBlock that was in the log at the restart
	Live                       // for a later PutBlock from the log
	InSmallFile                // for a PutSmallFile
	InMid                      // for a stream's PutBlock in the middle of a block
	InClose                    // for the last PutBlock of a stream
)

// stop stops the datanode gracefully. A healthy state machine first takes a snapshot if it has applied anything since
// the last one. With the setting alwaysSnapshotOnStop, it takes one even if it has not.
func (r *rules) stop(s *State) {
	s.Ghost.Stops++
	if s.Healthy && (r.alwaysSnapshotOnStop || s.Applied > s.SnapshotIndex) {
		r.snapshot(s)
	}
	r.goDown(s)
}

// snapshotHasAll reports whether every container on the datanode's disk is in SnapshotMap, the copy of
// container2BCSIDMap in its last Raft snapshot.
func (r *rules) snapshotHasAll(s *State) bool {
	for _, c := range r.containers.Values {
		if s.exists(c) && !s.SnapshotMap.Has(c) {
			return false
		}
	}
	return true
}

// leave takes the datanode out of the pipeline, its Raft group. The datanode quasi-closes the open containers in
// container2BCSIDMap: it closes its replicas without Raft. Containers that this map lacks stay open.
func (r *rules) leave(s *State) {
	s.Group = Removed
	for c := range s.BCSIDMap.All() {
		if s.ContainerState[c] == Open {
			s.ContainerState[c] = QuasiClosed
		}
	}
}

// loseContainer removes a container and its blocks from the disk.
func (r *rules) loseContainer(s *State, c Container) {
	s.ContainerState[c], s.BCSID[c] = Absent, 0
	s.Ghost.Lost.Add(c)
	for _, w := range r.writers.Values {
		if r.containerOf[w] == c {
			s.Block[w], s.BlockBCSID[w] = NoRecord, 0 // the block table loses the one block that w writes
		}
	}
}

// applyWithoutContainer applies a log entry whose container c is not on disk. HddsDispatcher creates the container for
// some kinds of entry, and the others fail.
//
// A new container enters container2BCSIDMap with BCSID 0 (noBCSID), since it has no block yet.
func (r *rules) applyWithoutContainer(s *State, e LogEntry, c Container) {
	switch {
	case e.putsBlock():
		s.create(c)
		s.BCSIDMap.PutIfAbsent(c, noBCSID)
		s.ApplyPC = Body // the entry is not finished: applyBody runs again, and writes the block
	case e.Op == StreamEntry && r.mode[e.Of] == Raft: // its writer, e.Of, sends all PutBlocks through the log
		// The entry repeats the stream's StreamInit request. The state machine passes container2BCSIDMap to
		// HddsDispatcher with it, so the new container enters the map.
		s.create(c)
		s.BCSIDMap.PutIfAbsent(c, noBCSID)
		s.advance() // the entry writes no block, so it has succeeded
	case e.Op == StreamEntry, e.Op == PutSmallFile:
		// HddsDispatcher creates the container, and then checks a precondition that these entries do not meet. It
		// throws before it updates the map.
		s.create(c)
		s.throw(c) // an exception: the state machine becomes unhealthy
	default:
		s.fail(c) // an error response: SCM is also asked to close the pipeline
	}
}
