package bcsidmap

import (
	"mc/model/story"
	"mc/spec/internal/release"
	"mc/spec/internal/terms"
)

// The names of the scenarios.
const (
	withRaft       = "putblock-with-raft"
	twoWithRaft    = "two-streams-with-raft"
	withoutRaft    = "putblock-without-raft"
	oneWithoutRaft = "one-stream-without-raft"
	onClose        = "putblock-on-close"
	twoOnClose     = "two-streams-on-close"
	bothModes      = "both-modes"
	ordinary       = "writechunk"
	twoContainers  = "two-containers"
	smallFile      = "putsmallfile"
)

// scenarios differ in the clients. All but one of them have a single container.
var scenarios = append([]story.Scenario{
	{Name: withRaft, Set: set{"writer-1": Raft}, Default: true,
		Doc: "one stream whose PutBlocks go through Raft"},
	{Name: twoWithRaft, Set: set{"writer-1": Raft, "writer-2": Raft},
		Doc: "two streams whose PutBlocks go through Raft"},
	{Name: withoutRaft, Set: set{"writer-1": NoRaft, "writer-2": NoRaft}, Default: true,
		Doc: "two streams with PutBlock without Raft"},
	{Name: oneWithoutRaft, Set: set{"writer-1": NoRaft},
		Doc: "one stream with PutBlock without Raft"},
	{Name: "retry", Set: set{"writer-1": NoRaft, "writer-2": NoRaft, "retry": true, "log": 9, "snapshots": 0}, Default: true,
		Doc: "two streams with PutBlock without Raft, whose clients retry after failures"},
	{Name: onClose, Set: set{"writer-1": Close},
		Doc: "one stream of which only the last PutBlock bypasses Raft (HDDS-15758)"},
	{Name: twoOnClose, Set: set{"writer-1": Close, "writer-2": Close},
		Doc: "two streams of which only the last PutBlock bypasses Raft"},
	{Name: ordinary, Set: set{"writer-1": WriteChunk, "writer-2": WriteChunk},
		Doc: "two ordinary writes: WriteChunk, then PutBlock"},
	{Name: bothModes, Set: set{"writer-1": Raft, "writer-2": NoRaft, "log": 4}, Default: true,
		Doc: "one stream with PutBlock through Raft and one without"},
	{Name: twoContainers, Set: set{"writer-1": Raft, "writer-2": WriteChunk, "container-2": "c2"},
		Doc: "a stream with PutBlock through Raft, and an ordinary write to another container"},
	{Name: smallFile, Set: set{"writer-1": NoRaft, "writer-2": SmallFile}, Default: true,
		Doc: "a stream with PutBlock without Raft, and a PutSmallFile"},
}, releases()...)

// releases returns a scenario for each release. The table of witnessed containers (HDDS-11650) exists since Ozone
// 2.1.0.
func releases() (all []story.Scenario) {
	for _, r := range release.All {
		s := story.Scenario{Name: r.Scenario(), Set: set{"writer-1": Raft, "writer-2": Raft}, Doc: "two streams in Ozone " + r.Ozone}
		if r.Ozone < "2.1.0" { // each part of a version is one digit, so the strings compare like versions
			s.Set["no-witnessed-table"] = true
		}
		if r.Ozone == "2.1.2" {
			s.Doc += ", assumed to be like 2.1.1"
		}
		all = append(all, s)
	}
	return all
}

var outcomes = []story.Outcome{
	{Text: "PutBlock through Raft: replay fails and the pipeline is closed",
		Properties: names{"NoPipelineCloseAsked", "NoApplyFailure", "StateMachineStaysHealthy", "ReplicaRecovers"},
		Scenarios:  names{withRaft, bothModes}},
	{Text: "PutBlock without Raft: every later write to the container fails",
		Properties: names{"NoStreamFailure", "WritesEventuallySucceed"},
		Scenarios:  names{withoutRaft, "retry", bothModes}},
}

// gaps are the container that stays out of the map after a restart, and the problems of streams of
// which only the last PutBlock bypasses Raft.
var gaps = []story.Gap{
	{Property: "UsedTrackedAfterReplay",
		Scenarios: names{oneWithoutRaft, withoutRaft, "retry", onClose, twoOnClose, bothModes, smallFile},
		Reason: "with PutBlock without Raft, the fix adds the container only at its next PutBlock; until then " +
			"snapshots omit it and notifyGroupRemove does not quasi-close it"},
	{Property: "PersistedStaysPersisted", Scenarios: names{onClose, twoOnClose}, Reason: overtaken},
	{Property: "ReplicaCompleteWhenCaughtUp", Scenarios: names{onClose, twoOnClose}, Reason: overtaken},
	{Property: "DiskBcsidNeverGoesBackwards", Scenarios: names{twoOnClose}, Reason: reused},
	{Property: "MapNotAheadOfDisk", Scenarios: names{twoOnClose}, Reason: reused},
	{Property: "NoFalseUnhealthy", Scenarios: names{twoOnClose}, Reason: marked},
	{Property: "StateMachineStaysHealthy", Scenarios: names{twoOnClose}, Reason: marked},
	{Property: "NoPipelineCloseAsked", Scenarios: names{twoOnClose}, Reason: marked},
	{Property: "ReplicaRecovers", Scenarios: names{twoOnClose}, Reason: marked},
}

// The reasons of several gaps.
const (
	overtaken = "a PutBlock in the log can be applied after the last one of its stream, which bypasses Raft, and " +
		"replaces the final record; the fix does not order them"
	reused = "the last PutBlock of a stream sets the BCSID of the container to that of its block, which may be " +
		"lower; the fix does not change this"
	marked = "the last PutBlock of a stream can decrease the BCSID of the container, and a restart then marks the " +
		"container UNHEALTHY; the fix does not change this"
)

var glossary = []story.Term{
	terms.SCM, terms.Datanode, terms.Container, terms.Pipeline,
	{Name: "BCSID", Doc: "Block commit sequence ID: the Raft index of the PutBlock that committed a block. A " +
		"container has the BCSID of its last block."},
	{Name: "container2BCSIDMap", Doc: "The containers of a pipeline with their BCSIDs, in the memory of " +
		"ContainerStateMachine. A Ratis snapshot of a datanode holds only this map."},
	{Name: "ContainerStateMachine", Doc: "The Ratis state machine of a datanode, one for each pipeline. After a " +
		"failed write it is unhealthy, and takes no more snapshots."},
	{Name: "applyTransaction", Doc: "The method that applies a committed log entry. After a restart, it replays all " +
		"entries since the last snapshot."},
	{Name: "updateBCSID", Doc: "The method of HddsDispatcher that copies the BCSID of a container to " +
		"container2BCSIDMap after a PutBlock. It throws if the map lacks the container."},
	{Name: "PutBlock", Doc: "The command that commits a block, or the part of it that has been written so far."},
	{Name: "PutSmallFile", Doc: "The command that writes and commits a small block at once."},
	{Name: "WriteChunk", Doc: "The command that writes data of a block without a stream. It is a log entry."},
	{Name: "StreamInit", Doc: "The first command of a Ratis data stream. It creates the container if necessary, and " +
		"does not go through the Raft log."},
	{Name: "stream entry", Doc: "The log entry that Ratis appends when a data stream is closed."},
	{Name: "quasi-close", Doc: "To close a replica without Raft, as a datanode does when its pipeline is removed."},
}
