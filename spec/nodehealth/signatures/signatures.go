// Package signatures recognises the bugs of node-health in log files, for mc logs.
package signatures

import (
	"fmt"
	"slices"
	"time"

	"mc/internal/logs"
	"mc/model/story"
	"mc/spec/internal/messages"
)

// All has the signatures of HDDS-17067 and finding-15.
var All = []story.Signature{signature, reconnection}

// signature recognises HDDS-17067.
//
// DeadNodeHandler removes the replicas of a datanode just before it logs that it clears the command
// queue. No line says when a container report is applied, so the signature works from the order of
// registrations, heartbeats and changes of health. No line excludes the bug: a DEAD datanode that registers leaves a
// single line, which may be the one that is missing.
var signature = &logs.Signature{
	System: messages.Ozone,
	Bug:    "HDDS-17067",
	Remedy: "restart a live datanode, or wait for its next full container report (1 to 2 hours). " +
		"For one that is gone, change its operational state, which fires DEAD_NODE again.",
	Needs:    "the log and the audit log of SCM, or the log of Recon",
	Patterns: patterns,
	Find:     findWrongReplicas,
}

// reconnection points to finding-15. Its sign is a registration that is not in the log, so no line proves it.
var reconnection = &logs.Signature{
	System:   messages.Ozone,
	Bug:      "finding-15",
	Patterns: patterns,
	Find:     findReconnections,
}

var patterns = []*logs.Pattern{
	msgSCMRegister, msgSCMHeartbeat, msgReconRegister, msgReregister,
	msgNodeTableLoaded, msgPipelineReport, msgReconHandler, msgServerStart,
	msgNewNode, msgInfoReplaced, msgStale, msgHandlerStart, msgHandlerEnd, msgReadOnly, msgMaintenance, msgMonitor,
}

var (
	// SCM's audit log, since Ozone 2.1 and before.
	msgSCMRegister = logs.Message(`| op=REGISTER {"datanodeDetails":"<datanode>(*ret=SUCCESS`,
		`| op=REGISTER {datanodeDetails=<datanode>(*ret=SUCCESS`)
	msgSCMHeartbeat = logs.Message(`| op=SEND_HEARTBEAT {*"datanodeUUID":"<datanode>"`, `| op=SEND_HEARTBEAT {*datanodeUUID=<datanode>,`)

	// Recon's log. Before Ozone 2.1 it names a datanode by its host.
	msgReconRegister   = logs.Message("Updated nodes db table for <datanode>(", "Updating nodeDB for <datanode>")
	msgReregister      = logs.Message("Sending ReregisterCommand() for <datanode>")
	msgNodeTableLoaded = logs.Message("Loaded {count} nodes from node DB.")
	msgReconHandler    = logs.Message("ForReconDeadNodeHandler]*A dead datanode")
	msgPipelineReport  = logs.Message("ReconPipelineReportHandler]*reported by datanode <datanode>(",
		"RATIS/ONE, State:OPEN, leaderId:<datanode>,*verified from SCM")

	// The logs of both.
	msgServerStart  = logs.Message("STARTUP_MSG: Starting StorageContainerManager", "STARTUP_MSG: Starting ReconServer")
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
	// heartbeatDelay is more than the default heartbeat interval, and less than any usual dead interval.
	heartbeatDelay = 45 * time.Second
	// sameRequest is more than the lines about one request are apart.
	sameRequest = 5 * time.Second
	// monitorDelay is more than the default time between two runs of SCM's Replication Monitor.
	monitorDelay = 5*time.Minute + 30*time.Second
	// restartDelay is less than SCM takes to stop, start and accept a registration.
	restartDelay = 30 * time.Second
)

const checkReplicas = "whether a DEAD datanode has replicas, or a live one lacks them (ozone admin container info)"

// none is the index of an event that the logs do not have. It is less than all other indices.
const none = -1

// A history is what one server has logged about one datanode, and the starts of that server.
type history struct {
	*server
	name   string        // of the datanode
	events []*logs.Event // in order of time; methods refer to them by index
}

