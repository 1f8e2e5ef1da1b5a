package bcsidmap

import (
	"mc/model/story"
)

// Short names for the tables below.
type (
	names = []string
	set   = story.Settings
)

// scenarios differ in the writers. All but one of them have a single container.
var scenarios = []story.Scenario{
	{Name: "raft1", Set: set{"writer-1": Raft}, Default: true,
		Doc: "one stream with PutBlocks through the log"},
	{Name: "raft2", Set: set{"writer-1": Raft, "writer-2": Raft},
		Doc: "two such streams into one container"},
	{Name: "noraft1", Set: set{"writer-1": NoRaft},
		Doc: "one stream with PutBlocks outside the log"},
	{Name: "noraft2", Set: set{"writer-1": NoRaft, "writer-2": NoRaft}, Default: true,
		Doc: "two such streams into one container"},
	{Name: "retry", Set: set{"writer-1": NoRaft, "writer-2": NoRaft, "retry": true, "log": 9, "snapshots": 0}, Default: true,
		Doc: "two such streams whose clients try again after failures"},
	{Name: "close1", Set: set{"writer-1": Close},
		Doc: "one stream with only the last PutBlock outside the log"},
	{Name: "close2", Set: set{"writer-1": Close, "writer-2": Close},
		Doc: "two such streams into one container"},
	{Name: "wc2", Set: set{"writer-1": WriteChunk, "writer-2": WriteChunk},
		Doc: "two ordinary writes into one container"},
	{Name: "mix", Set: set{"writer-1": Raft, "writer-2": NoRaft, "log": 4}, Default: true,
		Doc: "one stream with PutBlocks through the log and one outside it, into one container"},
	{Name: "nwc", Set: set{"writer-1": NoRaft, "writer-2": WriteChunk},
		Doc: "a stream with PutBlocks outside the log and an ordinary write, into one container"},
	{Name: "rwc", Set: set{"writer-1": Raft, "writer-2": WriteChunk},
		Doc: "a stream with PutBlocks through the log and an ordinary write, into one container"},
	{Name: "rwc-2", Set: set{"writer-1": Raft, "writer-2": WriteChunk, "container-2": "c2"},
		Doc: "the same, into different containers"},
	{Name: "npsf", Set: set{"writer-1": NoRaft, "writer-2": SmallFile}, Default: true,
		Doc: "a stream with PutBlocks outside the log and a small file, into one container"},
	{Name: "ozone-1.4", Set: unwitnessed, Doc: "two streams into one container in Ozone 1.4.0 and 1.4.1"},
	{Name: "ozone-2.0", Set: unwitnessed, Doc: "the same in Ozone 2.0.0"},
	{Name: "ozone-2.1", Set: streams, Doc: "the same in Ozone 2.1.0 and 2.1.1"},
	{Name: "ozone-2.2", Set: streams, Doc: "the same in Ozone 2.2.0"},
}

// Configurations of the releases. Ozone 2.1.0 was the first one with HDDS-11650.
var (
	streams     = set{"writer-1": Raft, "writer-2": Raft}
	unwitnessed = streams.With(set{"no-witnessed-table": true})
)

// gaps are the container that stays out of the map after a restart, and the problems of streams of
// which only the last PutBlock bypasses the log.
var gaps = []story.Gap{
	{Property: "UsedTrackedAfterReplay", Scenarios: names{"noraft1", "noraft2", "retry", "close1", "close2", "mix", "nwc", "npsf"},
		Reason: "after a restart, a container whose PutBlocks bypass the log stays out of the map until the next PutBlock, which is when the fix adds it"},
	{Property: "PersistedStaysPersisted", Scenarios: names{"close1", "close2"}, Reason: overtaken},
	{Property: "ReplicaCompleteWhenCaughtUp", Scenarios: names{"close1", "close2"}, Reason: overtaken},
	{Property: "DiskBcsidNeverGoesBackwards", Scenarios: names{"close2"}, Reason: reused},
	{Property: "MapNotAheadOfDisk", Scenarios: names{"close2"}, Reason: reused},
	{Property: "NoFalseUnhealthy", Scenarios: names{"close2"}, Reason: marked},
	{Property: "StateMachineStaysHealthy", Scenarios: names{"close2"}, Reason: marked},
	{Property: "NoPipelineCloseAsked", Scenarios: names{"close2"}, Reason: marked},
	{Property: "ReplicaRecovers", Scenarios: names{"close2"}, Reason: marked},
}

