package installsnapshot

import (
	"fmt"

	"mc/model/story"
)

// There are lanes for the peers and for F's server, log threads and installation thread. A
// request is drawn on the lane of the leader that sends it. A step can send messages only
// from its own lane, so F's replies are drawn on F's lane when they arrive.
const (
	serverLane = "F"
	logLane    = "F's log"
	omLane     = "F's OM"
)

var lanes = []string{L1.String(), L2.String(), serverLane, logLane, omLane}

// appendMsg is an accepted append. It is in transit until it is in the log.
type appendMsg struct{ from Index }

// installMsg is the ID of the message that starts an installation.
const installMsg = "install"

// draw describes the step from s to t for a sequence diagram, in which each component has a lane. Steps belong to the
// lane of the leader, unless a case chooses another one. The follower F has serverLane, logLane and omLane.
func (r *rules) draw(d *story.Drawing, s, t *State) {
	d.On(t.Leader.String())
	switch d.Action {
	case "Write":
		d.Describe("appends a client's transaction at index %d", t.LastIndex)
	case "CommitPair":
		d.Describe("commits up to index %d with %v", t.LeaderCommit, t.Leader.other()).
			Call(t.Leader.other().String(), fmt.Sprintf("commitIndex %d", t.LeaderCommit))
	case "PeerDown":
		d.On(t.Leader.other().String()).Describe("goes down")
	case "PeerUp":
		d.On(t.Leader.other().String()).Describe("is up again")
	case "SnapshotAndPurge":
		p := Peer(d.Arg(0))
		d.On(p.String()).Describe("takes a snapshot and purges its log; its first index is %d", t.FirstIndex[p])
	case "TransferLeadership":
		d.Describe("becomes the leader; appends configuration entry %d", t.LastIndex).
			Call(s.Leader.String(), "new term")
	case "StreamReset":
		if t.NextIndex > s.NextIndex { // the leader had sent a request, which is lost
			d.Describe("loses its gRPC stream to F, and AppendEntries %d with it", s.NextIndex)
		} else {
			d.Describe("loses its gRPC stream to F")
		}
	case "RestartFollower":
		d.On(serverLane)
		if t.StaleSegment { // F's open log file ends below the DB's index, so the next entry will not fit
			d.Describe("restarts with its DB at index %d; its open segment ends at %d", t.DBIndex, t.LogEnd)
		} else {
			d.Describe("restarts with its DB at index %d", t.DBIndex)
		}

	case "SendEntry":
		r.drawEntry(d, s, t)
	case "SendHeartbeat":
		drawHeartbeat(d, s, t)
	case "NotifyInstall":
		drawNotify(d, s, t)
	case "AppenderRestart":
		d.Describe("has purged previous entry %d: restarts its GrpcLogAppender", s.NextIndex-1)
	case "ReceiveEntryReply":
		drawRejection(d, t, s.EntryReply.Next)
	case "ReceiveAck":
		d.On(serverLane).Describe("replies SUCCESS with matchIndex %d", s.SuccessReply).
			Call(t.Leader.String(), fmt.Sprintf("SUCCESS, matchIndex %d", s.SuccessReply))
	case "ReceiveInstallReply":
		d.On(serverLane).Describe("reports snapshot index %d; %v sets nextIndex to %d", s.InstallReply, t.Leader, t.NextIndex).
			Call(t.Leader.String(), fmt.Sprintf("snapshot index %d", s.InstallReply))

	case "LandQueued": // F tries to write the next accepted request to its log
		// AcceptedAppends has the written requests first, and then those that still wait.
		a := s.AcceptedAppends.At(s.countAccepted(Written))
		d.On(logLane).Receive(appendMsg{a.From}).Describe("%s", describeAppend(a, t))
	case "Flush":
		r.drawFlush(d.On(logLane), s, t)
	case "Apply":
		d.On(serverLane)
		if t.AppliedIndex <= s.DBIndex {
			d.Describe("applies transaction %d, but the OM DB is already at index %d", t.AppliedIndex, s.DBIndex)
		} else {
			d.Describe("applies transaction %d to the OM DB", t.AppliedIndex)
		}
		d.Call(omLane, fmt.Sprintf("applyTransaction %d", t.AppliedIndex))

	default:
		r.drawInstall(d.On(omLane), s, t)
	}
}