// findWrongReplicas returns a diagnosis for each datanode that may have returned at the wrong moment, and for each
// server that has none. It returns nil if the logs have no events.
func findWrongReplicas(in *logs.Logs) (found []logs.Diagnosis) {
	servers, strayAudits := serversOf(in)
	for _, s := range servers {
		before := len(found)
		for _, h := range s.histories() {
			for i, e := range h.events {
				switch e.Pattern {
				case msgHandlerEnd:
					found = append(found, h.diagnoseRemoval(i)...)
				case msgSCMRegister, msgReconRegister:
					found = append(found, h.diagnoseRegistration(i)...)
				}
			}
		}
		if len(found) == before {
			d := logs.Diagnosis{Server: s.title, Missing: checkReplicas}
			if !s.recon && !slices.ContainsFunc(s.in.Events, isAudit) {
				d.Missing = "the audit log of SCM, which shows when datanodes register"
			}
			found = append(found, d.Conclude(logs.CannotTell, "no line of %s shows it, and none can exclude it.", s.title))
		}
	}
	for _, audit := range strayAudits {
		d := logs.Diagnosis{Server: audit.name, Missing: "the log of that SCM, which shows when datanodes are DEAD. " +
			"Put the logs of each SCM into a directory of their own"}
		found = append(found, d.Conclude(logs.CannotTell, "no log of SCM is known to belong to the audit log %s.",
			audit.name))
	}
	return found
}

// findReconnections returns a diagnosis for each datanode whose first request after a run of DeadNodeHandler is a
// heartbeat.
func findReconnections(in *logs.Logs) (found []logs.Diagnosis) {
	servers, _ := serversOf(in)
	for _, s := range servers {
		for _, h := range s.histories() {
			for i, e := range h.events {
				if !e.Is(msgHandlerEnd) || h.requestsBefore(i) != nil {
					continue
				}
				next := h.next(i, msgSCMHeartbeat, msgSCMRegister, msgHandlerEnd, msgServerStart, msgNewNode)
				if next == none || !h.events[next].Is(msgSCMHeartbeat) {
					continue
				}
				d := h.diagnosis(e, h.events[next])
				d.Missing = "whether the datanode has restarted in between. If not, this is the bug: its replicas are " +
					"missing until it registers, or sends a full container report (1 to 2 hours)"
				ending := h.restored(&d, next)
				found = append(found, d.Conclude(logs.CannotTell, "%s removed the replicas of %s at %s. Its heartbeats "+
					"resumed at %s, and no line shows a registration before.%s", h.title, h.name, logs.Clock(e.Time),
					logs.Clock(h.events[next].Time), ending))
			}
		}
	}
	return found
}

func isAudit(e *logs.Event) bool { return e.Is(msgSCMRegister, msgSCMHeartbeat) }

