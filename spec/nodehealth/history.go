package nodehealth

import (
	"cmp"
	"fmt"
)

// History records what has happened to a datanode. Ozone has no such data, and no step depends on
// it. The properties need it, because a record may rightly be missing: the datanode was gone, and
// has not reported the replica since.
type History struct {
	Registered bool // it is up, and has registered since it returned
	Accepted   bool // it is up, and the server has accepted a registration or a heartbeat since it returned

	Back bool // a report was applied since it is Accepted, or it has resumed its heartbeats without registering

	Erased      Erasure    // how the server has removed records since it is Back; zero once it has all of them again
	Records     Containers // the server's records after the last heartbeat, health check, report or recorded Erasure
	Contact     bool       // it has sent a request since it was last marked DEAD
	HealedByICR bool       // an incremental report has restored some of its erased records
	Ordered     bool       // an operator has begun its maintenance, and has not ended it
	Protected   bool       // it is in maintenance, which began while no DEAD_NODE event of it was pending
	Window      Window     // only with the setting measure-windows
}

// Erasure is the removal of the record of a replica on a datanode that is back. The zero value is
// none.
type Erasure struct {
	Cause    Cause    // why the server removed it
	Observed Observed // zero for a DB snapshot
}

func (e Erasure) String() string {
	if e == (Erasure{}) {
		return "none"
	}
	return fmt.Sprintf("%v, %v", e.Cause, e.Observed)
}

// Cause is the cause of a DEAD_NODE event or of an Erasure.
type Cause uint8

// The causes.
const (
	// The datanode was marked DEAD before it had returned and registered.
	DiedBeforeReturn Cause = iota + 1
	// It was marked DEAD after that.
	DiedAfterRegistration
	// The operational state of a DEAD datanode changed.
	OpStateChanged
	// A report of a DEAD datanode was applied, with refire-on-dead-report.
	LateReport
	// No event: the server installed a DB snapshot.
	DBSnapshot
)

func (c Cause) String() string {
	return [...]string{
		"-", "died", "died after registering", "operational state", "late report", "DB snapshot",
	}[c]
}

// Observed is what DeadNodeHandler could have seen of a datanode when it began to remove its
// records.
type Observed uint8

// The observations.
const (
	// DEAD with an old lastHeartbeatTime.
	DeadAndOld Observed = iota + 1
	// The check window: DEAD with a fresh lastHeartbeatTime, until the next check.
	DeadButFresh
	// No longer DEAD.
	NotDead
)

func (o Observed) String() string {
	return [...]string{"-", "DEAD", "DEAD with a fresh heartbeat", "not DEAD"}[o]
}

func (r *rules) observe(d *DN) Observed {
	switch {
	case d.Health != Dead:
		return NotDead
	case d.HeartbeatAge < r.staleInterval:
		return DeadButFresh
	}
	return DeadAndOld
}

func (h *History) registered() {
	h.Registered = true
	h.Accepted = true
	h.Contact = true
}

func (h *History) stopped() {
	h.Registered = false
	h.Accepted = false
	h.Back = false
	h.Erased = Erasure{}
}

func (h *History) heartbeatAccepted(next Request) {
	h.Accepted = true
	if !h.Registered && next == Heartbeat {
		h.Back = true
	}
}

// reportTaken counts a report as applied if the server has its replicas already. So a fix may skip
// such a report.
func (d *DN) reportTaken(report Report) {
	if d.Replicas.Contains(report.Of) {
		d.History.Back = d.History.Accepted
	}
}

// inOrderedMaintenance reports whether the datanode is in a maintenance that an operator wants. No
// other maintenance excuses the records of a DEAD datanode.
func (d *DN) inOrderedMaintenance() bool { return d.InMaintenance && d.History.Ordered }

// inEndedMaintenance reports whether the datanode is in a maintenance that no operator wants.
func (d *DN) inEndedMaintenance() bool { return d.InMaintenance && !d.History.Ordered }

// isBack reports whether the datanode is Back, or waits for no report because a fix has not queued
// one.
func (d *DN) isBack() bool { return d.History.Back || d.settled() }

// reportApplied updates the History after a report. before has the server's earlier records.
func (d *DN) reportApplied(before Containers) {
	h := &d.History
	h.Back = h.Accepted
	h.Records = d.Replicas
	if d.Replicas.Contains(d.Disk) {
		h.Erased = Erasure{}
	} else if h.Erased != (Erasure{}) && before.Empty() && !d.Replicas.Empty() {
		h.HealedByICR = true
	}
}

// watched returns an effect of DeadNodeHandler that also records in the History what it erases.
// endRemoval does the same. So the properties see a removal wherever it is in the effect, even if a
// fix merges steps.
func watched(effect func(*State)) func(*State) {
	return func(s *State) {
		effect(s)
		s.recordErasure(s.Handler.Observed)
	}
}

// watchedEach is watched for an effect with a container.
func watchedEach(effect func(*State, Container)) func(*State, Container) {
	return func(s *State, c Container) {
		effect(s, c)
		s.recordErasure(s.Handler.Observed)
	}
}

// removalEnds records the last erasure of DeadNodeHandler. If it has begun the removal in this
// step, it observes the datanode now.
func (r *rules) removalEnds(s *State) {
	s.recordErasure(cmp.Or(s.Handler.Observed, r.observe(&s.DN[s.Handler.Node])))
}

// recordErasure attributes to DeadNodeHandler the records that its datanode has lost since the
// History last saw them.
func (s *State) recordErasure(observed Observed) {
	if observed == 0 { // the removal has not begun, or has ended
		return
	}
	d := &s.DN[s.Handler.Node]
	if d.newlyErased() {
		d.History.Erased = Erasure{s.Handler.Cause, observed}
	}
	d.History.Records = d.Replicas
}

// newlyErased reports whether the datanode is back, and has lost records since the History last saw
// them.
func (d *DN) newlyErased() bool {
	return d.isBack() && !d.Replicas.Contains(d.History.Records.Intersect(d.Disk))
}

// erasure returns how the server has removed records of a datanode that is back, even if another
// thread than DeadNodeHandler has just done it.
func (r *rules) erasure(d *DN) Erasure {
	cause := DiedBeforeReturn
	if d.History.Registered && !d.History.Contact {
		cause = DiedAfterRegistration
	}
	if d.newlyErased() { // unreachable: only an edit of the spec adds such a thread
		return Erasure{cause, r.observe(d)}
	}
	return d.History.Erased
}

// markedDead records the transition to DEAD, and returns the cause of its event.
func (r *rules) markedDead(h *History) Cause {
	h.Contact = false
	if !h.Registered {
		return DiedBeforeReturn
	}
	r.measureDeath(&h.Window)
	return DiedAfterRegistration
}
