package appendwindow

import (
	"fmt"

	"mc/model/story"
)

const (
	leaderLane   = "leader"
	appenderLane = "appender"
	followerLane = "follower"
	workerLane   = "log worker"
)

var lanes = []string{leaderLane, appenderLane, followerLane, workerLane}

// draw describes the step from s to t on the lane of the thread that takes it.
func (r *rules) draw(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "ClientAppend", "LeaderPurge", "LeaderDies":
		drawLeader(d.On(leaderLane), s, t)
	case "RecvLog", "RecvOldLog", "RecvHeartbeat", "SendReply", "FollowerPurge", "ElectionTimeout":
		r.drawFollower(d.On(followerLane), s, t)
	case "RecvNotify", "InstallDone":
		drawInstall(d.On(followerLane), s, t)
	case "WorkerStep", "WorkerSticks":
		r.drawWorker(d.On(workerLane), s, t)
	case "RequestTimeout":
		r.drawTimeout(d.On(appenderLane), s)
	default:
		r.drawAppender(d.On(appenderLane), s, t)
	}
}

// drawLeader draws a step of the leader that is not one of its appender.
func drawLeader(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "ClientAppend":
		d.Call(appenderLane, fmt.Sprintf("entry %d", s.LogNextIndex)).
			Describe("appends a client's entry at index %d", s.LogNextIndex)
	case "LeaderPurge":
		d.Call(appenderLane, fmt.Sprintf("first index %d", t.FirstIndex))
		if t.FirstIndex == s.FirstIndex {
			d.Describe("takes a snapshot at %d, but has no closed segment to purge", t.LeaderSnapshot)
		} else {
			d.Describe("takes a snapshot and purges its log; its first index is %d", t.FirstIndex)
		}
	case "LeaderDies":
		d.Describe("dies")
	}
}

// drawAppender draws the step from s to t of the leader's appender: what it sends or receives, or a failure of its
// stream. The field At of a message is a log index: the previous entry in a heartbeat, the matchIndex in a SUCCESS
// reply, and the nextIndex in an INCONSISTENCY reply.
func (r *rules) drawAppender(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "SendLog":
		q := t.Requests.Last()
		d.Send(q.id(), followerLane, "AppendEntries "+span(q.First, q.Last))
		if t.pending() >= r.window {
			d.Describe("sends AppendEntries %s; pendingRequests is full", span(q.First, q.Last))
		} else {
			d.Describe("sends AppendEntries %s", span(q.First, q.Last))
		}
	case "SendHeartbeat":
		d.Send("heartbeat", followerLane, t.Heartbeat.String())
		if t.Heartbeat.At == 0 {
			d.Describe("sends a heartbeat without a previous entry")
		} else {
			d.Describe("sends a heartbeat with previous entry %d", t.Heartbeat.At)
		}
	case "AppenderRestart":
		d.Describe("has purged previous entry %d, throws and is restarted", s.NextIndex-1)
	case "Notify":
		d.Send("install", followerLane, t.Notification.String()).
			Describe("nextIndex %d < first index %d: sends an install notification", s.NextIndex, s.FirstIndex)
	case "RecvLogReply":
		p := s.Replies.First()
		d.Receive(p.text())
		switch {
		case p.Verdict == Inconsistency:
			drawRejection(d, t, p.At)
		case p.Track == TimedOut: // the request has timed out, but was still in pendingRequests
			d.Describe("gets a late SUCCESS for %d, which leaves pendingRequests", p.At)
		case t.MatchIndex == s.MatchIndex:
			d.Describe("gets another SUCCESS for %d", p.At)
		default:
			d.Describe("gets SUCCESS; matchIndex is %d", p.At)
		}
	case "RecvHeartbeatReply":
		d.Receive("heartbeat reply")
		switch {
		case s.Heartbeat.Phase == Rejected:
			drawRejection(d, t, s.Heartbeat.At)
		case t.MatchIndex > s.MatchIndex:
			d.Describe("gets SUCCESS for the heartbeat; matchIndex is %d", t.MatchIndex)
		default:
			d.Describe("gets SUCCESS for the heartbeat; matchIndex stays %d", t.MatchIndex)
		}
	case "RecvNotifyReply":
		d.Receive("install reply")
		if s.Notification.Phase == InProgress {
			d.Describe("gets IN_PROGRESS for the notification")
		} else {
			d.Describe("gets the follower's snapshot index; nextIndex is %d", t.NextIndex)
		}
	case "StreamReset":
		if r.resetKinds[d.Arg(0)] == Error {
			d.Describe("stream fails: clears pendingRequests, keeps nextIndex %d", t.NextIndex)
		} else {
			d.Describe("stream completes: clears pendingRequests; nextIndex is %d", t.NextIndex)
		}
	case "LoseReply":
		p := s.Replies.First()
		d.Receive(p.text())
		if p.Verdict == Inconsistency {
			d.Describe("never gets the INCONSISTENCY with nextIndex %d", p.At)
		} else {
			d.Describe("never gets the SUCCESS for %d", p.At)
		}
	}
}