// isFromTableLoad reports whether e is a registration that no datanode has requested. While Recon loads its table of
// datanodes, it logs one for each that is registered already, in the same file as one of loadEnds and just before it.
func isFromTableLoad(e *logs.Event, loadEnds []*logs.Event) bool {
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

// histories returns a history for each datanode that a server has logged.
func (s *server) histories() (all []*history) {
	ids := datanodesByHost(s.all)
	var tableLoads []*logs.Event
	for _, e := range s.in.Events {
		if e.Pattern == msgNodeTableLoaded {
			tableLoads = append(tableLoads, e)
		}
	}
	byName := map[string]*history{}
	for _, e := range s.in.Events {
		if e.Is(msgServerStart) {
			for _, h := range all {
				h.events = append(h.events, e)
			}
		}
		name := e.Get("datanode")
		if name == "" || isFromTableLoad(e, tableLoads) {
			continue
		}
		if id, isHost := ids[name]; isHost {
			name = id
		}
		if byName[name] == nil {
			byName[name] = &history{server: s, name: name}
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

// at returns the i-th event, or nil if i is none.
func (h *history) at(i int) *logs.Event {
	if i == none {
		return nil
	}
	return h.events[i]
}

func (h *history) between(i, j int) time.Duration { return h.events[j].Time.Sub(h.events[i].Time) }

// diagnosis returns a diagnosis of the datanode with this evidence, and no answer yet. Nil events are left out.
func (h *history) diagnosis(evidence ...*logs.Event) logs.Diagnosis {
	return logs.Diagnosis{Server: h.name + " in " + h.title, Evidence: logs.Sorted(evidence...)}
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

// requestsBefore returns the indices of the registrations and heartbeats that show the datanode as running just before
// the i-th event. They are too recent for it to be DEAD again, whichever lines are missing.
func (h *history) requestsBefore(i int) (requests []int) {
	// If it has taken the default time from STALE to DEAD, the dead interval is twice that.
	const staleToDead = 5 * time.Minute
	recent := heartbeatDelay
	if stale := h.previous(i, msgStale); stale != none && (h.between(stale, i)-staleToDead).Abs() < heartbeatDelay {
		recent = 2 * staleToDead
	}
	for j := i - 1; j >= 0 && h.between(j, i) <= recent; j-- {
		if h.events[j].Is(msgStale, msgServerStart) {
			break
		}
		if h.events[j].Is(msgSCMRegister, msgReconRegister, msgSCMHeartbeat, msgReadOnly) {
			requests = append(requests, j)
		}
	}
	slices.Reverse(requests)
	return requests
}

// diagnoseRemoval decides whether the run of DeadNodeHandler that ends with the i-th event has removed the replicas of
// a datanode that had returned. It returns nil if no line shows a return.
func (h *history) diagnoseRemoval(i int) []logs.Diagnosis {
	requests := h.requestsBefore(i)
	if requests == nil {
		return nil
	}
	first, last := requests[0], requests[len(requests)-1]
	start, registered := h.previous(i, msgHandlerStart), h.previous(i, msgSCMRegister, msgReconRegister)

	// A datanode that only registers may be gone again. It is back if it sends a heartbeat, or if it has answered
	// Recon's reply to one.
	heartbeat := last
	if last == registered {
		heartbeat = h.next(last, msgSCMHeartbeat, msgReadOnly, msgSCMRegister, msgReconRegister, msgServerStart)
	}
	if heartbeat != none && (!h.events[heartbeat].Is(msgSCMHeartbeat, msgReadOnly) || h.between(i, heartbeat) > heartbeatDelay) {
		heartbeat = none
	}
	asked := h.previous(last, msgReregister)
	answersRecon := asked > h.previous(last, msgReconRegister, msgStale, msgServerStart) && h.between(asked, last) <= heartbeatDelay

	// The first request stands for a registration that the logs may lack.
	returned := max(first, registered)
	reportMayBeQueued := returned > start && h.between(returned, i) < reportDelay

	d := h.diagnosis(h.events[returned], h.at(start), h.events[i], h.at(heartbeat))
	what := fmt.Sprintf("%s reached %s at %s, and DeadNodeHandler removed its replicas at %s",
		h.name, h.title, logs.Clock(h.events[returned].Time), logs.Clock(h.events[i].Time))
	var doubt string
	switch {
	case h.previous(i, msgMaintenance) != none: // the logs do not show whether that had ended
		doubt = ", unless it was in maintenance."
	case heartbeat == none && !answersRecon:
		doubt = ". No line shows that it stayed."
	case reportMayBeQueued:
		doubt = ". No line says whether its container report was applied before or after that."
	default:
		ending := h.restored(&d, i)
		return []logs.Diagnosis{d.Conclude(logs.Hit, "%s, although it was back.%s", what, ending)}
	}
	d.Missing = checkReplicas
	return []logs.Diagnosis{d.Conclude(logs.CannotTell, "%s%s", what, doubt)}
}

// diagnoseRegistration decides whether the registration in the i-th event has left replicas on a datanode that is DEAD
// and gone. That happens if a DEAD datanode registers, which adds its replicas, and stops before a heartbeat: it stays
// DEAD, so no new event removes them. It returns nil unless the lines suggest both.
func (h *history) diagnoseRegistration(i int) []logs.Diagnosis {
	// A server that has restarted knows no datanode, and takes it for a new, HEALTHY one.
	died := h.previous(i, msgServerStart, msgNewNode, msgInfoReplaced, msgStale, msgHandlerStart, msgHandlerEnd, msgReadOnly,
		msgSCMHeartbeat)
	if died == none || !h.events[died].Is(msgHandlerEnd) {
		return nil
	}
	registration := h.events[i]
	next := h.next(i, msgServerStart, msgNewNode, msgInfoReplaced, msgStale, msgReadOnly, msgSCMHeartbeat, msgReregister)
	if next != none && h.between(i, next) < h.maxSilence(died) {
		return nil
	}
	d := h.diagnosis(h.events[died], registration)
	deadline := registration.Time.Add(h.maxSilence(died))

	// A silence is proven only if two logs would show its end: the audit log has the heartbeat, and the log of SCM its
	// effect. Recon has one log, and an audit log can be configured to leave heartbeats out.
	var doubt string
	switch {
	case next != none && h.events[next].Is(msgStale):
		doubt = "It became STALE later, so lines are missing"
	case h.recon:
		doubt = "No line shows a heartbeat after that, but Recon logs few of them"
	case !slices.ContainsFunc(h.in.Events, func(e *logs.Event) bool { return e.Is(msgSCMHeartbeat) }):
		doubt = "The audit log has no heartbeat of any datanode"
	case !h.in.SameLog(registration, deadline) && !h.in.SameLog(h.events[died], deadline):
		doubt = "The logs end before a heartbeat was due"
	case !h.ranThroughout(h.events[died].Time, registration.Time):
		doubt = "The log of SCM does not cover the time in between, in which it may have restarted"
	default:
		ending := "Its replicas still count, and no line shows an end of this."
		if end, how := h.endOfStranding(i); end != nil {
			d.Over, d.Evidence = true, append(d.Evidence, end)
			ending = fmt.Sprintf("Its replicas counted until %s at %s, which ended this.", how, logs.Clock(end.Time))
		}
		return []logs.Diagnosis{d.Conclude(logs.Hit, "%s registered at %s while it was DEAD in %s, and stopped again before "+
			"a heartbeat counted. %s", h.name, logs.Clock(registration.Time), h.title, ending)}
	}
	d.Missing = "the health of this datanode (ozone admin datanode list, or Recon's page). " +
		"If it is still DEAD, this is the bug: its replicas count, although it is gone"
	return []logs.Diagnosis{d.Conclude(logs.CannotTell, "%s was DEAD in %s at %s, and registered at %s. %s.",
		h.name, h.title, logs.Clock(h.events[died].Time), logs.Clock(registration.Time), doubt)}
}

// maxSilence returns an upper bound on the time between two requests of a live datanode. The i-th event is the end of
// a run of DeadNodeHandler.
//
// The logs do not state the heartbeat interval. The bound is four times its default, or the time that the datanode has
// taken from STALE to DEAD, which is also longer than the interval.
func (h *history) maxSilence(i int) time.Duration {
	const most = 2 * time.Minute
	dead := h.previous(i, msgHandlerStart)
	if stale := h.previous(dead, msgStale); stale != none {
		return min(most, max(h.between(stale, dead), reportDelay))
	}
	return most
}

// ranThroughout reports whether the log of SCM covers a period: it lacks no run of the Replication Monitor, and does
// not end so early that SCM can have restarted.
func (s *server) ranThroughout(from, to time.Time) bool {
	for _, e := range s.in.Events {
		if !isAudit(e) && e.Time.After(from) && e.Time.Sub(from) <= monitorDelay {
			from = e.Time
		}
	}
	return to.Sub(from) < restartDelay
}

// endOfStranding returns the first event after the i-th that ends what diagnoseRegistration has found, and what it
// means, or nil.
func (h *history) endOfStranding(i int) (end *logs.Event, how string) {
	for j := i + 1; j < len(h.events); j++ {
		switch e := h.events[j]; {
		case e.Is(msgServerStart, msgNewNode): // the records are in memory only
			return e, "SCM restarted"
		case e.Is(msgSCMHeartbeat, msgReadOnly, msgInfoReplaced):
			return e, "it was back"
		case e.Is(msgHandlerEnd) && h.previous(j, msgMaintenance) == none:
			return e, "DeadNodeHandler ran again"
		}
	}
	return nil, ""
}
