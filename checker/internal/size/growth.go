package size

import (
	"reflect"
	"slices"

	"mc/internal/core/flat"
	"mc/internal/core/machine"
	"mc/internal/core/value"
	"mc/model/result"
)

// number is an integer in a field, in all elements of the arrays and collections around it. For
// example, a Bag of messages has its length, and one number for each integer of a message.
type number struct {
	path   string // the struct fields that lead to it
	places []flat.Field
}

// numbers returns the numbers in f. If f is a Bag or Seq, the first one is its length.
func (f *field) numbers() (all []*number) {
	for _, part := range f.parts {
		all = appendNumbers(all, part.Type, "", part.Offset)
	}
	return all
}

func appendNumbers(all []*number, t reflect.Type, path string, offset uintptr) []*number {
	switch {
	case t.Kind() == reflect.Array:
		for i := range uintptr(t.Len()) {
			all = appendNumbers(all, t.Elem(), path, offset+i*t.Elem().Size())
		}
	case t.Kind() == reflect.Struct && value.CollectionOf(t) != value.Set:
		for f := range t.Fields() {
			all = appendNumbers(all, f.Type, path+"."+f.Name, offset+f.Offset)
		}
	case value.IsInteger(t):
		i := slices.IndexFunc(all, func(n *number) bool { return n.path == path })
		if i < 0 {
			i = len(all)
			all = append(all, &number{path: path})
		}
		all[i].places = append(all[i].places, flat.Field{Offset: offset, Type: t})
	}
	return all
}

// magnitudes returns the largest absolute value of n in a state, and the sum of these values.
func (n *number) magnitudes(state []byte) (largest, sum uint64) {
	for _, place := range n.places {
		var magnitude uint64
		if v := place.Value(state); v.CanInt() {
			magnitude = uint64(max(v.Int(), -v.Int()))
		} else {
			magnitude = v.Uint()
		}
		largest = max(largest, magnitude)
		sum += magnitude
	}
	return largest, sum
}

// measureGrowth sets Growth for each field with a number whose largest value rises from each
// third of the depth to the next. It reads only the last level of each third.
func measureGrowth(fields []*field, depth int, visitLevel func(int, func([]byte))) {
	const thirds = 3
	if depth < thirds {
		return
	}
	type candidate struct {
		*number
		field          *field
		isLength       bool
		growth         []result.Largest
		largest, total uint64
	}
	var growing []*candidate
	for _, f := range fields {
		for i, n := range f.numbers() {
			isLength := f.Collection && i == 0
			growing = append(growing, &candidate{number: n, field: f, isLength: isLength})
		}
	}
	for third := 1; third <= thirds && len(growing) > 0; third++ {
		at := depth * third / thirds
		visitLevel(at-1, func(state []byte) {
			for _, c := range growing {
				largest, sum := c.magnitudes(state)
				c.largest = max(c.largest, largest)
				c.total += sum
			}
		})
		growing = slices.DeleteFunc(growing, func(c *candidate) bool {
			return c.growth != nil && c.largest <= c.growth[len(c.growth)-1].Value
		})
		for _, c := range growing {
			c.growth = append(c.growth, result.Largest{Depth: at, Value: c.largest})
		}
	}
	for _, c := range growing {
		if f := c.field; f.Growth == nil {
			f.Growth = c.growth
			f.Collection = c.isLength
			f.total = c.total / uint64(len(c.places))
		}
	}
}

// Raised returns the names of the fields that the last step of b raises to a new high: a number
// in the field is larger than ever before in b, or else the sum over its places is.
func Raised(m *machine.Machine, b *machine.Behaviour) (names []string) {
	isRaised := func(n *number) bool {
		var largestBefore, sumBefore uint64
		for _, state := range b.States[:b.Steps()] {
			largest, sum := n.magnitudes(state)
			largestBefore = max(largestBefore, largest)
			sumBefore = max(sumBefore, sum)
		}
		largest, sum := n.magnitudes(b.Last())
		return b.Steps() > 0 && (largest > largestBefore || sum > sumBefore)
	}
	for _, f := range appendFields(nil, m.Spec.State, "", 0) {
		if slices.ContainsFunc(f.numbers(), isRaised) {
			names = append(names, f.Name)
		}
	}
	return names
}
