package nodehealth

// enqueue adds a container report to the server's queue for the datanode, like ContainerReportQueue.add. A full report
// replaces an older full one.
func (r *rules) enqueue(d *DN, report Report) {
	if r.merges(d, report) {
		// ReconContainerReportQueue replaces the last incremental report by one with the containers of both.
		report.Of = report.Of.Union(d.ReportQueue.Last().Of)
		d.ReportQueue.Put(d.ReportQueue.Len()-1, report)
		return
	}
	for i, older := range d.ReportQueue.Indexed() {
		if report.isFullReport() && older.isFullReport() {
			d.ReportQueue.Remove(i)
			break // the queue never has two full reports
		}
	}
	d.ReportQueue.Push(report)
}

// merges reports whether Recon merges a report into the last one in the queue.
func (r *rules) merges(d *DN, p Report) bool {
	return r.variant == Recon && !p.isFullReport() && !d.ReportQueue.Empty() && !d.ReportQueue.Last().isFullReport()
}

// isFullReport reports whether p is a full container report, which contains all containers of the datanode.
func (p Report) isFullReport() bool { return p.Kind != ICR }

// queuedICRs returns the number of incremental container reports (ICRs) in the queue.
func (d *DN) queuedICRs() (n int) {
	for report := range d.ReportQueue.All() {
		if report.Kind == ICR {
			n++
		}
	}
	return n
}

// deadEvent returns a DEAD_NODE event of n. The real event carries the server's current DatanodeInfo object for n, and
// Info identifies that object. Only the model of the network topology needs it, so otherwise Info stays 0, which saves
// states.
func (r *rules) deadEvent(s *State, n Node, cause Cause) Event {
	if !r.withTopology {
		return Event{Node: n, Cause: cause}
	}
	return Event{Node: n, Info: s.DN[n].Info, Cause: cause}
}

// removesNext reports whether c is the next container from which DeadNodeHandler removes the dead datanode's replica.
// The handler goes through the containers in a fixed order, which the spec models as ascending.
func (h *Handler) removesNext(c Container) bool {
	for lowest := range h.Todo.All() { // in ascending order, so only the first element matters
		return c == lowest
	}
	return false
}

// deadPending reports whether DeadNodeHandler may still remove replicas of n: a DEAD_NODE event of n waits, or
// its handling has not got past the removal.
func (s *State) deadPending(n Node) bool {
	return s.queued(n) || s.handling(n) && s.Handler.PC <= Remove
}

// handling reports whether DeadNodeHandler is working on n.
func (s *State) handling(n Node) bool { return s.Handler.PC != Idle && s.Handler.Node == n }

// queued reports whether a DEAD_NODE event of n waits in the queue of DeadNodeHandler.
func (s *State) queued(n Node) bool {
	for e := range s.DeadNodeEvents.All() {
		if e.Node == n {
			return true
		}
	}
	return false
}

// holdsMonitor reports whether DeadNodeHandler is removing replicas of n and, if it locks, holds the
// monitor of the DatanodeInfo that n has.
func (s *State) holdsMonitor(n Node) bool {
	return s.Handler.PC == Remove && s.Handler.Node == n && s.Handler.Monitor == s.DN[n].Info
}

// drops reports whether the server ignores report p of datanode d. It does so only with ignore-dead-reports, a
// rejected alternative to the fix.
func (r *rules) drops(d *DN, p Report) bool {
	return r.ignoreDeadReports && p.Kind == Registration && d.Health == Dead
}

// settled reports whether the datanode has returned, does not have to register, and has no
// waiting report.
func (d *DN) settled() bool {
	return d.Up && d.Ghost.Seen && d.NextRequest == Heartbeat && d.ReportQueue.Empty()
}