// drawRejection draws the arrival of an INCONSISTENCY reply. The leader may continue at another entry
// than the follower asks for.
func drawRejection(d *story.Drawing, t *State, wanted Index) {
	if t.NextIndex == wanted {
		d.Describe("INCONSISTENCY: clears pendingRequests; nextIndex is %d", wanted)
	} else {
		d.Describe("INCONSISTENCY with nextIndex %d: continues at %d instead", wanted, t.NextIndex)
	}
}

// drawTimeout draws the timeout of an AppendEntries request at the leader. The request or its reply is still in one of
// the queues between leader and follower, unless the reply is lost.
func (r *rules) drawTimeout(d *story.Drawing, s *State) {
	p := r.places[d.Arg(0)] // the step's argument: the queue, and the position in it
	which := "the request"  // if the reply is lost, the state no longer shows which entries it had
	switch p.queue {
	case inRequests:
		q := s.Requests.At(int(p.position))
		which = "request " + span(q.First, q.Last)
	case inUnsentReplies:
		which = r.requestName(s.UnsentReplies.At(int(p.position)).Reply)
	case inReplies:
		which = r.requestName(s.Replies.At(int(p.position)))
	}
	if r.removeOnTimeout {
		d.Call(appenderLane, which+" is removed").
			Describe("%s times out and leaves pendingRequests", which)
	} else {
		d.Call(appenderLane, which+" stays pending").
			Describe("%s times out, but stays in pendingRequests", which)
	}
}

// requestName names the request that p answers. A SUCCESS knows only the last entry of the request, and an
// INCONSISTENCY only the first. If requests have one entry each, that is the whole request.
func (r *rules) requestName(p Reply) string {
	switch {
	case p.Verdict == Inconsistency && r.maxBatch > 1:
		return fmt.Sprintf("request from %d", p.First)
	case p.Verdict == Inconsistency:
		return fmt.Sprintf("request %d", p.First)
	case r.maxBatch > 1:
		return fmt.Sprintf("request up to %d", p.At)
	}
	return fmt.Sprintf("request %d", p.At)
}

// id identifies a request in transit.
func (q Request) id() string { return "request " + span(q.First, q.Last) }

// entries names a range of entries.
func entries(first, last Index) string {
	if first == last {
		return fmt.Sprintf("entry %d", first)
	}
	if first+1 == last {
		return fmt.Sprintf("entries %d and %d", first, last)
	}
	return "entries " + span(first, last)
}

// drawRecvLog draws how the follower receives the next AppendEntries request, and accepts or rejects its entries.
//
// Without the append chain, accepted entries enter the log at once. With it (since Ratis 3.1.3), each append first
// waits until the previous one is flushed.
func (r *rules) drawRecvLog(d *story.Drawing, s, t *State) {
	request := s.Requests.First()
	d.Receive(request.id())
	received := entries(request.First, request.Last)
	reply := t.UnsentReplies.Last() // the one that this step has prepared
	switch {
	case reply.Verdict == Inconsistency:
		d.Describe("rejects %s: INCONSISTENCY, nextIndex %d", received, reply.At)
	case t.LastAccepted == s.LastAccepted:
		d.Describe("accepts %s, which it has already accepted", received)
	case t.ChainBlocked: // the chain waits forever for a write that was dropped
		d.Describe("accepts %s, but the append chain is blocked", received)
	case r.logEnd(t) == r.logEnd(s): // the log has not grown, so the entries wait in the chain
		d.Describe("accepts %s, which waits for the flush of %d", received, r.logEnd(s))
	default:
		d.Describe("accepts %s and queues a WriteLog", received)
	}
}

