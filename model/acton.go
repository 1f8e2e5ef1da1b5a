package model

import (
	"fmt"
	"math/bits"
	"reflect"
	"strings"
	"unsafe"

	"mc/model/machine"
)

// collection is a Set, or a pointer to a Set, Bag or Seq.
type collection[T any] interface {
	room() int           // returns the number of places, at most 64
	places() uint64      // returns a bit for the first place of each different element
	element(place int) T // returns the element at one of these
}

// ActOn returns an action with a step for each different element that the
// guard allows: \E m \in net: A(m). The function of returns a pointer to a
// Set, Bag or Seq. The element stays there unless the effect removes it.
// Its parameter is named after its type, such as "message", or "element".
func ActOn[S, T any, C collection[T]](name string, of func(*S) C, guard func(*S, T) bool, effect func(*S, T)) Action[S] {
	x := newAction(name, effect != nil, placesOf[T, C](""))
	onElements(&x,
		func(s *S, _ int) C { return of(s) },
		func(s *S, _ int, v T) bool { return guard == nil || guard(s, v) },
		func(s *S, _ int, v T) { effect(s, v) })
	x.Expand = func(x *machine.Expansion, first machine.Label) {
		*x.Instance = first
		from := (*S)(x.From)
		c := of(from)
		for set := c.places(); set != 0; set &= set - 1 {
			place := bits.TrailingZeros64(set)
			*x.Instance = first + machine.Label(place)
			if v := c.element(place); guard == nil || guard(from, v) {
				effect(successor[S](x), v)
			}
		}
	}
	return Action[S]{x}
}

// ActOn2 is ActOn with a parameter: \E p \in P: \E m \in inbox[p]: A(p, m).
func ActOn2[S, A, T any, C collection[T]](name string, a Param[A], of func(*S, A) C, guard func(*S, A, T) bool, effect func(*S, A, T)) Action[S] {
	as, places := a.Values, placesOf[T, C](a.Name)
	x := newAction(name, effect != nil, a.domain(), places)
	onElements(&x,
		func(s *S, i int) C { return of(s, as[i]) },
		func(s *S, i int, v T) bool { return guard == nil || guard(s, as[i], v) },
		func(s *S, i int, v T) { effect(s, as[i], v) })
	x.Expand = func(x *machine.Expansion, first machine.Label) {
		from := (*S)(x.From)
		for _, a := range as {
			*x.Instance = first
			c := of(from, a)
			for set := c.places(); set != 0; set &= set - 1 {
				place := bits.TrailingZeros64(set)
				*x.Instance = first + machine.Label(place)
				if v := c.element(place); guard == nil || guard(from, a, v) {
					effect(successor[S](x), a, v)
				}
			}
			first += machine.Label(len(places.Values))
		}
	}
	return Action[S]{x}
}

// onElements sets the functions of x that evaluate a single instance. The given functions take the
// index of its first argument.
func onElements[S, T any, C collection[T]](x *machine.Action, of func(*S, int) C, guard func(*S, int, T) bool, effect func(*S, int, T)) {
	last := len(x.Params) - 1
	element := func(s unsafe.Pointer, at [3]int) any {
		if c := of((*S)(s), at[0]); c.places()>>at[last]&1 != 0 {
			return c.element(at[last])
		}
		return nil
	}
	x.Element = element
	x.Holds = func(_ int, s unsafe.Pointer, at [3]int) bool {
		v, ok := element(s, at).(T)
		return ok && guard((*S)(s), at[0], v)
	}
	x.Apply = func(t unsafe.Pointer, at [3]int) {
		if v, ok := element(t, at).(T); ok {
			effect((*S)(t), at[0], v)
		}
	}
}

// placesOf returns the places of a collection as a parameter. It is named after the type of the
// elements, unless that name is taken or says nothing.
func placesOf[T any, C collection[T]](taken string) machine.Domain {
	t := reflect.TypeFor[T]()
	d := machine.Domain{Name: strings.ToLower(t.Name()), Typed: reflect.ValueOf([]T{})}
	if t.PkgPath() == "" || d.Name == taken || strings.Contains(d.Name, "[") {
		d.Name = "element"
	}
	var c C
	if t := reflect.TypeFor[C](); t.Kind() == reflect.Pointer {
		c = reflect.New(t.Elem()).Interface().(C)
	}
	for place := range c.room() {
		d.Values = append(d.Values, fmt.Sprint("#", place))
	}
	return d
}
