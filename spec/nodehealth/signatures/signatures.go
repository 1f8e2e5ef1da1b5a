// Package signatures recognises HDDS-17067 and finding-15 in log files.
package signatures

import (
	"fmt"
	"slices"
	"time"

	"mc/internal/logs"
	"mc/model/story"
	"mc/spec/internal/messages"
)

// All lists the signatures of the spec node-health.
var All = []story.Signature{signature, reconnection}

// signature recognises HDDS-17067.
//
// DeadNodeHandler removes the replicas of a datanode just before it logs that it clears the command
// queue. No line says when a container report is applied, so the signature works from the order of
// registrations, heartbeats and changes of health.
var signature = &logs.Signature{
	System: messages.Ozone,
	Bug:    "HDDS-17067",
	Remedy: "restart a live datanode, or wait for its next full container report (1 to 2 hours). " +
		"For one that is gone, change its operational state, which fires DEAD_NODE again.",
	Needs:    "the log and the audit log of SCM, or the log of Recon",
	Patterns: patterns,
	Find:     findWrongReplicas,
}

var reconnection = &logs.Signature{
	System:   messages.Ozone,
	Bug:      "finding-15",
	Remedy:   "restart the datanode, or wait for its next full container report (1 to 2 hours).",
	Patterns: patterns,
	Find:     findReconnections,
}

var patterns = []*logs.Pattern{
	msgSCMRegister, msgSCMHeartbeat, msgReconRegister, msgReregister,
	msgNodeTableLoaded, msgPipelineReport, msgReconHandler, msgSCMStart,
	msgNewNode, msgInfoReplaced, msgStale, msgHandlerStart, msgHandlerEnd, msgReadOnly, msgMaintenance, msgMonitor,
}

var (
	// SCM's audit log, since Ozone 2.1 and before.
	msgSCMRegister = logs.Message(`| op=REGISTER {"datanodeDetails":"<datanode>(*ret=SUCCESS`,
		`| op=REGISTER {datanodeDetails=<datanode>(*ret=SUCCESS`)
	msgSCMHeartbeat = logs.Message(`| op=SEND_HEARTBEAT {*"datanodeUUID":"<datanode>"`, `| op=SEND_HEARTBEAT {*datanodeUUID=<datanode>,`)

	msgSCMStart = logs.Message("STARTUP_MSG: Starting StorageContainerManager")

	// Recon's log. Before Ozone 2.1 it names a datanode by its host.
	msgReconRegister   = logs.Message("Updated nodes db table for <datanode>(", "Updating nodeDB for <datanode>")
	msgReregister      = logs.Message("Sending ReregisterCommand() for <datanode>")
	msgNodeTableLoaded = logs.Message("Loaded {count} nodes from node DB.")
	msgReconHandler    = logs.Message("ForReconDeadNodeHandler]*A dead datanode")
	// Pipeline reports come with heartbeats and with registrations.
	msgPipelineReport = logs.Message("ReconPipelineReportHandler]*reported by datanode <datanode>(",
		"RATIS/ONE, State:OPEN, leaderId:<datanode>,*verified from SCM")

	// The logs of both.
	msgNewNode      = logs.Message("Registered datanode: <datanode>{ip", "Registered Data node : <datanode>{ip")
	msgInfoReplaced = logs.Message("Updated datanode <datanode>(*-HEALTHY", "updating node <datanode> from ")
	msgStale        = logs.Message("Datanode <datanode>(<host>/*) moved to stale state")
	msgHandlerStart = logs.Message("A dead datanode is detected. <datanode>(<host>/")
	msgHandlerEnd   = logs.Message("Clearing command queue of size {size} for DN <datanode>(<host>/")
	msgReadOnly     = logs.Message("Datanode <datanode>(* moved to HEALTHY READONLY state.")
	msgMaintenance  = logs.Message("Starting Maintenance for node <datanode>(", "Datanode <datanode>(* has entered maintenance")
	msgMonitor      = logs.Message("Replication Monitor Thread took")
)

const (
	// reportDelay is more than a container report waits in its queue.
	reportDelay = 10 * time.Second
	// heartbeatDelay is more than a live datanode lets pass between two requests, with the default intervals.
	heartbeatDelay = 2 * time.Minute
	// sameRequest is more than the lines about one request are apart.
	sameRequest = 5 * time.Second
)