// drawFollower draws a step of the follower's server, and a WriteLog task for each entry that it has accepted in the
// step.
func (r *rules) drawFollower(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "RecvLog":
		r.drawRecvLog(d, s, t)
	case "RecvOldLog": // a request that was sent on a stream that has broken since; it gets no reply
		q := s.OldRequests.First()
		d.Receive(q.id())
		if t.LastAccepted == s.LastAccepted {
			d.Describe("gets %s from the old stream, and adds nothing", entries(q.First, q.Last))
		} else {
			d.Describe("gets %s from the old stream, and accepts it", entries(q.First, q.Last))
		}
	case "RecvHeartbeat":
		d.Receive("heartbeat").Send("heartbeat reply", appenderLane, t.Heartbeat.String())
		switch {
		case t.Heartbeat.Phase == Rejected:
			d.Describe("rejects the heartbeat: INCONSISTENCY, nextIndex %d", t.Heartbeat.At)
		case t.FollowerCommit > s.FollowerCommit:
			d.Describe("accepts the heartbeat; its commitIndex is %d", t.FollowerCommit)
		default:
			d.Describe("accepts the heartbeat")
		}
	case "SendReply":
		p := t.Replies.Last()
		d.Send(p.text(), appenderLane, p.text())
		if p.Verdict == Inconsistency {
			d.Describe("replies INCONSISTENCY with nextIndex %d", p.At)
		} else {
			d.Describe("replies SUCCESS with matchIndex %d", p.At)
		}
	case "FollowerPurge":
		d.Send(purgeTask, workerLane, "PurgeLog").
			Describe("takes a snapshot and queues a PurgeLog")
	case "ElectionTimeout":
		d.Describe("hears from no leader and starts an election")
	}
	for i := s.LastAccepted + 1; i <= t.LastAccepted; i++ {
		d.Send(writeTask(i), workerLane, fmt.Sprintf("WriteLog %d", i))
	}
}

// drawInstall draws a step of the follower, from s to t, in a snapshot installation. The leader repeats its install
// snapshot notification, and t.Notification is the follower's reply. The first notification starts the installation,
// which ends in the background (InstallDone). The next notification after that makes the follower reload its state.
func drawInstall(d *story.Drawing, s, t *State) {
	if d.Action == "InstallDone" {
		d.Describe("installs the snapshot; the reload waits for a notification")
		return
	}
	d.Receive("install").Send("install reply", appenderLane, t.Notification.String())
	switch {
	case t.Notification.Phase == AlreadyInstalled:
		d.Describe("replies ALREADY_INSTALLED at index %d", t.Notification.At)
	case t.Notification.Phase == SnapshotInstalled:
		if t.countDropped() > s.countDropped() { // more replies than before wait for a write that will never happen
			d.Describe("reloads at index %d, and drops the queued WriteLog", t.Notification.At)
		} else {
			d.Describe("reloads the state machine at index %d", t.Notification.At)
		}
	case s.InProgressIndex == 0: // no installation was in progress
		d.Describe("begins to install a snapshot")
	default:
		d.Describe("replies IN_PROGRESS to the notification")
	}
}

// countDropped returns the number of replies that the follower will never send, because the write of their entry (a
// WriteLog task) was dropped.
func (s *State) countDropped() (n int) {
	for o := range s.UnsentReplies.All() {
		if o.Need == Never { // Need is the entry whose flush the reply waits for
			n++
		}
	}
	return n
}

// drawWorker draws the step from s to t of the follower's log worker. That thread runs queued tasks: a WriteLog writes
// an entry, and a PurgeLog deletes old segments. Of these two, only a WriteLog can end with a flush.
func (r *rules) drawWorker(d *story.Drawing, s, t *State) {
	switch {
	case d.Action == "WorkerSticks":
		d.Describe("stops forever")
	case t.LastWritten == s.LastWritten: // it has written nothing, so the task was a PurgeLog
		d.Receive(purgeTask)
		if t.FlushIndex < t.LastWritten && r.workerIdle(t) {
			d.Call(workerLane, fmt.Sprintf("idle, %s not flushed", span(t.FlushIndex+1, t.LastWritten))).
				Describe("runs the PurgeLog and goes idle without flushing %s", entries(t.FlushIndex+1, t.LastWritten))
		} else {
			d.Describe("runs the PurgeLog")
		}
	case t.FlushIndex > s.FlushIndex:
		d.Receive(writeTask(t.LastWritten)).Call(followerLane, fmt.Sprintf("flushed up to %d", t.FlushIndex))
		if s.FlushIndex == s.LastWritten { // all earlier entries were flushed already
			d.Describe("writes and flushes entry %d", t.LastWritten)
		} else {
			d.Describe("writes entry %d and flushes %s", t.LastWritten, entries(s.FlushIndex+1, t.FlushIndex))
		}
	default: // a WriteLog that does not flush, because another task follows
		next := "a WriteLog"
		if t.PurgeLogAfter == t.LastWritten { // a PurgeLog task is queued right behind the entry just written
			next = "a PurgeLog"
		}
		d.Receive(writeTask(t.LastWritten)).Call(workerLane, fmt.Sprintf("%d written, no flush", t.LastWritten)).
			Describe("writes entry %d, but does not flush: %s is next", t.LastWritten, next)
	}
}

