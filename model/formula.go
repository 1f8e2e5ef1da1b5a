package model

import (
	"mc/model/machine"
	"mc/model/temporal"
)

// Formula is a temporal formula for Temporal. It is true or false from some state of a behaviour on.
type Formula[S any] struct{ untyped *temporal.Formula }

// Now returns the formula that p holds in the state.
func Now[S any](p func(*S) bool) Formula[S] { return Formula[S]{temporal.Now(erase(p))} }

// Always returns the formula that f is true from this state and from all later ones on. It is TLA+'s []f.
func (f Formula[S]) Always() Formula[S] { return Formula[S]{f.untyped.Always()} }

// Eventually returns the formula that f is true from this state or from a later one on. It is TLA+'s <>f.
func (f Formula[S]) Eventually() Formula[S] { return Formula[S]{f.untyped.Eventually()} }

// Not returns the formula that f is false.
func (f Formula[S]) Not() Formula[S] { return Formula[S]{f.untyped.Not()} }

// And returns the formula that f and g are true.
func (f Formula[S]) And(g Formula[S]) Formula[S] { return Formula[S]{f.untyped.And(g.untyped)} }

// Or returns the formula that f or g is true.
func (f Formula[S]) Or(g Formula[S]) Formula[S] { return Formula[S]{f.untyped.Or(g.untyped)} }

// Implies returns the formula that g is true if f is.
func (f Formula[S]) Implies(g Formula[S]) Formula[S] { return f.Not().Or(g) }

// Temporal returns the property that f is true from the initial state on, in every behaviour. Use it for
// what the shorter forms, such as LeadsTo, cannot express:
//
//	model.Temporal("StaysClosed", model.Now(closed).Implies(model.Now(quiet).Always()))
//
// A formula can have 8 predicates: each call of Now makes one. For a formula about all clients, use ForEach
// instead of And.
func Temporal[S any](name string, f Formula[S]) Property[S] {
	return temporalOf(name, machine.Formula, f)
}

// temporalOf returns a temporal property.
func temporalOf[S any](name string, kind machine.Kind, f Formula[S]) Property[S] {
	return Property[S]{&property{erased: machine.Property{Name: name, Kind: kind, Formula: f.untyped, Site: machine.Caller(2)}}}
}
