package model

import (
	"fmt"
	"reflect"

	"mc/model/machine"
)

// Param is a parameter of an action: a name and a list of values. The action can be
// taken with each of them. Use a parameter for every choice that an action makes, so
// that the trace shows it: Send(outcome=lost).
//
// If the values do not fit the type A, Entry.Machine returns an error.
type Param[A any] struct {
	Name   string
	Values []A
	err    error // why values are missing
}

// Below returns a parameter with the values 0, 1, …, n-1.
func Below[A ID](name string, n int) Param[A] { return Between[A](name, 0, n-1) }

// Between returns a parameter with the numbers from lo to hi, both included.
func Between[A ID](name string, lo, hi int) Param[A] {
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

// Subsets returns a parameter whose values are all sets of the identifiers below n.
func Subsets[E ID, W Unsigned](name string, n int) Param[Set[E, W]] {
	p := Param[Set[E, W]]{Name: name}
	for b := uint64(0); b>>n == 0 && p.err == nil; b++ {
		if uint64(W(b)) != b {
			p.err = fmt.Errorf("parameter %s: sets of %d members do not fit %v, which has %d bits", name, n, reflect.TypeFor[W](), reflect.TypeFor[W]().Bits())
		}
		p.add(Set[E, W]{W(b)})
	}
	return p
}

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
		d.Values, d.Elements = append(d.Values, fmt.Sprint(v)), append(d.Elements, at)
	}
	return d
}
