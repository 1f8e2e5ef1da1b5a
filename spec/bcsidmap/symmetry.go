package bcsidmap

import "mc/model"

// symmetry makes the two writers interchangeable if they write in the same mode. If they
// use different containers, these are exchanged with them.
func (r *rules) symmetry() []model.Symmetry[State] {
	if r.mode[0] != r.mode[1] {
		return nil
	}
	apart := r.containerOf[0] != r.containerOf[1]
	return []model.Symmetry[State]{model.Interchangeable("writer", maxWriters, func(s *State, n *model.Renaming[Writer]) {
		model.Move(n, s.Block[:])
		model.Move(n, s.BlockBCSID[:])
		model.Move(n, s.StreamPC[:])
		model.Move(n, s.StreamPutBlock[:])
		model.Move(n, s.StreamBCSID[:])
		model.Move(n, s.Status[:])
		model.Move(n, s.StreamEntrySent[:])
		model.Move(n, s.Attempt[:])
		for i, e := range s.Log.Indexed() {
			if e.Op != Conf && (e.Op != CloseContainer || apart) {
				e.Of = uint8(n.To(Writer(e.Of)))
				s.Log.Put(i, e)
			}
		}
		if apart {
			renameContainers(s, n)
		}
	})}
}

// renameContainers gives container c the new name of writer c.
func renameContainers(s *State, n *model.Renaming[Writer]) {
	model.Move(n, s.ContainerState[:])
	model.Move(n, s.BCSID[:])
	for _, set := range []*Containers{&s.Witnessed, &s.UnhealthyContainers, &s.MissingContainers,
		&s.Ghost.Touched, &s.Ghost.Covered, &s.Ghost.Lost, &s.Ghost.Corrupted} {
		var renamed Containers
		for c := range set.All() {
			renamed.Add(Container(n.To(Writer(c))))
		}
		*set = renamed
	}
	for _, m := range []*BCSIDs{&s.SnapshotMap, &s.BCSIDMap} {
		var renamed BCSIDs
		for c, v := range m.All() {
			renamed.Put(Container(n.To(Writer(c))), v)
		}
		*m = renamed
	}
}
