package machine

import (
	"fmt"
	"reflect"
	"unsafe"
)

// A counter that grows forever has infinitely many values in the real system. In a spec
// it wraps around, which closes a loop that the system does not have. So a step that
// takes an integer from the smallest to the largest value of its type, or back, is a
// fault, unless it assigns the value: 255 is a common word for "none". The tag wrap:"ok" on a
// field allows all such steps.

// integerWord describes a word of a state and the integers in it that must not wrap.
type integerWord struct {
	word     int
	rest     uint64 // all bits except the highest byte of each integer
	signs    uint64 // the highest bit of each signed integer
	unsigned uint64 // all bits of the unsigned integers
	integers []integer
}

// integer describes the place of an integer in a word, and the limits of its type
// there.
type integer struct {
	mask, least, most uint64
	offset            uintptr // in the state
}

// mayWrap reports whether a step may have wrapped an integer of the word. Wrapping
// flips all bits of the integer, including its highest byte. Few other steps do that.
func (w *integerWord) mayWrap(from, to uint64) bool { return hasZeroByte(^(from ^ to) | w.rest) }

// hasZeroByte reports whether a byte of the word is zero.
func hasZeroByte(word uint64) bool {
	return (word-0x0101010101010101)&^word&0x8080808080808080 != 0
}

// Relax sets whether Expand accepts steps that wrap an integer. Such a step starts or
// ends in a state for which AtEnd returns true.
func (w *Worker) Relax(relaxed bool) { w.relaxed = relaxed }

// AtEnd reports whether an integer that must not wrap has the smallest or largest value
// of its type. For unsigned integers, 0 does not count.
func (w *Worker) AtEnd(state []byte) bool {
	words := wordsOf(state)
	for i := range w.m.layout.integers {
		n := &w.m.layout.integers[i]
		// With the sign bit flipped, the limits are 0 and the largest unsigned value.
		// Then 0 is a limit only for signed integers.
		word := words[n.word] ^ n.signs
		if hasZeroByte(^word|n.rest) || n.signs != 0 && hasZeroByte(word|n.rest|n.unsigned) {
			for j := range n.integers {
				x := &n.integers[j]
				if v := words[n.word] & x.mask; v == x.most || v == x.least && v != 0 {
					return true
				}
			}
		}
	}
	return false
}

// wrapped returns the first integer of the word that the step wraps, or nil.
func (w *integerWord) wrapped(from, to uint64) *integer {
	for i := range w.integers {
		n := &w.integers[i]
		a, b := from&n.mask, to&n.mask
		if a == n.least && b == n.most || a == n.most && b == n.least {
			return n
		}
	}
	return nil
}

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
		v := reflect.NewAt(t, unsafe.Pointer(&bytesOf(state)[offset])).Elem()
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
			l.integers = append(l.integers, integerWord{word: w, rest: ^uint64(0)})
		}
		all := ^uint64(0) >> (64 - bits)
		n := integer{mask: set(all), most: set(all), offset: offset}
		if v.CanInt() {
			n.least, n.most = set(1<<(bits-1)), set(all>>1)
		}
		word := &l.integers[len(l.integers)-1]
		word.integers = append(word.integers, n)
		word.rest &^= set(all >> (bits - 8) << (bits - 8))
		if v.CanInt() {
			word.signs |= n.least
		} else {
			word.unsigned |= n.mask
		}
		set(0)
	})
}

// assigns reports whether a step assigns its new value to an integer, and does not compute it from the
// old one. It takes the same step where the integer has another value. If that fails, it returns false.
func (w *Worker) assigns(word int, n *integer, from, to []uint64, by Label) (same bool) {
	defer func() { _ = recover() }()
	copy(w.probe, from)
	w.probe[word] ^= n.mask & -n.mask // its lowest bit
	i, at := w.m.Locate(by)
	w.m.Actions[i].Apply(pointer(w.probe), at)
	return w.probe[word]&n.mask == to[word]&n.mask
}

// wrapFault returns a fault if the step wraps an integer.
func (w *Worker) wrapFault(from, to []uint64, by Label) *Fault {
	for i := range w.m.layout.integers {
		word := &w.m.layout.integers[i]
		n := word.wrapped(from[word.word], to[word.word])
		if n == nil || w.assigns(word.word, n, from, to, by) {
			continue
		}
		f := &Fault{Kind: Wraps, Where: w.m.Instance(bytesOf(from), by).String(), Label: by, InStep: true, Call: &Call{Label: by}}
		integersOf(w.m.spec.State, "", 0, func(t reflect.Type, path string, offset uintptr) {
			if offset == n.offset {
				value := func(state []uint64) any {
					return reflect.NewAt(t, unsafe.Pointer(&bytesOf(state)[offset])).Elem()
				}
				f.What = fmt.Sprintf(`%s goes from %d to %d: use a wider type than %s, a bound, or the tag wrap:"ok"`,
					path[1:], value(from), value(to), t.Kind())
			}
		})
		return f
	}
	return nil
}
