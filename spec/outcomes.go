package spec

import (
	"mc/model/story"
	"mc/spec/appendwindow"
	"mc/spec/bcsidmap"
	"mc/spec/installsnapshot"
	"mc/spec/nodehealth"
)

// init adds the outcomes and gaps that commands read until they read About.Bugs.
func init() {
	appendwindow.Entry.Outcomes = []story.Outcome{{Text: "pendingRequests stays full, and a follower gets no more entries", Properties: []string{"NoPermanentHang", "FollowerCatchesUp"}, Scenarios: []string{"stall-1", "stall-2", "lost-1"}}}
	appendwindow.Entry.Gaps = []story.Gap{{Property: "LeaderLearns", Scenarios: []string{"stall-1", "stall-2", "stall-3", "purge-escape", "leader-dies", "ratis-3.1.0", "ozone-1.4.0"}, Reason: "the follower still skips the flush before a PurgeLog (RATIS-2116), so the last entry waits for another one"},
		{Property: "LeaderLearns", Scenarios: []string{"lost-1", "lost-2"}, Reason: "a heartbeat acknowledges no entry, so after a lost reply matchIndex waits for another entry"}}
	appendwindow.Entry.Complete = []string{"on", "flush-before-non-write", "match-on-heartbeat"}
	bcsidmap.Entry.Outcomes = []story.Outcome{{Text: "PutBlock through Raft: replay fails and the pipeline is closed", Properties: []string{"NoPipelineCloseAsked", "NoApplyFailure", "StateMachineStaysHealthy", "ReplicaRecovers"}, Scenarios: []string{"putblock-with-raft", "both-modes"}},
		{Text: "PutBlock without Raft: every later write to the container fails", Properties: []string{"NoStreamFailure", "WritesEventuallySucceed"}, Scenarios: []string{"putblock-without-raft", "retry", "both-modes"}}}
	bcsidmap.Entry.Gaps = []story.Gap{{Property: "UsedTrackedAfterReplay", Scenarios: []string{"one-stream-without-raft", "putblock-without-raft", "retry", "putblock-on-close", "two-streams-on-close", "both-modes", "putsmallfile"}, Reason: "with PutBlock without Raft, the fix adds the container only at its next PutBlock; until then snapshots omit it and notifyGroupRemove does not quasi-close it"},
		{Property: "PersistedStaysPersisted", Scenarios: []string{"putblock-on-close", "two-streams-on-close"}, Reason: "a PutBlock in the log can be applied after the last one of its stream, which bypasses Raft, and replaces the final record; the fix does not order them"},
		{Property: "ReplicaCompleteWhenCaughtUp", Scenarios: []string{"putblock-on-close", "two-streams-on-close"}, Reason: "a PutBlock in the log can be applied after the last one of its stream, which bypasses Raft, and replaces the final record; the fix does not order them"},
		{Property: "DiskBcsidNeverGoesBackwards", Scenarios: []string{"two-streams-on-close"}, Reason: "the last PutBlock of a stream sets the BCSID of the container to that of its block, which may be lower; the fix does not change this"},
		{Property: "MapNotAheadOfDisk", Scenarios: []string{"two-streams-on-close"}, Reason: "the last PutBlock of a stream sets the BCSID of the container to that of its block, which may be lower; the fix does not change this"},
		{Property: "NoFalseUnhealthy", Scenarios: []string{"two-streams-on-close"}, Reason: "the last PutBlock of a stream can decrease the BCSID of the container, and a restart then marks the container UNHEALTHY; the fix does not change this"},
		{Property: "StateMachineStaysHealthy", Scenarios: []string{"two-streams-on-close"}, Reason: "the last PutBlock of a stream can decrease the BCSID of the container, and a restart then marks the container UNHEALTHY; the fix does not change this"},
		{Property: "NoPipelineCloseAsked", Scenarios: []string{"two-streams-on-close"}, Reason: "the last PutBlock of a stream can decrease the BCSID of the container, and a restart then marks the container UNHEALTHY; the fix does not change this"},
		{Property: "ReplicaRecovers", Scenarios: []string{"two-streams-on-close"}, Reason: "the last PutBlock of a stream can decrease the BCSID of the container, and a restart then marks the container UNHEALTHY; the fix does not change this"}}
	bcsidmap.Entry.Complete = []string{"on", "readd-on-start"}
	installsnapshot.Entry.Outcomes = []story.Outcome{{Text: "F never reloads its state machine, and rejects all AppendEntries", Properties: []string{"NeverStuckInstalled", "FinishedInstallIsUsed"}, Scenarios: []string{"slow-disk", "stall-ends", "leader-moves"}}}
	installsnapshot.Entry.Gaps = []story.Gap{{Property: "FollowerCatchesUp", Scenarios: []string{"slow-disk", "restart", "ozone-2.1.0", "ozone-2.1.1", "ozone-2.1.2", "ozone-2.2.0", "ozone-2.2.1"}, Reason: "an append that F accepted before the notification can fail after the reload, and all later ones wait for it"},
		{Property: "AppendChainAlive", Scenarios: []string{"slow-disk", "restart", "ozone-2.1.0", "ozone-2.1.1", "ozone-2.1.2", "ozone-2.2.0", "ozone-2.2.1"}, Reason: "an append that F accepted before the notification no longer fits into the log after the reload"},
		{Property: "NoDoubleApply", Scenarios: []string{"slow-disk", "restart"}, Reason: "an append that F accepted before the notification can be applied between the replacement of the DB and the reload"},
		{Property: "NoDoubleApply", Scenarios: []string{"ozone-1.4.0", "ozone-1.4.1", "ozone-2.0.0", "ozone-2.1.0", "ozone-2.1.1", "ozone-2.1.2", "ozone-2.2.0", "ozone-2.2.1"}, Reason: "OM replaces its DB while committed entries wait to be applied, and Ratis applies them before the reload"}}
	installsnapshot.Entry.Complete = []string{"on", "hold-apply", "cancel-stale-appends", "drop-stale-segment"}
	nodehealth.Entry.Outcomes = []story.Outcome{{Text: "a DEAD datanode registers and stops: its replicas stay forever", Properties: []string{"HealthyContainerHasReachableCopy", "NoStrandedReplicaOnDeadNode", "DeadNodeEventuallyForgotten", "FullReplicationIsReal"}, Scenarios: []string(nil)},
		{Text: "a STALE datanode registers, is marked DEAD, loses its replicas", Properties: []string{"NoEraseByLateDeadline"}, Scenarios: []string(nil)},
		{Text: "DeadNodeHandler removes the replicas of a datanode that is back", Properties: []string{"NoEraseOutsideCheckWindow", "NoEraseAfterResurrection", "NoEraseInCheckWindow"}, Scenarios: []string(nil)}}
	nodehealth.Entry.Gaps = []story.Gap{{Property: "NoEraseInCheckWindow", Scenarios: []string(nil), Reason: "a datanode stays DEAD from its registration to the next checkNodesHealth (3 s), and a DeadNodeHandler that rechecks in this window still removes its replicas"},
		{Property: "NoEraseOutsideCheckWindow", Scenarios: []string{"scm-upgrade"}, Reason: "a new version replaces the DatanodeInfo, so the container report does not wait for a DeadNodeHandler that has locked the old one"}}
	nodehealth.Entry.Complete = []string{"on", "recheck-heartbeat-age"}
}
