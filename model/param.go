package model

import (
	"fmt"
	"reflect"
	"slices"

	"mc/model/machine"
)

// Param is a choice that an action makes. Traces show it: Send(outcome=lost).
type Param[A any] struct {
	Name   string
	Values []A
	err    error // why values are missing
}

// Below returns a parameter with the values 0, 1, …, n-1.
func Below[A integer](name string, n int) Param[A] { return Between[A](name, 0, n-1) }

// Between returns a parameter with the numbers from lo to hi, both included.
func Between[A integer](name string, lo, hi int) Param[A] {
	p := Param[A]{Name: name}
	for i := lo; i <= hi && p.err == nil; i++ {
		a := A(i)
		if int(a) != i || (a < 0) != (i < 0) {
			p.err = fmt.Errorf("parameter %s: the values %d to %d do not fit %v, which has %d bits", name, lo, hi, reflect.TypeFor[A](), reflect.TypeFor[A]().Bits())
		}
		p.add(a)
	}
	return p
}

// add appends a value unless there is an error.
func (p *Param[A]) add(a A) {
	if len(p.Values) == machine.MaxInstances {
		p.err = fmt.Errorf("parameter %s has more than %d values", p.Name, machine.MaxInstances)
	}
	if p.err == nil {
		p.Values = append(p.Values, a)
	}
}

// Values returns a parameter with the given values.
func Values[A any](name string, values ...A) Param[A] { return Param[A]{Name: name, Values: values} }

// Subsets returns a parameter with all sets of the identifiers below n.
func Subsets[E integer, W unsigned](name string, n int) Param[Set[E, W]] {
	p := Param[Set[E, W]]{Name: name}
	for b := uint64(0); b>>n == 0 && p.err == nil; b++ {
		if uint64(W(b)) != b {
			p.err = fmt.Errorf("parameter %s: sets of %d members do not fit %v, which has %d bits", name, n, reflect.TypeFor[W](), reflect.TypeFor[W]().Bits())
		}
		p.add(Set[E, W]{W(b)})
	}
	return p
}

// Every reports whether f is true for all values: \A v \in P: f(v).
func (p Param[A]) Every(f func(A) bool) bool { return every(p.Values, f) }

// Any reports whether f is true for some value: \E v \in P: f(v).
func (p Param[A]) Any(f func(A) bool) bool { return slices.ContainsFunc(p.Values, f) }

// domain returns the parameter without its type.
func (p Param[A]) domain() machine.Domain {
	d := machine.Domain{Name: p.Name, Err: p.err}
	if p.err != nil {
		return d
	}
	d.Typed = reflect.ValueOf(p.Values)
	for i, v := range p.Values {
		at := uint64(i)
		if n := reflect.ValueOf(v); n.CanUint() {
			at = n.Uint()
		} else if n.CanInt() {
			at = uint64(n.Int())
		}
		d.Values, d.Elements = append(d.Values, machine.Text(v)), append(d.Elements, at)
	}
	return d
}
