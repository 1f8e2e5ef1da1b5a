package installsnapshot

import (
	"fmt"

	"mc/model/story"
)

// There are lanes for the peers and for F's server, log threads and installation thread. A
// request is drawn on the lane of the leader that sends it. A step can send messages only
// from its own lane, so F's replies are drawn on F's lane when they arrive.
const (
	server  = "F"
	logs    = "F's log"
	install = "installer"
)

var lanes = []string{A.String(), B.String(), server, logs, install}

// appendMsg is an accepted append. It is in transit until it is in the log.
type appendMsg struct{ from Index }

// request is the message that starts an installation.
const request = "install"

func (r *rules) draw(d *story.Drawing, s, t *State) {
	d.On(t.Leader.String())
	switch d.Action {
	case "Write":
		d.Describe("adds a client's write to its log as entry %d", t.Last)
	case "CommitPair":
		d.Describe("commits its log up to entry %d together with %v", t.Commit, t.Leader.other()).
			Call(t.Leader.other().String(), fmt.Sprintf("commit %d", t.Commit))
	case "PeerDown":
		d.On(t.Leader.other().String()).Describe("goes down")
	case "PeerUp":
		d.On(t.Leader.other().String()).Describe("is up again")
	case "SnapshotAndPurge":
		p := []Peer{A, B}[d.Arg(0)]
		d.On(p.String()).Describe("deletes %s from its log, but not from its database", entries(s.First[p], t.First[p]-1))
	case "TransferLeadership":
		d.Describe("becomes the leader and adds entry %d to its log", t.Last).
			Call(s.Leader.String(), fmt.Sprintf("leads from entry %d on", t.Last))
	case "StreamReset":
		d.Describe("loses its stream to F")
		if t.View > s.View {
			d.Describe("loses its stream to F, and entry %d with it", s.View)
		}
	case "RestartFollower":
		d.On(server).Describe("restarts with its database at entry %d", t.DB)
		if s.InProg != 0 {
			d.Describe("restarts with its database at entry %d and forgets the installation", t.DB)
		}

	case "SendEntry":
		r.drawEntry(d, s, t)
	case "SendHeartbeat":
		r.drawHeartbeat(d, s, t)
	case "NotifyInstall":
		drawNotify(d, s, t)
	case "ReceiveHeartbeatReply":
		drawRejection(d, t, s.HbReply)
	case "ReceiveEntryReply":
		drawRejection(d, t, s.EntryReply.Next)
	case "ReceiveAck":
		d.On(server).Describe("confirms to %v that it has entry %d", t.Leader, s.Ack).
			Call(t.Leader.String(), fmt.Sprintf("SUCCESS, match %d", s.Ack))
	case "ReceiveInstallReply":
		d.On(server).Describe("tells %v that it has a snapshot at entry %d", t.Leader, s.InstallReply).
			Call(t.Leader.String(), fmt.Sprintf("installed %d", s.InstallReply))

	case "LandQueued":
		a := s.Acc.At(s.count(Written))
		d.On(logs).Receive(appendMsg{a.From}).Describe("%s", landing(a, t))
	case "Flush":
		r.drawFlush(d.On(logs), s, t)
	case "Apply":
		d.On(logs).Describe("applies entry %d to the database", t.Applied)
		if t.Applied <= s.DB {
			d.Describe("applies entry %d again, although the database contains it", t.Applied)
		}
		d.Call(install, fmt.Sprintf("DB: entry %d", t.Applied))

	default:
		r.drawInstall(d.On(install), s, t)
	}
}

func entries(from, to Index) string {
	if from == to {
		return fmt.Sprintf("entry %d", from)
	}
	if from+1 == to {
		return fmt.Sprintf("entries %d and %d", from, to)
	}
	return fmt.Sprintf("entries %d..%d", from, to)
}

func (r *rules) drawEntry(d *story.Drawing, s, t *State) {
	sent := entries(s.View, max(s.View, t.View-1))
	switch r.check(s) {
	case accept:
		d.Send(appendMsg{s.View}, logs, sent)
		switch {
		case t.LogEnd > s.LogEnd:
			d.Describe("sends %s, which F writes to its log", sent)
		case t.Acc.Len() == s.Acc.Len():
			d.Describe("sends %s, which F accepts, but cannot write", sent)
		default:
			d.Describe("sends %s, which F accepts and will write later", sent)
		}
	case again:
		d.Describe("sends %s again, which F has accepted before", sent).Call(server, sent)
	case present:
		d.Describe("sends %s, which F has in its log", sent).Call(server, sent)
	case old:
		d.Describe("sends %s; F rejects it, because it is already committed", sent).Call(server, sent+": rejected")
	case gap:
		d.Describe("sends %s; %s and rejects it", sent, s.without(s.View-1)).Call(server, sent+": rejected")
	case busy:
		d.Describe("sends %s; %s", sent, duringInstall(s, t)).Call(server, sent+": rejected")
	}
}

// drawHeartbeat draws F's reply too if it arrives in the same step.
func (r *rules) drawHeartbeat(d *story.Drawing, s, t *State) {
	missing, next := s.View-1, t.next()
	switch {
	case s.InProg != 0:
		d.Describe("sends a heartbeat; %s", duringInstall(s, t))
	case t.FCommit > s.FCommit:
		d.Describe("sends a heartbeat; F learns that entry %d is committed", t.FCommit).
			Call(server, fmt.Sprintf("heartbeat, commit %d", t.FCommit))
		return
	case r.prompt:
		next = min(next, missing)
		d.Describe("sends a heartbeat; %s and asks for entry %d", s.without(missing), next)
	default:
		d.Describe("sends a heartbeat; %s and rejects it", s.without(missing))
	}
	if r.prompt {
		d.Call(server, "heartbeat").Reply(fmt.Sprintf("INCONSISTENCY, next %d", next))
	} else {
		d.Call(server, "heartbeat: rejected")
	}
}

