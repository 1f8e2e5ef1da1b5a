package nodehealth

import "mc/model"

// symmetry makes the datanodes that may stop interchangeable. Containers are not, because
// DeadNodeHandler removes their replicas in a fixed order.
func (r *rules) symmetry() []model.Symmetry[State] {
	if r.faultyNodes < 2 {
		return nil
	}
	return []model.Symmetry[State]{model.Interchangeable("datanode", r.faultyNodes, renameNodes)}
}

// renameNodes applies a renaming of the datanodes to all parts of s that refer to one.
func renameNodes(s *State, renaming *model.Renaming[Node]) {
	model.Move(renaming, s.DN[:])
	for i, e := range s.DeadNodeEvents.Indexed() {
		e.Node = renaming.To(e.Node)
		s.DeadNodeEvents.Put(i, e)
	}
	if s.Handler.PC != Idle { // an idle DeadNodeHandler has no datanode, and its fields must stay zero
		s.Handler.Node = renaming.To(s.Handler.Node)
	}
}
