// Package signatures recognises the bugs of append-window in log files, for mc logs.
package signatures

import (
	"fmt"
	"slices"
	"time"

	"mc/internal/logs"
	"mc/model/story"
	"mc/spec/internal/messages"
)

// All has the signatures of RATIS-2145 and finding-3.
var All = []story.Signature{signature, droppedWritesSignature}

// signature recognises RATIS-2145.
//
// The leader sends at most 8 requests without a reply. In Ratis 3.0.0 to 3.1.0, a request that times
// out keeps its place. If the follower's log worker purges segments instead of flushing the last
// entries, it never replies, and gets nothing more. Heartbeats still succeed.
var signature = &logs.Signature{
	System: messages.Ozone,
	Bug:    "RATIS-2145",
	Fixed:  "Ratis 3.1.1 and Ozone 1.4.1",
	Remedy: "restart the follower, or let the leader take a snapshot and purge its log. It can happen again.",
	Needs:  "the logs of the leader and its followers, with warnings",
	Patterns: []*logs.Pattern{
		msgTimeout, msgHeartbeatTimeout, msgStreamError, messages.InstallNotification, msgNewerRelease,
		msgPurge, msgInstall, msgWorkerFailure, messages.FollowerStart, msgRoll, msgNewSegment, msgElected, msgNewLeader,
	},
	Find: findHang,
}

var (
	// Written by the leader.
	msgTimeout = logs.Message("<leader>@<group>-><follower>-GrpcLogAppender: Timed out appendEntries, *i:{index})",
		"<leader>@<group>-><follower>-GrpcLogAppender:  appendEntries Timeout, *i:{index})") // Ratis 3.0.0
	msgHeartbeatTimeout = logs.Message("<leader>@<group>-><follower>-GrpcLogAppender: Timed out HEARTBEAT appendEntries",
		"<leader>@<group>-><follower>-GrpcLogAppender: HEARTBEAT appendEntries Timeout")
	msgStreamError = logs.Message("<leader>@<group>-><follower>-AppendLogResponseHandler: Failed appendEntries")

	// Releases after the fix word some messages differently: since Ratis 3.2.1, and since 3.3.0.
	msgNewerRelease = logs.Message("<leader>@<group>-><peer>-InstallSnapshotNotification: ",
		"<leader>@<group>-><peer>-GrpcLogAppender: Timed out appendEntries, *cid={id}:")

	// Written by the follower.
	msgPurge         = logs.Message("<follower>@<group>-SegmentedRaftLog: purgeIndex: updateToMax old=*, new={index}, updated? true")
	msgInstall       = logs.Message("<follower>@<group>: receive installSnapshot: ")
	msgWorkerFailure = logs.Message("<follower>@<group>-SegmentedRaftLogWorker hit exception")

	// Written by both.
	msgRoll       = logs.Message("<member>@<group>-SegmentedRaftLogWorker: Rolling segment * to index:{index}")
	msgNewSegment = logs.Message("<member>@<group>-SegmentedRaftLogWorker: created new log segment *log_inprogress_{first}")
	msgElected    = logs.Message("<leader>@<group>: changes role from *CANDIDATE to LEADER")
	msgNewLeader  = logs.Message("<member>@<group>: change Leader from * to <leader> at term")
)

// lastEntry returns the last entry that a member certainly has when it logs e, which is a msgNewSegment or a msgRoll:
// the one before the new segment, or the last one of the old segment.
func lastEntry(e *logs.Event) int {
	if e.Is(msgNewSegment) {
		return e.Int("first") - 1
	}
	return e.Int("index")
}

// An appenderHistory is what the logs show of the GrpcLogAppender for one follower. A hang begins with a series of
// timeouts of its requests.
type appenderHistory struct {
	leader, group, follower string

	first, last    *logs.Event // the current series of timeouts; first is nil if there is none
	index          int         // the last entry in the requests that timed out
	leaderProgress *logs.Event // a new segment of the leader after the timeouts
	purge          *logs.Event // the last purge of the follower's log
}

func (a *appenderHistory) timingOut() bool { return a.first != nil }

