package nodehealth

import (
	"mc/model"
	"mc/model/guard"
)

// leavesTopology returns the actions for the network topology, which the handler changes last.
func (r *rules) leavesTopology() []model.Action[State] {
	at := func(pc PC) guard.Conjunct[func(*State) bool] {
		return guard.If("at "+pc.String(), func(s *State) bool { return s.Handler.PC == pc })
	}
	return []model.Action[State]{
		guard.Act("RereadStatus", guard.All(at(Reread)), r.reread).
			Doc("DeadNodeHandler.onMessage reads the health again and returns unless it is DEAD (HDDS-14834)").
			When(r.topology && r.checksHealth),
		guard.Act("LeaveTopology", guard.All(at(Leave)),
			func(s *State) { s.DN[s.Handler.Node].Absent = true; s.Handler = Handler{} }).
			Doc("DeadNodeHandler.onMessage: NetworkTopology.remove").
			When(r.topology),
		guard.Act1("JoinTopology", r.nodes, guard.All(
			nodeIs("event queued", func(d *DN) bool { return d.ROEvents > 0 })),
			func(s *State, n Node) { s.DN[n].ROEvents--; s.DN[n].Absent = false }).
			Doc("HealthyReadOnlyNodeHandler.onMessage, on another thread: NetworkTopology.add. ReconStorageContainerManagerFacade registers no such handler").
			FairEach(model.Weak).
			When(r.rejoins),
	}
}

// afterRemoval continues with the topology if the spec includes it, whether replicas were
// removed or not.
func (r *rules) afterRemoval(s *State) {
	h := Handler{Node: s.Handler.Node, Tag: s.Handler.Tag}
	switch {
	case r.topology && r.checksHealth:
		h.PC = Reread
	case r.topology:
		h.PC = Leave
	default:
		h = Handler{}
	}
	s.Handler = h
}

func (r *rules) reread(s *State) {
	if s.DN[s.Handler.Node].Health == Dead {
		s.Handler.PC = Leave
	} else {
		s.Handler = Handler{}
	}
}