// without describes that F's log does not have entry i.
func (s *State) without(i Index) string {
	if i < s.Snap {
		return fmt.Sprintf("F has purged entry %d", i)
	}
	return fmt.Sprintf("F lacks entry %d", i)
}

// duringInstall describes F's reaction to an append or heartbeat during an installation.
// With the fix, F reads the result if the installation is finished.
func duringInstall(s, t *State) string {
	switch {
	case t.InProg != 0:
		return `F refuses: "installation in progress"`
	case s.Phase == Null:
		return "F sees that the installation has failed"
	}
	return "F now uses its new database"
}

// drawRejection draws the arrival of an INCONSISTENCY reply. The leader may continue at
// another entry than F asks for.
func drawRejection(d *story.Drawing, t *State, next Index) {
	d.On(server).Describe("asks %v for entry %d", t.Leader, next).
		Call(t.Leader.String(), fmt.Sprintf("INCONSISTENCY, next %d", next))
	if t.View != next {
		d.Describe("asks %v for entry %d; %[1]v continues at entry %[3]d", t.Leader, next, t.View)
	}
}

func drawNotify(d *story.Drawing, s, t *State) {
	first := fmt.Sprintf("first index %d", s.First[s.Leader])
	again := " again"
	if s.Moved { // it may be the leader's first notification
		again = ""
	}
	switch {
	case s.InProg == 0 && t.InProg != 0:
		missing := min(s.View, s.First[s.Leader]-1)
		d.Describe("no longer has entry %d, so it tells F to install its database", missing).Send(request, install, first)
		return
	case s.InProg == 0:
		d.Describe("notifies F, which already has a database with entry %d", t.InstallReply)
	case s.Phase == Null:
		d.Describe("notifies F%s; F sees that the installation has failed", again)
	default:
		d.Describe("notifies F%s; F now uses the new database, up to entry %d", again, t.InstallReply)
	}
	d.Call(server, first)
}

// landing describes the attempt to write an accepted append to the log.
func landing(a Append, t *State) string {
	switch {
	case t.accepted(a.From) >= 0:
		return fmt.Sprintf("writes %s; F now needs entry %d", entries(a.From, a.To), t.next())
	case t.Broken:
		return fmt.Sprintf("cannot write %s; all later ones fail too", entries(a.From, a.To))
	}
	return fmt.Sprintf("cannot write %s", entries(a.From, a.To))
}

func (r *rules) drawFlush(d *story.Drawing, s, t *State) {
	a := s.Acc.First()
	d.Describe("flushes %s", entries(a.From, a.To))
	if r.atomic {
		d.Receive(appendMsg{a.From})
	}
	if r.atomic && s.count(Queued) > 0 {
		d.Describe("flushes %s, then %s", entries(a.From, a.To), landing(s.Acc.At(1), t))
	}
}

func (r *rules) drawInstall(d *story.Drawing, s, t *State) {
	if s.Phase == Requested {
		d.Receive(request)
	}
	log, leader := r.preSwap, r.leaderPreSwap
	if d.Action == "CompleteFuture" {
		log, leader = r.postSwap, r.leaderAtEnd
	}
	reason := "the leader has changed"
	if log && s.hasFirst() {
		reason = fmt.Sprintf("F's log now has entry %d", s.InProg)
	}
	switch {
	case t.Phase == Downloading && t.Moved: // the server that sent the notification may no longer be the leader
		d.Describe("downloads the database of the leader that notified it, up to entry %d", t.Ckpt)
	case t.Phase == Downloading:
		d.Describe("downloads %v's database, up to entry %d", t.Leader, t.Ckpt).
			Call(t.Leader.String(), fmt.Sprintf("checkpoint at %d", t.Ckpt))
	case t.Phase == Swapped && t.DB == s.DB:
		d.Describe("keeps its own database, which is as new")
	case t.Phase == Swapped:
		d.Describe("replaces its own database with it")
	case t.Phase == Null && d.Action == "DownloadFails":
		d.Describe("fails to download the database and returns null")
	case t.Phase == Null:
		d.Describe("drops the new database, because its own one is not older")
	case t.Phase == Done && r.reloadEarly:
		d.Describe("finishes; F uses the new database, but still refuses entries")
	case t.Phase == Done:
		d.Describe("is done; F uses the database when told again to install one")
		if r.appendPath {
			d.Describe("is done; F uses the database at the leader's next request")
		}
	case !r.givesUp(s, log, leader):
		d.Describe("finishes; F uses the new database, up to entry %d, and accepts entries again", t.Snap)
	case d.Action == "SwapDb":
		d.Describe("gives up before it replaces its database, because %s", reason)
	default:
		d.Describe("reports a failure, because %s", reason)
	}
}

func (p Peer) String() string { return [...]string{"A", "B"}[p] }

func (r Rejection) String() string {
	if r.First == 0 {
		return fmt.Sprintf("next %d for a forgotten append", r.Next)
	}
	return fmt.Sprintf("next %d for append %d", r.Next, r.First)
}

func (s Stage) String() string { return [...]string{"queued", "written"}[s] }

func (a Append) String() string {
	text := fmt.Sprintf("%d", a.From)
	if a.To > a.From {
		text += fmt.Sprintf("..%d", a.To)
	}
	text += fmt.Sprintf(" %v, commit %d", a.Stage, a.Commit)
	if !a.Current {
		text += ", old leader"
	}
	return text
}

func (p Phase) String() string {
	return [...]string{"idle", "requested", "downloading", "swapped", "done", "null"}[p]
}

func (e Escape) String() string { return [...]string{"none", "restart", "purge", "new leader"}[e] }
