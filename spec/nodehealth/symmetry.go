package nodehealth

import "mc/model"

// symmetry makes the datanodes that may stop interchangeable. Containers are not, because
// DeadNodeHandler removes their replicas in a fixed order.
func (r *rules) symmetry() []model.Symmetry[State] {
	if r.faulty < 2 {
		return nil
	}
	return []model.Symmetry[State]{model.Interchangeable("datanode", r.faulty, renameNodes)}
}

func renameNodes(s *State, n *model.Renaming[Node]) {
	model.Move(n, s.DN[:])
	for i, e := range s.DeadNodeEvents.Indexed() {
		e.Node = n.To(e.Node)
		s.DeadNodeEvents.Put(i, e)
	}
	if s.Handler.PC != Idle {
		s.Handler.Node = n.To(s.Handler.Node)
	}
}
