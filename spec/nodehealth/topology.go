package nodehealth

import (
	"mc/model"
	"mc/model/guard"
)

// NetworkTopology has a leaf for each datanode, which placement policies choose from. The rack of a
// datanode is the parent of its DatanodeInfo. NetworkTopology.add and remove change the leaf and the
// parent of the object that they are given, and contains looks only at that parent. The two disagree
// when a registration replaces the DatanodeInfo.

// leavesTopology returns the actions for the network topology, which DeadNodeHandler changes last.
func (r *rules) leavesTopology() []model.Action[State] {
	return []model.Action[State]{
		guard.Act("RereadStatus", guard.All(at(Reread)), r.reread).
			Doc("DeadNodeHandler.onMessage reads the health again and returns unless it is DEAD (HDDS-14834)").
			When(r.topology && r.checksHealth),
		guard.Act("CheckTopology", guard.All(at(Contains)), checkTopology).
			Doc("DeadNodeHandler.onMessage: NetworkTopology.contains, which tests the parent of the DatanodeInfo in the event").
			When(r.topology),
		guard.Act("LeaveTopology", guard.All(at(Leave)), leaveTopology).
			Doc("DeadNodeHandler.onMessage: NetworkTopology.remove").
			When(r.topology),
		guard.Act1("JoinTopology", r.nodes, guard.All(
			nodeIs("event queued", func(d *DN) bool { return !d.ReadOnlyEvents.Empty() })), r.joinTopology).
			Doc("HealthyReadOnlyNodeHandler.onMessage, on another thread: NetworkTopology.add. Recon does not register this handler").
			FairEach(model.Weak).
			When(r.rejoins),
	}
}

// checkTopology ends DeadNodeHandler if the DatanodeInfo in its event has no rack.
func checkTopology(s *State) {
	s.Handler.PC = Leave
	if s.DN[s.Handler.Node].WithoutRack.Has(s.Handler.Info) {
		s.Handler = Handler{}
	}
}

// leaveTopology changes nothing if there is no leaf: InnerNodeImpl.remove throws.
func leaveTopology(s *State) {
	if d := &s.DN[s.Handler.Node]; !d.OutsideTopology {
		d.OutsideTopology = true
		d.WithoutRack.Add(s.Handler.Info)
	}
	s.Handler = Handler{}
}

// joinTopology adds the datanode. Before HDDS-14834 it did so only if contains was false.
func (r *rules) joinTopology(s *State, n Node) {
	d := &s.DN[n]
	info := d.ReadOnlyEvents.Pop()
	if r.checksHealth || d.WithoutRack.Has(info) {
		d.OutsideTopology = false
		d.WithoutRack.Remove(info)
	}
}

// hasRack reports whether the current DatanodeInfo has a parent.
func (d *DN) hasRack() bool { return !d.WithoutRack.Has(d.Info) }

// updateThrows reports whether NetworkTopology.update fails, because it tries to remove a leaf that
// does not exist.
func (d *DN) updateThrows() bool { return d.hasRack() && d.OutsideTopology }

// afterRemoval continues with the topology if the spec includes it, whether replicas were
// removed or not.
func (r *rules) afterRemoval(s *State) {
	h := Handler{Event: s.Handler.Event}
	switch {
	case r.topology && r.checksHealth:
		h.PC = Reread
	case r.topology:
		h.PC = Contains
	default:
		h = Handler{}
	}
	s.Handler = h
}

// reread ends DeadNodeHandler unless the datanode is still DEAD.
func (r *rules) reread(s *State) {
	if s.DN[s.Handler.Node].Health == Dead {
		s.Handler.PC = Contains
	} else {
		s.Handler = Handler{}
	}
}