// purgeTask is the identity of the PurgeLog task, as a message to the log worker.
const purgeTask = "purge"

// writeTask returns the identity of the WriteLog task of entry i, as a message to the log worker.
func writeTask(i Index) string { return fmt.Sprintf("write %d", i) }

func (t Track) String() string { return [...]string{"untracked", "armed", "timed-out"}[t] }

// suffix returns the text that follows a request with this state. It is empty for Pending, the usual state.
func (t Track) suffix() string {
	if t == Pending {
		return ""
	}
	return "," + t.String()
}

func (q Request) String() string {
	return span(q.First, q.Last) + commitSuffix(q.Commit, q.Last) + q.Track.suffix()
}

// commitSuffix returns the text for the commit index of a request whose last entry is last. It is empty if the two are
// equal, as they usually are.
func commitSuffix(commit, last Index) string {
	if commit == last {
		return ""
	}
	return fmt.Sprintf(",commit=%d", commit)
}

// span returns text for a range of entries.
func span(first, last Index) string {
	if first == last {
		return fmt.Sprint(first)
	}
	return fmt.Sprintf("%d..%d", first, last)
}

func (v Verdict) String() string { return [...]string{"SUCCESS", "INCONSISTENCY"}[v] }

func (p Reply) String() string { return p.text() + p.Track.suffix() }

// text returns the reply as the follower sends it.
func (p Reply) text() string {
	if p.Verdict == Inconsistency {
		return fmt.Sprintf("INCONSISTENCY(nextIndex=%d)", p.At)
	}
	return fmt.Sprintf("SUCCESS(%d)", p.At)
}

// String describes a reply that the follower has yet to send: its content, what it waits for, and whether the leader
// still has its request in pendingRequests.
func (o UnsentReply) String() string {
	var waits string
	switch o.Need { // the entry that must be flushed before the reply is sent
	case 0: // none: the reply can be sent at once
	case Never: // a snapshot installation has dropped the write of that entry
		waits = ",never"
	default:
		waits = ",awaits-flush"
	}
	commit := ""
	if o.Verdict == Success { // only then does the reply record the commit index of its request
		commit = commitSuffix(o.Commit, o.At)
	}
	requestState := o.Track.suffix()
	return o.text() + commit + waits + requestState
}

// String returns the heartbeat or its reply, or "-" if neither is in transit. At is the previous entry in a heartbeat,
// the matchIndex in a SUCCESS, and the nextIndex in an INCONSISTENCY; 0 means none.
func (h Heartbeat) String() string {
	switch {
	case h.Phase == Idle:
		return "-"
	case h.Phase == Accepted && h.At > 0:
		return fmt.Sprintf("SUCCESS(%d)", h.At)
	case h.Phase == Accepted:
		return "SUCCESS"
	case h.Phase == Rejected:
		return fmt.Sprintf("INCONSISTENCY(nextIndex=%d)", h.At)
	case h.At == 0: // from here on it is the heartbeat itself, not a reply
		return "heartbeat"
	}
	return fmt.Sprintf("heartbeat(previous=%d%s)", h.At, commitSuffix(h.Commit, h.At))
}

// String returns the install notification or its reply, or "-" if neither is in transit.
func (n Notification) String() string {
	switch n.Phase {
	case Sent:
		return fmt.Sprintf("install(first=%d)", n.At)
	case InProgress:
		return "IN_PROGRESS"
	case AlreadyInstalled:
		return fmt.Sprintf("ALREADY_INSTALLED(%d)", n.At)
	case SnapshotInstalled:
		return fmt.Sprintf("SNAPSHOT_INSTALLED(%d)", n.At)
	}
	return "-"
}

func (e Escape) String() string { return [...]string{"none", "purged", "installed"}[e] }
