package appendwindow

import (
	"fmt"

	"mc/model/story"
)

const (
	leaderLane   = "leader"
	appenderLane = "sender"
	followerLane = "follower"
	workerLane   = "disk"
)

var lanes = []string{leaderLane, appenderLane, followerLane, workerLane}

// draw identifies a request by its entries, a reply by its text, and a task of the log thread
// by its index. A call to the step's own lane is a remark.
func (r *rules) draw(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "ClientAppend", "LeaderPurge", "LeaderRolls", "LeaderDies":
		drawLeader(d.On(leaderLane), s, t)
	case "RecvLog", "RecvOldLog", "RecvHeartbeat", "SendReply", "FollowerPurge", "FollowerRestart", "FollowerRolls", "FollowerRollsToo", "ElectionTimeout":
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

func drawLeader(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "ClientAppend":
		d.Call(appenderLane, fmt.Sprintf("entry %d", s.LNext)).
			Describe("adds data of a client to its log, as entry %d", s.LNext)
	case "LeaderPurge":
		d.Call(appenderLane, fmt.Sprintf("log begins at %d", t.LStart))
		if t.LStart == s.LStart {
			d.Describe("takes a snapshot at entry %d, but has no old segment to purge", t.LSnap)
		} else {
			d.Describe("takes a snapshot at entry %d and purges %s", t.LSnap, entries(s.LStart, t.LStart-1))
		}
	case "LeaderRolls":
		d.Describe("begins a new segment of its log")
	case "LeaderDies":
		d.Describe("dies")
	}
}

func (r *rules) drawAppender(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "SendLog":
		q := t.ReqQ.Last()
		d.Send(q.id(), followerLane, "append "+span(q.First, q.Last))
		if t.pending() >= r.window {
			d.Describe("sends %s to the follower, and now has to wait for a reply", entries(q.First, q.Last))
		} else {
			d.Describe("sends %s to the follower", entries(q.First, q.Last))
		}
	case "SendHeartbeat":
		d.Send("heartbeat", followerLane, t.Hb.String())
		if t.Hb.At == 0 {
			d.Describe("sends a heartbeat that names no previous entry")
		} else {
			d.Describe("sends a heartbeat that names the previous entry, %d", t.Hb.At)
		}
	case "AppenderRestart":
		d.Describe("restarts: the entry before the next one, %d, is purged", s.Next)
	case "Notify":
		d.Send("install", followerLane, t.Inst.String()).
			Describe("no longer has entry %d and tells the follower to install a snapshot", s.Next)
	case "RecvLogReply":
		p := s.RepQ.First()
		d.Receive(p.text())
		switch {
		case p.Verdict == Inconsistency:
			drawRefusal(d, t, p.At)
		case p.Track == Fired:
			d.Describe("gets the late reply for entry %d and frees its place in the window", p.At)
		case t.Match == s.Match:
			d.Describe("gets another reply for entry %d", p.At)
		default:
			d.Describe("learns that the follower has entry %d", p.At)
		}
	case "RecvHeartbeatReply":
		d.Receive("heartbeat reply")
		if s.Hb.Phase == Refused {
			drawRefusal(d, t, s.Hb.At)
		} else {
			d.Describe("sees the heartbeat succeed, which acknowledges no entry")
		}
	case "RecvNotifyReply":
		d.Receive("install reply")
		if s.Inst.Phase == InProgress {
			d.Describe("learns that the installation is in progress")
		} else {
			d.Describe("learns that the follower has a snapshot and continues at entry %d", t.Next)
		}
	case "StreamReset":
		if r.kinds[d.Arg(0)] == Error {
			d.Describe("loses its connection to the follower and clears its window")
		} else {
			d.Describe("sees the follower end the stream and starts a new one at entry %d", t.Next)
		}
	case "LoseReply":
		p := s.RepQ.First()
		d.Receive(p.text()).Describe("never gets the reply for entry %d", p.At)
		if p.Verdict == Inconsistency {
			d.Describe("never gets the reply that asks for entry %d", p.At)
		}
	}
}

