package nodehealth

import (
	"fmt"
	"mc/internal/logs"
	"mc/spec/internal/messages"
	"slices"
	"time"
)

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
	Needs: "the log and the audit log of SCM, or the log of Recon",
	Patterns: []*logs.Pattern{
		msgSCMRegister, msgSCMHeartbeat, msgReconRegister, msgReregister,
		msgNodeTableLoaded, msgPipelineReport, msgReconHandler,
		msgAdded, msgReplaced, msgStale, msgDead, msgCleared, msgReadOnly, msgMaintenance, msgMonitor,
	},
	Find: findWrongReplicas,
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
	// Pipeline reports come with heartbeats and with registrations.
	msgPipelineReport = logs.Message("ReconPipelineReportHandler]*reported by datanode <datanode>(",
		"RATIS/ONE, State:OPEN, leaderId:<datanode>,*verified from SCM")

	// The logs of both.
	msgAdded       = logs.Message("Registered datanode: <datanode>{ip", "Registered Data node : <datanode>{ip")
	msgReplaced    = logs.Message("Updated datanode <datanode>(*-HEALTHY", "updating node <datanode> from ")
	msgStale       = logs.Message("Datanode <datanode>(<host>/*) moved to stale state")
	msgDead        = logs.Message("A dead datanode is detected. <datanode>(<host>/")
	msgCleared     = logs.Message("Clearing command queue of size {size} for DN <datanode>(<host>/")
	msgReadOnly    = logs.Message("Datanode <datanode>(* moved to HEALTHY READONLY state.")
	msgMaintenance = logs.Message("Starting Maintenance for node <datanode>(", "Datanode <datanode>(* has entered maintenance")
	msgMonitor     = logs.Message("Replication Monitor Thread took")
)

const (
	// reportDelay is more than a container report waits in its queue.
	reportDelay = 10 * time.Second
	// heartbeatDelay is more than a live datanode lets pass between two requests, with the default intervals.
	heartbeatDelay = 2 * time.Minute
	// sameRequest is more than the lines about one request are apart.
	sameRequest = 5 * time.Second
)

// A history is what one kind of server has logged about one datanode.
type history struct {
	in     *logs.Logs
	name   string
	recon  bool
	events []*logs.Event
	scm    *history // for Recon: what SCM has logged about the datanode, or nil
}

// findWrongReplicas returns a diagnosis for each run of DeadNodeHandler, and for each registration of a DEAD datanode.
func findWrongReplicas(in *logs.Logs) (found []logs.Diagnosis) {
	for _, h := range histories(in) {
		for i, e := range h.events {
			switch e.Pattern {
			case msgCleared:
				found = append(found, h.diagnoseRemoval(i))
			case msgDead:
				if h.next(i, msgCleared) < 0 {
					found = append(found, h.diagnoseUnfinished(e))
				}
			case msgSCMRegister, msgReconRegister:
				found = append(found, h.diagnoseRegistration(i)...)
			}
		}
	}
	onlyAudit := !slices.ContainsFunc(in.Events, func(e *logs.Event) bool { return !isAudit(e) })
	switch {
	case len(in.Events) == 0:
		return nil
	case onlyAudit:
		d := logs.Diagnosis{Missing: "the log of SCM, which shows when datanodes are DEAD"}
		return []logs.Diagnosis{d.Conclude(logs.CannotTell, "there is only the audit log.")}
	case len(found) == 0:
		return []logs.Diagnosis{logs.Diagnosis{}.Conclude(logs.NotHit, "no datanode was marked DEAD until %s.", logs.Clock(in.End("")))}
	}
	return found
}

// isAudit reports whether an event is from SCM's audit log.
func isAudit(e *logs.Event) bool { return e.Is(msgSCMRegister, msgSCMHeartbeat) }

