package signatures

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"mc/internal/logs"
)

// This file has what else can go wrong around a snapshot installation: the findings 1 to 3 of docs/bugs.md,
// and RATIS-2507.

// OM replaces its DB while Ratis still applies entries. It terminates at the first transaction that meets the
// closed DB, or that is older than the checkpoint.
var doubleApply = logs.Signature{
	Bug:      "finding 1",
	Remedy:   "no remedy has been tried. The index in the OM DB may now be too low; see finding 1 in docs/bugs.md.",
	Patterns: []*logs.Pattern{begins, opensCheckpoint, replacesDB, reloads, starts, terminates, goesBack},
	Find:     findDoubleApply,
}

// Written by OM. These messages do not name their writer.
var (
	opensCheckpoint = logs.Message("Installing checkpoint with OMTransactionInfo ")
	replacesDB      = logs.Message("Replaced DB with checkpoint from OM: <leader>, term: {term}, index: {index}")
	terminates      = logs.Message("Terminating with exit status ")
	goesBack        = logs.Message("newTermIndex = (t:{term}, i:{index}) < oldTermIndex = (t:{oldTerm}, i:{old})")
)

func findDoubleApply(in *logs.Logs) (found []logs.Finding) {
	type om struct {
		name                     string
		opened, replaced, reload *logs.Event
		dead                     bool
	}
	oms := map[string]*om{} // by log
	for _, e := range in.Events {
		o := oms[e.Log]
		if o == nil {
			o = &om{name: "an OM"}
			oms[e.Log] = o
		}
		f := logs.Finding{Server: o.name, Evidence: logs.Sorted(o.opened, o.replaced, e)}
		// The double buffer flushes a transaction a moment after Ratis has applied it.
		installing := cmp.Or(o.opened, o.replaced) != nil && (o.reload == nil || e.Time.Sub(o.reload.Time) < long)
		switch {
		case e.Pattern == begins || e.Pattern == starts:
			*o = om{name: e.Get("follower")}
		case e.Pattern == opensCheckpoint:
			o.opened, o.replaced, o.reload = e, nil, nil
		case e.Pattern == replacesDB:
			o.replaced = e
		case e.Pattern == reloads:
			if o.opened != nil && o.reload == nil {
				found = append(found, f.Say(logs.NotHit, "%s did not terminate while it installed a checkpoint at %s.",
					o.name, clock(o.opened.Time)))
			}
			o.reload = e
		case o.dead || e.Pattern == terminates && e.Contains("< oldTermIndex"):
		case e.Pattern == goesBack && o.replaced != nil && e.Int("old") == o.replaced.Int("index"):
			o.dead = true
			found = append(found, f.Say(logs.Hit, "%s replaced its DB with a checkpoint at index %d, then applied transaction %d, "+
				"and terminated at %s.", o.name, e.Int("old"), e.Int("index"), clock(e.Time)))
		case e.Pattern == goesBack:
			f.Missing = "the minutes before in the same log, which show whether it had replaced its DB"
			found = append(found, f.Say(logs.CannotTell, "%s applied transaction %d after %d, at %s.",
				o.name, e.Int("index"), e.Int("old"), clock(e.Time)))
		case installing && e.Contains("Rocks Database is closed"):
			o.dead = true
			found = append(found, f.Say(logs.Hit, "%s applied a transaction while its DB was closed for a checkpoint, "+
				"and terminated at %s.", o.name, clock(e.Time)))
		case installing:
			f.Missing = "the error after that line"
			found = append(found, f.Say(logs.CannotTell, "%s terminated at %s while it installed a checkpoint.", o.name, clock(e.Time)))
		}
	}
	return found
}

// An append that the follower accepted before an installation fails after the reload. Since Ratis 3.1.3, all
// later appends wait for it, and fail with its exception.
var failedChain = logs.Signature{
	Bug:      "finding 2",
	Remedy:   "restart the follower. That is safe here, because it has reloaded. See finding 2 in docs/bugs.md.",
	Patterns: []*logs.Pattern{reloads, staleAppend, failsAgain, startsSegment, starts},
	Find:     findFailedChain,
}

const doesNotFit = "Difference between entry index and RaftLog's"

var (
	staleAppend = logs.Message("<follower>@<group>-SegmentedRaftLog: Failed to append (t:{term}, i:{index})")
	failsAgain  = logs.Message("<follower>: Failed APPEND_ENTRIES request ", // by the follower
		"<leader>@<group>-><follower>-AppendLogResponseHandler: Failed appendEntries") // by the leader
	startsSegment = logs.Message("<follower>@<group>-SegmentedRaftLogWorker: Starting segment from index:{index}")
)