// drawRefusal draws the arrival of an INCONSISTENCY reply. The leader may continue at another entry
// than the follower asks for.
func drawRefusal(d *story.Drawing, t *State, wanted Index) {
	if t.Next == wanted {
		d.Describe("clears its window and continues at entry %d, as the follower asks", wanted)
	} else {
		d.Describe("clears its window; the follower asks for entry %d, it continues at %d", wanted, t.Next)
	}
}

func (r *rules) drawTimeout(d *story.Drawing, s *State) {
	which := "a request"
	switch p := r.places[d.Arg(0)]; p.queue {
	case reqQ:
		q := s.ReqQ.At(int(p.i))
		which = entries(q.First, q.Last)
	case owed:
		which = r.answered(s.Owed.At(int(p.i)).Reply)
	case repQ:
		which = r.answered(s.RepQ.At(int(p.i)))
	}
	if r.removeOnTimeout {
		d.Call(appenderLane, which+" leaves the map").
			Describe("gets no reply for %s in 3 s, and goes on without it", which)
	} else {
		d.Call(appenderLane, which+" stays in the map").
			Describe("gets no reply for %s in 3 s, but still waits for it", which)
	}
}

// answered names the entries of the request that p answers. A reply has only the last or the first one.
func (r *rules) answered(p Reply) string {
	switch {
	case p.Verdict == Inconsistency && r.batch > 1:
		return fmt.Sprintf("entries from %d on", p.First)
	case p.Verdict == Inconsistency:
		return entries(p.First, p.First)
	case r.batch > 1:
		return fmt.Sprintf("entries up to %d", p.At)
	}
	return entries(p.At, p.At)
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

func (r *rules) drawFollower(d *story.Drawing, s, t *State) {
	switch d.Action {
	case "RecvLog":
		q := s.ReqQ.First()
		d.Receive(q.id())
		o := t.Owed.Last()
		switch {
		case o.Verdict == Inconsistency:
			d.Describe("rejects %s and asks for entry %d", entries(q.First, q.Last), o.At)
		case t.FLast == s.FLast:
			d.Describe("accepts %s, which it already has", entries(q.First, q.Last))
		case t.Blocked:
			d.Describe("accepts %s, but waits for a write that the installation has dropped", entries(q.First, q.Last))
		case r.logEnd(t) == r.logEnd(s):
			d.Describe("accepts %s, but first has to flush entry %d", entries(q.First, q.Last), r.logEnd(s))
		default:
			d.Describe("accepts %s and passes it on to its disk", entries(q.First, q.Last))
		}
	case "RecvOldLog":
		q := s.OldQ.First()
		d.Receive(q.id())
		if t.FLast == s.FLast {
			d.Describe("gets %s from the lost connection and adds nothing to its log", entries(q.First, q.Last))
		} else {
			d.Describe("gets %s from the lost connection and accepts it", entries(q.First, q.Last))
		}
	case "RecvHeartbeat":
		d.Receive("heartbeat").Send("heartbeat reply", appenderLane, t.Hb.String())
		switch {
		case t.Hb.Phase == Refused:
			d.Describe("rejects the heartbeat and asks for entry %d", t.Hb.At)
		case t.FCommit > s.FCommit:
			d.Describe("answers the heartbeat and commits up to entry %d", t.FCommit)
		default:
			d.Describe("answers the heartbeat")
		}
	case "SendReply":
		p := t.RepQ.Last()
		d.Send(p.text(), appenderLane, p.text())
		if p.Verdict == Inconsistency {
			d.Describe("replies that it needs entry %d", p.At)
		} else {
			d.Describe("acknowledges entry %d", p.At)
		}
	case "FollowerPurge":
		d.Send(purgeTask, workerLane, "PurgeLog").
			Describe("takes a snapshot and tells its disk to delete old entries")
	case "FollowerRestart":
		d.Describe("restarts; its log ends at entry %d, its commit index is %d", t.FLast, t.FCommit)
	case "FollowerRolls", "FollowerRollsToo":
		d.Describe("begins a new segment of its log")
	case "ElectionTimeout":
		d.Describe("hears from no leader and starts an election")
	}
	for i := s.FLast + 1; i <= t.FLast; i++ {
		d.Send(writeTask(i), workerLane, fmt.Sprintf("WriteLog %d", i))
	}
}

func drawInstall(d *story.Drawing, s, t *State) {
	if d.Action == "InstallDone" {
		d.Describe("has installed the snapshot, which only a notification uses")
		return
	}
	d.Receive("install").Send("install reply", appenderLane, t.Inst.String())
	switch {
	case t.Inst.Phase == Already:
		d.Describe("replies that it already has a snapshot at entry %d", t.Inst.At)
	case t.Inst.Phase == SnapshotInstalled:
		d.Describe("uses the snapshot; its log continues after entry %d", t.FLast)
	case s.InProg == 0:
		d.Describe("begins to install a snapshot")
	default:
		d.Describe("replies that the installation is still in progress")
	}
}

func (r *rules) drawWorker(d *story.Drawing, s, t *State) {
	switch {
	case d.Action == "WorkerSticks":
		d.Describe("stops forever")
	case t.FWritten == s.FWritten: // a purge
		d.Receive(purgeTask)
		if t.FFlushed < t.FWritten && r.idle(t) {
			d.Call(workerLane, fmt.Sprintf("idle, %s not flushed", span(t.FFlushed+1, t.FWritten))).
				Describe("deletes old entries and goes idle, without flushing %s", entries(t.FFlushed+1, t.FWritten))
		} else {
			d.Describe("deletes old entries")
		}
	case t.FFlushed > s.FFlushed:
		d.Receive(writeTask(t.FWritten)).Call(followerLane, fmt.Sprintf("flushed up to %d", t.FFlushed))
		if s.FFlushed == s.FWritten {
			d.Describe("writes and flushes entry %d", t.FWritten)
		} else {
			d.Describe("writes entry %d and flushes %s", t.FWritten, entries(s.FFlushed+1, t.FFlushed))
		}
	default:
		next := "another write"
		if t.Purge == t.FWritten {
			next = "a deletion"
		}
		d.Receive(writeTask(t.FWritten)).Call(workerLane, fmt.Sprintf("%d written, no flush", t.FWritten)).
			Describe("writes entry %d, but does not flush it yet: %s is next", t.FWritten, next)
	}
}

const purgeTask = "purge"

func writeTask(i Index) string { return fmt.Sprintf("write %d", i) }

func (t Track) String() string { return [...]string{"untracked", "armed", "timed-out"}[t] }

// suffix returns text for the state, or nothing for the usual one.
func (t Track) suffix() string {
	if t == Armed {
		return ""
	}
	return "," + t.String()
}

func (q Request) String() string {
	return span(q.First, q.Last) + commitSuffix(q.Commit, q.Last) + q.Track.suffix()
}

// commitSuffix returns text for the commit index of a request up to last, or nothing for the
// usual one.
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
		return fmt.Sprintf("INCONSISTENCY(next=%d)", p.At)
	}
	return fmt.Sprintf("SUCCESS(%d)", p.At)
}