// histories sorts the events by server and datanode.
func histories(in *logs.Logs) (all []*history) {
	ofRecon := map[string]bool{} // by log: whether Recon wrote it
	ids := map[string]string{}   // the ID of the datanode on each host
	var tableLoads []*logs.Event
	for _, e := range in.Events {
		switch e.Pattern {
		case msgNodeTableLoaded:
			tableLoads = append(tableLoads, e)
			ofRecon[e.Log] = true
		case msgReconRegister, msgReregister, msgPipelineReport, msgReconHandler:
			ofRecon[e.Log] = true
		case msgStale, msgDead, msgCleared:
			ids[e.Get("host")] = e.Get("datanode")
		}
	}
	type key struct {
		name  string
		recon bool
	}
	byKey := map[key]*history{}
	for _, e := range in.Events {
		// Recon registers the datanodes of its node table when it loads it. They have not contacted it.
		reloaded := e.Is(msgReconRegister) && slices.ContainsFunc(tableLoads, func(end *logs.Event) bool {
			return end.File == e.File && end.Line > e.Line && end.Time.Sub(e.Time) < sameRequest
		})
		k := key{e.Get("datanode"), ofRecon[e.Log]}
		if k.name == "" || reloaded {
			continue
		}
		if id, isHost := ids[k.name]; isHost {
			k.name = id
		}
		if byKey[k] == nil {
			byKey[k] = &history{in: in, name: k.name, recon: k.recon}
			all = append(all, byKey[k])
		}
		byKey[k].events = append(byKey[k].events, e)
	}
	for _, h := range all {
		if h.recon {
			h.scm = byKey[key{name: h.name}]
		}
	}
	return all
}

// previous returns the index of the last event before the i-th that has one of the patterns, or -1.
func (h *history) previous(i int, patterns ...*logs.Pattern) int {
	for i--; i >= 0; i-- {
		if h.events[i].Is(patterns...) {
			return i
		}
	}
	return -1
}

// next returns the index of the first event after the i-th that has one of the patterns, or -1.
func (h *history) next(i int, patterns ...*logs.Pattern) int {
	for i++; i < len(h.events); i++ {
		if h.events[i].Is(patterns...) {
			return i
		}
	}
	return -1
}

// at returns the i-th event, or nil for -1.
func (h *history) at(i int) *logs.Event {
	if i < 0 {
		return nil
	}
	return h.events[i]
}

// between returns the time from the i-th event to the j-th.
func (h *history) between(i, j int) time.Duration { return h.events[j].Time.Sub(h.events[i].Time) }

// diagnosis returns a diagnosis of the datanode without an answer.
func (h *history) diagnosis(evidence ...*logs.Event) logs.Diagnosis {
	return logs.Diagnosis{Server: h.name, Evidence: logs.Sorted(evidence...)}
}

func (h *history) server() string {
	if h.recon {
		return "Recon"
	}
	return "SCM"
}

// maxSilence returns how long a live datanode can be silent around the i-th event. The time from STALE to DEAD is
// at least three heartbeat intervals, so it reveals intervals that are shorter than the defaults.
func (h *history) maxSilence(i int) time.Duration {
	dead := h.previous(i+1, msgDead)
	if stale := h.previous(dead, msgStale); stale >= 0 {
		return min(heartbeatDelay, max(h.between(stale, dead), reportDelay))
	}
	return heartbeatDelay
}

// asked reports whether the i-th event is a registration that Recon has asked for.
func (h *history) asked(i int) bool {
	return h.previous(i, msgReregister) > h.previous(i, msgReconRegister, msgStale)
}

// audited reports whether the logs would show a registration at a time.
func (h *history) audited(at time.Time) bool {
	return h.recon || slices.ContainsFunc(h.in.Events, func(e *logs.Event) bool { return isAudit(e) && h.in.SameLog(e, at) })
}

// diagnoseUnfinished returns the diagnosis for a DeadNodeHandler whose end the logs lack.
func (h *history) diagnoseUnfinished(start *logs.Event) logs.Diagnosis {
	d := h.diagnosis(start)
	d.Missing = "the log until DeadNodeHandler clears the command queue of this datanode"
	if !h.audited(start.Time) {
		d.Missing += ", and the audit log of SCM"
	}
	return d.Conclude(logs.CannotTell, "DeadNodeHandler took %s at %s.", h.name, logs.Clock(start.Time))
}

