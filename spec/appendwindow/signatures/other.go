package signatures

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"mc/internal/logs"
	"mc/spec/internal/messages"
)

// droppedWritesSignature recognises finding-3.
//
// A reload clears the queue of the log worker. The futures of the dropped writes never complete, and since
// Ratis 3.1.3 all later appends wait for them. Nothing is logged but the leader's timeouts.
var droppedWritesSignature = &logs.Signature{
	System: messages.Ozone,
	Bug:    "finding-3",
	Remedy: "restart the follower. That is safe here, because it has reloaded. See finding 3 in docs/bugs.md.",
	Patterns: []*logs.Pattern{
		msgFlushIndex, msgCloseSegment, messages.Reload, msgPurge,
		messages.AppendFailure, messages.SegmentStart, msgTimeout, messages.FollowerStart,
	},
	Find: findDroppedWrites,
}

var (
	msgFlushIndex   = logs.Message("<follower>@<group>-SegmentedRaftLogWorker: flushIndex: setUnconditionally {flushed} -> {index}")
	msgCloseSegment = logs.Message("<follower>@<group>-SegmentedRaftLogWorker: Closing segment * to index: {index}")
)

// A reloadHistory is what the logs show of a reload, and of the appends after it.
type reloadHistory struct {
	follower      string
	flushIndexSet *logs.Event // flushIndex is moved from "flushed" to the "index" of the snapshot
	segmentClosed *logs.Event // the open segment is closed; "index" is its last entry
	reloaded      *logs.Event // the reload has ended
	purged        *logs.Event // the log worker has run all tasks that are left from before
	appended      *logs.Event // the first append after the reload, whether it succeeds or not
	timeouts      logs.Series // of entries after the snapshot
}

// findDroppedWrites returns a diagnosis for each reload that closes a segment or is followed by timeouts, and for
// timeouts that may follow one that the logs lack.
func findDroppedWrites(in *logs.Logs) (found []logs.Diagnosis) {
	var all []*reloadHistory
	last := map[string]*reloadHistory{}
	for _, e := range in.Events {
		key := messages.Follower(e)
		r := last[key]
		switch {
		case e.Is(msgFlushIndex): // the log worker's first line in a reload
			last[key] = &reloadHistory{follower: e.Get("follower"), flushIndexSet: e}
			all = append(all, last[key])
		case r == nil:
		case e.Is(messages.FollowerStart):
			delete(last, key) // what follows a restart is not due to the reload
		case e.Is(msgCloseSegment):
			r.segmentClosed = e
		case e.Is(messages.Reload):
			r.reloaded = e
		case e.Is(msgPurge):
			r.purged = cmp.Or(r.purged, e)
		case e.Is(messages.AppendFailure, messages.SegmentStart):
			r.appended = cmp.Or(r.appended, e)
			// msgTimeout, of an entry after the snapshot.
		case e.Int("index") > r.flushIndexSet.Int("index"):
			r.timeouts.Add(e)
		}
	}
	for _, r := range all {
		// A truncation and a start also log msgFlushIndex.
		if r.reloaded != nil && (r.segmentClosed != nil || r.timeouts.Count > 0) {
			found = append(found, r.diagnose())
		}
	}
	return append(found, unexplainedTimeouts(in)...)
}