// none is the index of an event that the logs do not have. It is less than all other indices.
const none = -1

// A history is what one server has logged about one datanode.
type history struct {
	*server
	name   string        // of the datanode
	events []*logs.Event // in order of time; methods refer to them by index
	scm    *history      // for Recon: what all SCMs together have logged about the datanode, or nil
}

// findWrongReplicas returns a diagnosis for each run of DeadNodeHandler, for each registration of a DEAD datanode, and
// for each server whose logs have neither or do not suffice. It returns nil if the logs have no events.
func findWrongReplicas(in *logs.Logs) (found []logs.Diagnosis) {
	servers, strayAudits := serversOf(in)
	scm := mergedSCMs(in)
	for _, s := range servers {
		var own []logs.Diagnosis
		for _, h := range s.histories(scm) {
			own = append(own, h.diagnose()...)
		}
		found = append(append(found, own...), s.diagnoseRest(own)...)
	}
	for _, audit := range strayAudits {
		d := logs.Diagnosis{Server: audit.name, Missing: "the log of that SCM, which shows when datanodes are DEAD. " +
			"Put the logs of each SCM into a directory of their own"}
		found = append(found, d.Conclude(logs.CannotTell, "no log of SCM is known to belong to the audit log %s.",
			audit.name))
	}
	return found
}

func (h *history) diagnose() (found []logs.Diagnosis) {
	for i, e := range h.events {
		switch e.Pattern {
		case msgHandlerEnd:
			found = append(found, h.diagnoseRemoval(i))
		case msgHandlerStart:
			// A run whose end is logged is diagnosed there, in the case above.
			if h.next(i, msgHandlerEnd) == none {
				found = append(found, h.diagnoseUnfinished(e))
			}
		case msgSCMRegister, msgReconRegister:
			found = append(found, h.diagnoseRegistration(i)...)
		}
	}
	return found
}

// diagnoseRest returns what is left to say about a server after the diagnoses of its datanodes.
func (s *server) diagnoseRest(own []logs.Diagnosis) []logs.Diagnosis {
	if slices.ContainsFunc(own, func(d logs.Diagnosis) bool { return d.Answer != logs.NotHit }) {
		return nil
	}
	d := logs.Diagnosis{Server: s.title}
	switch {
	case !s.recon && !s.auditReachesEnd():
		d.Missing = "the audit log of SCM until the end of its log, which shows when datanodes register"
		return []logs.Diagnosis{d.Conclude(logs.CannotTell, "a DEAD datanode may have registered in %s.", s.title)}
	case len(own) == 0:
		return []logs.Diagnosis{d.Conclude(logs.NotHit, "%s found no dead datanode until %s.", s.title,
			logs.Clock(s.last.Time))}
	}
	return nil
}

// findReconnections returns a hit of finding-15 for each datanode whose first request after a run of DeadNodeHandler is
// a heartbeat.
func findReconnections(in *logs.Logs) (found []logs.Diagnosis) {
	servers, _ := serversOf(in)
	for _, s := range servers {
		for _, h := range s.histories(nil) {
			for i, e := range h.events {
				next := none
				if e.Is(msgHandlerEnd) {
					next = h.next(i, msgSCMHeartbeat, msgSCMRegister, msgHandlerEnd)
				}
				if next != none && h.events[next].Is(msgSCMHeartbeat) && h.goneSinceStale(i, h.events[next]) {
					d := h.diagnosis(e, h.events[next])
					ending := h.restored(&d, next)
					found = append(found, d.Conclude(logs.Hit, "%s removed the replicas of %s at %s. Its heartbeats "+
						"resumed at %s without a registration.%s", h.title, h.name, logs.Clock(e.Time),
						logs.Clock(h.events[next].Time), ending))
				}
			}
		}
	}
	return found
}

// goneSinceStale reports whether the audit log that has a later event shows no request of the datanode from STALE to
// the i-th event, and it was not in maintenance.
func (h *history) goneSinceStale(i int, audit *logs.Event) bool {
	stale := h.previous(i, msgStale)
	return stale > h.previous(i, msgSCMRegister, msgSCMHeartbeat) && h.in.SameLog(audit, h.events[stale].Time) &&
		h.previous(i, msgMaintenance) == none
}

