// Package signatures recognises the bug of bcsid-map in log files, for mc logs.
package signatures

import (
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
	Patterns: []*logs.Pattern{msgUpdateBCSID, msgIllegalArgument, msgStackTrace, msgApplyFailure, msgWriteRefused, msgSnapshotLoaded},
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
	msgStackTrace      = logs.Message("pplyTransaction*\tat *HddsDispatcher.", "pplyTransaction*Exception: *\tat ")
)

// findFailedUpdates searches a datanode's logs for the bug: updateBCSID throws an exception, because container2BCSIDMap
// lacks the container. The first such exception is a hit. Without one, each other failure gets a diagnosis. If nothing
// has failed since a pipeline started, the diagnosis is that the bug was not hit.
func findFailedUpdates(in *logs.Logs) (found []logs.Diagnosis) {
	patterns := patternsByMessage(in)
	lastStart := map[string]*logs.Event{} // by log: the last start of a pipeline
	hasOtherCause := map[string]bool{}    // by log: a stack trace shows a failure that is not the bug
	var lastStartOfAll *logs.Event        // the last start in any log
	for _, e := range in.Events {
		// A message can match several patterns, such as an error and a line of its stack trace. e is one such match.
		messageMatches := func(p *logs.Pattern) bool { return slices.Contains(patterns[messageID{e.File, e.Line}], p) }
		// A datanode refuses writes after a failure. If the log has neither a failure with a known cause nor a start so
		// far, the first failure can be in an earlier log.
		beginsTooLate := !hasOtherCause[e.Log] && lastStart[e.Log] == nil
		d := logs.Diagnosis{Evidence: logs.Sorted(lastStart[e.Log], e)}
		switch {
		case e.Is(msgSnapshotLoaded): // a pipeline loads its snapshot when it starts
			lastStart[e.Log], lastStartOfAll = e, e
		case e.Is(msgUpdateBCSID) && messageMatches(msgIllegalArgument):
			return []logs.Diagnosis{d.Conclude(logs.Hit,
				"a datanode could not commit a block at %s, because container2BCSIDMap lacks its container.", logs.Clock(e.Time))}
		case e.Is(msgWriteRefused) && beginsTooLate:
			d.Missing = "the earlier log of this datanode, with the first error"
			found = append(found, d.Conclude(logs.CannotTell,
				"a write was refused at %s, because an earlier one had failed.", logs.Clock(e.Time)))
		case !e.Is(msgApplyFailure) || messageMatches(msgWriteRefused):
			// Ignore other messages, and transactions that failed only because of an earlier failure.
		case messageMatches(msgStackTrace): // the stack trace is there, but it is not that of the bug
			hasOtherCause[e.Log] = true
			found = append(found, d.Conclude(logs.NotHit,
				"a transaction failed at %s, but for another reason: see its stack trace.", logs.Clock(e.Time)))
		default: // a transaction has failed, and the log lacks its stack trace
			d.Missing = "the whole stack trace of this error"
			found = append(found, d.Conclude(logs.CannotTell, "a transaction failed at %s.", logs.Clock(e.Time)))
		}
	}
	if found == nil && lastStartOfAll != nil {
		d := logs.Diagnosis{Evidence: logs.Sorted(lastStartOfAll)}
		const allServers = ""
		found = append(found, d.Conclude(logs.NotHit, "no PutBlock failed in updateBCSID from the start of the pipeline at %s until %s.",
			logs.Clock(lastStartOfAll.Time), logs.Clock(in.End(allServers))))
	}
	return found
}

// messageID identifies a log message by its place in the logs.
type messageID struct {
	file string
	line int
}

// patternsByMessage returns all patterns that each log message matches. A message can match several, such as an error
// and a line of its stack trace, and in.Events then has a separate event for each.
func patternsByMessage(in *logs.Logs) map[messageID][]*logs.Pattern {
	patterns := map[messageID][]*logs.Pattern{}
	for _, e := range in.Events {
		id := messageID{e.File, e.Line}
		patterns[id] = append(patterns[id], e.Pattern)
	}
	return patterns
}