const (
	overtaken = "a PutBlock in the log can be applied after the last one of its stream, which bypasses the log, and replaces the final record; the fix does not order them"
	reused    = "the last PutBlock of a stream sets the BCSID of the container to that of its block, which may be lower; the fix does not change this"
	marked    = "the last PutBlock of a stream can decrease the BCSID of the container, and a restart then marks the container UNHEALTHY; the fix does not change this"

	report = "HDDS-17430"
	ours   = "ours"
)

// claims lists the statements of the report and additional findings.
var claims = []story.Claim{
	{ID: "1", Source: report,
		Text: "If PutBlocks go through the log, a restart that replays the first PutBlock of a stream makes the state machine unhealthy.",
		Cases: []story.Case{{Scenarios: names{"raft1"},
			Violated: names{"NoUpdateBcsidFailure", "StateMachineStaysHealthy", "NoStuckMissing"}, Reachable: names{"ReachReplayFails"}}}},
	{ID: "1a", Source: report,
		Text:  "A restart fills the map from the last snapshot alone, which may lack containers that are on disk.",
		Cases: []story.Case{{Scenarios: names{"raft1", "noraft2"}, Holds: names{"MapComesFromSnapshot"}, Reachable: names{"ReachMissingAfterReplay"}}}},
	{ID: "2", Source: report,
		Text:    "The datanode then asks SCM to close the pipeline, and SCM closes it.",
		Refined: "The datanode asks when it applies another log entry for the container. If there is none, the unhealthy replica stays in the pipeline.",
		Cases: []story.Case{
			{Scenarios: names{"raft1"}, Violated: names{"NoPipelineCloseAsked"}, Reachable: names{"ReachUnhealthyWithoutClose"}},
			{Scenarios: names{"raft1"}, Set: set{"remove-group": "on-request"}, Holds: names{"PipelineClosesOnRequest"}, Violated: names{"UnhealthyReplicaLeaves"}}}},
	{ID: "3", Source: report,
		Text: "An unhealthy replica does not recover, whatever clients do. With the fix it recovers.",
		Cases: []story.Case{
			{Scenarios: names{"raft1"}, Set: set{"retry": true, "log": 9, "snapshots": 0}, Violated: names{"ReplicaRecovers"}},
			{Scenarios: names{"raft1"}, Set: set{"retry": true, "log": 9, "snapshots": 0}, Fix: names{"on"}, Holds: names{"ReplicaRecovers"}}}},
	{ID: "4", Source: report,
		Text:  "The first PutBlock after the restart fails, whether it was in the log before or is new.",
		Cases: []story.Case{{Scenarios: names{"raft2"}, Reachable: names{"ReachLiveFails"}}}},
	{ID: "4a", Source: report,
		Text:    "If PutBlocks go through the log, every PutBlock to the container is applied and then fails.",
		Refuted: "Only the first one is applied. The state machine refuses later ones before their handler runs.",
		Cases: []story.Case{{Scenarios: names{"raft1", "raft2"},
			Holds: names{"NoWriteAfterFailure"}, Violated: names{"NoUpdateBcsidFailure", "NoPipelineCloseAsked"}}}},
	{ID: "5", Source: report,
		Text: "If PutBlocks bypass the log, replay succeeds and the state machine stays healthy.",
		Cases: []story.Case{{Scenarios: names{"noraft2"},
			Holds: names{"NoApplyFailure", "StateMachineStaysHealthy", "NoPipelineCloseAsked"}}}},
	{ID: "6", Source: report,
		Text: "In this case later PutBlocks of streams fail, both in the middle and at the end of a block. Each of them has already written its block, and the block stays on disk.",
		Cases: []story.Case{
			{Scenarios: names{"noraft2"}, Violated: names{"NoStreamFailure", "NoStuckMissing"},
				Reachable: names{"ReachMidFails", "ReachCloseFails", "ReachAbortedBlockStays"}},
			{Scenarios: names{"retry"}, Violated: names{"NoWriteAfterFailure"}}}},
	{ID: "7", Source: report,
		Text:    "A forgotten container stays out of the map until it is closed. Clients cannot write a block to it, however often they try. With the fix they succeed.",
		Refined: "It stays out of the map even when it is closed. But then clients are refused before they write, and continue with another container.",
		Cases: []story.Case{
			{Scenarios: names{"retry"}, Holds: names{"StaysOutOfMap"}, Violated: names{"WritesEventuallySucceed", "WritersMoveOn"}},
			{Scenarios: names{"retry"}, Set: set{"close-container": true}, Holds: names{"StaysOutOfMap", "WritersMoveOn"}},
			{Scenarios: names{"retry"}, Fix: names{"on"}, Holds: names{"WritesEventuallySucceed"}}}},
	{ID: "8", Source: report,
		Text: "Checking the map before each PutBlock and adding existing containers again fixes both modes.",
		Cases: []story.Case{
			{Scenarios: names{"raft1", "raft2"}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure", "NoPipelineCloseAsked", "ReplicaCompleteWhenCaughtUp"}},
			{Scenarios: names{"noraft2", "mix"}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "9", Source: report,
		Text: "Without a restart the bug does not occur, and the fix does not change the behaviour at all.",
		Cases: []story.Case{
			{Scenarios: names{"mix"}, Set: set{"log": 5, "crashes": 0}, Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"mix"}, Set: set{"log": 5, "crashes": 0}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure"}, SameStates: true}}},
	{ID: "9a", Source: ours,
		Text:  "The fix changes only containers that exist but are missing from the map.",
		Cases: []story.Case{{Scenarios: names{"raft2", "noraft2", "mix", "nwc"}, Fix: names{"on"}, Holds: names{"ReaddOnlyFillsHoles"}}}},
	{ID: "10", Source: report,
		Text: "A snapshot that is taken after the container was created hides the bug.",
		Cases: []story.Case{{Scenarios: names{"raft2", "noraft2"}, Set: set{"snapshots": 2, "crash-if-snapshot-has-all": true},
			Holds: names{"NoUpdateBcsidFailure", "SnapshotHides"}}}},
	{ID: "11", Source: report,
		Text:    "A normal stop hides the bug, because it takes a snapshot.",
		Refined: "It takes none if nothing was applied since the last one, and then the bug occurs.",
		Cases: []story.Case{
			{Scenarios: names{"raft2", "noraft2"}, Set: set{"snapshot-on-stop-always": true, "crashes": 0, "stops": 2}, Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"raft2", "noraft2"}, Set: set{"crashes": 0, "stops": 2, "snapshots": 0}, Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "11a", Source: ours,
		Text: "With a configuration entry at each start, a normal stop always hides the bug, unless a snapshot is taken between that entry and the creation of the container.",
		Cases: []story.Case{
			{Scenarios: names{"raft2", "noraft2"}, Set: set{"crashes": 0, "stops": 2, "snapshots": 0, "conf-entry-on-restart": true}, Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"raft2", "noraft2"}, Set: set{"crashes": 0, "stops": 1, "snapshots": 1, "conf-entry-on-restart": true}, Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "11b", Source: ours,
		Text: "A stop without a snapshot has the same effect as a crash. The fix covers stops too.",
		Cases: []story.Case{
			{Scenarios: names{"raft2", "noraft2"}, Set: set{"snapshot-on-stop": false, "crashes": 0, "stops": 1, "snapshots": 0}, Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"raft2", "noraft2"}, Set: set{"crashes": 0, "stops": 2}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "12", Source: report,
		Text: "Containers created by a WriteChunk are not affected. The reason is HDDS-1843.",
		Cases: []story.Case{
			{Scenarios: names{"wc2"}, Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"wc2"}, Set: set{"no-readd-writechunk": true}, Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "12a", Source: ours,
		Text: "A WriteChunk that precedes all PutBlocks in the log also saves a container created by a stream. In a different order it does not.",
		Cases: []story.Case{
			{Scenarios: names{"rwc"}, Set: set{"putblock-after-writechunk": true}, Holds: names{"NoUpdateBcsidFailure"}, Reachable: names{"ReachHealedByWriteChunk"}},
			{Scenarios: names{"rwc"}, Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "12b", Source: ours,
		Text: "One forgotten container makes the datanode refuse data for all containers of the Raft group.",
		Cases: []story.Case{
			{Scenarios: names{"rwc-2"}, Reachable: names{"ReachOtherContainerRefused"}},
			{Scenarios: names{"rwc-2"}, Fix: names{"on"}, Unreachable: names{"ReachOtherContainerRefused"}}}},
	{ID: "13", Source: report,
		Text: "Adding the container with put could overwrite a newer BCSID. putIfAbsent cannot.",
		Cases: []story.Case{
			{Scenarios: names{"mix"}, Fix: names{"on", "readd-put"}, Violated: names{"ReaddOnlyFillsHoles"}},
			{Scenarios: names{"mix"}, Fix: names{"on"}, Holds: names{"ReaddOnlyFillsHoles"}}}},
	{ID: "13a", Source: ours,
		Text: "If updates never decrease a value, whether the map goes backwards depends only on the choice between put and putIfAbsent.",
		Cases: []story.Case{
			{Scenarios: names{"mix", "nwc"}, Fix: names{"on", "update-bcsid-max", "readd-put"}, Violated: names{"MapNeverGoesBackwards"}},
			{Scenarios: names{"mix", "nwc"}, Fix: names{"on", "update-bcsid-max"}, Holds: names{"MapNeverGoesBackwards"}}}},
	{ID: "13b", Source: ours,
		Text:  "The damage done by put is temporary: when the whole log is applied, the map agrees with the disk again.",
		Cases: []story.Case{{Scenarios: names{"mix"}, Fix: names{"on", "update-bcsid-max", "readd-put"}, Holds: names{"QuietMapMatchesDisk"}}}},
	{ID: "13c", Source: ours,
		Text:  "The damage needs both kinds of PutBlock on one container. With one kind alone, values in the map never decrease, even with put.",
		Cases: []story.Case{{Scenarios: names{"raft2", "noraft2"}, Fix: names{"on", "readd-put"}, Holds: names{"MapNeverGoesBackwards"}}}},
	{ID: "14", Source: ours,
		Text: "putIfAbsent alone does not keep values from decreasing. updateBCSID reads and writes without a lock, so the apply thread and a stream can overtake each other. This happens with and without the fix, a crash, or a second stream.",
		Cases: []story.Case{
			{Scenarios: names{"mix"}, Violated: names{"MapNeverGoesBackwards", "QuietMapMatchesDisk"}},
			{Scenarios: names{"mix"}, Fix: names{"on"}, Violated: names{"MapNeverGoesBackwards", "QuietMapMatchesDisk"}},
			{Scenarios: names{"mix"}, Set: set{"crashes": 0}, Fix: names{"on"}, Violated: names{"MapNeverGoesBackwards", "QuietMapMatchesDisk"}},
			{Scenarios: names{"nwc"}, Violated: names{"MapNeverGoesBackwards"}},
			{Scenarios: names{"nwc"}, Fix: names{"on"}, Violated: names{"MapNeverGoesBackwards"}}}},
	{ID: "15", Source: report,
		Text:  "A stream's PutBlocks can precede its entry in the log.",
		Cases: []story.Case{{Scenarios: names{"raft1", "close1"}, Reachable: names{"PutBlockBeforeStreamEntry"}}}},
	{ID: "15a", Source: report,
		Text:  "Adding the container when the stream's entry is applied is therefore too late.",
		Cases: []story.Case{{Scenarios: names{"raft1", "noraft2"}, Fix: names{"readd-stream-entry"}, Violated: names{"NoUpdateBcsidFailure"}}}},
	{ID: "16", Source: report,
		Text: "Each half of the fix repairs one mode and not the other.",
		Cases: []story.Case{
			{Scenarios: names{"raft2"}, Fix: names{"readd-putblock-apply"}, Holds: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"noraft2"}, Fix: names{"readd-putblock-apply"}, Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"raft1"}, Fix: names{"readd-putblock-stream"}, Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"noraft2"}, Fix: names{"readd-putblock-stream"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "17", Source: report,
		Text: "PutSmallFile has the same bug and needs the same fix.",
		Cases: []story.Case{
			{Scenarios: names{"npsf"}, Reachable: names{"ReachPsfFails"}},
			{Scenarios: names{"npsf"}, Fix: names{"readd-putblock-apply", "readd-putblock-stream"}, Reachable: names{"ReachPsfFails"}},
			{Scenarios: names{"npsf"}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "18", Source: report,
		Text: "A remaining problem: if PutBlocks bypass the log, the container stays out of the map until the next stream writes to it.",
		Cases: []story.Case{{Scenarios: names{"noraft2"}, Fix: names{"on"},
			Reachable: names{"ReachMissingAfterReplay"}, Violated: names{"UsedTrackedAfterReplay"}}}},
	{ID: "18a", Source: ours,
		Text: "If PutBlocks go through the log, replay adds all containers with blocks, but not one that has only a stream's entry.",
		Cases: []story.Case{{Scenarios: names{"raft1"}, Fix: names{"on"},
			Holds: names{"UsedTrackedAfterReplay", "LoggedTrackedAfterReplay"}, Violated: names{"AnyEntryTrackedAfterReplay"}}}},
	{ID: "18b", Source: ours,
		Text: "Adding containers for streams' entries as well solves this, except for streams that the crash has interrupted: they have no entry.",
		Cases: []story.Case{{Scenarios: names{"noraft2"}, Fix: names{"on", "readd-stream-entry"},
			Holds: names{"AnyEntryTrackedAfterReplay"}, Violated: names{"UsedTrackedAfterReplay"}}}},
	{ID: "19", Source: report,
		Text:  "The bug does not lose data that is on disk.",
		Cases: []story.Case{{Scenarios: names{"raft1", "noraft2", "mix"}, Holds: names{"PersistedStaysPersisted"}}}},
	{ID: "19a", Source: ours,
		Text: "If PutBlocks go through the log, this replica lacks blocks that clients have written successfully, until the pipeline is closed.",
		Cases: []story.Case{
			{Scenarios: names{"raft1"}, Violated: names{"ReplicaCompleteWhenCaughtUp"}},
			{Scenarios: names{"raft1"}, Fix: names{"on"}, Holds: names{"ReplicaCompleteWhenCaughtUp"}}}},
	{ID: "20", Source: report,
		Text: "Snapshots taken after the restart lack the container too, so the next restart forgets it again.",
		Cases: []story.Case{
			{Scenarios: names{"noraft2"}, Violated: names{"SnapshotsCoverContainers"}},
			{Scenarios: names{"noraft2"}, Set: set{"stops": 1, "snapshots": 0}, Reachable: names{"ReachMissingAgain"}}}},
	{ID: "21", Source: report,
		Text:    "A restart cannot check the BCSID of a container that is missing from the map.",
		Refined: "For an open container this is harmless, because its BCSID is 0. For a closed one it is not: a decreased BCSID is not detected.",
		Cases: []story.Case{
			{Scenarios: names{"raft1"}, Set: corrupt, Holds: names{"NothingLostUndetected", "MissingHasNoBcsid"}},
			{Scenarios: names{"raft1"}, Set: corrupt.With(set{"close-container": true}), Violated: names{"NothingLostUndetected"}},
			{Scenarios: names{"raft1"}, Set: corrupt.With(set{"close-container": true}), Fix: names{"on"}, Holds: names{"NothingLostUndetected"}}}},
	{ID: "22", Source: report,
		Text:    "If the disk loses a forgotten container, a restart does not detect it.",
		Refuted: "It does since HDDS-11650, which added a table of all containers that have ever existed. Before that, the report would be right.",
		Cases: []story.Case{
			{Scenarios: names{"noraft2"}, Set: set{"crashes": 2, "lose-container": true}, Holds: names{"NothingLostUndetected"}},
			{Scenarios: names{"noraft1", "raft1"}, Set: lost, Violated: names{"NothingLostUndetected"}}}},
	{ID: "22a", Source: ours,
		Text: "Without the table of HDDS-11650, a restart does not detect lost containers even with the fix. Adding containers for streams' entries solves this. Ordinary writes were never affected.",
		Cases: []story.Case{
			{Scenarios: names{"noraft1", "raft1"}, Set: lost, Fix: names{"on"}, Violated: names{"NothingLostUndetected"}},
			{Scenarios: names{"noraft1", "raft1"}, Set: lost, Fix: names{"on", "readd-stream-entry"}, Holds: names{"NothingLostUndetected"}},
			{Scenarios: names{"wc2"}, Set: lost, Holds: names{"NothingLostUndetected"}}}},
	{ID: "23", Source: report,
		Text: "When the datanode leaves the Raft group, it quasi-closes only the containers in the map, so the forgotten container stays open. The fix solves this if PutBlocks are in the log.",
		Cases: []story.Case{
			{Scenarios: names{"raft1"}, Set: set{"remove-group": "any-time", "log": 4}, Violated: names{"GroupRemoveClosesUsed", "GroupRemoveClosesAll"}},
			{Scenarios: names{"noraft2"}, Set: set{"remove-group": "any-time"}, Violated: names{"GroupRemoveClosesUsed", "GroupRemoveClosesAll"}},
			{Scenarios: names{"raft1"}, Set: set{"remove-group": "any-time", "log": 4}, Fix: names{"on"}, Holds: names{"GroupRemoveClosesUsed"}, Violated: names{"GroupRemoveClosesAll"}},
			{Scenarios: names{"noraft2"}, Set: set{"remove-group": "any-time"}, Fix: names{"on"}, Violated: names{"GroupRemoveClosesUsed", "GroupRemoveClosesAll"}}}},
	{ID: "24", Source: ours,
		Text: "Streams of which only the last PutBlock bypasses the log have the bug too, and the fix helps them too.",
		Cases: []story.Case{
			{Scenarios: names{"close1"}, Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"close2"}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "24a", Source: ours,
		Text: "Related: if only the last PutBlock bypasses the log, a PutBlock in the middle of a block can be applied after the last one and replace the final record of the block.",
		Cases: []story.Case{{Scenarios: names{"close1"}, Set: set{"crashes": 0}, Fix: names{"on"},
			Violated: names{"PersistedStaysPersisted", "ReplicaCompleteWhenCaughtUp"}}}},
	{ID: "24b", Source: ours,
		Text: "Related: if only the last PutBlock bypasses the log, it reuses an old BCSID and can decrease the BCSID of the container, below the value in the snapshot. A restart then marks the intact container UNHEALTHY.",
		Cases: []story.Case{
			{Scenarios: names{"close2"}, Fix: names{"on"}, Violated: names{"DiskBcsidNeverGoesBackwards", "NoFalseUnhealthy"}},
			{Scenarios: names{"close2"}, Fix: names{"on", "update-bcsid-max"}, Violated: names{"DiskBcsidNeverGoesBackwards", "NoFalseUnhealthy"}}}},
	{ID: "25", Source: ours,
		Text: "Related: the bug occurs without a restart if the stream that creates the container stalls before the map has it, and another stream overtakes it.",
		Cases: []story.Case{
			{Scenarios: names{"noraft2", "raft2"}, Set: set{"fine-create": true, "crashes": 0}, Violated: names{"NoUpdateBcsidFailure"}},
			{Scenarios: names{"noraft2"}, Set: set{"fine-create": true, "crashes": 0}, Fix: names{"on"}, Holds: names{"NoUpdateBcsidFailure"}}}},
	{ID: "26", Source: report,
		Text:        "What clients of three datanodes observe, and when a process is killed.",
		NotModelled: "the spec models one replica; the other datanodes and the time of a kill belong to the environment"},
}

// Configurations of the claims 21 and 22.
var (
	corrupt = set{"crashes": 2, "log": 4, "corrupt-bcsid": true}
	lost    = set{"crashes": 2, "log": 4, "lose-container": true, "no-witnessed-table": true}
)
