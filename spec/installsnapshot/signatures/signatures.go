// Package signatures recognises the bugs of install-snapshot in log files, for mc logs.
package signatures

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"mc/internal/logs"
	"mc/model/story"
	"mc/spec/internal/messages"
)

// All has the signatures of HDDS-17573, finding-1, finding-2 and RATIS-2507.
var All = []story.Signature{signature, doubleApplySignature, failedChainSignature, segmentGapSignature}

// signature recognises HDDS-17573.
//
// During a snapshot installation, a follower rejects all AppendEntries. Only the leader's next install
// notification ends that, and makes it reload. If its log has grown past the leader's first index by then,
// or another leader still has all entries, no notification comes.
var signature = &logs.Signature{
	System: messages.Ozone,
	Bug:    "HDDS-17573",
	Remedy: "let the leader take a snapshot and purge its log past the follower's nextIndex, or transfer the leadership " +
		"to a peer that has done so. Do not restart a follower that has installed the checkpoint: on Ozone 2.2.0 it stays " +
		"stuck, and after a second restart OM does not start (RATIS-2507). If the download had failed, a restart is " +
		"the only remedy that was tried, and it works.",
	Needs: "the log of the follower",
	Patterns: []*logs.Pattern{
		messages.InstallNotification, msgInProgress, msgCaughtUp, msgInconsistencyReceived, msgInstallStart, msgInstalled,
		msgInstallFailure, messages.Reload, msgNoSnapshot, msgAppendRejected, msgInconsistencySent, messages.FollowerStart,
	},
	Find: findUnreadResults,
}

var (
	// Written by the leader.
	msgInProgress = logs.Message("<leader>@<group>-><follower>-InstallSnapshotNotification: in progress,",
		"<leader>@<group>-><follower>-InstallSnapshotResponseHandler: InstallSnapshot in progress.")
	msgCaughtUp = logs.Message("<leader>@<group>-><follower>-InstallSnapshotNotification: follower nextIndex = {next} >= leader startIndex",
		"<leader>@<group>-><follower>-InstallSnapshotResponseHandler: Follower can catch up leader after install the snapshot")
	msgInconsistencyReceived = logs.Message(
		"<leader>@<group>-><follower>-AppendLogResponseHandler: received INCONSISTENCY reply with nextIndex {next}")

	// Written by the follower.
	msgInstallStart = logs.Message(
		"<follower>@<group>: notifyInstallSnapshot: nextIndex is {next} but the leader's first available index is {first}.")
	msgInstalled  = logs.Message("<follower>@<group>: StateMachine successfully installed snapshot index {index}.")
	msgNoSnapshot = logs.Message("<follower>@<group>: InstallSnapshot notification result: SNAPSHOT_UNAVAILABLE",
		"<follower>@<group>: InstallSnapshot notification result: ALREADY_INSTALLED",
		"<follower>@<group>: Failed to notify StateMachine to InstallSnapshot")
	msgAppendRejected    = logs.Message("<follower>@<group>: Failed appendEntries as snapshot ({first}) installation is in progress")
	msgInconsistencySent = logs.Message("<follower>@<group>: appendEntries* reply *INCONSISTENCY,nextIndex={next},",
		"<follower>@<group>: inconsistency entries. Reply:*INCONSISTENCY,nextIndex={next},")

	// Written by the follower's OM before it returns null. These messages do not name their writer.
	msgInstallFailure = logs.Message("Failed to download snapshot from Leader <leader>", "Failed to install snapshot from Leader OM.",
		"Cannot proceed with InstallSnapshot as OM is at TermIndex", "as OM failed to replace DB with downloaded checkpoint",
		"Abort install snapshot from Leader.")
)

// An installation begins with the leader's first notification, and ends when the follower reads its result.
// An event is nil if the logs lack it.
type installation struct {
	follower   string
	notified   *logs.Event // the last notification, in the leader's log
	begin      *logs.Event // the follower has asked its state machine to install a snapshot
	result     *logs.Event // the state machine has installed it, or has failed
	rejections logs.Series // of AppendEntries; they are normal until the result, so that begins a new series
	replied    *logs.Event // the follower's last INCONSISTENCY reply
	end        *logs.Event // the result is read, or the follower is restarted
}

