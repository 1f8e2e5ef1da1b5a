package signatures

import (
	"fmt"
	"slices"
	"time"

	"mc/internal/logs"
)

// The leader sends at most 8 requests without a reply. In Ratis 3.0.0 to 3.1.0, a request that times
// out keeps its place. If the follower's log worker purges segments instead of flushing the last
// entries, it never replies, and gets nothing more. Heartbeats still succeed.
var appendWindow = logs.Signature{
	Bug:      "RATIS-2145",
	Fixed:    "Ratis 3.1.1 and Ozone 1.4.1",
	Remedy:   "restart the follower, or let the leader take a snapshot and purge its log. It can happen again.",
	Needs:    "the logs of the leader and its followers, with warnings",
	Patterns: []*logs.Pattern{timedOut, unreachable, lost, notifies, receives, purges, dies, starts, rolls, opens, leads, follows, newer},
	Find:     findAppendWindow,
}

var (
	// Written by the leader.
	timedOut = logs.Message("<leader>@<group>-><follower>-GrpcLogAppender: Timed out appendEntries, *i:{index})",
		"<leader>@<group>-><follower>-GrpcLogAppender:  appendEntries Timeout, *i:{index})") // Ratis 3.0.0
	unreachable = logs.Message("<leader>@<group>-><follower>-GrpcLogAppender: Timed out HEARTBEAT appendEntries",
		"<leader>@<group>-><follower>-GrpcLogAppender: HEARTBEAT appendEntries Timeout")
	lost     = logs.Message("<leader>@<group>-><follower>-AppendLogResponseHandler: Failed appendEntries")
	notifies = logs.Message("<leader>@<group>-><follower>-GrpcLogAppender: " +
		"notifyInstallSnapshot with firstAvailable=*followerNextIndex={next}")

	// Releases after the fix word some messages differently: since Ratis 3.2.1, and since 3.3.0.
	newer = logs.Message("<leader>@<group>-><peer>-InstallSnapshotNotification: ",
		"<leader>@<group>-><peer>-GrpcLogAppender: Timed out appendEntries, *cid={id}:")

	// Written by the follower.
	purges   = logs.Message("<follower>@<group>-SegmentedRaftLog: purgeIndex: updateToMax old=*, new={index}, updated? true")
	receives = logs.Message("<follower>@<group>: receive installSnapshot: ")
	dies     = logs.Message("<follower>@<group>-SegmentedRaftLogWorker hit exception")
	starts   = logs.Message("<follower>@<group>: start as a follower")

	// Written by both.
	rolls   = logs.Message("<member>@<group>-SegmentedRaftLogWorker: Rolling segment * to index:{index}")
	opens   = logs.Message("<member>@<group>-SegmentedRaftLogWorker: created new log segment *log_inprogress_{first}")
	leads   = logs.Message("<leader>@<group>: changes role from *CANDIDATE to LEADER")
	follows = logs.Message("<member>@<group>: change Leader from * to <leader> at term")
)

// has returns the last entry that a member certainly has when it begins a new segment.
func has(e *logs.Event) int {
	if e.Pattern == opens {
		return e.Int("first") - 1
	}
	return e.Int("index")
}

// An appender sends the leader's entries to a follower.
type appender struct {
	leader, group, follower string

	first, last *logs.Event // requests that timed out; first is nil if the follower has gone on
	index       int         // of the last entry in them
	goesOn      *logs.Event // the leader, afterwards
	purge       *logs.Event // the last work of the follower's log
}

func findAppendWindow(in *logs.Logs) []logs.Finding {
	var found []logs.Finding
	appenders := map[string]*appender{}
	// ended notes what ends a series of timeouts: the follower goes on, or someone helps it.
	ended := func(a *appender, by *logs.Event) {
		if a.first != nil {
			found = append(found, a.judge(in, by))
			a.first = nil
		}
	}
	for _, e := range in.Events {
		group, member := e.Get("group"), e.Get("member")
		a := appenders[group+e.Get("follower")]
		if a == nil && e.Get("follower") != "" {
			a = &appender{group: group, follower: e.Get("follower")}
			appenders[group+a.follower] = a
		}
		switch e.Pattern {
		case timedOut:
			if a.last == nil || e.Time.Sub(a.last.Time) > long {
				ended(a, e) // the leader has sent more
			}
			if a.first == nil {
				a.first, a.index = e, 0
			}
			a.leader, a.last, a.index, a.goesOn = e.Get("leader"), e, max(a.index, e.Int("index")), nil
		case purges:
			a.purge = e
		case rolls, opens:
			for _, a := range appenders {
				switch {
				case a.group != group || a.first == nil || has(e) < a.index:
				case a.follower == member:
					ended(a, e)
				case a.leader == member:
					a.goesOn = e
				}
			}
		case leads:
			for _, a := range appenders {
				if a.group == group {
					ended(a, e)
				}
			}
		case dies:
			ended(a, e)
			f := logs.Finding{Server: a.follower, For: in.End("").Sub(e.Time), Evidence: []*logs.Event{e}}
			found = append(found, f.Say(logs.NotHit, "the log of %s failed at %s. It gets no entries since: "+
				"see the error.", a.follower, clock(e.Time)))
		case follows, newer:
		default: // unreachable, lost, notifies, receives, starts
			ended(a, e)
		}
	}
	for _, a := range appenders {
		ended(a, nil)
	}
	if len(found) == 0 && len(in.Servers()) > 0 {
		return []logs.Finding{withoutTimeouts(in)}
	}
	return found
}

