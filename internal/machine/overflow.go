package machine

import (
	"fmt"
	"math"
	"math/bits"
	"reflect"
	"strconv"
	"strings"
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

// large returns a word in which some bit of each large integer is set. An unsigned integer is large if one of
// its two highest bits is set, and a signed one if one of them differs from the bit below it.
func (w *integerWord) large(word uint64) uint64 { return word&w.unsigned | (word^word<<1)&w.signed }

// AllowOverflow sets whether Expand accepts steps that wrap an integer. Such a step is only noticed if it starts or
// ends in a state for which MayOverflow returns true. AllowOverflow returns the previous setting.
func (w *Worker) AllowOverflow(allow bool) (before bool) {
	before, w.allowOverflow = w.allowOverflow, allow
	return before
}

// MayOverflow reports whether a state has an integer near the end of its type's range, so that a step may make it wrap
// around. It considers only the integers for which that is an error.
func (w *Worker) MayOverflow(state []byte) bool {
	words := Words(state)
	for i := range w.Machine.layout.integers {
		group := &w.Machine.layout.integers[i]      // the integers in one word of the state
		largeBits := group.large(words[group.word]) // has a bit for each one that is far from 0 for its type
		if largeBits != 0 {
			return true
		}
	}
	return false
}

// most returns the highest rank of the integer, in which all its bits are set: 255 for a byte. See rank.
func (n *integer) most() uint64 { return n.mask >> bits.TrailingZeros64(n.mask) }

// rank returns the value of the integer in a word, minus the smallest value of its type. So ranks begin at 0, also
// for signed integers. Flipping the sign bit does this subtraction.
func (n *integer) rank(word uint64) uint64 { return word&n.mask>>bits.TrailingZeros64(n.mask) ^ n.sign }

// integersOf calls yield for each integer within the type t, except those with the tag wrap:"ok". A value of t has
// the given path, such as ".Log.Term", and offset in the state. Yield gets those of the integer; paths have no
// array indices.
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

// findIntegers sets l.integers, which a search uses to detect overflow. It lists the integers of the state type t that
// must not wrap around, grouped by the 64-bit word of the state that contains them.
func (l *layout) findIntegers(t reflect.Type) {
	integersOf(t, "", 0, func(t reflect.Type, _ string, offset uintptr) {
		index := int(offset / wordBytes)
		if len(l.integers) == 0 || l.integers[len(l.integers)-1].word != index { // the first integer in this word
			l.integers = append(l.integers, integerWord{word: index})
		}
		word := &l.integers[len(l.integers)-1]
		width := t.Bits()
		// inWord moves bits of the integer to the place that the integer has in its word.
		inWord := func(value uint64) uint64 { return wordWith(t, offset, value) }
		n := integer{mask: inWord(math.MaxUint64), offset: offset}
		// The two highest bits show whether an integer is large enough to be near an overflow. word.signed and
		// word.unsigned collect these bits, so that a search can test all integers of a word at once.
		twoHighestBits := inWord(0b11 << (width - 2))
		if signed := reflect.Zero(t).CanInt(); signed {
			n.sign = 1 << (width - 1)
			word.signed |= twoHighestBits
		} else {
			word.unsigned |= twoHighestBits
		}
		word.integers = append(word.integers, n)
	})
}

// wordWith returns a word of a state in which only one integer is set: the one of type t at the given byte offset in
// the state. It gets the low bits of value. wordWith stores it through a pointer instead of shifting, so that it works
// for any byte order.
func wordWith(t reflect.Type, offset uintptr, value uint64) uint64 {
	word := make([]uint64, 1)
	v := reflect.NewAt(t, unsafe.Pointer(&Bytes(word)[offset%wordBytes])).Elem()
	v.Set(reflect.ValueOf(value).Convert(t))
	return word[0]
}

// experiment is a step that changes an integer. It can be taken again with other values of the integer.
type experiment struct {
	*integer // its methods work with ranks: values minus the smallest value of the type
	w        *Worker
	word     int      // the index of the word that contains the integer
	from     []uint64 // the state before the step
	by       Label
}

// load copies the state before the step to the scratch state w.probe, and changes the integer under test there. rank is
// its new value minus the smallest value of its type.
func (e *experiment) load(rank uint64) {
	copy(e.w.probe, e.from)
	value := rank ^ e.sign                // flipping the sign bit, if the type has one, converts a rank to a value
	shift := bits.TrailingZeros64(e.mask) // e.mask selects the bits of the integer in its word
	otherBits := e.from[e.word] &^ e.mask
	e.w.probe[e.word] = otherBits | (value<<shift)&e.mask
}

// result repeats the step with another value of the integer, and returns the integer's value after the step. Both
// values are ranks: distances from the smallest value of the integer's type.
func (e *experiment) result(rank uint64) uint64 {
	e.load(rank) // sets e.w.probe to the state before the step, with the other value
	action, args := e.w.Machine.Locate(e.by)
	e.w.Machine.Actions[action].Apply(Pointer(e.w.probe), args)
	return e.rank(e.w.probe[e.word])
}

// enabled reports whether the guard of the step is still true if the integer has another value before the step. rank is
// that value minus the smallest value of the integer's type.
func (e *experiment) enabled(rank uint64) bool {
	e.load(rank)                             // writes the changed state to e.w.probe
	action, args := e.w.Machine.Locate(e.by) // e.by is the label of the step
	return e.w.Machine.Actions[action].Enabled(Pointer(e.w.probe), args)
}

// wraps reports whether the integer overflows in the step, which changes its rank from a to b. A rank is a value minus
// the smallest value of its type, so that signed integers can be treated as unsigned.
//
// The two ranks do not show whether the effect of the step assigns to the integer, adds to it or multiplies it. To find
// out, wraps applies the effect again with a neighbour of a.
func (e *experiment) wraps(a, b uint64) bool {
	most := e.most() // also a mask: x&most is x modulo the size of the type
	if b == a+1 && a < most || b == a-1 && a > 0 {
		return false // it counts up or down within the type
	}
	// The effect may panic in the changed states, which may be unreachable. Then nothing is known.
	defer func() { _ = recover() }()
	neighbour := a ^ 1 // a+1 or a-1, and always within the type
	// Suppose that the effect computes factor*x + offset. Then factor is the change of the result if x grows by 1.
	factor := (e.result(neighbour) - b) & most
	if neighbour < a { // the integer shrank by 1, so the change has the opposite sign
		factor = -factor & most
	}
	switch factor {
	case 0:
		return false // an assignment, even from end to end: 255 is a common value for "none"
	case 1:
		return e.sumWraps(a, b)
	}
	return e.productWraps(a, b, factor)
}

// sumWraps reports whether a step that seems to add to the integer, or to subtract from it, wraps it. The step changes
// the rank from a to b. A rank is a value minus the smallest value of its type, so ranks go from 0 to most.
//
// Adding 200 to a byte has the same result as subtracting 56. sumWraps assumes the operation with the smaller operand.
func (e *experiment) sumWraps(a, b uint64) bool {
	most := e.most()
	added, subtracted := (b-a)&most, (a-b)&most // modulo the size of the type
	switch {
	case added < subtracted && b < a: // an addition has lowered the integer
		// Test the guess where it cannot wrap: a step that really adds that much leads from nearTop to the top.
		nearTop := most - added
		return e.confirmsOperand(added, nearTop, most) && !e.hasOperand(subtracted, b)
	case subtracted < added && b > a: // a subtraction has raised it
		// Likewise, a step that really subtracts that much leads from nearBottom to 0.
		nearBottom := subtracted
		return e.confirmsOperand(subtracted, nearBottom, 0) && !e.hasOperand(added, b)
	}
	return false
}

// confirmsOperand tests the guess that the step adds or subtracts operand. It repeats the step with the integer at
// nearEnd, from where the guessed operation leads exactly to end, the highest or lowest value of the type. For adding
// 10 to a uint8, these are 245 and 255. Both are given as ranks: values minus the smallest value of the type.
func (e *experiment) confirmsOperand(operand, nearEnd, end uint64) bool {
	inwards := uint64(1) // away from end
	if end > 0 {
		inwards = -inwards
	}
	if e.result(nearEnd) != end || e.result(nearEnd+inwards) != end+inwards {
		return false // the effect is no plain sum; it may be (x+1)%10, which returns to 0 before the type ends
	}
	// The direction may still be wrong: a step that seems to add 100 to a byte may subtract 156. Its guard should then
	// be false at nearEnd, 155, since 155-156 would wrap around. So a guard that is true there confirms the guess.
	if operand == 1 || e.enabled(nearEnd) {
		return true
	}
	// Specs rarely subtract 246. So adding 10 is believed, unless the guard begins just where that becomes possible.
	return e.small(operand) && !e.enabled(nearEnd-inwards)
}

// small reports whether an operand is much more likely than its complement: up to 31 for a byte.
func (n *integer) small(operand uint64) bool { return operand <= n.most()/8 }

// hasOperand reports whether the step, which leads to the rank b, gets the given operand from a parameter or from
// another unsigned field. Then it does add 230 to a byte, for example, although it seems to subtract 26.
func (e *experiment) hasOperand(operand, b uint64) bool {
	m := e.w.Machine
	action, args := m.Locate(e.by)
	for i, p := range m.Actions[action].Params {
		if p.Values[args[i]] == strconv.FormatUint(operand, 10) {
			return true
		}
	}
	for _, word := range m.layout.integers {
		for _, other := range word.integers {
			if other.sign != 0 || other.offset == e.offset || other.rank(e.from[word.word]) != operand {
				continue
			}
			// Change the other field by 1, and see whether the result follows.
			copy(e.w.probe, e.from)
			e.w.probe[word.word] ^= other.mask & -other.mask
			m.Actions[action].Apply(Pointer(e.w.probe), args)
			if change := (e.rank(e.w.probe[e.word]) - b) & e.most(); change == 1 || change == e.most() {
				return true
			}
		}
	}
	return false
}

// productWraps reports whether a step overflows when it multiplies an integer, as in x = factor*x + offset. It returns
// false if no offset fits what the step does.
//
// a and b are the ranks of the integer before and after the step. A rank is a value minus the smallest value of its
// type, so it is never negative.
func (e *experiment) productWraps(a, b, factor uint64) bool {
	offset, ok := e.findOffset(a, b, factor)
	if !ok {
		return false
	}
	most := e.most()          // the highest rank: 255 for a byte
	size := float64(most) + 1 // the number of values of the type
	rankOfZero := e.sign      // 128 for an int8, and 0 for an unsigned type
	value := func(rank uint64) float64 { return float64(rank) - float64(rankOfZero) }

	// fits computes the result with floats, which do not wrap around. After an overflow, the real result differs from it
	// by a multiple of size. Floats round, so the comparison allows an error of size/2.
	fits := func(factor, offset float64) bool { return math.Abs(factor*value(a)+offset-value(b)) < size/2 }

	// The factor and the offset are known only modulo size: for a byte, 254 may be -2. The step is correct if some
	// plausible reading of them gives its result.
	factors := []float64{float64(factor), -float64(most - factor + 1)}
	for _, f := range factors {
		if fits(f, float64(offset)) {
			return false
		}
		// 2*(x-100) looks like 2*x + 56, but needs a guard that excludes 1.
		if fits(f, float64(offset)-size) && (offset > most/2 || !e.small(offset) && !e.enabled(rankOfZero+1)) {
			return false
		}
	}
	return true
}

// findOffset tests the guess that the step changes the integer from x to factor·x + offset, modulo the size of its
// type. It returns the offset, or false if the formula fails for one of a few samples.
//
// To treat signed and unsigned types alike, the experiment works with ranks. The rank of a value is its distance from
// the smallest value of the type. The real step changes the rank from a to b.
func (e *experiment) findOffset(a, b, factor uint64) (offset uint64, ok bool) {
	most := e.most()     // the highest rank, 255 for a byte; x&most is x modulo the size of the type
	rankOfZero := e.sign // 128 for an int8, and 0 for an unsigned type
	value := func(rank uint64) uint64 { return (rank - rankOfZero) & most }

	offset = (value(b) - factor*value(a)) & most
	nearA := a ^ 2                                                   // a+2 or a-2, and always within the type
	samples := [...]uint64{rankOfZero, nearA, a / 2, most, most / 3} // the choice is arbitrary
	for _, rank := range samples {
		predicted := (factor*value(rank) + offset) & most
		if value(e.result(rank)) != predicted {
			return 0, false
		}
	}
	return offset, true
}

// wrapped returns the first integer in one word of the state that overflows in a step, or nil. The step has the label
// by, and leads between the states from and to. Only integers that are large (far from 0 for their type) before or
// after the step are examined.
func (w *Worker) wrapped(word *integerWord, from, to []uint64, by Label) *integer {
	a, b := from[word.word], to[word.word]
	large := word.large(a) | word.large(b)
	for i := range word.integers {
		n := &word.integers[i]
		if large&n.mask == 0 || (a^b)&n.mask == 0 { // it is small or unchanged
			continue
		}
		// A uint8 that changes from 255 to 0 may have overflowed, or the step may have assigned 0. To find out, an
		// experiment repeats the step with a neighbouring value. A rank is a value minus the smallest one of its type.
		e := experiment{integer: n, w: w, word: word.word, from: from, by: by}
		if e.wraps(n.rank(a), n.rank(b)) {
			return n
		}
	}
	return nil
}

// wrapFault returns a fault if an integer overflows in the step with the label by, which leads between the states from
// and to.
func (w *Worker) wrapFault(from, to []uint64, by Label) *Fault {
	m := w.Machine
	for i := range m.layout.integers {
		n := w.wrapped(&m.layout.integers[i], from, to, by)
		if n == nil {
			continue
		}
		return &Fault{
			Kind: Overflow, Where: m.Instance(Bytes(from), by).String(), What: m.overflowText(n.offset, from, to),
			Label: by, InStep: true, // so that a trace ends with the step
			Call: &Call{Label: by}, // so that tools find the action in the source
		}
	}
	return nil
}

// overflowText returns the message for an integer that overflows between two states. at is its offset in a state.
func (m *Machine) overflowText(at uintptr, from, to []uint64) (text string) {
	// Walk the type of the state to find the integer's type and name.
	integersOf(m.Spec.State, "", 0, func(t reflect.Type, path string, offset uintptr) {
		if offset != at {
			return
		}
		value := func(state []uint64) any {
			return reflect.NewAt(t, unsafe.Pointer(&Bytes(state)[offset])).Elem()
		}
		text = fmt.Sprintf(`%s goes from %d to %d: use a wider type than %s, a bound, or the tag wrap:"ok"`,
			strings.TrimPrefix(path, "."), value(from), value(to), t.Kind())
	})
	return text
}
