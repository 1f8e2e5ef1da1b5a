package signatures

import (
	"cmp"
	"slices"

	"mc/internal/logs"
	"mc/spec/internal/messages"
)

// doubleApplySignature recognises finding-1.
//
// OM replaces its DB while Ratis still applies entries. It terminates at the first transaction that meets the
// closed DB, or that is older than the checkpoint.
var doubleApplySignature = &logs.Signature{
	System: messages.Ozone,
	Bug:    "finding-1",
	Remedy: "no remedy has been tried. The index in the OM DB may now be too low; see finding 1 in docs/bugs.md.",
	Patterns: []*logs.Pattern{
		msgInstallStart, msgCheckpoint, msgDBReplaced, messages.Reload, messages.FollowerStart, msgTermination, msgIndexDecrease,
	},
	Find: findDoubleApply,
}

// Written by OM. These messages do not name their writer.
var (
	msgCheckpoint    = logs.Message("Installing checkpoint with OMTransactionInfo ")
	msgDBReplaced    = logs.Message("Replaced DB with checkpoint from OM: <leader>, term: {term}, index: {index}")
	msgTermination   = logs.Message("Terminating with exit status ")
	msgIndexDecrease = logs.Message("newTermIndex = (t:{term}, i:{index}) < oldTermIndex = (t:{oldTerm}, i:{old})")
)

// omProgress is how far an OM has come in its last installation of a checkpoint, according to its log.
type omProgress struct {
	name     string
	began    *logs.Event // it has begun to install a checkpoint
	replaced *logs.Event // it has replaced its DB
	reload   *logs.Event // Ratis has reloaded since
	dead     bool        // its termination is diagnosed
}

// installingAt reports whether the OM is installing a checkpoint at the time of e. The installation counts as running
// until shortly after the reload, because OM writes a transaction to its DB a moment after Ratis has applied it.
func (o *omProgress) installingAt(e *logs.Event) bool {
	started := o.began != nil || o.replaced != nil // the log may lack the message about the beginning
	over := o.reload != nil && e.Time.Sub(o.reload.Time) >= messages.StuckAfter
	return started && !over
}

// findDoubleApply follows each OM through its installations, and returns a diagnosis for each termination.
func findDoubleApply(in *logs.Logs) (found []logs.Diagnosis) {
	oms := map[string]*omProgress{} // by log
	for _, e := range in.Events {
		o := oms[e.Log]
		if o == nil {
			o = &omProgress{name: "an OM"}
			oms[e.Log] = o
		}
		d := logs.Diagnosis{Server: o.name, Evidence: logs.Sorted(o.began, o.replaced, e)}
		installing := o.installingAt(e)
		switch {
		case e.Is(msgInstallStart, messages.FollowerStart):
			*o = omProgress{name: e.Get("follower")}
		case e.Is(msgCheckpoint):
			o.began, o.replaced, o.reload = e, nil, nil
		case e.Is(msgDBReplaced):
			o.replaced = e
		case e.Is(messages.Reload):
			o.reload = e
		case o.dead:
		case e.Is(msgTermination) && e.Contains("< oldTermIndex"):
			// This line also produces an event msgIndexDecrease, which the next two cases diagnose.
		case e.Is(msgIndexDecrease) && o.replaced != nil && e.Int("old") == o.replaced.Int("index"):
			// OM complains that a transaction is older than the last one in its DB, and that one is the checkpoint's.
			o.dead = true
			found = append(found, d.Conclude(logs.Hit, "%s replaced its DB with a checkpoint at index %d, then applied transaction %d, "+
				"and terminated at %s.", o.name, e.Int("old"), e.Int("index"), logs.Clock(e.Time)))
		case e.Is(msgIndexDecrease):
			d.Missing = "the minutes before in the same log, which show whether it had replaced its DB"
			found = append(found, d.Conclude(logs.CannotTell, "%s applied transaction %d after %d, at %s.",
				o.name, e.Int("index"), e.Int("old"), logs.Clock(e.Time)))
		case e.Is(msgTermination) && installing && e.Contains("Rocks Database is closed"):
			o.dead = true
			found = append(found, d.Conclude(logs.Hit, "%s applied a transaction while its DB was closed for a checkpoint, "+
				"and terminated at %s.", o.name, logs.Clock(e.Time)))
		case e.Is(msgTermination) && installing:
			d.Missing = "the error after that line"
			found = append(found, d.Conclude(logs.CannotTell, "%s terminated at %s while it installed a checkpoint.", o.name, logs.Clock(e.Time)))
		}
	}
	return found
}

