package bcsidmap

import (
	"mc/model/story"
	"mc/spec/internal/release"
)

// Short names for the tables below.
type (
	names = []string
	set   = story.Settings
)

// The names of the scenarios.
const (
	withRaft         = "putblock-with-raft"
	twoWithRaft      = "two-streams-with-raft"
	withoutRaft      = "putblock-without-raft"
	oneWithoutRaft   = "one-stream-without-raft"
	onClose          = "putblock-on-close"
	twoOnClose       = "two-streams-on-close"
	bothModes        = "both-modes"
	ordinary         = "writechunk"
	chunkWithRaft    = "writechunk-and-raft-stream"
	chunkWithoutRaft = "writechunk-and-noraft-stream"
	twoContainers    = "two-containers"
	smallFile        = "putsmallfile"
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
	{Name: chunkWithoutRaft, Set: set{"writer-1": NoRaft, "writer-2": WriteChunk},
		Doc: "a stream with PutBlock without Raft, and an ordinary write"},
	{Name: chunkWithRaft, Set: set{"writer-1": Raft, "writer-2": WriteChunk},
		Doc: "a stream with PutBlock through Raft, and an ordinary write"},
	{Name: twoContainers, Set: set{"writer-1": Raft, "writer-2": WriteChunk, "container-2": "c2"},
		Doc: "a stream with PutBlock through Raft, and an ordinary write to another container"},
	{Name: smallFile, Set: set{"writer-1": NoRaft, "writer-2": SmallFile}, Default: true,
		Doc: "a stream with PutBlock without Raft, and a PutSmallFile"},
}, releases()...)

