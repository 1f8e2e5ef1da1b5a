package model

import (
	"fmt"
	"iter"
	"math/bits"
	"slices"
)

// unsigned is the storage of a Set: one bit for each possible member.
type unsigned interface {
	~uint8 | ~uint16 | ~uint32 | ~uint64
}

// integer is the type of an identifier or a parameter.
type integer interface {
	~uint8 | ~uint16 | ~uint32 | ~uint64 | ~int8 | ~int16 | ~int32 | ~int64
}

// Set is a set of identifiers, stored as a bit mask of type W. A Set[Client, uint8] can hold the
// clients 0 to 7. Any other identifier makes its methods panic, which mc reports as a spec error.
// The zero value is empty, and == compares sets.
type Set[E integer, W unsigned] struct {
	bits W `wrap:"ok"`
}

// bit returns the bit mask for e. It panics if W has no bit for e.
func (s Set[E, W]) bit(e E) W {
	if W(1)<<uint64(e) == 0 {
		panic(memberError[E, W]{e})
	}
	return 1 << uint64(e)
}

// memberError is the panic value of Set.bit. It formats its message lazily, so that Set.bit stays
// small enough to inline.
type memberError[E any, W unsigned] struct{ member E }

func (e memberError[E, W]) Error() string {
	return fmt.Sprintf("set member %v: want 0 to %d", e.member, bits.Len64(uint64(^W(0)))-1)
}

// Has reports whether e is a member.
func (s Set[E, W]) Has(e E) bool { return s.bits&s.bit(e) != 0 }

// Add adds e.
func (s *Set[E, W]) Add(e E) { s.bits |= s.bit(e) }

// Remove removes e.
func (s *Set[E, W]) Remove(e E) { s.bits &^= s.bit(e) }

// RemoveFunc removes the elements for which p is true. The set changes only after the last call of
// p.
func (s *Set[E, W]) RemoveFunc(p func(E) bool) {
	kept := *s
	for e := range s.All() {
		kept.Put(e, !p(e))
	}
	*s = kept
}

// Put adds e if member is true, and removes it otherwise.
func (s *Set[E, W]) Put(e E, member bool) {
	if member {
		s.Add(e)
	} else {
		s.Remove(e)
	}
}

// Union returns s ∪ t.
func (s Set[E, W]) Union(t Set[E, W]) Set[E, W] { return Set[E, W]{s.bits | t.bits} }

// Intersect returns s ∩ t.
func (s Set[E, W]) Intersect(t Set[E, W]) Set[E, W] { return Set[E, W]{s.bits & t.bits} }

// Minus returns s \ t.
func (s Set[E, W]) Minus(t Set[E, W]) Set[E, W] { return Set[E, W]{s.bits &^ t.bits} }

// Contains reports whether all members of t are members of s.
func (s Set[E, W]) Contains(t Set[E, W]) bool { return t.bits&^s.bits == 0 }

// SetOf returns a set with the given members: SetOf[Client, uint8](0, 2).
func SetOf[E integer, W unsigned](members ...E) Set[E, W] {
	var s Set[E, W]
	for _, e := range members {
		s.Add(e)
	}
	return s
}

// Len returns the number of elements.
func (s Set[E, W]) Len() int { return bits.OnesCount64(uint64(s.bits)) }

// Empty reports whether there are no elements.
func (s Set[E, W]) Empty() bool { return s.bits == 0 }

// Clear removes all elements.
func (s *Set[E, W]) Clear() { s.bits = 0 }

// Any reports whether p is true for some element.
func (s Set[E, W]) Any(p func(E) bool) bool { return !s.Every(func(e E) bool { return !p(e) }) }

// String returns text like {a, b}.
func (s Set[E, W]) String() string { return "{" + joined(s.All()) + "}" }

// All yields the elements in ascending order, as they were when All was called. The loop may change
// the set.
func (s Set[E, W]) All() iter.Seq[E] {
	return func(yield func(E) bool) {
		for b := uint64(s.bits); b != 0; b &= b - 1 {
			if !yield(E(bits.TrailingZeros64(b))) {
				return
			}
		}
	}
}

// Every reports whether p is true for all elements.
func (s Set[E, W]) Every(p func(E) bool) bool {
	for e := range s.All() {
		if !p(e) {
			return false
		}
	}
	return true
}

// These methods implement collection, for ActOn.

func (s Set[E, W]) domain() []E { return slices.Collect(Set[E, W]{^W(0)}.All()) }

func (s Set[E, W]) places(domain []E) ([]E, uint64) { return domain, uint64(s.bits) }

func (s Set[E, W]) repeats(int) bool { return false }