// judge decides whether a series of timeouts was the bug. It ended with a message, or with the logs.
func (a *appender) judge(in *logs.Logs, end *logs.Event) logs.Finding {
	until, by := in.End(""), (*logs.Pattern)(nil)
	if end != nil {
		until, by = end.Time, end.Pattern
	}
	stuck := until.Sub(a.last.Time)
	f := logs.Finding{Server: a.follower, For: stuck, Evidence: logs.Sorted(a.first, a.last, a.purge, a.goesOn, end)}
	switch {
	case hasFix(in, a.leader, until):
		return f.Say(logs.NotHit, "%s replied late at %s, but the release of its leader %s has the "+
			"fix.", a.follower, clock(a.last.Time), a.leader)
	case by == dies:
		return f.Say(logs.NotHit, "%s replied late, and its log failed at %s.", a.follower, clock(until))
	case by == notifies && stuck >= long && end.Int("next") <= a.index+1:
		// The leader itself says that it has sent nothing since.
	case stuck >= long && !in.Covers(a.follower, a.first.Time.Add(-long), a.first.Time):
		f.Missing = fmt.Sprintf("the log of %s from %s to %s", a.follower, clock(a.first.Time.Add(-long)), clock(until))
		return f.Say(logs.CannotTell, "%s replied late at %s, and no log shows whether it went on.", a.follower, clock(a.last.Time))
	case by == rolls || by == opens || by == timedOut:
		return f.Say(logs.NotHit, "%s replied late from %s on, but got more entries by %s without "+
			"help.", a.follower, clock(a.first.Time), clock(until))
	case stuck < long && (by == unreachable || by == lost):
		return f.Say(logs.NotHit, "%s could not be reached at %s, also not for heartbeats.", a.follower, clock(until))
	case stuck < long && end != nil:
		return f.Say(logs.NotHit, "%s replied late at %s, and went on %s later.", a.follower, clock(a.last.Time), length(stuck))
	case stuck < long || a.goesOn == nil:
		f.Missing = "the logs of the next minute in which clients write"
		return f.Say(logs.CannotTell, "%s replied late at %s, and the leader %s wrote nothing until "+
			"%s.", a.follower, clock(a.last.Time), a.leader, clock(until))
	case a.purge == nil || a.first.Time.Sub(a.purge.Time) > long:
		f.Missing = "a stack trace of " + a.follower + " (jstack): is its SegmentedRaftLogWorker in force0? Then its disk hangs"
		return f.Say(logs.CannotTell, "%s gets nothing since %s, but its log did not purge segments, "+
			"which this bug needs.", a.follower, clock(a.last.Time))
	}
	f = f.Say(logs.Hit, "%s got no entries from %s to %s (%s), but answered heartbeats, while the leader %s went on.",
		a.follower, clock(a.first.Time), clock(until), length(until.Sub(a.first.Time)), a.leader)
	if end == nil {
		f.Text += " A disk that hangs looks the same: then jstack shows its SegmentedRaftLogWorker in force0."
	}
	return f
}

// hasFix reports whether a leader has written a message of a release with the fix by some time.
func hasFix(in *logs.Logs, leader string, by time.Time) bool {
	return slices.ContainsFunc(in.Events, func(e *logs.Event) bool {
		return e.Pattern == newer && e.Get("leader") == leader && !e.Time.After(by)
	})
}

// withoutTimeouts decides logs in which no request times out. They may begin after the last timeout.
func withoutTimeouts(in *logs.Logs) logs.Finding {
	var leader, elected, first *logs.Event // first is the leader's first new segment
	for _, e := range in.Events {
		if name := e.Get("leader"); name != "" && name != "null" { // Ratis prints null during an election
			leader = e
		}
		if e.Pattern == leads {
			elected = e
		}
	}
	f := logs.Finding{Missing: "the log of the leader, with its warnings"}
	if leader == nil {
		return f.Say(logs.CannotTell, "no line says who the leader is.")
	}
	name := leader.Get("leader")
	if !slices.Contains(in.Servers(), name) {
		f.Missing = "the log of " + name
		return f.Say(logs.CannotTell, "%s leads at %s, and its log is not there.", name, clock(leader.Time))
	}
	if elected != nil && elected.Get("leader") == name {
		return logs.Finding{}.Say(logs.NotHit, "no request of %s timed out since it became the leader at "+
			"%s.", name, clock(elected.Time))
	}
	if hasFix(in, name, in.End("")) {
		return logs.Finding{}.Say(logs.NotHit, "the release of the leader %s has the fix.", name)
	}
	behind := slices.DeleteFunc(in.Servers(), func(m string) bool { return m == name })
	for _, e := range in.Events {
		switch {
		case e.Pattern == notifies || e.Pattern == starts || e.Pattern == lost:
			f.Missing = fmt.Sprintf("older logs of %s and %s", name, e.Get("follower"))
			f.Evidence = []*logs.Event{e}
			return f.Say(logs.CannotTell, "%s was restarted, or needed a snapshot, at %s, "+
				"and no log shows why.", e.Get("follower"), clock(e.Time))
		case e.Pattern != rolls && e.Pattern != opens:
		case e.Get("member") == name && first == nil:
			first = e
		case first != nil && has(e) >= has(first):
			behind = slices.DeleteFunc(behind, func(m string) bool { return m == e.Get("member") })
		}
	}
	if first == nil || len(behind) > 0 || len(in.Servers()) == 1 {
		f.Missing = fmt.Sprintf("older logs of %s, or later ones in which all followers begin new segments", name)
		return f.Say(logs.CannotTell, "no request of the leader %s timed out, but these logs may begin after it happened.", name)
	}
	return logs.Finding{}.Say(logs.NotHit, "no request of the leader %s timed out, and all followers went on.", name)
}
