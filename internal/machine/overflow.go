package machine

import (
	"fmt"
	"math"
	"math/bits"
	"reflect"
	"unsafe"
)

// A counter that grows forever has infinitely many values in the real system. In a spec it wraps
// around, which closes a loop that the system does not have. So a step that wraps an integer is a
// fault, unless the field has the tag wrap:"ok".
//
// Go does not report overflow, so it is inferred: the effect is applied again with other values of
// the integer, to see whether it adds to it or multiplies it. That takes time. It is done only for
// steps that begin or end with a large integer: one in the upper three quarters of an unsigned type,
// or in the outer three quarters of a signed one. An addition cannot wrap otherwise, nor can a
// multiplication by up to 4.

// integerWord describes a word of a state and the integers in it that must not wrap.
type integerWord struct {
	word     int
	unsigned uint64 // the two highest bits of each unsigned integer
	signed   uint64 // the two highest bits of each signed integer
	integers []integer
}

// integer describes the place of an integer in a word.
type integer struct {
	mask   uint64  // its bits in the word
	sign   uint64  // its highest bit after shifting it down, or 0 if it is unsigned
	offset uintptr // in the state
}

// large returns a word with some bit of each large integer set.
func (w *integerWord) large(word uint64) uint64 { return word&w.unsigned | (word^word<<1)&w.signed }

// AllowOverflow sets whether Expand accepts steps that wrap an integer. Such a step is only noticed if it starts or
// ends in a state for which MayOverflow returns true.
func (w *Worker) AllowOverflow(relaxed bool) { w.allowOverflow = relaxed }

// MayOverflow reports whether an integer that must not wrap is so large that a step may wrap it.
func (w *Worker) MayOverflow(state []byte) bool {
	words := Words(state)
	for i := range w.Machine.layout.integers {
		n := &w.Machine.layout.integers[i]
		if n.large(words[n.word]) != 0 {
			return true
		}
	}
	return false
}

// most returns the highest rank of the integer.
func (n *integer) most() uint64 { return n.mask >> bits.TrailingZeros64(n.mask) }

// rank returns the value of the integer in a word, minus the smallest value of its type.
func (n *integer) rank(word uint64) uint64 { return word&n.mask>>bits.TrailingZeros64(n.mask) ^ n.sign }

// integersOf calls yield for each integer of type t that must not wrap. The path is
// that of the innermost field.
func integersOf(t reflect.Type, path string, offset uintptr, yield func(t reflect.Type, path string, offset uintptr)) {
	switch t.Kind() {
	case reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		yield(t, path, offset)
	case reflect.Array:
		for i := range t.Len() {
			integersOf(t.Elem(), path, offset+uintptr(i)*t.Elem().Size(), yield)
		}
	case reflect.Struct:
		for i := range t.NumField() {
			if f := t.Field(i); f.Name != "_" && f.Tag.Get("wrap") != "ok" {
				integersOf(f.Type, path+"."+f.Name, offset+f.Offset, yield)
			}
		}
	}
}

// findIntegers sets l.integers for the state type t.
func (l *layout) findIntegers(t reflect.Type) {
	state := make([]uint64, l.stride/wordBytes)
	integersOf(t, "", 0, func(t reflect.Type, _ string, offset uintptr) {
		w, bits := int(offset/wordBytes), t.Bits()
		v := reflect.NewAt(t, unsafe.Pointer(&Bytes(state)[offset])).Elem()
		// set returns the word in which the integer has the given bits.
		set := func(value uint64) uint64 {
			if v.CanInt() {
				v.SetInt(int64(value) << (64 - bits) >> (64 - bits))
			} else {
				v.SetUint(value)
			}
			return state[w]
		}
		if len(l.integers) == 0 || l.integers[len(l.integers)-1].word != w {
			l.integers = append(l.integers, integerWord{word: w})
		}
		all := ^uint64(0) >> (64 - bits)
		n := integer{mask: set(all), offset: offset}
		word := &l.integers[len(l.integers)-1]
		if v.CanInt() {
			n.sign = 1 << (bits - 1)
			word.signed |= set(3 << (bits - 2))
		} else {
			word.unsigned |= set(3 << (bits - 2))
		}
		word.integers = append(word.integers, n)
		set(0)
	})
}

// experiment is a step that changes an integer. It can be taken again with other values of the integer.
type experiment struct {
	*integer
	w    *Worker
	word int
	from []uint64
	by   Label
}

// load puts the state into w.probe, with the given rank for the integer.
func (e *experiment) load(rank uint64) {
	copy(e.w.probe, e.from)
	e.w.probe[e.word] = e.from[e.word]&^e.mask | (rank^e.sign)<<bits.TrailingZeros64(e.mask)&e.mask
}