// restored marks d as over if a registration after the i-th event has added the records again, and returns a sentence
// about that.
func (h *history) restored(d *logs.Diagnosis, i int) string {
	again := h.at(h.next(i, msgSCMRegister, msgReconRegister))
	if again == nil {
		return ""
	}
	d.Over, d.Evidence = true, append(d.Evidence, again)
	return fmt.Sprintf(" Its registration at %s ended this.", logs.Clock(again.Time))
}

// isAudit reports whether an event is from SCM's audit log.
func isAudit(e *logs.Event) bool { return e.Is(msgSCMRegister, msgSCMHeartbeat) }

// isFromTableLoad reports whether e is a registration that no datanode has requested. While Recon loads its table of
// datanodes, it logs one for each that is registered already. loadEnds has the lines that end these loads.
func isFromTableLoad(e *logs.Event, loadEnds []*logs.Event) bool {
	// Such a registration is in the same file as the end of a load, and at most a few seconds before it.
	return e.Is(msgReconRegister) && slices.ContainsFunc(loadEnds, func(end *logs.Event) bool {
		return end.File == e.File && end.Line > e.Line && end.Time.Sub(e.Time) < sameRequest
	})
}

// datanodesByHost returns the ID of the datanode on each host, from the messages that name both.
func datanodesByHost(in *logs.Logs) map[string]string {
	ids := map[string]string{}
	for _, e := range in.Events {
		switch e.Pattern {
		case msgStale, msgHandlerStart, msgHandlerEnd:
			ids[e.Get("host")] = e.Get("datanode")
		}
	}
	return ids
}

// histories returns a history for each datanode that a server has logged. scm has the histories of SCM by datanode.
func (s *server) histories(scm map[string]*history) (all []*history) {
	ids := datanodesByHost(s.all)
	var tableLoads []*logs.Event // the lines with which Recon ends the loading of its table of known datanodes
	for _, e := range s.in.Events {
		if e.Pattern == msgNodeTableLoaded {
			tableLoads = append(tableLoads, e)
		}
	}
	byName := map[string]*history{}
	for _, e := range s.in.Events {
		name := e.Get("datanode")
		if name == "" || isFromTableLoad(e, tableLoads) { // no datanode is named, or it has sent nothing
			continue
		}
		// Before Ozone 2.1, Recon names a datanode by its host.
		if id, isHost := ids[name]; isHost {
			name = id
		}
		if byName[name] == nil {
			byName[name] = &history{server: s, name: name, scm: scm[name]}
			all = append(all, byName[name])
		}
		byName[name].events = append(byName[name].events, e)
	}
	return all
}

// previous returns the index of the last event before the i-th that has one of the patterns, or none.
func (h *history) previous(i int, patterns ...*logs.Pattern) int {
	for i--; i >= 0; i-- {
		if h.events[i].Is(patterns...) {
			return i
		}
	}
	return none
}

// next returns the index of the first event after the i-th that has one of the patterns, or none.
func (h *history) next(i int, patterns ...*logs.Pattern) int {
	for i++; i < len(h.events); i++ {
		if h.events[i].Is(patterns...) {
			return i
		}
	}
	return none
}

// at returns the i-th event, or nil if i is none, the index of an event that the logs lack.
func (h *history) at(i int) *logs.Event {
	if i == none {
		return nil
	}
	return h.events[i]
}

// between returns the time from the i-th event to the j-th.
func (h *history) between(i, j int) time.Duration { return h.events[j].Time.Sub(h.events[i].Time) }

// diagnosis returns a diagnosis of the datanode with this evidence, and no answer yet. Nil events are left out.
func (h *history) diagnosis(evidence ...*logs.Event) logs.Diagnosis {
	return logs.Diagnosis{Server: h.name + " in " + h.title, Evidence: logs.Sorted(evidence...)}
}