// failedChainSignature recognises finding-2.
//
// An append that the follower accepted before an installation fails after the reload. Since Ratis 3.1.3, all
// later appends wait for it, and fail with its exception.
var failedChainSignature = &logs.Signature{
	System:   messages.Ozone,
	Bug:      "finding-2",
	Remedy:   "restart the follower. That is safe here, because it has reloaded. See finding 2 in docs/bugs.md.",
	Patterns: []*logs.Pattern{messages.Reload, messages.AppendFailure, msgRequestFailure, messages.SegmentStart, messages.FollowerStart},
	Find:     findFailedChain,
}

// doesNotFit is in the exception of RaftLogBase.validateLogEntry.
const doesNotFit = "Difference between entry index and RaftLog's"

var (
	msgRequestFailure = logs.Message("<follower>: Failed APPEND_ENTRIES request ", // by the follower
		"<leader>@<group>-><follower>-AppendLogResponseHandler: Failed appendEntries") // by the leader
)

// A chainHistory is what the logs show of a follower's append chain since it last worked.
type chainHistory struct {
	reload       *logs.Event // the first reload of the state machine, or nil
	failedAppend *logs.Event // the last append that did not fit into the log, or nil
	failures     logs.Series // of requests, since failedAppend
}

// addFailure records e, a message about a failed append or a failed AppendEntries request.
func (c *chainHistory) addFailure(e *logs.Event) {
	switch {
	case e.Repeated(): // the line only sums up earlier ones
	case !e.Contains(doesNotFit): // the failure has another cause
	case e.Is(messages.AppendFailure):
		c.failedAppend, c.failures = e, logs.Series{}
	default:
		c.failures.Add(e)
	}
}

// diagnose decides whether one failed append has made all later ones fail. The history ended with the event end, or
// with the logs if end is nil.
func (c *chainHistory) diagnose(follower string, end *logs.Event) logs.Diagnosis {
	d := logs.Diagnosis{Server: follower, Evidence: logs.Sorted(c.reload, c.failedAppend, c.failures.Last, end)}
	firstFailure := cmp.Or(c.failedAppend, c.failures.First) // the logs may have only the failed requests
	at := logs.Clock(firstFailure.Time)
	// One failed request is no proof. Several failures over some time show that the chain itself has failed.
	const minFailures, minDuration = 3, messages.StuckAfter / 4 // 2.5 s
	switch {
	case c.failures.Lasts(minFailures, minDuration):
		d.For = c.failures.Last.Time.Sub(c.failures.First.Time)
		return d.Conclude(logs.Hit, "an append of %s failed at %s, because the log had moved on to a snapshot. "+
			"All later AppendEntries failed with it, until %s (%s).",
			follower, at, logs.Clock(c.failures.Last.Time), logs.Elapsed(d.For))
	// A new log segment shows that the log takes entries again. A late one may follow a restart that the logs lack.
	case end != nil && end.Is(messages.SegmentStart) && end.Time.Sub(firstFailure.Time) < minDuration:
		return d.Conclude(logs.NotHit, "an append of %s failed at %s, but later ones succeeded.", follower, at)
	}
	d.Missing = "the log of " + follower + " for a minute in which clients write"
	return d.Conclude(logs.CannotTell, "an append of %s failed at %s, and no line shows what became of later ones.", follower, at)
}