// releases returns a scenario for each release. Ozone 2.1.0 was the first one with HDDS-11650.
func releases() (all []story.Scenario) {
	for _, r := range release.All {
		s := story.Scenario{Name: r.Scenario(), Set: set{"writer-1": Raft, "writer-2": Raft}, Doc: "two streams in Ozone " + r.Ozone}
		if r.Ozone < "2.1.0" {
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
		Scenarios: names{oneWithoutRaft, withoutRaft, "retry", onClose, twoOnClose, bothModes, chunkWithoutRaft, smallFile},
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

const (
	overtaken = "a PutBlock in the log can be applied after the last one of its stream, which bypasses Raft, and " +
		"replaces the final record; the fix does not order them"
	reused = "the last PutBlock of a stream sets the BCSID of the container to that of its block, which may be " +
		"lower; the fix does not change this"
	marked = "the last PutBlock of a stream can decrease the BCSID of the container, and a restart then marks the " +
		"container UNHEALTHY; the fix does not change this"

	report = "HDDS-17430"
	ours   = "ours"
)

// claims lists the statements of the report and additional findings.
var claims = []story.Claim{
	{ID: "1", Source: report,
		Text: "If PutBlocks go through Raft, a restart that replays the first PutBlock of a stream makes the state machine unhealthy.",
		Cases: []story.Case{{Scenarios: names{withRaft},
			Violated: names{"NoUpdateBcsidFailure", "StateMachineStaysHealthy", "NoStuckMissing"}, Reachable: names{"ReachReplayFails"}}}},
	{ID: "1a", Source: report,
		Text: "A restart fills container2BCSIDMap from the last snapshot alone, which may lack containers that are on disk.",
		Cases: []story.Case{{Scenarios: names{withRaft, withoutRaft}, Holds: names{"MapComesFromSnapshot"},
			Reachable: names{"ReachMissingAfterReplay"}}}},
	{ID: "2", Source: report,
		Text: "The datanode then asks SCM to close the pipeline, and SCM closes it.",
		Refined: "The datanode asks when it applies another log entry for the container. If there is none, the " +
			"unhealthy replica stays in the pipeline.",
		Cases: []story.Case{
			{Scenarios: names{withRaft}, Violated: names{"NoPipelineCloseAsked"}, Reachable: names{"ReachUnhealthyWithoutClose"}},
			{Scenarios: names{withRaft}, Set: set{"remove-group": "on-request"}, Holds: names{"PipelineClosesOnRequest"},
				Violated: names{"UnhealthyReplicaLeaves"}}}},
	{ID: "3", Source: report,
		Text: "An unhealthy replica does not recover, whatever clients do. With the fix it recovers.",
		Cases: []story.Case{
			{Scenarios: names{withRaft}, Set: set{"retry": true, "log": 9, "snapshots": 0}, Violated: names{"ReplicaRecovers"}},
			{Scenarios: names{withRaft}, Set: set{"retry": true, "log": 9, "snapshots": 0}, Fix: names{"on"},
				Holds: names{"ReplicaRecovers"}}}},
	{ID: "4", Source: report,
		Text:  "The first PutBlock after the restart fails, whether it was in the log before or is new.",
		Cases: []story.Case{{Scenarios: names{twoWithRaft}, Reachable: names{"ReachLiveFails"}}}},
	{ID: "4a", Source: report,
		Text:    "If PutBlocks go through Raft, every PutBlock to the container is applied and then fails.",
		Refuted: "Only the first one is applied. The state machine refuses later ones before their handler runs.",
		Cases: []story.Case{{Scenarios: names{withRaft, twoWithRaft},
			Holds: names{"NoWriteAfterFailure"}, Violated: names{"NoUpdateBcsidFailure", "NoPipelineCloseAsked"}}}},
	{ID: "5", Source: report,
		Text: "If PutBlocks bypass Raft, replay succeeds and the state machine stays healthy.",
		Cases: []story.Case{{Scenarios: names{withoutRaft},
			Holds: names{"NoApplyFailure", "StateMachineStaysHealthy", "NoPipelineCloseAsked"}}}},
	{ID: "6", Source: report,
		Text: "In this case later PutBlocks of streams fail, both in the middle and at the end of a block. Each of " +
			"them has already written its block, and the block stays on disk.",
		Cases: []story.Case{
			{Scenarios: names{withoutRaft}, Violated: names{"NoStreamFailure", "NoStuckMissing"},
				Reachable: names{"ReachMidFails", "ReachCloseFails", "ReachAbortedBlockStays"}},
			{Scenarios: names{"retry"}, Violated: names{"NoWriteAfterFailure"}}}},
	{ID: "7", Source: report,
		Text: "The container stays out of container2BCSIDMap until it is closed. Clients cannot write a block to " +
			"it, however often they try. With the fix they succeed.",
		Refined: "It stays out of container2BCSIDMap even when it is closed. But then clients are refused before " +
			"they write, and continue with another container.",
		Cases: []story.Case{
			{Scenarios: names{"retry"}, Holds: names{"StaysOutOfMap"}, Violated: names{"WritesEventuallySucceed", "WritersMoveOn"}},
			{Scenarios: names{"retry"}, Set: set{"close-container": true}, Holds: names{"StaysOutOfMap", "WritersMoveOn"}},
			{Scenarios: names{"retry"}, Fix: names{"on"}, Holds: names{"WritesEventuallySucceed"}}}},
	{ID: "8", Source: report,
		Text: "Checking container2BCSIDMap before each PutBlock and adding existing containers again fixes both modes.",
		Cases: []story.Case{
			{Scenarios: names{withRaft, twoWithRaft}, Fix: names{"on"},
				Holds: names{"NoUpdateBcsidFailure", "NoPipelineCloseAsked", "ReplicaCompleteWhenCaughtUp"}},
			{Scenarios: names{withoutRaft, bothModes}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "9", Source: report,
		Text: "Without a restart the bug does not occur, and the fix does not change the behaviour at all.",
		Cases: []story.Case{
			{Scenarios: names{bothModes}, Set: set{"log": 5, "crashes": 0}, Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{bothModes}, Set: set{"log": 5, "crashes": 0}, Fix: names{"on"},
				Holds: names{"NoUpdateBcsidFailure"}, SameStates: true}}},
	{ID: "9a", Source: ours,
		Text: "The fix changes only containers that exist but are missing from container2BCSIDMap.",
		Cases: []story.Case{{Scenarios: names{twoWithRaft, withoutRaft, bothModes, chunkWithoutRaft}, Fix: names{"on"},
			Holds: names{"ReaddOnlyFillsHoles"}}}},
	{ID: "10", Source: report,
		Text: "A snapshot that is taken after the container was created hides the bug.",
		Cases: []story.Case{{Scenarios: names{twoWithRaft, withoutRaft}, Set: set{"snapshots": 2, "crash-if-snapshot-has-all": true},
			Holds: names{"NoUpdateBcsidFailure", "SnapshotHides"}}}},
	{ID: "11", Source: report,
		Text:    "A graceful stop hides the bug, because it takes a snapshot.",
		Refined: "It takes none if nothing was applied since the last one, and then the bug occurs.",
		Cases: []story.Case{
			{Scenarios: names{twoWithRaft, withoutRaft}, Set: set{"snapshot-on-stop-always": true, "crashes": 0, "stops": 2},
				Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{twoWithRaft, withoutRaft}, Set: set{"crashes": 0, "stops": 2, "snapshots": 0},
				Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "11a", Source: ours,
		Text: "With a configuration entry at each start, a graceful stop always hides the bug, unless a snapshot is " +
			"taken between that entry and the creation of the container.",
		Cases: []story.Case{
			{Scenarios: names{twoWithRaft, withoutRaft}, Set: set{"crashes": 0, "stops": 2, "snapshots": 0, "conf-entry-on-restart": true},
				Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{twoWithRaft, withoutRaft}, Set: set{"crashes": 0, "stops": 1, "snapshots": 1, "conf-entry-on-restart": true},
				Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "11b", Source: ours,
		Text: "A stop without a snapshot has the same effect as a crash. The fix covers stops too.",
		Cases: []story.Case{
			{Scenarios: names{twoWithRaft, withoutRaft}, Set: set{"snapshot-on-stop": false, "crashes": 0, "stops": 1, "snapshots": 0},
				Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{twoWithRaft, withoutRaft}, Set: set{"crashes": 0, "stops": 2}, Fix: names{"on"},
				Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "12", Source: report,
		Text: "Containers created by a WriteChunk are not affected. The reason is HDDS-1843.",
		Cases: []story.Case{
			{Scenarios: names{ordinary}, Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{ordinary}, Set: set{"no-readd-writechunk": true}, Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "12a", Source: ours,
		Text: "A WriteChunk that precedes all PutBlocks in the log also saves a container created by a stream. In a " +
			"different order it does not.",
		Cases: []story.Case{
			{Scenarios: names{chunkWithRaft}, Set: set{"putblock-after-writechunk": true},
				Holds: names{"NoUpdateBcsidFailure"}, Reachable: names{"ReachHealedByWriteChunk"}},
			{Scenarios: names{chunkWithRaft}, Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "12b", Source: ours,
		Text: "One container that is not in container2BCSIDMap makes the datanode refuse data for all containers of the pipeline.",
		Cases: []story.Case{
			{Scenarios: names{twoContainers}, Reachable: names{"ReachOtherContainerRefused"}},
			{Scenarios: names{twoContainers}, Fix: names{"on"}, Unreachable: names{"ReachOtherContainerRefused"}}}},
	{ID: "13", Source: report,
		Text: "Adding the container with put could overwrite a newer BCSID. putIfAbsent cannot.",
		Cases: []story.Case{
			{Scenarios: names{bothModes}, Fix: names{"on", "readd-put"}, Violated: names{"ReaddOnlyFillsHoles"}},
			{Scenarios: names{bothModes}, Fix: names{"on"}, Holds: names{"ReaddOnlyFillsHoles"}}}},
	{ID: "13a", Source: ours,
		Text: "If updates never decrease a value, whether container2BCSIDMap goes backwards depends only on the " +
			"choice between put and putIfAbsent.",
		Cases: []story.Case{
			{Scenarios: names{bothModes, chunkWithoutRaft}, Fix: names{"on", "update-bcsid-max", "readd-put"},
				Violated: names{"MapNeverGoesBackwards"}},
			{Scenarios: names{bothModes, chunkWithoutRaft}, Fix: names{"on", "update-bcsid-max"},
				Holds: names{"MapNeverGoesBackwards"}}}},
	{ID: "13b", Source: ours,
		Text: "The damage done by put is temporary: when the whole log is applied, container2BCSIDMap agrees with the disk again.",
		Cases: []story.Case{{Scenarios: names{bothModes}, Fix: names{"on", "update-bcsid-max", "readd-put"},
			Holds: names{"QuietMapMatchesDisk"}}}},
	{ID: "13c", Source: ours,
		Text: "The damage needs both kinds of PutBlock on one container. With one kind alone, values in " +
			"container2BCSIDMap never decrease, even with put.",
		Cases: []story.Case{{Scenarios: names{twoWithRaft, withoutRaft}, Fix: names{"on", "readd-put"},
			Holds: names{"MapNeverGoesBackwards"}}}},
	{ID: "14", Source: ours,
		Text: "putIfAbsent alone does not keep values from decreasing. updateBCSID reads and writes without a lock, " +
			"so the apply thread and a stream can overtake each other. This happens with and without the fix, a " +
			"crash, or a second stream.",
		Cases: []story.Case{
			{Scenarios: names{bothModes}, Violated: names{"MapNeverGoesBackwards", "QuietMapMatchesDisk"}},
			{Scenarios: names{bothModes}, Fix: names{"on"}, Violated: names{"MapNeverGoesBackwards", "QuietMapMatchesDisk"}},
			{Scenarios: names{bothModes}, Set: set{"crashes": 0}, Fix: names{"on"},
				Violated: names{"MapNeverGoesBackwards", "QuietMapMatchesDisk"}},
			{Scenarios: names{chunkWithoutRaft}, Violated: names{"MapNeverGoesBackwards"}},
			{Scenarios: names{chunkWithoutRaft}, Fix: names{"on"}, Violated: names{"MapNeverGoesBackwards"}}}},
	{ID: "15", Source: report,
		Text:  "A stream's PutBlocks can precede its entry in the log.",
		Cases: []story.Case{{Scenarios: names{withRaft, onClose}, Reachable: names{"PutBlockBeforeStreamEntry"}}}},
	{ID: "15a", Source: report,
		Text: "Adding the container when the stream's entry is applied is therefore too late.",
		Cases: []story.Case{{Scenarios: names{withRaft, withoutRaft}, Fix: names{"readd-stream-entry"},
			Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "16", Source: report,
		Text: "Each half of the fix repairs one mode and not the other.",
		Cases: []story.Case{
			{Scenarios: names{twoWithRaft}, Fix: names{"readd-putblock-apply"}, Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{withoutRaft}, Fix: names{"readd-putblock-apply"}, Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{withRaft}, Fix: names{"readd-putblock-stream"}, Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{withoutRaft}, Fix: names{"readd-putblock-stream"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "17", Source: report,
		Text: "PutSmallFile has the same bug and needs the same fix.",
		Cases: []story.Case{
			{Scenarios: names{smallFile}, Reachable: names{"ReachPsfFails"}},
			{Scenarios: names{smallFile}, Fix: names{"readd-putblock-apply", "readd-putblock-stream"},
				Reachable: names{"ReachPsfFails"}},
			{Scenarios: names{smallFile}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "18", Source: report,
		Text: "A remaining problem: if PutBlocks bypass Raft, the container stays out of container2BCSIDMap until " +
			"the next stream writes to it.",
		Cases: []story.Case{{Scenarios: names{withoutRaft}, Fix: names{"on"},
			Reachable: names{"ReachMissingAfterReplay"}, Violated: names{"UsedTrackedAfterReplay"}}}},
	{ID: "18a", Source: ours,
		Text: "If PutBlocks go through Raft, replay adds all containers with blocks, but not one that has only a stream's entry.",
		Cases: []story.Case{{Scenarios: names{withRaft}, Fix: names{"on"},
			Holds: names{"UsedTrackedAfterReplay", "LoggedTrackedAfterReplay"}, Violated: names{"AnyEntryTrackedAfterReplay"}}}},
	{ID: "18b", Source: ours,
		Text: "Adding containers for streams' entries as well solves this, except for streams that the crash has " +
			"interrupted: they have no entry.",
		Cases: []story.Case{{Scenarios: names{withoutRaft}, Fix: names{"on", "readd-stream-entry"},
			Holds: names{"AnyEntryTrackedAfterReplay"}, Violated: names{"UsedTrackedAfterReplay"}}}},
	{ID: "18c", Source: ours,
		Text: "Adding the pipeline's containers from disk when the state machine starts closes this gap. It also " +
			"repairs the bug by itself, but not the race of claim 25.",
		Cases: []story.Case{
			{Scenarios: names{withRaft, withoutRaft, bothModes, smallFile}, Fix: names{"readd-on-start"},
				Holds: names{"UsedTrackedAfterReplay", "AnyEntryTrackedAfterReplay", "SnapshotsCoverContainers", "NoUpdateBcsidFailure"}},
			{Scenarios: names{withoutRaft}, Set: set{"remove-group": "any-time"}, Fix: names{"readd-on-start"},
				Holds: names{"GroupRemoveClosesAll"}},
			{Scenarios: names{twoWithRaft}, Set: set{"fine-create": true, "crashes": 0}, Fix: names{"readd-on-start"},
				Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "19", Source: report,
		Text:  "The bug does not lose data that is on disk.",
		Cases: []story.Case{{Scenarios: names{withRaft, withoutRaft, bothModes}, Holds: names{"PersistedStaysPersisted"}}}},
	{ID: "19a", Source: ours,
		Text: "If PutBlocks go through Raft, this replica lacks blocks that clients have written successfully, until " +
			"the pipeline is closed.",
		Cases: []story.Case{
			{Scenarios: names{withRaft}, Violated: names{"ReplicaCompleteWhenCaughtUp"}},
			{Scenarios: names{withRaft}, Fix: names{"on"}, Holds: names{"ReplicaCompleteWhenCaughtUp"}}}},
	{ID: "20", Source: report,
		Text: "Snapshots taken after the restart lack the container too, so the next restart misses it again.",
		Cases: []story.Case{
			{Scenarios: names{withoutRaft}, Violated: names{"SnapshotsCoverContainers"}},
			{Scenarios: names{withoutRaft}, Set: set{"stops": 1, "snapshots": 0}, Reachable: names{"ReachMissingAgain"}}}},
	{ID: "21", Source: report,
		Text: "A restart cannot check the BCSID of a container that is missing from container2BCSIDMap.",
		Refined: "For an open container this is harmless, because its BCSID is 0. For a closed one it is not: a " +
			"decreased BCSID is not detected.",
		Cases: []story.Case{
			{Scenarios: names{withRaft}, Set: corrupt, Holds: names{"NothingLostUndetected", "MissingHasNoBcsid"}},
			{Scenarios: names{withRaft}, Set: corrupt.With(set{"close-container": true}), Violated: names{"NothingLostUndetected"}},
			{Scenarios: names{withRaft}, Set: corrupt.With(set{"close-container": true}), Fix: names{"on"},
				Holds: names{"NothingLostUndetected"}}}},
	{ID: "22", Source: report,
		Text: "If the disk loses a container that is not in container2BCSIDMap, a restart does not detect it.",
		Refuted: "It does since HDDS-11650, which added a table of all containers that have ever existed. Before " +
			"that, the report would be right.",
		Cases: []story.Case{
			{Scenarios: names{withoutRaft}, Set: set{"crashes": 2, "lose-container": true}, Holds: names{"NothingLostUndetected"}},
			{Scenarios: names{oneWithoutRaft, withRaft}, Set: lost, Violated: names{"NothingLostUndetected"}}}},
	{ID: "22a", Source: ours,
		Text: "Without the table of HDDS-11650, a restart does not detect lost containers even with the fix. Adding " +
			"containers for streams' entries solves this. Ordinary writes were never affected.",
		Cases: []story.Case{
			{Scenarios: names{oneWithoutRaft, withRaft}, Set: lost, Fix: names{"on"}, Violated: names{"NothingLostUndetected"}},
			{Scenarios: names{oneWithoutRaft, withRaft}, Set: lost, Fix: names{"on", "readd-stream-entry"},
				Holds: names{"NothingLostUndetected"}},
			{Scenarios: names{ordinary}, Set: lost, Holds: names{"NothingLostUndetected"}}}},
	{ID: "23", Source: report,
		Text: "When the datanode leaves the pipeline, it quasi-closes only the containers in container2BCSIDMap, so " +
			"this container stays open. The fix solves this if PutBlocks are in the log.",
		Cases: []story.Case{
			{Scenarios: names{withRaft}, Set: set{"remove-group": "any-time", "log": 4},
				Violated: names{"GroupRemoveClosesUsed", "GroupRemoveClosesAll"}},
			{Scenarios: names{withoutRaft}, Set: set{"remove-group": "any-time"},
				Violated: names{"GroupRemoveClosesUsed", "GroupRemoveClosesAll"}},
			{Scenarios: names{withRaft}, Set: set{"remove-group": "any-time", "log": 4}, Fix: names{"on"},
				Holds: names{"GroupRemoveClosesUsed"}, Violated: names{"GroupRemoveClosesAll"}},
			{Scenarios: names{withoutRaft}, Set: set{"remove-group": "any-time"}, Fix: names{"on"},
				Violated: names{"GroupRemoveClosesUsed", "GroupRemoveClosesAll"}}}},
	{ID: "24", Source: ours,
		Text: "Streams of which only the last PutBlock bypasses Raft have the bug too, and the fix helps them too.",
		Cases: []story.Case{
			{Scenarios: names{onClose}, Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{twoOnClose}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "24a", Source: ours,
		Text: "Related: if only the last PutBlock bypasses Raft, a PutBlock in the middle of a block can be applied " +
			"after the last one and replace the final record of the block.",
		Cases: []story.Case{{Scenarios: names{onClose}, Set: set{"crashes": 0}, Fix: names{"on"},
			Violated: names{"PersistedStaysPersisted", "ReplicaCompleteWhenCaughtUp"}}}},
	{ID: "24b", Source: ours,
		Text: "Related: if only the last PutBlock bypasses Raft, it reuses an old BCSID and can decrease the BCSID " +
			"of the container, below the value in the snapshot. A restart then marks the intact container UNHEALTHY.",
		Cases: []story.Case{
			{Scenarios: names{twoOnClose}, Fix: names{"on"}, Violated: names{"DiskBcsidNeverGoesBackwards", "NoFalseUnhealthy"}},
			{Scenarios: names{twoOnClose}, Fix: names{"on", "update-bcsid-max"},
				Violated: names{"DiskBcsidNeverGoesBackwards", "NoFalseUnhealthy"}}}},
	{ID: "24c", Source: ours,
		Text: "Two changes in persistPutBlock repair these: it keeps the chunks of a longer block, and never lowers " +
			"the BCSID of the container.",
		Cases: []story.Case{
			{Scenarios: names{onClose}, Fix: names{"on", "keep-final-block"}, Holds: names{"PersistedStaysPersisted", "ReplicaCompleteWhenCaughtUp"}},
			{Scenarios: names{twoOnClose}, Fix: names{"on", "keep-final-block"}, Holds: names{"PersistedStaysPersisted"}},
			{Scenarios: names{twoOnClose}, Fix: names{"on", "only-raise-bcsid"},
				Holds: names{"DiskBcsidNeverGoesBackwards", "MapNotAheadOfDisk", "NoFalseUnhealthy", "NoPipelineCloseAsked"}}}},
	{ID: "25", Source: ours,
		Text: "Related: the bug occurs without a restart if the stream that creates the container stalls before " +
			"container2BCSIDMap has it, and another stream overtakes it.",
		Cases: []story.Case{
			{Scenarios: names{withoutRaft, twoWithRaft}, Set: set{"fine-create": true, "crashes": 0},
				Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{withoutRaft, twoWithRaft}, Set: set{"fine-create": true, "crashes": 0}, Fix: names{"on"},
				Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "26", Source: report,
		Text:        "What clients of three datanodes observe, and when a process is killed.",
		NotModelled: "the spec models one replica; the other datanodes and the time of a kill belong to the environment"},
}

// Configurations of the claims 21 and 22.
var (
	corrupt = set{"crashes": 2, "log": 4, "corrupt-bcsid": true}
	lost    = set{"crashes": 2, "log": 4, "lose-container": true, "no-witnessed-table": true}
)