// maxSilence returns an upper bound on the time between two requests of a live datanode, around the i-th event.
//
// heartbeatDelay is such a bound for the default heartbeat interval. A cluster may use a shorter interval, which the
// log does not state. But the time that a silent datanode takes from STALE to DEAD is longer than that interval, so
// the last such time in the log is a bound too. The result is the smaller of the two, but at least reportDelay, the
// time that a report may wait in its queue.
func (h *history) maxSilence(i int) time.Duration {
	// DeadNodeHandler starts when the datanode is DEAD. i+1 includes the i-th event itself.
	dead := h.previous(i+1, msgHandlerStart)
	if stale := h.previous(dead, msgStale); stale != none {
		staleToDead := h.between(stale, dead)
		return min(heartbeatDelay, max(staleToDead, reportDelay))
	}
	return heartbeatDelay
}

// logsOutlast reports whether the logs go on long enough to show a heartbeat after the i-th event, the registration of
// a datanode. Either of two logs will do: the audit log shows the heartbeat itself, and the server's log shows its
// effect on the datanode's health. lastHealth is the index of an earlier event from the server's log, or none.
func (h *history) logsOutlast(i, lastHealth int) bool {
	registration := h.events[i]
	deadline := registration.Time.Add(h.maxSilence(i)) // a live datanode sends a heartbeat by then
	// SameLog reports whether the log of an event continues without a gap until a time. The audit log is of no use if
	// it is configured to hide heartbeats.
	auditGoesOn := h.in.SameLog(registration, deadline) && !h.heartbeatsHidden()
	serverLogGoesOn := lastHealth != none && h.in.SameLog(h.events[lastHealth], deadline)
	return auditGoesOn || serverLogGoesOn
}

// askedByRecon reports whether Recon has asked for the registration in the i-th event: it has sent a ReregisterCommand
// since the datanode last registered or became STALE.
func (h *history) askedByRecon(i int) bool {
	return h.previous(i, msgReregister) > h.previous(i, msgReconRegister, msgStale)
}

// showsRegistrationsAt reports whether the logs would show a registration at a time. Recon's log always does. For SCM,
// its audit log must cover the time.
func (h *history) showsRegistrationsAt(at time.Time) bool {
	return h.recon || h.auditCovers(at)
}

// auditCovers reports whether SCM's audit log covers a time.
func (h *history) auditCovers(at time.Time) bool {
	return slices.ContainsFunc(h.in.Events, func(e *logs.Event) bool { return isAudit(e) && h.in.SameLog(e, at) })
}

// diagnoseUnfinished returns the diagnosis for a run of DeadNodeHandler whose start is in the logs, but not its end.
// The logs cannot decide whether the bug occurred, so the diagnosis names what is missing.
func (h *history) diagnoseUnfinished(start *logs.Event) logs.Diagnosis {
	d := h.diagnosis(start)
	d.Missing = "the log until DeadNodeHandler clears the command queue of this datanode"
	if !h.showsRegistrationsAt(start.Time) { // SCM records registrations in a separate audit log
		d.Missing += ", and the audit log of SCM"
	}
	return d.Conclude(logs.CannotTell, "DeadNodeHandler took %s at %s.", h.name, logs.Clock(start.Time))
}

// diagnoseRemoval decides whether the run of DeadNodeHandler that ends with the i-th event has removed the replicas of
// a datanode that had returned.
func (h *history) diagnoseRemoval(i int) logs.Diagnosis {
	end := h.events[i]
	// These are indices of events, or none: the start of the run, and the last registration before its end.
	start, registered := h.previous(i, msgHandlerStart), h.previous(i, msgSCMRegister, msgReconRegister)
	if registered != none && h.returnedBeforeRemoval(registered, start, i) {
		return h.diagnoseRemovalAfterReturn(registered, start, i)
	}
	if back := h.resumedBefore(start, i); back != none {
		return h.diagnoseRemovalAfterHeartbeat(back, start, i)
	}
	// The logs show no return. That proves something only if they would show a registration.
	d := h.diagnosis(h.at(start), end)
	if h.showsRegistrationsAt(end.Time) {
		return d.Conclude(logs.NotHit, "%s removed the replicas of %s at %s, when it was gone.", h.title, h.name, logs.Clock(end.Time))
	}
	d.Missing = fmt.Sprintf("the audit log of SCM at %s, which shows when datanodes register", logs.Clock(end.Time))
	return d.Conclude(logs.CannotTell, "%s was DEAD at %s.", h.name, logs.Clock(end.Time))
}