func findFailedChain(in *logs.Logs) (found []logs.Finding) {
	type chain struct {
		reload, stale *logs.Event
		failures      series // of requests, since the last stale append
	}
	chains := map[string]*chain{} // by follower; one message does not name the group
	end := func(follower string, by *logs.Event) {
		c := chains[follower]
		delete(chains, follower)
		if c == nil || c.stale == nil && c.failures.count == 0 {
			return
		}
		f := logs.Finding{Server: follower, Evidence: logs.Sorted(c.reload, c.stale, c.failures.last, by)}
		at := clock(cmp.Or(c.stale, c.failures.first).Time)
		switch {
		case c.failures.lasts(3, long/4): // without a chain, only one request fails
			f.For = c.failures.last.Time.Sub(c.failures.first.Time)
			f = f.Say(logs.Hit, "an append of %s failed at %s, because the log had moved on to a snapshot. "+
				"All later AppendEntries failed with it, until %s (%s).", follower, at, clock(c.failures.last.Time), length(f.For))
		case by != nil && by.Pattern == startsSegment:
			f = f.Say(logs.NotHit, "an append of %s failed at %s, but later ones succeeded.", follower, at)
		default:
			f.Missing = "the log of " + follower + " for a minute in which clients write"
			f = f.Say(logs.CannotTell, "an append of %s failed at %s, and no line shows what became of later ones.", follower, at)
		}
		found = append(found, f)
	}
	for _, e := range in.Events {
		follower := e.Get("follower")
		c := cmp.Or(chains[follower], &chain{})
		switch {
		case e.Pattern == startsSegment || e.Pattern == starts:
			if c.reload == nil || c.reload.Get("group") == e.Get("group") {
				end(follower, e)
			}
			continue
		case e.Pattern == reloads:
			c.reload = cmp.Or(c.reload, e)
			f := logs.Finding{Server: follower}
			found = append(found, f.Say(logs.NotHit, "no append of %s failed after its reload at %s.", follower, clock(e.Time)))
		case e.Repeated() || !e.Contains(doesNotFit):
		case e.Pattern == staleAppend:
			c.stale, c.failures = e, series{}
		default:
			c.failures.add(e)
		}
		chains[follower] = c
	}
	for follower := range chains {
		end(follower, nil)
	}
	slices.Reverse(found) // of equal answers, the last says most
	return found
}

// A reload clears the queue of the log worker. The futures of the dropped writes never complete, and since
// Ratis 3.1.3 all later appends wait for them. Nothing is logged but the leader's timeouts.
var droppedWrites = logs.Signature{
	Bug:      "finding 3",
	Remedy:   "restart the follower. That is safe here, because it has reloaded. See finding 3 in docs/bugs.md.",
	Patterns: []*logs.Pattern{movesFlushIndex, closesSegment, reloads, purges, staleAppend, startsSegment, timedOut, starts},
	Find:     findDroppedWrites,
}

var (
	movesFlushIndex = logs.Message("<follower>@<group>-SegmentedRaftLogWorker: flushIndex: setUnconditionally {flushed} -> {index}")
	closesSegment   = logs.Message("<follower>@<group>-SegmentedRaftLogWorker: Closing segment * to index: {index}")
)

// A reload is what the logs show of one, and of the appends after it.
type reload struct {
	follower      string
	moved, closed *logs.Event // flushIndex is set to the snapshot, and the open segment is closed
	reloaded      *logs.Event
	purged        *logs.Event // the log worker has run all tasks that are left from before
	appended      *logs.Event // the first append after the reload, whether it succeeds or not
	timeouts      series      // of entries after the snapshot
}

func findDroppedWrites(in *logs.Logs) (found []logs.Finding) {
	var all []*reload
	last := map[string]*reload{} // by group and follower
	started, unexplained := map[string]bool{}, map[string]series{}
	for _, e := range in.Events {
		key := e.Get("group") + e.Get("follower")
		r := last[key]
		started[key] = started[key] || e.Pattern == starts
		if timeouts := unexplained[key]; e.Pattern == timedOut && r == nil && !started[key] {
			timeouts.add(e)
			unexplained[key] = timeouts
		} else if e.Pattern == startsSegment || e.Pattern == starts || e.Pattern == movesFlushIndex {
			delete(unexplained, key)
		}
		switch {
		case e.Pattern == movesFlushIndex:
			last[key] = &reload{follower: e.Get("follower"), moved: e}
			all = append(all, last[key])
		case r == nil:
		case e.Pattern == starts:
			delete(last, key)
		case e.Pattern == closesSegment:
			r.closed = e
		case e.Pattern == reloads:
			r.reloaded = e
		case e.Pattern == purges:
			r.purged = cmp.Or(r.purged, e)
		case e.Pattern != timedOut:
			r.appended = cmp.Or(r.appended, e)
		case e.Int("index") > r.moved.Int("index"):
			r.timeouts.add(e)
		}
	}
	for _, r := range all {
		if r.reloaded != nil { // a truncation and a start also set flushIndex
			found = append(found, r.judge())
		}
	}
	for _, key := range slices.Sorted(maps.Keys(unexplained)) {
		timeout := unexplained[key].last
		if follower := timeout.Get("follower"); in.End(timeout.Get("leader")).Sub(timeout.Time) < long {
			f := logs.Finding{Server: follower, Evidence: logs.Sorted(timeout), Missing: "the log of " + follower + " from its last reload or start on"}
			found = append(found, f.Say(logs.CannotTell, "AppendEntries to %s still timed out at %s.", follower, clock(timeout.Time)))
		}
	}
	return found
}