// findHang returns a diagnosis for each series of timeouts that may be a hang, or else one for the logs as a whole.
func findHang(in *logs.Logs) []logs.Diagnosis {
	var found []logs.Diagnosis
	appenders := map[string]*appenderHistory{}
	// endSeries ends the appender's series of timeouts, if it has one. end is nil if the logs end first.
	endSeries := func(a *appenderHistory, end *logs.Event) {
		if a.timingOut() && a.mayHaveHung(end) {
			found = append(found, a.diagnose(in, end))
		}
		a.first = nil
	}
	for _, e := range in.Events {
		group, member, follower := e.Get("group"), e.Get("member"), e.Get("follower")
		// a is the appender for the follower that e names. The cases for messages that name none do not use it.
		a := appenders[messages.Follower(e)]
		if a == nil && follower != "" {
			a = &appenderHistory{group: group, follower: follower}
			appenders[messages.Follower(e)] = a
		}
		switch e.Pattern {
		case msgTimeout:
			if a.last == nil || e.Time.Sub(a.last.Time) > messages.StuckAfter {
				endSeries(a, e) // after such a pause this is a new request, so the leader was able to send
			}
			a.addTimeout(e)
		case msgPurge:
			a.purge = e
		case msgRoll, msgNewSegment:
			// A new segment counts as progress only if the member has all entries that have timed out.
			for _, a := range appenders {
				if a.group != group || !a.timingOut() || lastEntry(e) < a.index {
					continue
				}
				switch {
				case a.follower == member: // the follower has the entries, so the hang is over
					endSeries(a, e)
				case a.leader == member: // the leader has had entries to send
					a.leaderProgress = e
				}
			}
		case msgElected: // a new leader has new appenders
			for _, a := range appenders {
				if a.group == group {
					endSeries(a, e)
				}
			}
		// The follower has failed, is unreachable, gets a snapshot, or has restarted.
		case msgWorkerFailure, msgHeartbeatTimeout, msgStreamError, messages.InstallNotification, msgInstall, messages.FollowerStart:
			endSeries(a, e)
		}
	}
	for _, a := range appenders {
		endSeries(a, nil)
	}
	if len(found) == 0 && len(in.Servers()) > 0 {
		return []logs.Diagnosis{diagnoseWithoutHang(in)}
	}
	return found
}

// addTimeout adds e to the current series, or begins one with it.
func (a *appenderHistory) addTimeout(e *logs.Event) {
	if a.first == nil {
		a.first, a.index = e, 0
	}
	a.leader = e.Get("leader")
	a.last = e
	a.index = max(a.index, e.Int("index"))
	a.leaderProgress = nil // only progress after the last timeout counts
}

// mayHaveHung reports whether a series of timeouts with this end deserves a diagnosis. It does not if the end comes
// soon, or shows that the leader went on sending. That does not exclude a hang at another time.
func (a *appenderHistory) mayHaveHung(end *logs.Event) bool {
	return end == nil || end.Time.Sub(a.last.Time) >= messages.StuckAfter && !end.Is(msgRoll, msgNewSegment, msgTimeout)
}

