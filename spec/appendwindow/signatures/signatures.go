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

// An appenderHistory is what the logs show of the GrpcLogAppender for one follower.
type appenderHistory struct {
	leader, group, follower string

	first, last    *logs.Event // the current series of timeouts; first is nil if there is none
	index          int         // the last entry in the requests that timed out
	leaderProgress *logs.Event // a new segment of the leader after the timeouts
	purge          *logs.Event // the last purge of the follower's log
}

// timingOut reports whether the appender is in a series of timeouts.
func (a *appenderHistory) timingOut() bool { return a.first != nil }

// findHang searches the logs of Ratis servers for an appender that hangs. The appender is the leader's thread that
// sends entries to one follower, and a hang begins with a series of timeouts of its requests.
//
// findHang returns a diagnosis for each such series, and for each failure of a follower's log worker. If there is
// neither, it returns one diagnosis for the logs as a whole.
func findHang(in *logs.Logs) []logs.Diagnosis {
	var found []logs.Diagnosis
	appenders := map[string]*appenderHistory{} // by follower
	// endSeries ends the appender's series of timeouts, if it has one. end is nil if the logs end first.
	endSeries := func(a *appenderHistory, end *logs.Event) {
		if a.timingOut() {
			found = append(found, a.diagnose(in, end))
			a.first = nil // without a first timeout, there is no series
		}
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
			// The server member has begun a new log segment. That counts as progress only if the member has all entries
			// that have timed out, up to a.index.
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
		case msgWorkerFailure:
			endSeries(a, e)
			const anyServer = ""
			untilLogsEnd := in.End(anyServer).Sub(e.Time)
			d := logs.Diagnosis{Server: follower, For: untilLogsEnd, Evidence: []*logs.Event{e}}
			found = append(found, d.Conclude(logs.NotHit,
				"the log of %s failed at %s. It gets no entries since: see the error.", follower, logs.Clock(e.Time)))
		// The follower is unreachable, gets a snapshot, or has restarted.
		case msgHeartbeatTimeout, msgStreamError, messages.InstallNotification, msgInstall, messages.FollowerStart:
			endSeries(a, e)
		}
	}
	for _, a := range appenders {
		endSeries(a, nil)
	}
	if len(found) == 0 && len(in.Servers()) > 0 {
		return []logs.Diagnosis{diagnoseWithoutTimeouts(in)}
	}
	return found
}

// addTimeout adds e, the leader's message that an AppendEntries request has timed out, to the current series of
// timeouts, or begins a series with it.
func (a *appenderHistory) addTimeout(e *logs.Event) {
	if a.first == nil {
		a.first, a.index = e, 0
	}
	a.leader = e.Get("leader")
	a.last = e
	a.index = max(a.index, e.Int("index")) // the highest log index in the requests of this series
	a.leaderProgress = nil                 // only progress after the last timeout counts
}