// resumedBefore returns the index of an event that shows a heartbeat during a run of DeadNodeHandler, or shortly before
// it and after the datanode was STALE. start and end are the indices of the run. It returns none if there is no such
// event.
func (h *history) resumedBefore(start, end int) int {
	back, stale := h.previous(end, msgSCMHeartbeat, msgReadOnly), h.previous(end, msgStale)
	if start == none {
		start = end
	}
	if back > start || stale != none && back > stale && h.between(back, start) < heartbeatDelay {
		return back
	}
	return none
}

// diagnoseRemovalAfterHeartbeat diagnoses a run of DeadNodeHandler, from the event start to the i-th, before whose end
// the event back shows a heartbeat. The logs have no registration for it.
func (h *history) diagnoseRemovalAfterHeartbeat(back, start, i int) logs.Diagnosis {
	end := h.events[i]
	d := h.diagnosis(h.at(start), h.events[back], end)
	what := fmt.Sprintf("%s was sending heartbeats again at %s, and DeadNodeHandler removed its replicas in %s at %s",
		h.name, logs.Clock(h.events[back].Time), h.title, logs.Clock(end.Time))
	switch {
	case h.previous(i, msgMaintenance) != none:
		d.Missing = checkReplicas
		return d.Conclude(logs.CannotTell, "%s, unless it was in maintenance.", what)
	case !h.showsRegistrationsAt(end.Time):
		d.Missing = "the audit log of SCM, which shows whether and when it registered"
		return d.Conclude(logs.CannotTell, "%s.", what)
	}
	ending := h.restored(&d, i)
	return d.Conclude(logs.Hit, "%s.%s", what, ending)
}

const checkReplicas = "whether its containers lack their replicas on it (ozone admin container info)"

// diagnoseRemovalAfterReturn diagnoses a run of DeadNodeHandler that has removed the replicas of a datanode after it
// had registered again. That is a hit if the datanode stayed up.
//
// The arguments are indices of events: the registration, the start of the run (or none), and the end of the run, i.
func (h *history) diagnoseRemovalAfterReturn(registered, start, i int) logs.Diagnosis {
	end := h.events[i]
	// The change to HEALTHY_READONLY (msgReadOnly) is also taken as a sign of a heartbeat.
	signOfLife := h.next(registered, msgSCMHeartbeat, msgReadOnly)
	nextRegistration := h.next(i, msgSCMRegister, msgReconRegister) // the first registration after the removal
	if nextRegistration != none && signOfLife > nextRegistration {
		signOfLife = none // it belongs to the later registration
	}
	if signOfLife != none && h.between(i, signOfLife) > h.maxSilence(i) {
		signOfLife = none // it belongs to a later return
	}
	d := h.diagnosis(h.events[registered], h.at(start), end, h.at(signOfLife))
	what := fmt.Sprintf("%s registered at %s, and DeadNodeHandler removed its replicas in %s at %s",
		h.name, logs.Clock(h.events[registered].Time), h.title, logs.Clock(end.Time))
	registeredAgainSoon := nextRegistration != none && h.between(i, nextRegistration) < h.maxSilence(i)
	// A registration that Recon has asked for is a sign of life too, since only a running datanode answers.
	seenAlive := signOfLife != none || h.askedByRecon(registered)
	// The container report of a registration during the run may still have been in its queue at the removal.
	registeredDuringRun := start == none || registered > start // assume it if the logs lack the start
	reportMayBeQueued := registeredDuringRun && h.between(registered, i) < reportDelay
	switch {
	case registeredAgainSoon && !seenAlive:
		return d.Conclude(logs.NotHit, "%s. Its next registration restored them at %s.", what, logs.Clock(h.events[nextRegistration].Time))
	// The handler keeps the replicas of a datanode in maintenance, and the logs do not show whether that had ended.
	case h.previous(i, msgMaintenance) != none:
		d.Missing = checkReplicas
		return d.Conclude(logs.CannotTell, "%s, unless it was in maintenance.", what)
	case !seenAlive:
		if h.in.SameLog(end, end.Time.Add(h.maxSilence(i))) { // the log goes on long enough to show a heartbeat
			return d.Conclude(logs.NotHit, "%s. It sent no heartbeat, so it was gone.", what)
		}
		d.Missing = "the logs of the next two minutes, which show whether it sent heartbeats"
		return d.Conclude(logs.CannotTell, "%s.", what)
	case reportMayBeQueued:
		d.Missing = checkReplicas
		return d.Conclude(logs.CannotTell, "%s. No line says whether its container report was applied before or after that.", what)
	}
	ending := h.restored(&d, i)
	return d.Conclude(logs.Hit, "%s, although it was back.%s", what, ending)
}