// diagnoseRemoval decides whether the DeadNodeHandler that ends with the i-th event has removed the replicas of a
// datanode that had returned. These are the second and the third outcome.
func (h *history) diagnoseRemoval(i int) logs.Diagnosis {
	end := h.events[i]
	start, registered := h.previous(i, msgDead), h.previous(i, msgSCMRegister, msgReconRegister)
	if registered < 0 || !h.returned(registered, start, i) {
		d := h.diagnosis(h.at(start), end)
		if h.audited(end.Time) {
			return d.Conclude(logs.NotHit, "%s removed the replicas of %s at %s, when it was gone.", h.server(), h.name, logs.Clock(end.Time))
		}
		d.Missing = fmt.Sprintf("the audit log of SCM at %s, which shows when datanodes register", logs.Clock(end.Time))
		return d.Conclude(logs.CannotTell, "%s was DEAD at %s.", h.name, logs.Clock(end.Time))
	}

	life := h.next(registered, msgSCMHeartbeat, msgReadOnly) // the first sign of life after the registration
	again := h.next(i, msgSCMRegister, msgReconRegister)     // the first registration after the removal
	if again >= 0 && life > again {
		life = -1 // it belongs to the later registration
	}
	d := h.diagnosis(h.events[registered], h.at(start), end, h.at(life))
	what := fmt.Sprintf("%s registered at %s, and DeadNodeHandler removed its replicas in %s at %s",
		h.name, logs.Clock(h.events[registered].Time), h.server(), logs.Clock(end.Time))
	const replicas = "whether its containers lack their replicas on it (ozone admin container info)"
	switch {
	case again >= 0 && h.between(i, again) < h.maxSilence(i):
		return d.Conclude(logs.NotHit, "%s. Its next registration restored them at %s.", what, logs.Clock(h.events[again].Time))
	case h.previous(i, msgMaintenance) >= 0:
		d.Missing = replicas
		return d.Conclude(logs.CannotTell, "%s, unless it was in maintenance.", what)
	case life < 0 && !h.asked(registered):
		if h.in.SameLog(end, end.Time.Add(h.maxSilence(i))) {
			return d.Conclude(logs.NotHit, "%s. It sent no heartbeat, so it was gone.", what)
		}
		d.Missing = "the logs of the next two minutes, which show whether it sent heartbeats"
		return d.Conclude(logs.CannotTell, "%s.", what)
	case registered > start && h.between(registered, i) < reportDelay:
		d.Missing = replicas
		return d.Conclude(logs.CannotTell, "%s. No line says whether its container report was applied before or after that.", what)
	}
	return d.Conclude(logs.Hit, "%s, although it was back.", what)
}

// returned reports whether a registration belongs to the same absence of the datanode as the DeadNodeHandler
// between the events start, which may be -1, and end.
func (h *history) returned(registered, start, end int) bool {
	stale := h.previous(end, msgStale)
	handledBefore := h.previous(end, msgCleared) > registered && h.between(registered, end) > heartbeatDelay
	switch {
	case stale > registered || handledBefore: // the registration ended an earlier absence
		return false
	case start >= 0 && registered > start: // it came while DeadNodeHandler ran
		return true
	case start < 0:
		start = end
	}
	// Since HDDS-14834 an old event is skipped if the datanode is back. Before, it was handled all the same.
	if life := h.previous(start, msgSCMHeartbeat, msgReadOnly); life > registered {
		return stale >= 0 && h.between(life, start) < heartbeatDelay
	}
	// It takes 10 minutes without a heartbeat to be marked DEAD, and 5 from STALE.
	return h.between(registered, start) < time.Minute || stale >= 0 && h.between(registered, start) < 5*time.Minute
}

