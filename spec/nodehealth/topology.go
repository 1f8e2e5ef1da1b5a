package nodehealth

import (
	"mc/model"
	"mc/model/guard"
)

// NetworkTopology has a leaf for each datanode, which placement policies choose from. The rack of a
// datanode is the parent of its DatanodeInfo. NetworkTopology.add and remove change the leaf and the
// parent of the object that they are given, and contains looks only at that parent. The two disagree
// when a registration replaces the DatanodeInfo.

// topologyActions returns the actions that remove a datanode from the network topology, and add it again. The removal
// is the last part of DeadNodeHandler, and takes up to three steps. The guard at(pc) holds if that handler's next step
// is pc.
func (r *rules) topologyActions() []model.Action[State] {
	return []model.Action[State]{
		guard.Act("RereadStatus", guard.All(at(Reread)), r.rereadHealth).
			Doc("DeadNodeHandler.onMessage reads the health again and returns unless it is DEAD (HDDS-14834)").
			When(r.withTopology && r.handlerChecksHealth),
		guard.Act("CheckTopology", guard.All(at(Contains)), checkTopology).
			Doc("DeadNodeHandler.onMessage: NetworkTopology.contains, which tests the parent of the DatanodeInfo in the event").
			When(r.withTopology),
		guard.Act("LeaveTopology", guard.All(at(Leave)), leaveTopology).
			Doc("DeadNodeHandler.onMessage: NetworkTopology.remove").
			When(r.withTopology),
		// When a datanode becomes HEALTHY_READONLY, the server queues an event in ReadOnlyEvents. Its handler adds the
		// datanode again.
		guard.Act1("JoinTopology", r.nodes, guard.All(
			nodeIs("event queued", func(d *DN) bool { return !d.ReadOnlyEvents.Empty() })), r.joinTopology).
			Doc("HealthyReadOnlyNodeHandler.onMessage, on another thread: NetworkTopology.add. Recon does not register this handler").
			FairEach(model.Weak).
			When(r.rejoinsTopology),
	}
}

// checkTopology lets DeadNodeHandler ask whether the network topology contains the dead datanode.
// NetworkTopology.contains tests only whether the DatanodeInfo object in the handler's event has a parent, its rack.
func checkTopology(s *State) {
	if s.DN[s.Handler.Node].WithoutRack.Has(s.Handler.Info) {
		s.Handler = Handler{} // there is nothing to remove, so the handler becomes idle
	} else {
		s.Handler.PC = Leave // its next step calls NetworkTopology.remove
	}
}

// leaveTopology is the last step of DeadNodeHandler. It removes the dead datanode from the network topology, the tree
// of racks and their datanodes. If the datanode is not in it, InnerNodeImpl.remove throws and the tree stays as it is.
func leaveTopology(s *State) {
	if d := &s.DN[s.Handler.Node]; !d.OutsideTopology {
		d.OutsideTopology = true
		// The removal also sets the parent (the rack) of a DatanodeInfo object to null. It is the object in the
		// DEAD_NODE event, which a registration may have replaced with a new one since.
		d.WithoutRack.Add(s.Handler.Info)
	}
	s.Handler = Handler{} // the handler is idle again
}

// joinTopology handles the next HEALTHY_READONLY_NODE event of n: it adds the datanode to the network topology, the
// tree of racks and datanodes. Before HDDS-14834 it did so only if the datanode seemed to be missing from the tree.
func (r *rules) joinTopology(s *State, n Node) {
	d := &s.DN[n]
	info := d.ReadOnlyEvents.Pop() // the DatanodeInfo object in the event
	// The old check does not search the tree. It tests only whether the object has a rack as its parent.
	seemsMissing := d.WithoutRack.Has(info)
	addsAlways := r.handlerChecksHealth // this setting stands for all of HDDS-14834
	if addsAlways || seemsMissing {
		d.OutsideTopology = false
		d.WithoutRack.Remove(info) // the topology makes the rack the parent of the object
	}
}

// hasRack reports whether the current DatanodeInfo has a rack, which is its parent in the network topology.
func (d *DN) hasRack() bool { return !d.WithoutRack.Has(d.Info) }

// updateThrows reports whether NetworkTopology.update fails. It takes a DatanodeInfo with a rack to be in the
// topology, and throws if it then finds no leaf to remove.
func (d *DN) updateThrows() bool { return d.hasRack() && d.OutsideTopology }

// afterRemoval chooses the next step (PC) of DeadNodeHandler, which has just removed the replicas of a dead datanode or
// has skipped that. What remains is to remove the datanode from the network topology, the tree of racks and datanodes.
func (r *rules) afterRemoval(s *State) {
	event := s.Handler.Event // the DEAD_NODE event; the other fields of the handler are no longer needed
	switch {
	case !r.withTopology: // the spec leaves the topology out, so the handler is idle again
		s.Handler = Handler{}
	case r.handlerChecksHealth: // it first checks that the datanode is still DEAD
		s.Handler = Handler{PC: Reread, Event: event}
	default: // it asks at once whether the topology contains the datanode
		s.Handler = Handler{PC: Contains, Event: event}
	}
}

// rereadHealth lets DeadNodeHandler read the health of its datanode again, before it removes the datanode from the
// network topology. If the datanode has come back in the meantime, the handler returns.
func (r *rules) rereadHealth(s *State) {
	if s.DN[s.Handler.Node].Health == Dead {
		s.Handler.PC = Contains // its next step calls NetworkTopology.contains
	} else {
		s.Handler = Handler{} // idle
	}
}