// returnedBeforeRemoval reports whether a datanode was back when a run of DeadNodeHandler removed its replicas: it had
// registered again, and had not gone away since. The arguments are the indices of its last registration and of the
// first and last event of the run; start is none if the logs lack it.
func (h *history) returnedBeforeRemoval(registered, start, end int) bool {
	stale := h.previous(end, msgStale)
	if stale > registered { // it has gone away again
		return false
	}
	// One absence can cause two runs. A second run soon after the registration (within heartbeatDelay) is still for the
	// old absence. A later one means that the datanode has gone away again.
	isSecondRun := h.previous(end, msgHandlerEnd) > registered
	if isSecondRun && h.between(registered, end) > heartbeatDelay {
		return false
	}
	if start == none {
		start = end // the best estimate
	} else if registered > start {
		return true // the datanode registered during the run
	}
	// It registered before the run. The lack of a STALE message since then is evidence only if the logs have such
	// messages at all.
	staleLogged := stale != none
	return h.stayedUntilRun(registered, start, staleLogged)
}

// stayedUntilRun reports whether a datanode that had registered again was still there when a run of DeadNodeHandler
// started. If so, the run handled the DEAD_NODE event of the old absence, which was possible before HDDS-14834.
// registered and start are indices of events.
//
// The caller has found no STALE message after the registration. That rules out a new absence only if the logs record
// such messages at all, which staleLogged reports.
func (h *history) stayedUntilRun(registered, start int, staleLogged bool) bool {
	// The change to HEALTHY_READONLY (msgReadOnly) is also taken as a sign of a heartbeat.
	lastHeartbeat := h.previous(start, msgSCMHeartbeat, msgReadOnly)
	if lastHeartbeat > registered {
		// With the default intervals, the datanode cannot be DEAD again so soon. With shorter ones it can, but the
		// logs would show it as STALE first.
		recent := h.between(lastHeartbeat, start) < heartbeatDelay
		return recent && staleLogged
	}
	// No heartbeat is logged, so the time decides. A run right after the registration is for the old absence.
	wait := h.between(registered, start)
	if wait < time.Minute {
		return true
	}
	// By default a STALE datanode becomes DEAD after 5 minutes. It was STALE before it registered, so a later run is
	// not attributed to the old absence.
	const staleToDead = 5 * time.Minute
	return staleLogged && wait < staleToDead
}

// diagnoseRegistration decides whether the registration in the i-th event has left replicas on a datanode that is DEAD
// and gone. That happens if a DEAD datanode registers, which adds its replicas, and stops before a heartbeat: it stays
// DEAD, so no new event removes them. The result has one diagnosis, or none if the datanode was not DEAD.
func (h *history) diagnoseRegistration(i int) []logs.Diagnosis {
	registration := h.events[i]
	// The datanode was DEAD if the last event about its health is the end of DeadNodeHandler. Without any such event,
	// its health is unknown.
	lastHealth := h.previous(i, msgNewNode, msgInfoReplaced, msgStale, msgHandlerStart, msgHandlerEnd, msgReadOnly, msgSCMHeartbeat)
	healthUnknown := lastHealth == none
	if !healthUnknown && h.events[lastHealth].Pattern != msgHandlerEnd {
		return nil
	}
	// These messages need a heartbeat, or a health other than DEAD. Another registration or another run of
	// DeadNodeHandler is no sign of life.
	next := h.next(i, msgInfoReplaced, msgStale, msgReadOnly, msgSCMHeartbeat, msgReregister)
	if next != none && h.between(i, next) < h.maxSilence(i) {
		askedToRegisterAgain := h.events[next].Pattern == msgReregister // that registration gets its own diagnosis
		if healthUnknown || askedToRegisterAgain {
			return nil
		}
		d := h.diagnosis(h.at(lastHealth), registration, h.events[next])
		return []logs.Diagnosis{d.Conclude(logs.NotHit, "%s was DEAD, registered at %s, and was back at %s.",
			h.name, logs.Clock(registration.Time), logs.Clock(h.events[next].Time))}
	}

	// No such message follows soon. Recon logs few heartbeats, so its log may still have an indirect sign of life.
	provenSilent, signOfLife := h.silenceAfter(i, lastHealth)
	if signOfLife != nil {
		d := h.diagnosis(h.at(lastHealth), registration, signOfLife)
		return []logs.Diagnosis{d.Conclude(logs.NotHit, "%s registered in Recon at %s, and was alive at %s.",
			h.name, logs.Clock(registration.Time), logs.Clock(signOfLife.Time))}
	}
	return h.diagnoseSilence(i, lastHealth, provenSilent)
}