// diagnose decides whether a series of timeouts was the bug: the leader stops sending entries to a follower because
// timed-out requests fill its window, the limit on unanswered requests. end is the event that ends the series, or
// nil if it lasts to the end of the logs. The cases rule out other explanations; what remains is a hit.
func (a *appenderHistory) diagnose(in *logs.Logs, end *logs.Event) logs.Diagnosis {
	const anyServer = ""
	until := in.End(anyServer)
	if end != nil {
		until = end.Time
	}
	endsWith := func(patterns ...*logs.Pattern) bool { return end != nil && end.Is(patterns...) }
	// A leader that hangs sends no requests, so the timeouts stop too. A long silence after the last one is the
	// symptom.
	silence := until.Sub(a.last.Time)
	stuck := silence >= messages.StuckAfter
	// An install notification shows the leader's nextIndex, which grows with each entry that the leader sends.
	nextIndexAtTimeout := a.index + 1 // a.index is the last entry that timed out
	sentNothingSince := endsWith(messages.InstallNotification) && end.Int("next") <= nextIndexAtTimeout
	// The bug begins with a purge of the follower's log. An earlier purge than this cannot explain the timeouts.
	shortlyBefore := a.first.Time.Add(-messages.StuckAfter)
	purgedShortlyBefore := a.purge != nil && !a.purge.Time.Before(shortlyBefore)
	hadEntriesToSend := a.leaderProgress != nil // the leader's own log has grown since the last timeout
	firstAt, lastAt, endAt := logs.Clock(a.first.Time), logs.Clock(a.last.Time), logs.Clock(until)

	d := logs.Diagnosis{Server: a.follower, For: silence, Evidence: logs.Sorted(a.first, a.last, a.purge, a.leaderProgress, end)}
	switch {
	case hasFix(in, a.leader, until):
		return d.Conclude(logs.NotHit, "%s replied late at %s, but the release of its leader %s has the fix.",
			a.follower, lastAt, a.leader)
	case endsWith(msgWorkerFailure):
		return d.Conclude(logs.NotHit, "%s replied late, and its log failed at %s.", a.follower, endAt)
	case stuck && sentNothingSince: // this is proof, so the follower's log is not needed
		return a.concludeHit(d, end, until)
	case stuck && !in.Covers(a.follower, shortlyBefore, a.first.Time):
		d.Missing = fmt.Sprintf("the log of %s from %s to %s", a.follower, logs.Clock(shortlyBefore), endAt)
		return d.Conclude(logs.CannotTell, "%s replied late at %s, and no log shows whether it went on.", a.follower, lastAt)
	case endsWith(msgRoll, msgNewSegment, msgTimeout):
		// Each shows that the leader went on sending: the follower has begun a new log segment, or a new request has
		// timed out. (A timeout ends a series only after a long pause.)
		return d.Conclude(logs.NotHit, "%s replied late from %s on, but got more entries by %s without help.",
			a.follower, firstAt, endAt)
	case !stuck && endsWith(msgHeartbeatTimeout, msgStreamError):
		return d.Conclude(logs.NotHit, "%s could not be reached at %s, also not for heartbeats.", a.follower, endAt)
	case !stuck && end != nil:
		return d.Conclude(logs.NotHit, "%s replied late at %s, and went on %s later.", a.follower, lastAt, logs.Elapsed(silence))
	case !stuck || !hadEntriesToSend: // the logs end too soon, or an idle leader explains the silence
		d.Missing = "the logs of the next minute in which clients write"
		return d.Conclude(logs.CannotTell, "%s replied late at %s, and the leader %s wrote nothing until %s.",
			a.follower, lastAt, a.leader, endAt)
	case !purgedShortlyBefore:
		d.Missing = "a stack trace of " + a.follower + " (jstack): is its SegmentedRaftLogWorker in force0? Then its disk hangs"
		return d.Conclude(logs.CannotTell, "%s gets nothing since %s, but its log did not purge segments, which this bug needs.",
			a.follower, lastAt)
	}
	return a.concludeHit(d, end, until)
}

// concludeHit completes d with the verdict that the bug has occurred: the follower got no entries from the first
// timeout to the time until. end is the event that ended this, or nil if it lasts to the end of the logs.
func (a *appenderHistory) concludeHit(d logs.Diagnosis, end *logs.Event, until time.Time) logs.Diagnosis {
	d = d.Conclude(logs.Hit, "%s got no entries from %s to %s (%s), but answered heartbeats, while the leader %s went on.",
		a.follower, logs.Clock(a.first.Time), logs.Clock(until), logs.Elapsed(until.Sub(a.first.Time)), a.leader)
	if end == nil {
		d.Text += " A disk that hangs looks the same: then jstack shows its SegmentedRaftLogWorker in force0."
	}
	return d
}

