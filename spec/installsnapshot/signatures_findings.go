package installsnapshot

import (
	"cmp"
	"mc/internal/logs"
	"mc/spec/internal/messages"
	"slices"
)

// This file has what else can go wrong around a snapshot installation: the findings 1 and 2 of docs/bugs.md,
// and RATIS-2507.

// doubleApplySignature recognises finding 1.
//
// OM replaces its DB while Ratis still applies entries. It terminates at the first transaction that meets the
// closed DB, or that is older than the checkpoint.
var doubleApplySignature = &logs.Signature{
	System: messages.Ozone,
	Bug:    "finding 1",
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

// findDoubleApply looks for an Ozone Manager (OM) that terminates because Ratis applies a transaction while or after a
// checkpoint replaces its DB. It follows each OM through its installations, and returns a diagnosis for each reload and
// termination.
func findDoubleApply(in *logs.Logs) (found []logs.Diagnosis) {
	type om struct {
		name     string
		opened   *logs.Event // it has begun to install a checkpoint
		replaced *logs.Event // it has replaced its DB
		reload   *logs.Event // Ratis has reloaded since
		dead     bool        // its termination is diagnosed
	}
	oms := map[string]*om{} // by log
	for _, e := range in.Events {
		o := oms[e.Log]
		if o == nil {
			o = &om{name: "an OM"}
			oms[e.Log] = o
		}
		d := logs.Diagnosis{Server: o.name, Evidence: logs.Sorted(o.opened, o.replaced, e)}
		// The installation counts as running until shortly after the reload, because OM writes a transaction to
		// its DB a moment after Ratis has applied it.
		installing := cmp.Or(o.opened, o.replaced) != nil && (o.reload == nil || e.Time.Sub(o.reload.Time) < messages.StuckAfter)
		switch {
		case e.Is(msgInstallStart, messages.FollowerStart):
			*o = om{name: e.Get("follower")} // a new installation or a restart: forget the earlier one
		case e.Is(msgCheckpoint):
			o.opened, o.replaced, o.reload = e, nil, nil
		case e.Is(msgDBReplaced):
			o.replaced = e
		case e.Is(messages.Reload):
			if o.opened != nil && o.reload == nil {
				found = append(found, d.Conclude(logs.NotHit, "%s did not terminate while it installed a checkpoint at %s.",
					o.name, logs.Clock(o.opened.Time)))
			}
			o.reload = e
		case o.dead: // already diagnosed
		case e.Is(msgTermination) && e.Contains("< oldTermIndex"):
			// This message also matches msgIndexDecrease, and is diagnosed as that event.
		case e.Is(msgIndexDecrease) && o.replaced != nil && e.Int("old") == o.replaced.Int("index"):
			// OM complains that a transaction is older than the last one in its DB, and that one is the checkpoint's.
			o.dead = true
			found = append(found, d.Conclude(logs.Hit, "%s replaced its DB with a checkpoint at index %d, then applied transaction %d, "+
				"and terminated at %s.", o.name, e.Int("old"), e.Int("index"), logs.Clock(e.Time)))
		case e.Is(msgIndexDecrease):
			d.Missing = "the minutes before in the same log, which show whether it had replaced its DB"
			found = append(found, d.Conclude(logs.CannotTell, "%s applied transaction %d after %d, at %s.",
				o.name, e.Int("index"), e.Int("old"), logs.Clock(e.Time)))

		// Only msgTermination is left for the last two cases.
		case installing && e.Contains("Rocks Database is closed"):
			o.dead = true
			found = append(found, d.Conclude(logs.Hit, "%s applied a transaction while its DB was closed for a checkpoint, "+
				"and terminated at %s.", o.name, logs.Clock(e.Time)))
		case installing:
			d.Missing = "the error after that line"
			found = append(found, d.Conclude(logs.CannotTell, "%s terminated at %s while it installed a checkpoint.", o.name, logs.Clock(e.Time)))
		}
	}
	return found
}

// failedChainSignature recognises finding 2.
//
// An append that the follower accepted before an installation fails after the reload. Since Ratis 3.1.3, all
// later appends wait for it, and fail with its exception.
var failedChainSignature = &logs.Signature{
	System:   messages.Ozone,
	Bug:      "finding 2",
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
	reload, stale *logs.Event // stale is the append that did not fit
	failures      logs.Series // of requests, since the last stale append
}

// diagnose decides whether one failed append has made all later ones fail. That happens because each append in Ratis's
// append chain waits for the one before. The history ended with the event end, or with the logs if end is nil.
func (c *chainHistory) diagnose(follower string, end *logs.Event) logs.Diagnosis {
	d := logs.Diagnosis{Server: follower, Evidence: logs.Sorted(c.reload, c.stale, c.failures.Last, end)}
	// The time of the first failure: the append that did not fit into the log, or else the first failed request.
	at := logs.Clock(cmp.Or(c.stale, c.failures.First).Time)
	// One failed request is no proof. Several failures over some time show that the chain itself has failed.
	const minFailures, minDuration = 3, messages.StuckAfter / 4
	switch {
	case c.failures.Lasts(minFailures, minDuration):
		d.For = c.failures.Last.Time.Sub(c.failures.First.Time)
		return d.Conclude(logs.Hit, "an append of %s failed at %s, because the log had moved on to a snapshot. "+
			"All later AppendEntries failed with it, until %s (%s).",
			follower, at, logs.Clock(c.failures.Last.Time), logs.Elapsed(d.For))
	case end != nil && end.Is(messages.SegmentStart): // a new log segment shows that the log takes entries again
		return d.Conclude(logs.NotHit, "an append of %s failed at %s, but later ones succeeded.", follower, at)
	}
	d.Missing = "the log of " + follower + " for a minute in which clients write"
	return d.Conclude(logs.CannotTell, "an append of %s failed at %s, and no line shows what became of later ones.", follower, at)
}

// findFailedChain returns a diagnosis for each reload, and for each append that did not fit into the log. Such an
// append can make all later ones fail, because each waits for the one before.
func findFailedChain(in *logs.Logs) (found []logs.Diagnosis) {
	chains := map[string]*chainHistory{} // by follower alone, because one of the messages names no Raft group
	// end closes the history of a follower, and diagnoses it if anything has failed.
	end := func(follower string, by *logs.Event) {
		c := chains[follower]
		delete(chains, follower)
		if c != nil && (c.stale != nil || c.failures.Count > 0) {
			found = append(found, c.diagnose(follower, by))
		}
	}
	for _, e := range in.Events {
		follower := e.Get("follower")
		c := cmp.Or(chains[follower], &chainHistory{})
		switch {
		case e.Is(messages.SegmentStart, messages.FollowerStart):
			// The log takes entries again, or the follower has restarted. Ignore the other Raft groups of the server.
			if c.reload == nil || c.reload.Get("group") == e.Get("group") {
				end(follower, e)
			}
			continue
		case e.Is(messages.Reload):
			c.reload = cmp.Or(c.reload, e)
			// This answer is a default. If an append fails later, that diagnosis takes precedence.
			d := logs.Diagnosis{Server: follower}
			found = append(found, d.Conclude(logs.NotHit, "no append of %s failed after its reload at %s.", follower, logs.Clock(e.Time)))
		case e.Repeated() || !e.Contains(doesNotFit): // a failure for another reason
		case e.Is(messages.AppendFailure):
			c.stale, c.failures = e, logs.Series{} // the append that did not fit; count the failures from here
		default: // a request has failed with the exception of that append
			c.failures.Add(e)
		}
		chains[follower] = c
	}
	for follower := range chains {
		end(follower, nil)
	}
	// The caller keeps the first of equal answers for a server, and the latest one is the most informative.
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

// findSegmentGap returns a diagnosis for each entry that leaves a gap in a log segment. It is a hit if the server had
// started with its log behind its snapshot, and the entry is the first after that snapshot.
func findSegmentGap(in *logs.Logs) (found []logs.Diagnosis) {
	behind := map[string]*logs.Event{} // by log: the server has started with its Raft log behind its snapshot
	names := map[string]string{}       // by log: the name of the server
	for _, e := range in.Events {
		name := cmp.Or(names[e.Log], "a follower")
		d := logs.Diagnosis{Server: name, Evidence: logs.Sorted(behind[e.Log], e)}
		switch {
		case e.Is(messages.FollowerStart):
			names[e.Log] = e.Get("follower")
		case e.Is(msgLogBehind):
			behind[e.Log] = e
		// In the remaining cases, e reports a gap, and its "index" is that of the new entry.
		case behind[e.Log] != nil && e.Int("index") == behind[e.Log].Int("index")+1: // the first entry after the snapshot
			found = append(found, d.Conclude(logs.Hit,
				"%s started with its log at index %d and its snapshot at %d. The next entry left a gap at %s.",
				name, behind[e.Log].Int("end"), behind[e.Log].Int("index"), logs.Clock(e.Time)))
		default: // a gap that no such start explains
			d.Missing = "the follower's log from its last start on"
			found = append(found, d.Conclude(logs.CannotTell, "entry %d left a gap in a log segment at %s.", e.Int("index"), logs.Clock(e.Time)))
		}
	}
	return found
}
