package model

import (
	"unsafe"

	"mc/model/machine"
)

// Renaming maps each member of a symmetric set to its new name.
type Renaming[E ID] struct {
	to [machine.MaxMembers]uint8
	n  int
}

// To returns the new name of e. An identifier outside the set keeps its name.
func (r *Renaming[E]) To(e E) E {
	if uint64(e) < uint64(r.n) {
		return E(r.to[e])
	}
	return e
}

// Renamed returns s with its members renamed by r.
func (s Set[E, W]) Renamed(r *Renaming[E]) (t Set[E, W]) {
	for e := range s.All() {
		t.Add(r.To(e))
	}
	return t
}

// Move reorders an array with one element for each member: Move(r, s.Phase[:]).
func Move[E ID, T any](r *Renaming[E], places []T) {
	var done [machine.MaxMembers]bool
	for i := range min(r.n, len(places)) {
		if done[i] {
			continue
		}
		v, j := places[i], i
		for !done[j] {
			done[j] = true
			to := int(r.to[j])
			places[to], v = v, places[to]
			j = to
		}
	}
}

// Symmetry is a set of interchangeable identifiers. Interchangeable returns one.
type Symmetry[S any] struct{ erased machine.Symmetry }

// Interchangeable declares that exchanging the identifiers 0, …, n-1 makes no difference
// to the system. The function rename must replace them by their new names everywhere in
// the state, but not a 0 that means none: use Optional for that. The actions, the properties,
// Within and Terminal must treat all of them alike. The checker tests this: with all
// renamings in a small state space, and with samples in a large one.
func Interchangeable[S any, E ID](name string, n int, rename func(s *S, r *Renaming[E])) Symmetry[S] {
	return Symmetry[S]{machine.Symmetry{Name: name, Members: n, Renamer: func() func(unsafe.Pointer, *[machine.MaxMembers]uint8) {
		r := &Renaming[E]{n: n} // kept, so that calls do not allocate
		return func(s unsafe.Pointer, to *[machine.MaxMembers]uint8) {
			r.to = *to
			rename((*S)(s), r)
		}
	}}}
}

// By makes searches with many members faster. The key describes a member, such as by its
// phase, and must depend neither on its name nor on the names of others. Only members
// with equal keys are then tried in every order.
func (y Symmetry[S]) By(key func(s *S, member int) uint64) Symmetry[S] {
	y.erased.Key = func(s unsafe.Pointer, member int) uint64 { return key((*S)(s), member) }
	return y
}