// hasFix reports whether the logs show that a leader ran a Ratis release with the fix at or before the given time. Such
// releases word some messages differently.
func hasFix(in *logs.Logs, leader string, by time.Time) bool {
	return slices.ContainsFunc(in.Events, func(e *logs.Event) bool {
		return e.Is(msgNewerRelease) && e.Get("leader") == leader && !e.Time.After(by)
	})
}

// diagnoseWithoutTimeouts returns the diagnosis for logs in which no request times out. That alone proves nothing,
// because they may begin after the last timeout of a hang.
func diagnoseWithoutTimeouts(in *logs.Logs) logs.Diagnosis {
	var leader, elected *logs.Event // the last event that names a leader, and the last election
	for _, e := range in.Events {
		if name := e.Get("leader"); name != "" && name != "null" { // Ratis prints null during an election
			leader = e
		}
		if e.Is(msgElected) {
			elected = e
		}
	}
	d := logs.Diagnosis{Missing: "the log of the leader, with its warnings"}
	if leader == nil {
		return d.Conclude(logs.CannotTell, "no line says who the leader is.")
	}
	name := leader.Get("leader")
	if !slices.Contains(in.Servers(), name) {
		d.Missing = "the log of " + name
		return d.Conclude(logs.CannotTell, "%s leads at %s, and its log is not there.", name, logs.Clock(leader.Time))
	}
	// The logs reach back to the election, so they would have any timeout of this leader.
	if elected != nil && elected.Get("leader") == name {
		return logs.Diagnosis{}.Conclude(logs.NotHit, "no request of %s timed out since it became the leader at "+
			"%s.", name, logs.Clock(elected.Time))
	}
	// End("") is the time of the last line of all logs.
	if hasFix(in, name, in.End("")) {
		return logs.Diagnosis{}.Conclude(logs.NotHit, "the release of the leader %s has the fix.", name)
	}
	return diagnoseProgress(in, name)
}

// diagnoseProgress returns the diagnosis for logs that show no timeout, but begin after the election of the leader. A
// follower may still hang, because of a timeout before the logs begin.
//
// A server logs a message for each new segment of its Raft log, which shows the last entry before that segment. The
// leader's first such message sets a target. A follower that later reaches this entry does not hang.
func diagnoseProgress(in *logs.Logs, leader string) logs.Diagnosis {
	var d logs.Diagnosis
	var leaderSegment *logs.Event                                                         // the leader's first new segment
	behind := slices.DeleteFunc(in.Servers(), func(m string) bool { return m == leader }) // followers that have not reached it
	for _, e := range in.Events {
		switch {
		// Each of these may have ended a hang that began before the logs.
		case e.Is(messages.InstallNotification, messages.FollowerStart, msgStreamError):
			d.Missing = fmt.Sprintf("older logs of %s and %s", leader, e.Get("follower"))
			d.Evidence = []*logs.Event{e}
			return d.Conclude(logs.CannotTell, "%s was restarted, or needed a snapshot, at %s, "+
				"and no log shows why.", e.Get("follower"), logs.Clock(e.Time))
		case !e.Is(msgRoll, msgNewSegment): // only these two report a new segment
		case e.Get("member") == leader && leaderSegment == nil:
			leaderSegment = e
		case leaderSegment != nil && lastEntry(e) >= lastEntry(leaderSegment):
			behind = slices.DeleteFunc(behind, func(m string) bool { return m == e.Get("member") })
		}
	}
	onlyLeaderLog := len(in.Servers()) == 1 // then behind is empty only because no follower is known
	if leaderSegment == nil || len(behind) > 0 || onlyLeaderLog {
		d.Missing = fmt.Sprintf("older logs of %s, or later ones in which all followers begin new segments", leader)
		return d.Conclude(logs.CannotTell, "no request of the leader %s timed out, but these logs may begin after it happened.", leader)
	}
	return logs.Diagnosis{}.Conclude(logs.NotHit, "no request of the leader %s timed out, and all followers went on.", leader)
}