// result returns the rank of the integer after the effect, if it has the given rank before.
func (e *experiment) result(rank uint64) uint64 {
	e.load(rank)
	i, at := e.w.Machine.Locate(e.by)
	e.w.Machine.Actions[i].Apply(Pointer(e.w.probe), at)
	return e.rank(e.w.probe[e.word])
}

// enabled reports whether the guard is true if the integer has the given rank.
func (e *experiment) enabled(rank uint64) bool {
	e.load(rank)
	i, at := e.w.Machine.Locate(e.by)
	return e.w.Machine.Actions[i].falseConjunct(Pointer(e.w.probe), at) < 0
}

// wraps reports whether the step, which changes the rank of the integer from a to b, wraps it.
func (e *experiment) wraps(a, b uint64) (wraps bool) {
	most := e.most()
	if b == a+1 && a < most || b == a-1 && a > 0 {
		return false
	}
	// The states of the experiment may be unreachable, so a panic there says nothing. Only a step from one
	// end of the type to the other is suspect enough to need evidence that it is an assignment.
	defer func() { _ = recover() }()
	wraps = a == 0 && b == most || a == most && b == 0
	// The factor is the change of the result if the integer grows by 1. Its neighbour a^1 always exists.
	factor := (e.result(a^1) - b) & most
	if a&1 == 1 { // the neighbour is smaller
		factor = -factor & most
	}
	switch {
	case factor == 0:
		return false // an assignment; 255 is a common word for "none"
	case wraps:
		return true
	case factor == 1:
		return e.sumWraps(a, b)
	}
	return e.productWraps(a, b, factor)
}

// sumWraps is wraps for an effect that seems to add to the integer. Adding 200 to a byte cannot be told from
// subtracting 56, so it takes the smaller operand.
func (e *experiment) sumWraps(a, b uint64) bool {
	most := e.most()
	up, down := (b-a)&most, (a-b)&most
	// last is the last rank from which the step stays within the type, and end is where it leads.
	operand, last, end := up, most-up, most
	if down < up {
		operand, last, end = down, down, 0
	}
	if up == down || (up < down) == (a < b) {
		return false // the integer has moved in the direction of the smaller operand
	}
	if e.result(last) != end {
		return false // such as a remainder, which starts again before the end of the type
	}
	// A guard that forbids the step there suggests that a large operand has the other sign.
	return operand <= most/8 || e.enabled(last)
}

// productWraps is wraps for an effect that seems to multiply the integer, and perhaps adds to it.
func (e *experiment) productWraps(a, b, factor uint64) bool {
	most, zero := e.most(), e.sign // ranks
	offset := (e.result(zero) - zero) & most
	for _, rank := range [...]uint64{a, a ^ 2, a / 2, most} {
		if e.result(rank) != (factor*(rank-zero)+offset+zero)&most {
			return false
		}
	}
	// The effect is x → factor·x + offset. It wraps if b differs from the result without a modulus.
	// A product that wraps is wrong by at least the size of the type, so floats are exact enough.
	size := float64(most) + 1
	k := float64(factor)
	if factor > most/2 {
		k = -float64(-factor & most)
	}
	miss := k*(float64(a)-float64(zero)) + float64(offset) - (float64(b) - float64(zero))
	if offset > most/2 && math.Abs(miss-size) < size/2 {
		return false // the offset is negative
	}
	return math.Abs(miss) > size/2
}

// wrapped returns the first integer of a word that a step wraps, or nil.
func (w *Worker) wrapped(word *integerWord, from, to []uint64, by Label) *integer {
	a, b := from[word.word], to[word.word]
	large := word.large(a) | word.large(b)
	for i := range word.integers {
		n := &word.integers[i]
		if large&n.mask == 0 || (a^b)&n.mask == 0 {
			continue
		}
		e := experiment{n, w, word.word, from, by}
		if e.wraps(n.rank(a), n.rank(b)) {
			return n
		}
	}
	return nil
}

// wrapFault returns a fault if the step wraps an integer.
func (w *Worker) wrapFault(from, to []uint64, by Label) *Fault {
	for i := range w.Machine.layout.integers {
		n := w.wrapped(&w.Machine.layout.integers[i], from, to, by)
		if n == nil {
			continue
		}
		f := &Fault{Kind: Overflow, Where: w.Machine.Instance(Bytes(from), by).String(), Label: by, InStep: true, Call: &Call{Label: by}}
		integersOf(w.Machine.Spec.State, "", 0, func(t reflect.Type, path string, offset uintptr) {
			if offset == n.offset {
				value := func(state []uint64) any {
					return reflect.NewAt(t, unsafe.Pointer(&Bytes(state)[offset])).Elem()
				}
				f.What = fmt.Sprintf(`%s goes from %d to %d: use a wider type than %s, a bound, or the tag wrap:"ok"`,
					path[1:], value(from), value(to), t.Kind())
			}
		})
		return f
	}
	return nil
}