// diagnose decides whether a series of timeouts was the bug. end is the event that ends the series, or nil if it lasts
// to the end of the logs.
func (a *appenderHistory) diagnose(in *logs.Logs, end *logs.Event) logs.Diagnosis {
	until := in.End("")
	if end != nil {
		until = end.Time
	}
	endsWith := func(patterns ...*logs.Pattern) bool { return end != nil && end.Is(patterns...) }
	// A leader that hangs sends no requests, so the timeouts stop too. A long silence after the last one is the
	// symptom. It is no proof: a follower whose log is cut, or whose disk hangs, is silent too.
	silence := until.Sub(a.last.Time)
	stuck := silence >= messages.StuckAfter
	// An install notification shows the leader's nextIndex, which grows with each entry that the leader sends.
	sentNothingSince := endsWith(messages.InstallNotification) && end.Int("next") <= a.index+1
	// The bug begins with a purge of the follower's log. An earlier purge than this cannot explain the timeouts.
	shortlyBefore := a.first.Time.Add(-messages.StuckAfter)
	purgedShortlyBefore := a.purge != nil && !a.purge.Time.Before(shortlyBefore)
	firstAt, lastAt, endAt := logs.Clock(a.first.Time), logs.Clock(a.last.Time), logs.Clock(until)

	d := logs.Diagnosis{Server: a.follower, For: silence, Evidence: logs.Sorted(a.first, a.last, a.purge, a.leaderProgress, end)}
	switch {
	case hasFix(in, a.leader, until):
		return d.Conclude(logs.NotHit, "%s replied late at %s, but the release of its leader %s has the fix.",
			a.follower, lastAt, a.leader)
	case stuck && sentNothingSince:
		return d.Conclude(logs.Hit, "%s got no entries from %s to %s (%s), while the leader %s went on.",
			a.follower, firstAt, endAt, logs.Elapsed(until.Sub(a.first.Time)), a.leader)
	case endsWith(msgWorkerFailure):
		d.Missing = "that error"
		return d.Conclude(logs.CannotTell, "%s replied late, and its log failed at %s.", a.follower, endAt)
	case stuck && !in.Covers(a.follower, shortlyBefore, a.first.Time):
		d.Missing = fmt.Sprintf("the log of %s from %s to %s", a.follower, logs.Clock(shortlyBefore), endAt)
		return d.Conclude(logs.CannotTell, "%s replied late at %s, and no log shows whether it went on.", a.follower, lastAt)
	case !stuck || a.leaderProgress == nil: // the logs end too soon, or an idle leader explains the silence
		d.Missing = "the logs of the next minute in which clients write"
		return d.Conclude(logs.CannotTell, "%s replied late at %s, and no line shows that the leader %s wrote until %s.",
			a.follower, lastAt, a.leader, endAt)
	case !purgedShortlyBefore:
		d.Missing = "a stack trace of " + a.follower + " (jstack): is its SegmentedRaftLogWorker in force0? Then its disk hangs"
		return d.Conclude(logs.CannotTell, "%s seems to get nothing since %s, but no line shows the purge that this bug needs.",
			a.follower, lastAt)
	}
	d.Missing = "whether the log of " + a.follower + " is complete, and its disk works (in jstack, SegmentedRaftLogWorker is " +
		"not in force0). If so, this is the bug, and a restart of " + a.follower + " ends it"
	return d.Conclude(logs.CannotTell, "it looks like it. %s purged its log, and no line shows that it got entries from %s to %s "+
		"(%s), while the leader %s went on.", a.follower, firstAt, endAt, logs.Elapsed(until.Sub(a.first.Time)), a.leader)
}

// hasFix reports whether the logs show that a leader ran a Ratis release with the fix at or before the given time. Such
// releases word some messages differently.
func hasFix(in *logs.Logs, leader string, by time.Time) bool {
	return slices.ContainsFunc(in.Events, func(e *logs.Event) bool {
		return e.Is(msgNewerRelease) && e.Get("leader") == leader && !e.Time.After(by)
	})
}

// diagnoseWithoutHang returns the diagnosis for logs that show no hang. That proves nothing, because the few
// timeouts of a hang may be the lines that are missing.
func diagnoseWithoutHang(in *logs.Logs) logs.Diagnosis {
	var leader *logs.Event // the last event that names a leader
	for _, e := range in.Events {
		if name := e.Get("leader"); name != "" && name != "null" { // Ratis prints null during an election
			leader = e
		}
	}
	d := logs.Diagnosis{Missing: "the log of the leader, with its warnings"}
	if leader == nil {
		return d.Conclude(logs.CannotTell, "no line says who the leader is.")
	}
	name := leader.Get("leader")
	switch {
	case hasFix(in, name, leader.Time):
		return logs.Diagnosis{}.Conclude(logs.NotHit, "the release of the leader %s has the fix.", name)
	case !slices.Contains(in.Servers(), name):
		d.Missing = "the log of " + name
		return d.Conclude(logs.CannotTell, "%s leads at %s, and its log is not there.", name, logs.Clock(leader.Time))
	}
	d.Missing = "its release, or whether its log is complete since its election"
	return d.Conclude(logs.CannotTell, "no line shows that a follower of %s hung after a timeout.", name)
}