// installations groups the events by the snapshot installation that they belong to. A follower has at most one open
// installation at a time.
func installations(in *logs.Logs) (all []*installation) {
	open := map[string]*installation{} // by follower
	ended := map[string]time.Time{}    // by follower: when its last installation ended
	for _, e := range in.Events {
		if e.Repeated() { // it sums up earlier messages, so its time is misleading
			continue
		}
		if e.Is(msgInconsistencyReceived) { // the leader's log does not show why the follower has rejected a request
			continue
		}
		if e.Is(msgInstallFailure) { // it names no follower, so try all open installations
			for _, install := range open {
				install.addFailureIfOwn(e)
			}
			continue
		}
		key := messages.Follower(e)
		install := open[key]
		// If the open installation has started already, the logs lack its end. A new start ends it and begins the next.
		// So does a rejection because of another snapshot.
		startedAlready := install != nil && install.begin != nil
		if startedAlready && (e.Is(msgInstallStart) || e.Is(msgAppendRejected) && e.Get("first") != install.begin.Get("first")) {
			install.end = e
			install = nil
		}
		if install == nil {
			if e.Is(msgInconsistencySent, messages.Reload, msgNoSnapshot, msgCaughtUp, messages.FollowerStart) {
				continue // these events do not show that an installation is in progress
			}
			if e.Is(messages.InstallNotification, msgInProgress) && e.Time.Sub(ended[key]) < messages.StuckAfter {
				continue // the leader has not heard of the end yet
			}
			install = &installation{follower: e.Get("follower")}
			open[key] = install
			all = append(all, install)
		}
		install.add(e)
		if install.end != nil {
			delete(open, key)
			ended[key] = e.Time
		}
	}
	return all
}

// findUnreadResults returns a diagnosis for each installation, and for each follower that rejects requests for an
// unknown reason. If there is neither, it returns one for the logs as a whole, or nil if they name no server.
func findUnreadResults(in *logs.Logs) (found []logs.Diagnosis) {
	for _, install := range installations(in) {
		found = append(found, install.diagnose(in))
	}
	found = append(found, unexplainedRejections(in)...)
	if servers := strings.Join(in.Servers(), ", "); len(found) == 0 && servers != "" {
		d := logs.Diagnosis{Missing: "whether the logs of all followers are complete. If so, it has not happened in their time"}
		return []logs.Diagnosis{d.Conclude(logs.CannotTell, "no line of %s shows a snapshot installation.", servers)}
	}
	return found
}

// addFailureIfOwn records a failed installation as the result of i, if i has none and the message is from the log of
// its follower.
func (i *installation) addFailureIfOwn(failure *logs.Event) {
	// Only the follower logs rejected AppendEntries and the start of the installation, so either identifies its log.
	byFollower := cmp.Or(i.rejections.Last, i.begin)
	if byFollower != nil && byFollower.Log == failure.Log && i.result == nil {
		i.result = failure
		i.rejections = logs.Series{}
	}
}

// add records a message of the leader or the follower.
func (i *installation) add(e *logs.Event) {
	switch e.Pattern {
	case messages.InstallNotification, msgInProgress:
		i.notified = e
	case msgInstallStart:
		i.begin = e
	case msgInstalled:
		i.result = e
		i.rejections = logs.Series{}
	case msgAppendRejected:
		i.rejections.Add(e)
	case msgInconsistencySent:
		i.replied = e
	default: // a reload, another result of a notification, or a restart
		i.end = e
	}
}

// diagnose decides whether the follower kept rejecting requests although the installation had a result.
func (i *installation) diagnose(in *logs.Logs) logs.Diagnosis {
	until := in.End(i.follower)
	if i.end != nil {
		until = i.end.Time
	}
	evidence := logs.Sorted(i.notified, i.begin, i.result, i.rejections.Last, i.replied, i.end)
	d := logs.Diagnosis{Server: i.follower, Evidence: evidence}
	if i.result != nil {
		return i.diagnoseResult(d, until)
	}
	return i.diagnoseWithoutResult(d, until)
}

// endsSoonAfter reports whether the follower has read the result so soon after an event that it was not stuck.
func (i *installation) endsSoonAfter(e *logs.Event) bool {
	return i.end != nil && !i.end.Is(messages.FollowerStart) && i.end.Time.Sub(e.Time) < messages.StuckAfter
}

