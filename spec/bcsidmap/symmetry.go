package bcsidmap

import "mc/model"

// symmetry makes the two writers interchangeable if they write in the same mode. If they
// use different containers, these are exchanged with them.
func (r *rules) symmetry() []model.Symmetry[State] {
	if r.mode[0] != r.mode[1] {
		return nil
	}
	ownContainers := r.containerOf[0] != r.containerOf[1]
	return []model.Symmetry[State]{model.Interchangeable("writer", maxWriters, func(s *State, renaming *model.Renaming[Writer]) {
		model.Move(renaming, s.Block[:])
		model.Move(renaming, s.BlockBCSID[:])
		model.Move(renaming, s.StreamPC[:])
		model.Move(renaming, s.StreamPutBlock[:])
		model.Move(renaming, s.StreamBCSID[:])
		model.Move(renaming, s.Status[:])
		model.Move(renaming, s.StreamEntrySent[:])
		model.Move(renaming, s.Attempt[:])
		for i, e := range s.Log.Indexed() {
			// e.Of is the writer of the entry, with two exceptions. A configuration entry has no writer. A
			// CloseContainer names a container, which is renamed like a writer only if each writer has its own.
			closesShared := e.Op == CloseContainer && !ownContainers
			if e.Op != Conf && !closesShared {
				e.Of = uint8(renaming.To(Writer(e.Of)))
				s.Log.Put(i, e)
			}
		}
		if ownContainers {
			renameContainers(s, renaming)
		}
	})}
}

// renameContainers renames the containers like the writers. It requires that each writer has its own container, with
// the same number.
func renameContainers(s *State, renaming *model.Renaming[Writer]) {
	model.Move(renaming, s.ContainerState[:])
	model.Move(renaming, s.BCSID[:])
	for _, set := range []*Containers{&s.Witnessed, &s.UnhealthyContainers, &s.MissingContainers,
		&s.Ghost.Touched, &s.Ghost.Covered, &s.Ghost.Lost, &s.Ghost.Corrupted} {
		var renamed Containers
		for c := range set.All() {
			renamed.Add(Container(renaming.To(Writer(c))))
		}
		*set = renamed
	}
	for _, m := range []*BCSIDs{&s.SnapshotMap, &s.BCSIDMap} { // container2BCSIDMap in the snapshot and in memory
		var renamed BCSIDs
		for c, v := range m.All() {
			renamed.Put(Container(renaming.To(Writer(c))), v)
		}
		*m = renamed
	}
}
