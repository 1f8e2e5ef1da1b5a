package model

import "fmt"

// Optional holds either an identifier or nothing. The zero value holds nothing, and == compares
// values: s.Holder == model.Some(c).
type Optional[E integer] struct {
	some bool
	id   E // 0 unless some
}

// Some returns an Optional with an identifier.
func Some[E integer](id E) Optional[E] { return Optional[E]{true, id} }

// Get returns the identifier, or false if there is none.
func (o Optional[E]) Get() (id E, ok bool) { return o.id, o.some }

// None reports whether there is no identifier.
func (o Optional[E]) None() bool { return !o.some }

// Renamed returns o with its identifier renamed by r.
func (o Optional[E]) Renamed(r *Renaming[E]) Optional[E] {
	if o.some {
		o.id = r.To(o.id)
	}
	return o
}

// String returns the identifier as text, or "none".
func (o Optional[E]) String() string {
	if !o.some {
		return "none"
	}
	return fmt.Sprint(o.id)
}