// diagnoseWithoutResult completes d if the logs do not show the result. until is the end of the installation, or of
// the follower's log.
func (i *installation) diagnoseWithoutResult(d logs.Diagnosis, until time.Time) logs.Diagnosis {
	switch {
	case i.begin == nil && i.rejections.Last != nil: // the follower's log begins during the installation
		d.Missing = fmt.Sprintf("the log of %s before %s, which shows whether the installation had finished",
			i.follower, logs.Clock(i.rejections.First.Time))
		return d.Conclude(logs.CannotTell, "%s rejected all AppendEntries until %s, because an installation was in progress.",
			i.follower, logs.Clock(i.rejections.Last.Time))
	case i.begin != nil && i.endsSoonAfter(i.begin):
		return d.Conclude(logs.NotHit, "the snapshot installation of %s ended at %s.", i.follower, logs.Clock(until))
	case i.begin != nil && i.end != nil:
		d.Missing = "the messages of its state machine, which show when the download ended"
		return d.Conclude(logs.CannotTell, "an installation of %s was in progress from %s to %s, and no line shows its result.",
			i.follower, logs.Clock(i.begin.Time), logs.Clock(until))
	case i.begin != nil:
		d.Missing = "later logs of " + i.follower
		return d.Conclude(logs.CannotTell, "%s began to install a snapshot at %s, and had not finished at %s.",
			i.follower, logs.Clock(i.begin.Time), logs.Clock(until))
	}
	// Only the leader's notification is in the logs.
	d.Missing = fmt.Sprintf("the log of %s around %s", i.follower, logs.Clock(i.notified.Time))
	return d.Conclude(logs.CannotTell, "the leader sent %s an install notification at %s, and no log shows when it began to install.",
		i.follower, logs.Clock(i.notified.Time))
}

// diagnoseResult is like diagnoseWithoutResult for an installation that has succeeded or failed. Normally the next
// notification comes before the next heartbeat, so only a few requests are rejected. With the bug, many are.
func (i *installation) diagnoseResult(d logs.Diagnosis, until time.Time) logs.Diagnosis {
	what, missedStep := "installed a snapshot", "reload"
	if i.result.Is(msgInstallFailure) {
		what, missedStep = "failed to install a snapshot", "end the installation"
	}
	at := logs.Clock(i.result.Time)
	d.For = until.Sub(i.result.Time)
	// A few rejections over a long time prove the bug. If the log ends first, many in a shorter time do.
	const fewRejections, manyRejections, shortTime = 3, 20, messages.StuckAfter / 4
	stuck := i.rejections.Lasts(fewRejections, messages.StuckAfter) ||
		i.end == nil && i.rejections.Lasts(manyRejections, shortTime)
	switch {
	case stuck:
		return d.Conclude(logs.Hit, "%s %s at %s, but no notification made it %s. It rejected all AppendEntries until %s (%s).",
			i.follower, what, at, missedStep, logs.Clock(i.rejections.Last.Time),
			logs.Elapsed(i.rejections.Last.Time.Sub(i.result.Time)))
	case i.end == nil:
		d.Missing = "the next minute of the log of " + i.follower
		return d.Conclude(logs.CannotTell, "%s %s at %s, and its log ends %s later.", i.follower, what, at, logs.Elapsed(d.For))
	case !i.endsSoonAfter(i.result):
		d.Missing = "the log of " + i.follower + " in between, which shows whether it rejected AppendEntries"
		return d.Conclude(logs.CannotTell, "%s %s at %s, and no line shows that it read the result before %s.",
			i.follower, what, at, logs.Clock(until))
	case i.end.Is(messages.Reload) || i.end.Is(msgCaughtUp):
		return d.Conclude(logs.NotHit, "%s %s at %s, and reloaded at %s.", i.follower, what, at, logs.Clock(until))
	}
	return d.Conclude(logs.NotHit, "%s %s at %s, and the installation ended at %s.", i.follower, what, at, logs.Clock(until))
}

// unexplainedRejections finds followers that keep rejecting the requests of their leader while their own log is
// missing. Such a follower may be stuck, but only its own log can show it.
func unexplainedRejections(in *logs.Logs) (found []logs.Diagnosis) {
	const (
		maxPause      = 2 * messages.StuckAfter // after a longer pause, a rejection begins a new series
		minRejections = 2                       // a series counts with so many rejections,
		minDuration   = messages.StuckAfter / 4 // over so much time
	)
	byFollower := map[string]*logs.Series{}
	for _, e := range in.Events {
		follower := e.Get("follower")
		s := byFollower[follower]
		switch {
		case e.Is(messages.InstallNotification, msgCaughtUp): // an installation explains the rejections so far
			delete(byFollower, follower)
		case !e.Is(msgInconsistencyReceived) || e.Repeated() || in.Covers(follower, e.Time, e.Time):
			// Not a new rejection, or the follower's own log is there to explain it.
		case s == nil || e.Time.Sub(s.Last.Time) > maxPause:
			byFollower[follower] = &logs.Series{First: e, Last: e, Count: 1}
		default:
			s.Add(e)
		}
	}
	for follower, s := range byFollower {
		if s.Lasts(minRejections, minDuration) {
			d := logs.Diagnosis{Server: follower, Evidence: logs.Sorted(s.First, s.Last), Missing: "the log of " + follower}
			found = append(found, d.Conclude(logs.CannotTell, "%s replied INCONSISTENCY from %s to %s, and no log shows why.",
				follower, logs.Clock(s.First.Time), logs.Clock(s.Last.Time)))
		}
	}
	return found
}
