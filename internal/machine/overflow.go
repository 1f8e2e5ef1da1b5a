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

// integer describes the place of an integer in a word. Its rank is its value minus the smallest value of its type, so
// that signed integers can be treated as unsigned.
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

// MayOverflow reports whether a state has a large integer that must not wrap.
func (w *Worker) MayOverflow(state []byte) bool {
	words := Words(state)
	for i := range w.Machine.layout.integers {
		group := &w.Machine.layout.integers[i]
		if group.large(words[group.word]) != 0 {
			return true
		}
	}
	return false
}

// most returns the highest rank: 255 for a byte. So x&most is x modulo the size of the type.
func (n *integer) most() uint64 { return n.mask >> bits.TrailingZeros64(n.mask) }

// rank returns the rank of the integer in a word. Flipping the sign bit does the subtraction.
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

// findIntegers sets l.integers for the state type t.
func (l *layout) findIntegers(t reflect.Type) {
	integersOf(t, "", 0, func(t reflect.Type, _ string, offset uintptr) {
		index := int(offset / wordBytes)
		if len(l.integers) == 0 || l.integers[len(l.integers)-1].word != index {
			l.integers = append(l.integers, integerWord{word: index})
		}
		word := &l.integers[len(l.integers)-1]
		width := t.Bits()
		inWord := func(value uint64) uint64 { return wordWith(t, offset, value) }
		n := integer{mask: inWord(math.MaxUint64), offset: offset}
		twoHighestBits := inWord(0b11 << (width - 2))
		if reflect.Zero(t).CanInt() {
			n.sign = 1 << (width - 1)
			word.signed |= twoHighestBits
		} else {
			word.unsigned |= twoHighestBits
		}
		word.integers = append(word.integers, n)
	})
}

// wordWith returns a word that is 0 except for the integer of type t at an offset in the state, which has the low bits
// of value. It stores through a pointer instead of shifting, so that it works for any byte order.
func wordWith(t reflect.Type, offset uintptr, value uint64) uint64 {
	word := make([]uint64, 1)
	v := reflect.NewAt(t, unsafe.Pointer(&Bytes(word)[offset%wordBytes])).Elem()
	v.Set(reflect.ValueOf(value).Convert(t))
	return word[0]
}

// experiment is a step that changes an integer. It can be taken again with other values of the integer.
type experiment struct {
	*integer
	w    *Worker
	word int      // the index of the word that contains the integer
	from []uint64 // the state before the step
	by   Label
}

// load sets w.probe to the state before the step, with another rank of the integer.
func (e *experiment) load(rank uint64) {
	copy(e.w.probe, e.from)
	value := rank ^ e.sign
	shift := bits.TrailingZeros64(e.mask)
	otherBits := e.from[e.word] &^ e.mask
	e.w.probe[e.word] = otherBits | (value<<shift)&e.mask
}

// result repeats the step with another rank of the integer, and returns its rank afterwards.
func (e *experiment) result(rank uint64) uint64 {
	e.load(rank)
	action, args := e.w.Machine.Locate(e.by)
	e.w.Machine.Actions[action].Apply(Pointer(e.w.probe), args)
	return e.rank(e.w.probe[e.word])
}

// enabled reports whether the guard of the step is true with another rank of the integer.
func (e *experiment) enabled(rank uint64) bool {
	e.load(rank)
	action, args := e.w.Machine.Locate(e.by)
	return e.w.Machine.Actions[action].Enabled(Pointer(e.w.probe), args)
}

// wraps reports whether the integer overflows in the step, which changes its rank from a to b. The two ranks do not
// show whether the effect assigns, adds or multiplies. To find out, wraps applies it again with a neighbour of a.
func (e *experiment) wraps(a, b uint64) bool {
	most := e.most()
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

// sumWraps is wraps for a step that seems to add or subtract. Adding 200 to a byte has the same result as subtracting
// 56, so it assumes the operation with the smaller operand.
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

// confirmsOperand tests the guess that the step adds or subtracts operand. It repeats the step from the rank nearEnd,
// which should lead exactly to end, the highest or lowest one. For adding 10 to a byte, these are 245 and 255.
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

// productWraps is wraps for a step that seems to compute factor*x + offset. It returns false if no offset fits.
func (e *experiment) productWraps(a, b, factor uint64) bool {
	offset, ok := e.findOffset(a, b, factor)
	if !ok {
		return false
	}
	most := e.most()
	size := float64(most) + 1
	rankOfZero := e.sign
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

// findOffset tests the guess that the step computes factor*x + offset, modulo the size of the type. It returns the
// offset, or false if the formula fails for one of a few samples.
func (e *experiment) findOffset(a, b, factor uint64) (offset uint64, ok bool) {
	most := e.most()
	rankOfZero := e.sign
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

// wrapped returns the first integer in a word that overflows in a step, or nil.
func (w *Worker) wrapped(word *integerWord, from, to []uint64, by Label) *integer {
	a, b := from[word.word], to[word.word]
	large := word.large(a) | word.large(b)
	for i := range word.integers {
		n := &word.integers[i]
		if large&n.mask == 0 || (a^b)&n.mask == 0 {
			continue
		}
		e := experiment{integer: n, w: w, word: word.word, from: from, by: by}
		if e.wraps(n.rank(a), n.rank(b)) {
			return n
		}
	}
	return nil
}

// wrapFault returns a fault if an integer overflows in a step.
func (w *Worker) wrapFault(from, to []uint64, by Label) *Fault {
	m := w.Machine
	for i := range m.layout.integers {
		n := w.wrapped(&m.layout.integers[i], from, to, by)
		if n == nil {
			continue
		}
		return &Fault{
			Kind: Overflow, Where: m.Instance(Bytes(from), by).String(), What: m.overflowText(n.offset, from, to),
			Label: by, InStep: true,
			Call: &Call{Label: by},
		}
	}
	return nil
}

// overflowText returns the message for an integer that overflows between two states. at is its offset in a state.
func (m *Machine) overflowText(at uintptr, from, to []uint64) (text string) {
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