func (r *reload) judge() logs.Finding {
	f := logs.Finding{Server: r.follower, Evidence: logs.Sorted(r.moved, r.closed, r.reloaded, r.purged, r.timeouts.last)}
	at := clock(r.reloaded.Time)
	unflushed := r.closed != nil && r.closed.Int("index") > r.moved.Int("flushed")
	// A request times out after 3 s. If the log worker was idle for most of them, the disk is not the reason.
	overdue := r.timeouts.count > 0 && r.purged != nil && r.timeouts.last.Time.Sub(r.purged.Time) >= 2*time.Second
	switch {
	case !unflushed && (r.closed != nil || r.appended != nil || r.timeouts.count == 0):
		return f.Say(logs.NotHit, "%s had flushed its log when it reloaded at %s.", r.follower, at)
	case r.appended != nil && r.appended.Pattern == staleAppend,
		r.appended != nil && (r.timeouts.count == 0 || r.timeouts.first.Time.Sub(r.appended.Time) >= long/2):
		return f.Say(logs.NotHit, "no append of %s waited for a dropped write after its reload at %s.", r.follower, at)
	case r.appended != nil:
		f.Missing = "the leader's matchIndex for it: without the append chain, a dropped write blocks only the replies"
		return f.Say(logs.CannotTell, "%s reloaded at %s with writes outstanding. It appends entries, but its replies time out.", r.follower, at)
	case unflushed && overdue:
		f.For = r.timeouts.last.Time.Sub(r.reloaded.Time)
		return f.Say(logs.Hit, "%s reloaded at %s while entry %d waited for its log worker. It has appended nothing since, "+
			"although the log worker is idle, and AppendEntries timed out until %s.",
			r.follower, at, r.closed.Int("index"), clock(r.timeouts.last.Time))
	}
	f.Missing = "the logs of " + r.follower + " and its leader for a minute in which clients write"
	return f.Say(logs.CannotTell, "%s reloaded at %s, perhaps with writes outstanding, and has appended nothing since.", r.follower, at)
}

// A server that starts with a snapshot beyond its log keeps its open segment, and the next entry does not fit.
// This is what becomes of a follower that is restarted because of HDDS-17573.
var segmentGap = logs.Signature{
	Bug: "RATIS-2507",
	Remedy: "stop the follower, move the files log_* out of its Ratis directory, keep raft-meta, and start it. " +
		"Do so only while the other two members are healthy. The change for RATIS-2507 in Ratis 3.3.0 " +
		"only keeps the entry off the disk.",
	Patterns: []*logs.Pattern{logBehind, leavesGap, starts},
	Find:     findSegmentGap,
}

var (
	logBehind = logs.Message("End log index {end} is smaller than last index in snapshot {index}")
	leavesGap = logs.Message("gap between entries {index} and {end}", "gap between start index {end} and first entry to append {index}")
)

func findSegmentGap(in *logs.Logs) (found []logs.Finding) {
	behind, names := map[string]*logs.Event{}, map[string]string{} // by log
	for _, e := range in.Events {
		name := cmp.Or(names[e.Log], "a follower")
		f := logs.Finding{Server: name, Evidence: logs.Sorted(behind[e.Log], e)}
		switch {
		case e.Pattern == starts:
			names[e.Log] = e.Get("follower")
		case e.Pattern == logBehind:
			behind[e.Log] = e
		case e.Pattern != leavesGap:
		case behind[e.Log] != nil && e.Int("index") == behind[e.Log].Int("index")+1:
			found = append(found, f.Say(logs.Hit, "%s started with its log at index %d and its snapshot at %d. The next entry left a gap at %s.",
				name, behind[e.Log].Int("end"), behind[e.Log].Int("index"), clock(e.Time)))
		default:
			f.Missing = "the follower's log from its last start on"
			found = append(found, f.Say(logs.CannotTell, "entry %d left a gap in a log segment at %s.", e.Int("index"), clock(e.Time)))
		}
	}
	return found
}