// span returns text for a range of indices.
func span(from, to Index) string {
	if from == to {
		return fmt.Sprint(from)
	}
	return fmt.Sprintf("%d..%d", from, to)
}

// drawEntry draws the step from s to t in which the leader sends an AppendEntries request, with the answer of the
// follower F. New entries get an arrow to F's log that ends in a later step (Send). Any other request is over at once,
// and gets an arrow that takes no time (Call).
func (r *rules) drawEntry(d *story.Drawing, s, t *State) {
	// The request begins at the old nextIndex and ends before the new one, because the leader advances nextIndex
	// without waiting for the answer. A request has at least one entry.
	last := max(s.NextIndex, t.NextIndex-1)
	sent := "AppendEntries " + span(s.NextIndex, last)
	switch r.checkAppend(s) {
	case acceptNew:
		d.Send(appendMsg{s.NextIndex}, logLane, sent)
		switch {
		case t.LogEnd > s.LogEnd: // the entries have entered the log in the same step
			d.Describe("sends %s; F appends, but has not flushed", sent)
		// The append did not fit into the log, and was dropped at once.
		case t.AcceptedAppends.Len() == s.AcceptedAppends.Len():
			d.Describe("sends %s; F accepts, but RaftLog.append fails", sent)
		case r.appendChain && s.countAccepted(Written) > 0: // it waits for the flush of an earlier append
			d.Describe("sends %s; F accepts, but its flush is slow", sent)
		default:
			d.Describe("sends %s; F accepts, but its log is slow", sent)
		}
	case acceptAgain:
		d.Describe("sends %s, which F has accepted before", sent).Call(serverLane, sent)
	case acceptPresent:
		d.Describe("sends %s, which F has in its log", sent).Call(serverLane, sent)
	case rejectCommitted:
		d.Describe("sends %s; F rejects it as already committed", sent).Call(serverLane, sent+": rejected")
	case rejectGap:
		d.Describe("sends %s; %s and rejects it", sent, s.describeMissing(s.NextIndex-1)).Call(serverLane, sent+": rejected")
	case rejectInstalling:
		d.Describe("%s; %s", sent, describeDuringInstall(s, t)).Call(serverLane, sent+": rejected")
	}
}

// drawHeartbeat draws the leader's heartbeat in the step from s to t, and the reply if the follower F rejects it.
func drawHeartbeat(d *story.Drawing, s, t *State) {
	// A heartbeat names the entry before nextIndex. A rejection asks for the entry that F needs next.
	previous, next := s.NextIndex-1, t.next()
	// InProgressIndex is 0 unless F is installing a snapshot.
	wasInstalling, isInstalling := s.InProgressIndex != 0, t.InProgressIndex != 0
	switch {
	case isInstalling:
		d.Describe("heartbeat; F rejects: installation in progress, nextIndex %d", next)
	case wasInstalling: // the fix ratis-append-path has let this heartbeat end the installation
		d.Describe("heartbeat; %s", describeDuringInstall(s, t))
	case t.FollowerCommit > s.FollowerCommit:
		d.Describe("heartbeat; F raises its commitIndex to %d", t.FollowerCommit).
			Call(serverLane, fmt.Sprintf("heartbeat, commitIndex %d", t.FollowerCommit))
		return
	default:
		// A heartbeat that changes nothing is not a step, so F has rejected this one: it lacks the previous entry. It
		// asks for that entry, or for an earlier one if its log ends earlier.
		next = min(next, previous)
		d.Describe("heartbeat; %s: INCONSISTENCY, nextIndex %d", s.describeMissing(previous), next)
	}
	d.Call(serverLane, "heartbeat").Reply(fmt.Sprintf("INCONSISTENCY, nextIndex %d", next))
}