// diagnoseRegistration decides whether the registration in the i-th event has left replicas on a datanode that is
// DEAD and gone. This is the first outcome. It returns nothing if the datanode was not DEAD.
func (h *history) diagnoseRegistration(i int) []logs.Diagnosis {
	e, maxSilence := h.events[i], h.maxSilence(i)
	// The datanode was DEAD if the last event about its health is the end of DeadNodeHandler.
	state := h.previous(i, msgAdded, msgReplaced, msgStale, msgDead, msgCleared, msgReadOnly, msgSCMHeartbeat)
	if state >= 0 && h.events[state].Pattern != msgCleared {
		return nil
	}
	next := h.next(i, msgReplaced, msgStale, msgDead, msgReadOnly, msgSCMHeartbeat, msgSCMRegister, msgReconRegister, msgReregister)
	if next >= 0 && h.between(i, next) < maxSilence {
		if state < 0 || h.events[next].Pattern == msgReregister {
			return nil // the registration that follows decides
		}
		d := h.diagnosis(h.at(state), e, h.events[next])
		return []logs.Diagnosis{d.Conclude(logs.NotHit, "%s was DEAD, registered at %s, and was back at %s.",
			h.name, logs.Clock(e.Time), logs.Clock(h.events[next].Time))}
	}

	d := h.diagnosis(h.at(state), e)
	what := fmt.Sprintf("%s registered at %s while it was DEAD in %s", h.name, logs.Clock(e.Time), h.server())
	// The audit log would have its heartbeat, and the log of SCM its change to HEALTHY_READONLY.
	deadline := e.Time.Add(maxSilence)
	silent := h.in.SameLog(e, deadline) && !h.heartbeatsHidden() || state >= 0 && h.in.SameLog(h.events[state], deadline)
	// Recon logs the first heartbeat after a silence, but not those that it accepts afterwards.
	if h.asked(i) || h.recon && state >= 0 && h.previous(i, msgReregister) > state {
		if life := h.lifeInRecon(i); life != nil {
			return []logs.Diagnosis{h.diagnosis(h.at(state), e, life).Conclude(logs.NotHit,
				"%s registered in Recon at %s, and was alive at %s.", h.name, logs.Clock(e.Time), logs.Clock(life.Time))}
		}
		silent = h.asked(i) && h.diedInSCM(i)
	}
	switch {
	case state < 0 && (h.recon || !silent):
		return nil
	case state < 0:
		d.Missing = "the earlier log of SCM, which shows whether this datanode was DEAD"
		d = d.Conclude(logs.CannotTell, "%s registered at %s, and sent no heartbeat.", h.name, logs.Clock(e.Time))
	case silent:
		d = d.Conclude(logs.Hit, "%s, and stopped again before a heartbeat counted. "+
			"Its replicas still count, and nothing removes them.", what)
	default:
		d.Missing = "the health of this datanode (ozone admin datanode list, or Recon's page). " +
			"If it is still DEAD, this is the bug: its replicas count, although it is gone"
		d = d.Conclude(logs.CannotTell, "%s, and no line says whether it has sent a heartbeat since.", what)
	}
	return []logs.Diagnosis{d}
}

// heartbeatsHidden reports whether the audit log leaves heartbeats out (ozone.audit.log.debug.cmd.list.scmaudit) and
// SCM's log ends before it: a datanode has returned while the audit log has no heartbeat at all.
func (h *history) heartbeatsHidden() bool {
	first := func(p *logs.Pattern) int {
		return slices.IndexFunc(h.in.Events, func(e *logs.Event) bool { return e.Is(p) })
	}
	back := first(msgReadOnly)
	if h.recon || first(msgSCMHeartbeat) >= 0 || back < 0 {
		return false
	}
	return h.audited(h.in.Events[back].Time) && !h.in.SameLog(h.in.Events[back], h.in.End(""))
}

// lifeInRecon returns an event that shows a heartbeat after the registration in the i-th event, or nil.
func (h *history) lifeInRecon(i int) *logs.Event {
	since := h.events[i].Time
	for _, e := range h.events[i+1:] {
		if e.Is(msgReregister) {
			break
		}
		if e.Is(msgStale) || e.Is(msgPipelineReport) && e.Time.Sub(since) > sameRequest {
			return e
		}
	}
	if h.scm == nil {
		return nil
	}
	for _, e := range h.scm.events {
		after := e.Time.Sub(since)
		if e.Is(msgSCMHeartbeat) && after > h.maxSilence(i) && after < 2*h.maxSilence(i) {
			return e
		}
	}
	return nil
}

// diedInSCM reports whether SCM has marked the datanode DEAD again after the registration in the i-th event, while
// Recon's log goes on without a change of its health.
func (h *history) diedInSCM(i int) bool {
	registered := h.events[i]
	if h.scm == nil || h.next(i, msgStale, msgReregister) >= 0 {
		return false
	}
	return slices.ContainsFunc(h.scm.events, func(e *logs.Event) bool {
		return e.Is(msgDead) && e.Time.Sub(registered.Time) > h.maxSilence(i) && h.in.SameLog(registered, e.Time)
	})
}