// findFailedChain returns a diagnosis for each series of failed appends.
func findFailedChain(in *logs.Logs) (found []logs.Diagnosis) {
	chains := map[string]*chainHistory{} // by follower alone, because one of the messages names no Raft group
	// end closes the history of a follower, and diagnoses it if anything has failed.
	end := func(follower string, by *logs.Event) {
		c := chains[follower]
		delete(chains, follower)
		if c != nil && (c.failedAppend != nil || c.failures.Count > 0) {
			found = append(found, c.diagnose(follower, by))
		}
	}
	for _, e := range in.Events {
		follower := e.Get("follower")
		c := cmp.Or(chains[follower], &chainHistory{})
		switch {
		case e.Is(messages.SegmentStart, messages.FollowerStart):
			// The failures end when the follower restarts, or when it starts a log segment and so takes entries again.
			// An event of another Raft group than the one that has reloaded proves nothing.
			otherGroup := c.reload != nil && c.reload.Get("group") != e.Get("group")
			if !otherGroup {
				end(follower, e)
			}
			continue
		case e.Is(messages.Reload):
			if c.reload == nil {
				c.reload = e
			}
		default: // the other patterns are failures
			c.addFailure(e)
		}
		chains[follower] = c
	}
	for follower := range chains {
		end(follower, nil)
	}
	// Put the latest diagnosis first: of several equal ones for a server, the caller shows only the first.
	slices.Reverse(found)
	return found
}

// segmentGapSignature recognises RATIS-2507.
//
// A server that starts with a snapshot beyond its log keeps its open segment, and the next entry does not fit.
// This is what becomes of a follower that is restarted because of HDDS-17573.
var segmentGapSignature = &logs.Signature{
	System: messages.Ozone,
	Bug:    "RATIS-2507",
	Remedy: "stop the follower, move the files log_* out of its Ratis directory, keep raft-meta, and start it. " +
		"Do so only while the other two members are healthy. The change for RATIS-2507 in Ratis 3.3.0 " +
		"only keeps the entry off the disk.",
	Patterns: []*logs.Pattern{msgLogBehind, msgGap, messages.FollowerStart},
	Find:     findSegmentGap,
}

var (
	msgLogBehind = logs.Message("End log index {end} is smaller than last index in snapshot {index}")
	msgGap       = logs.Message("gap between entries {index} and {end}", "gap between start index {end} and first entry to append {index}")
)

// findSegmentGap returns a diagnosis for each entry that leaves a gap in a log segment.
func findSegmentGap(in *logs.Logs) (found []logs.Diagnosis) {
	behind := map[string]*logs.Event{} // by log: the server has started with its Raft log behind its snapshot
	names := map[string]string{}       // by log: the name of the server
	for _, e := range in.Events {
		switch {
		case e.Is(messages.FollowerStart):
			names[e.Log] = e.Get("follower")
		case e.Is(msgLogBehind):
			behind[e.Log] = e
		default: // msgGap
			found = append(found, diagnoseGap(cmp.Or(names[e.Log], "a follower"), behind[e.Log], e))
		}
	}
	return found
}

// diagnoseGap finds a hit if the server started with its Raft log behind its snapshot, and the entry that leaves the
// gap is the first after that snapshot. start is the server's last message about such a start, or nil.
func diagnoseGap(server string, start, gap *logs.Event) logs.Diagnosis {
	d := logs.Diagnosis{Server: server, Evidence: logs.Sorted(start, gap)}
	entry := gap.Int("index")
	if start != nil {
		logEnd, snapshot := start.Int("end"), start.Int("index")
		if entry == snapshot+1 {
			return d.Conclude(logs.Hit,
				"%s started with its log at index %d and its snapshot at %d. The next entry left a gap at %s.",
				server, logEnd, snapshot, logs.Clock(gap.Time))
		}
	}
	d.Missing = "the follower's log from its last start on"
	return d.Conclude(logs.CannotTell, "entry %d left a gap in a log segment at %s.", entry, logs.Clock(gap.Time))
}