// describeMissing describes why the log of the follower F does not have entry i: the entry is older than F's snapshot,
// or F has not received it. F still knows the entry at the snapshot index itself, so that one is not purged.
func (s *State) describeMissing(i Index) string {
	if i < s.SnapshotIndex {
		return fmt.Sprintf("F has purged entry %d", i)
	}
	return fmt.Sprintf("F lacks entry %d", i)
}

// describeDuringInstall describes how the follower F reacts to an append or heartbeat during a snapshot installation,
// in the step from s to t. Without the fix, F only rejects it. With the fix, F also reads the result of a finished
// installation, which ends it.
func describeDuringInstall(s, t *State) string {
	stillInProgress := t.InProgressIndex != 0
	switch {
	case stillInProgress:
		return "F rejects: installation in progress"
	case s.Phase == Null: // the result is null: no checkpoint was installed
		return "F ends the failed installation"
	}
	return fmt.Sprintf("F reloads the state machine at index %d", t.AppliedIndex)
}

// drawRejection draws the arrival of an INCONSISTENCY reply, in which the follower asks for the entry next. The leader
// may continue at another entry; t is the state after it has chosen.
func drawRejection(d *story.Drawing, t *State, next Index) {
	// Call draws an arrow within this step, here from the follower's Ratis server to the leader.
	d.On(serverLane).Call(t.Leader.String(), fmt.Sprintf("INCONSISTENCY, nextIndex %d", next))
	if t.NextIndex == next {
		d.Describe("replies INCONSISTENCY with nextIndex %d", next)
	} else {
		d.Describe("replies INCONSISTENCY with nextIndex %d; %v continues at %d", next, t.Leader, t.NextIndex)
	}
}

// drawNotify draws the step from s to t in which the leader notifies the follower F to install a snapshot, with F's
// answer. The notification has the first index of the leader's log.
func drawNotify(d *story.Drawing, s, t *State) {
	first := s.FirstIndex[s.Leader]
	label := fmt.Sprintf("notify, first index %d", first)
	wasInstalling, isInstalling := s.InProgressIndex != 0, t.InProgressIndex != 0
	switch {
	case !wasInstalling && isInstalling: // it starts an installation; describe why the leader has sent it
		d.Send(installMsg, omLane, label) // F's Ozone Manager downloads the snapshot
		switch {
		case s.NextIndex < first:
			d.Describe("F's nextIndex %d < first index %d: sends an install notification", s.NextIndex, first)
		case s.Bootstrapping:
			d.Describe("has a new GrpcLogAppender: sends an install notification")
		default: // F needs the first entry, but AppendEntries must also name the previous one, which is purged
			d.Describe("has purged previous entry %d: sends an install notification", first-1)
		}
	case !wasInstalling: // F needs no snapshot, so its Ratis server answers at once
		d.Describe("install notification; F replies ALREADY_INSTALLED at index %d", t.InstallReply)
		d.Call(serverLane, label)
	default:
		d.Describe("install notification; %s", describeDuringInstall(s, t))
		d.Call(serverLane, label)
	}
}

// describeAppend describes the attempt to write the accepted append a to the log. t is the state afterwards.
func describeAppend(a Append, t *State) string {
	// A written append stays in the list of accepted ones until its flush. A failed one is dropped at once.
	written := t.findAccepted(a.From) >= 0
	switch {
	case written:
		return fmt.Sprintf("appends %s; F's nextIndex is now %d", span(a.From, a.To), t.next())
	case t.ChainFailed:
		return fmt.Sprintf("cannot append %s; the append chain fails", span(a.From, a.To))
	}
	return "cannot append " + span(a.From, a.To)
}

// drawFlush draws how the follower F writes its oldest accepted AppendEntries request to disk.
func (r *rules) drawFlush(d *story.Drawing, s, t *State) {
	a := s.AcceptedAppends.First()
	// The arrow of a request usually ends at the step in which it enters F's log. With atomicAppend, there is no
	// separate step for that, so the arrow ends here.
	if r.atomicAppend {
		d.Receive(appendMsg{a.From})
	}
	nextEntersLog := r.atomicAppend && s.countAccepted(Queued) > 0 // a request has been waiting for this flush
	if nextEntersLog {
		next := s.AcceptedAppends.At(1) // the one after a
		d.Describe("flushes %s, then %s", span(a.From, a.To), describeAppend(next, t))
	} else {
		d.Describe("flushes %s; F's commitIndex is %d", span(a.From, a.To), t.FollowerCommit)
	}
}