// silenceAfter reports whether the logs prove that a datanode fell silent after its registration in the i-th event.
// The caller has found no heartbeat soon after it. If the logs show indirectly that Recon got one, life is the
// evidence. died is the index of the earlier event that shows the datanode as DEAD, or none.
func (h *history) silenceAfter(i, died int) (silent bool, life *logs.Event) {
	// Recon logs only the first heartbeat after a silence, which it answers with a ReregisterCommand. If it has sent
	// that command already, later heartbeats leave no line in its log.
	requestedByRecon := h.askedByRecon(i) // this registration answers such a command
	commandSinceDeath := h.recon && died != none && h.previous(i, msgReregister) > died
	logsWouldShowHeartbeat := !requestedByRecon && !commandSinceDeath
	if logsWouldShowHeartbeat {
		return h.logsOutlast(i, died), nil // the silence is proven if the logs go on for long enough
	}
	// Recon's quiet log proves nothing, so look for indirect evidence: first of a heartbeat, then of another death.
	life = h.signOfLifeInRecon(i)
	if life != nil {
		return false, life
	}
	// SCM's log can confirm the silence, but only counts for a registration that Recon has asked for.
	return requestedByRecon && h.diedInSCM(i), nil
}

// diagnoseSilence returns the diagnosis, if any, of a registration (the i-th event) that no sign of life follows.
// lastHealth is the index of the event that shows the datanode as DEAD before, or none if its health is unknown. silent
// reports whether the logs prove that it sent no heartbeat.
func (h *history) diagnoseSilence(i, lastHealth int, silent bool) []logs.Diagnosis {
	registration, healthUnknown := h.events[i], lastHealth == none
	d := h.diagnosis(h.at(lastHealth), registration)
	what := fmt.Sprintf("%s registered at %s while it was DEAD in %s", h.name, logs.Clock(registration.Time), h.title)
	silentInSCM := silent && !h.recon // the history is from the logs of either SCM or Recon
	switch {
	case healthUnknown && !silentInSCM:
		return nil // neither a DEAD datanode nor silence in SCM is proven, so nothing suggests the bug
	case healthUnknown:
		d.Missing = "the earlier log of SCM, which shows whether this datanode was DEAD"
		d = d.Conclude(logs.CannotTell, "%s registered at %s, and sent no heartbeat.", h.name, logs.Clock(registration.Time))
	case silent:
		ending := "Its replicas still count, and no line shows an end of this."
		if end, how := h.endOfStranding(i); end != nil {
			d.Over, d.Evidence = true, append(d.Evidence, end)
			ending = fmt.Sprintf("Its replicas counted until %s at %s, which ended this.", how, logs.Clock(end.Time))
		}
		d = d.Conclude(logs.Hit, "%s, and stopped again before a heartbeat counted. %s", what, ending)
	default:
		d.Missing = "the health of this datanode (ozone admin datanode list, or Recon's page). " +
			"If it is still DEAD, this is the bug: its replicas count, although it is gone"
		d = d.Conclude(logs.CannotTell, "%s, and no line says whether it has sent a heartbeat since.", what)
	}
	return []logs.Diagnosis{d}
}

