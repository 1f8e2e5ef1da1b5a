// Package signatures recognises the bug of bcsid-map in log files, for mc logs.
package signatures

import (
	"cmp"
	"slices"

	"mc/internal/logs"
	"mc/model/story"
	"mc/spec/internal/messages"
)

// All has the signature of the bug.
var All = []story.Signature{signature}

// signature recognises HDDS-17430.
//
// A container that StreamInit has created is not in container2BCSIDMap after a restart without a
// snapshot. HddsDispatcher.updateBCSID then throws for each PutBlock to it.
var signature = &logs.Signature{
	System: messages.Ozone,
	Bug:    "HDDS-17430",
	Remedy: "stop datanodes gracefully instead of killing them. " +
		"The datanode asks SCM to close the pipeline at the next write to the container.",
	Needs:    "the log of a datanode, from its last start on",
	Patterns: []*logs.Pattern{msgUpdateBCSID, msgIllegalArgument, msgApplyFailure, msgWriteRefused, msgSnapshotLoaded},
	Find:     findFailedUpdates,
}

var (
	msgSnapshotLoaded = logs.Message("<group>: *etting the last applied index to")
	msgApplyFailure   = logs.Message("failed to applyTransaction at logIndex {index} for <command>",
		"ApplyTransaction failed. cmd <command> logIndex {index} exception")
	msgWriteRefused = logs.Message("Prev writes to container") // follows any failure
	// Stack traces. The line before them differs between commands that go through Raft and others.
	msgUpdateBCSID     = logs.Message("HddsDispatcher.updateBCSID(")
	msgIllegalArgument = logs.Message("java.lang.IllegalArgumentException")
)

// findFailedUpdates finds a hit in the first exception of updateBCSID. No line excludes the bug, since it leaves no
// other sign.
func findFailedUpdates(in *logs.Logs) []logs.Diagnosis {
	patterns := patternsByMessage(in)
	lastStart := map[string]*logs.Event{} // by log: a pipeline loads its snapshot when it starts
	var failure *logs.Event
	for _, e := range in.Events {
		switch {
		case e.Is(msgSnapshotLoaded):
			lastStart[e.Log] = e
		case e.Is(msgUpdateBCSID) && slices.Contains(patterns[messageID{e.File, e.Line}], msgIllegalArgument):
			d := logs.Diagnosis{Evidence: logs.Sorted(lastStart[e.Log], e)}
			return []logs.Diagnosis{d.Conclude(logs.Hit,
				"a datanode could not commit a block at %s, because container2BCSIDMap lacks its container.", logs.Clock(e.Time))}
		case e.Is(msgApplyFailure, msgWriteRefused):
			failure = cmp.Or(failure, e)
		}
	}
	switch {
	case failure != nil:
		d := logs.Diagnosis{Evidence: logs.Sorted(failure), Missing: "the whole stack trace of the first error of this datanode"}
		return []logs.Diagnosis{d.Conclude(logs.CannotTell, "a write failed at %s, and no line shows updateBCSID as the cause.",
			logs.Clock(failure.Time))}
	case len(lastStart) > 0:
		d := logs.Diagnosis{Missing: "whether the log of the datanode is complete. If so, no write has failed because of it"}
		return []logs.Diagnosis{d.Conclude(logs.CannotTell, "no line shows it, and none can exclude it.")}
	}
	return nil
}

// messageID identifies a log message by its place in the logs.
type messageID struct {
	file string
	line int
}

// patternsByMessage returns the patterns that each message matches. An error and a line of its stack trace are one
// message, but two events.
func patternsByMessage(in *logs.Logs) map[messageID][]*logs.Pattern {
	patterns := map[messageID][]*logs.Pattern{}
	for _, e := range in.Events {
		id := messageID{e.File, e.Line}
		patterns[id] = append(patterns[id], e.Pattern)
	}
	return patterns
}