// drawInstall draws a step from s to t of the InstallSnapshotThread in the OM of the follower F. The thread downloads a
// checkpoint, replaces the DB with it, and completes a future that Ratis reads later.
func (r *rules) drawInstall(d *story.Drawing, s, t *State) {
	if s.Phase == Requested { // the thread's first step ends the arrow of the notification
		d.Receive(installMsg)
	}
	source := s.Leader // the peer that has sent the notification, and serves the download
	if s.LeaderMoved { // since the notification
		source = source.other()
	}
	switch t.Phase { // the outcome of the step
	case Downloading:
		d.Describe("downloads a checkpoint at index %d from %v", t.CheckpointIndex, source).
			Call(source.String(), fmt.Sprintf("checkpoint at %d", t.CheckpointIndex))
	case Swapped:
		if t.DBIndex == s.DBIndex {
			d.Describe("keeps its DB, which is as new as the checkpoint")
		} else {
			d.Describe("replaces its DB with the checkpoint")
		}
	case Null:
		drawNullResult(d, source)
	case Done: // the future has the checkpoint's index; the settings decide when F reloads its state machine
		switch {
		case r.callbackReloads: // before RATIS-1481
			d.Describe("completes the future; F reloads, but stays in progress")
		case r.readResultOnAppend: // with the fix
			d.Describe("completes the future; the reload waits for any request")
		default:
			d.Describe("completes the future; the reload waits for a notification")
		}
	default:
		r.drawAbortedInstall(d, s)
	}
}

// drawNullResult draws a step in which a snapshot installation fails: OM returns null to Ratis in place of the index of
// a checkpoint. source is the peer that serves the download.
func drawNullResult(d *story.Drawing, source Peer) {
	switch d.Action {
	case "TakeCheckpoint": // the peer answers the HTTP request with an error status
		d.Describe("gets no checkpoint from %v, which no longer leads; returns null", source).
			Call(source.String(), "download").Reply("503")
	case "DownloadFails":
		d.Describe("fails to download the checkpoint; returns null")
	default:
		d.Describe("drops the checkpoint, which is not newer; returns null")
	}
}

// drawAbortedInstall draws a step from s in which an alternative fix aborts an obsolete snapshot installation. Either
// the follower F has meanwhile received the entry that the leader's notification named, or the leader has changed.
func (r *rules) drawAbortedInstall(d *story.Drawing, s *State) {
	notifiedIndex := s.InProgressIndex
	switch {
	case d.Action == "SwapDb":
		d.Describe("gives up before it replaces its DB: F's log now has entry %d", notifiedIndex)
	case r.checkLogAfterSwap && s.logReachedNotifiedIndex():
		d.Describe("fails the future: F's log now has entry %d", notifiedIndex)
	default:
		d.Describe("fails the future: the leader has changed")
	}
}

func (p Peer) String() string { return [...]string{"L1", "L2"}[p] }

// String returns the nextIndex that the follower's INCONSISTENCY reply asks for, and the first entry of the request.
func (r Rejection) String() string {
	if r.First == 0 { // the request is no longer among the leader's pending ones
		return fmt.Sprintf("nextIndex %d", r.Next)
	}
	return fmt.Sprintf("nextIndex %d for request %d", r.Next, r.First)
}

func (s Stage) String() string { return [...]string{"queued", "written"}[s] }

func (a Append) String() string {
	text := fmt.Sprintf("%s %v, commit %d", span(a.From, a.To), a.Stage, a.Commit)
	if !a.Current {
		text += ", old leader"
	}
	return text
}

func (p Phase) String() string {
	return [...]string{"idle", "requested", "downloading", "swapped", "done", "null"}[p]
}

func (e Escape) String() string { return [...]string{"none", "restart", "purge", "new leader"}[e] }