// endOfStranding returns the first event after the i-th that ends the first outcome, and what it means, or nil.
func (h *history) endOfStranding(i int) (end *logs.Event, how string) {
	for j, e := range h.events {
		if j > i && e.Is(msgSCMHeartbeat, msgReadOnly, msgInfoReplaced, msgStale) {
			end, how = e, "it was back"
			break
		}
		if j > i && e.Is(msgHandlerEnd) && h.previous(j, msgMaintenance) == none {
			end, how = e, "DeadNodeHandler ran again"
			break
		}
	}
	for _, e := range h.in.Events { // the records are in memory only
		if e.Is(msgSCMStart) && e.Time.After(h.events[i].Time) && (end == nil || e.Time.Before(end.Time)) {
			return e, "SCM restarted"
		}
	}
	return end, how
}

// heartbeatsHidden reports whether SCM may have received a heartbeat that no log shows. That needs two things: SCM's
// audit log is configured to leave heartbeats out (ozone.audit.log.debug.cmd.list.scmaudit), and its main log, which
// would show their effects, ends before the other logs do.
func (h *history) heartbeatsHidden() bool {
	if h.recon { // this is only about SCM's logs
		return false
	}
	first := func(p *logs.Pattern) int {
		return slices.IndexFunc(h.in.Events, func(e *logs.Event) bool { return e.Is(p) })
	}
	auditHasHeartbeats := first(msgSCMHeartbeat) != none
	// A STALE or DEAD datanode becomes HEALTHY_READONLY after a heartbeat, so take that message in the main log as a
	// sign of one. This ignores that the finalization of an upgrade causes the message too.
	firstReadOnly := first(msgReadOnly)
	if auditHasHeartbeats || firstReadOnly == none {
		return false
	}
	proof := h.in.Events[firstReadOnly]
	// The audit log has no heartbeat at all. If it covers the time of this one, it must be leaving them out.
	auditOmitsHeartbeats := h.auditCovers(proof.Time)
	const allServers = ""
	endOfAllLogs := h.in.End(allServers)
	mainLogReachesEnd := h.in.SameLog(proof, endOfAllLogs)
	return auditOmitsHeartbeats && !mainLogReachesEnd
}

// signOfLifeInRecon returns an event that shows a heartbeat after the registration in the i-th event, or nil. Recon
// does not log the heartbeats that it accepts, so the evidence is indirect.
func (h *history) signOfLifeInRecon(i int) *logs.Event {
	since := h.events[i].Time
	for _, e := range h.events[i+1:] {
		// What follows a ReregisterCommand belongs to the next registration.
		if e.Is(msgReregister) {
			break
		}
		// Only a datanode that was HEALTHY again can become STALE. A pipeline report counts if it is too late to have
		// come with the registration.
		if e.Is(msgStale) || e.Is(msgPipelineReport) && e.Time.Sub(since) > sameRequest {
			return e
		}
	}
	if h.scm == nil {
		return nil
	}
	// Otherwise use SCM's audit log. maxSilence bounds the time between two heartbeats of a live datanode. One that
	// still sends heartbeats to SCM after that time has also had time to send one to Recon.
	for _, e := range h.scm.events {
		after := e.Time.Sub(since)
		// The upper limit leaves out heartbeats so late that they may follow another absence.
		if e.Is(msgSCMHeartbeat) && after > h.maxSilence(i) && after < 2*h.maxSilence(i) {
			return e
		}
	}
	return nil
}

// diedInSCM reports whether the datanode died again after it registered with Recon, and only SCM has noticed. Both
// servers track the health of datanodes on their own. h is Recon's history, and its i-th event is the registration.
func (h *history) diedInSCM(i int) bool {
	if h.scm == nil {
		return false // SCM has logged nothing about the datanode
	}
	if h.next(i, msgStale, msgReregister) != none {
		return false // Recon has later noticed a silence itself (STALE), or has answered a heartbeat (ReregisterCommand)
	}
	registered := h.events[i]
	return slices.ContainsFunc(h.scm.events, func(e *logs.Event) bool {
		declaredDead := e.Is(msgHandlerStart) // SCM starts its DeadNodeHandler
		// It is a new death only if a live datanode would have sent a heartbeat since the registration.
		diedAgain := declaredDead && e.Time.Sub(registered.Time) > h.maxSilence(i)
		return diedAgain && h.in.SameLog(registered, e.Time) // Recon's log reaches that time without a gap
	})
}