func (o Owed) String() string {
	waits := ",awaits-flush"
	switch o.Need {
	case 0:
		waits = ""
	case Never:
		waits = ",never"
	}
	if o.Verdict == Success {
		waits = commitSuffix(o.Commit, o.At) + waits
	}
	return o.text() + waits + o.Track.suffix()
}

func (h Heartbeat) String() string {
	switch {
	case h.Phase == Idle:
		return "-"
	case h.Phase == Accepted:
		return "SUCCESS"
	case h.Phase == Refused:
		return fmt.Sprintf("INCONSISTENCY(next=%d)", h.At)
	case h.At == 0:
		return "heartbeat"
	}
	return fmt.Sprintf("heartbeat(previous=%d%s)", h.At, commitSuffix(h.Commit, h.At))
}

func (n Notification) String() string {
	switch n.Phase {
	case Sent:
		return fmt.Sprintf("install(first=%d)", n.At)
	case InProgress:
		return "IN_PROGRESS"
	case Already:
		return fmt.Sprintf("ALREADY_INSTALLED(%d)", n.At)
	case SnapshotInstalled:
		return fmt.Sprintf("SNAPSHOT_INSTALLED(%d)", n.At)
	}
	return "-"
}

func (e Escape) String() string { return [...]string{"none", "purged", "installed"}[e] }