// unexplainedTimeouts finds followers that may hang since a reload that the logs do not show: the leader's requests
// time out until its log ends, and the follower's own log is missing or begins too late.
func unexplainedTimeouts(in *logs.Logs) (found []logs.Diagnosis) {
	// Both maps are by follower. Its own log suffices if that goes back to a start or a reload.
	logSuffices := map[string]bool{}
	lastTimeout := map[string]*logs.Event{}
	for _, e := range in.Events {
		key := messages.Follower(e)
		switch {
		case e.Is(messages.FollowerStart, msgFlushIndex):
			logSuffices[key] = true
			delete(lastTimeout, key)
		case e.Is(messages.SegmentStart): // the follower appends entries, so it does not hang
			delete(lastTimeout, key)
		case e.Is(msgTimeout) && !logSuffices[key]:
			lastTimeout[key] = e
		}
	}
	for _, key := range slices.Sorted(maps.Keys(lastTimeout)) {
		timeout := lastTimeout[key]
		leaderLogEnd := in.End(timeout.Get("leader"))
		if leaderLogEnd.Sub(timeout.Time) >= messages.StuckAfter {
			continue // the timeouts have ended
		}
		follower := timeout.Get("follower")
		d := logs.Diagnosis{Server: follower, Evidence: logs.Sorted(timeout)}
		d.Missing = "the log of " + follower + " from its last reload or start on"
		found = append(found, d.Conclude(logs.CannotTell, "AppendEntries to %s still timed out at %s.", follower, logs.Clock(timeout.Time)))
	}
	return found
}

// provesUnflushed reports whether the logs prove that writes were outstanding at the reload: the closed segment had
// entries beyond the old flushIndex.
func (r *reloadHistory) provesUnflushed() bool {
	return r.segmentClosed != nil && r.segmentClosed.Int("index") > r.flushIndexSet.Int("flushed")
}

// diagnose finds a hit if writes were outstanding, nothing was appended since, and requests time out although the log
// worker is idle.
func (r *reloadHistory) diagnose() logs.Diagnosis {
	d := logs.Diagnosis{Server: r.follower, Evidence: logs.Sorted(r.flushIndexSet, r.segmentClosed, r.reloaded, r.purged, r.timeouts.Last)}
	at := logs.Clock(r.reloaded.Time)
	// The log worker is idle from the purge on. A request times out after 3 s, so one that does so 2 s or more after
	// the purge has mostly waited for an idle worker: a slow disk is not the reason.
	overdue := r.timeouts.Count > 0 && r.purged != nil && r.timeouts.Last.Time.Sub(r.purged.Time) >= 2*time.Second
	// The follower has answered the first append after the reload if no request has timed out soon after it.
	const soon = messages.StuckAfter / 2 // 5 s, well above the 3 s of a timeout
	appendsInTime := r.appended != nil && (r.timeouts.Count == 0 || r.timeouts.First.Time.Sub(r.appended.Time) >= soon)
	switch {
	case r.segmentClosed != nil && !r.provesUnflushed():
		return d.Conclude(logs.NotHit, "%s had flushed its log when it reloaded at %s.", r.follower, at)
	case r.appended != nil && r.appended.Time.Sub(r.reloaded.Time) >= messages.StuckAfter:
		d.Missing = "whether it was restarted in between"
		return d.Conclude(logs.CannotTell, "%s reloaded at %s, perhaps with writes outstanding, and appended only at %s.",
			r.follower, at, logs.Clock(r.appended.Time))
	// An append that fails has not waited either.
	case appendsInTime, r.appended != nil && r.appended.Is(messages.AppendFailure):
		return d.Conclude(logs.NotHit, "no append of %s waited for a dropped write after its reload at %s.", r.follower, at)
		// Appends wait for a dropped write only with the append chain (Ratis 3.1.3 and later).
	case r.appended != nil:
		d.Missing = "the leader's matchIndex for it: without the append chain, a dropped write blocks only the replies"
		return d.Conclude(logs.CannotTell, "%s reloaded at %s with writes outstanding. It appends entries, but its replies time out.",
			r.follower, at)
	case r.provesUnflushed() && overdue:
		d.For = r.timeouts.Last.Time.Sub(r.reloaded.Time)
		return d.Conclude(logs.Hit, "%s reloaded at %s while entry %d waited for its log worker. It has appended nothing since, "+
			"although the log worker is idle, and AppendEntries timed out until %s.",
			r.follower, at, r.segmentClosed.Int("index"), logs.Clock(r.timeouts.Last.Time))
	}
	d.Missing = "the logs of " + r.follower + " and its leader for a minute in which clients write"
	return d.Conclude(logs.CannotTell, "%s reloaded at %s, perhaps with writes outstanding, and no line shows an append since.",
		r.follower, at)
}
