package machine

import (
	"fmt"
	"reflect"
	"slices"
)

// A counter that grows forever has infinitely many values in the real system. In a spec it wraps around, which closes a
// loop that the system does not have. Go does not report that, but a counter passes the end of its range first. So each
// type has a margin: its highest eighth, and for a signed type also its lowest. A state with an integer in its margin
// is a fault, unless the field has the tag wrap:"ok".

// integerWord has the highest bit of each integer in one word of a state that must keep out of its margin.
type integerWord struct {
	word             int
	unsigned, signed uint64
}

// inMargin returns the highest bit of each integer in the word x that is in its margin.
// Such an integer begins with the bits 111, or
// if it is signed, with 011 or 100.
func (w integerWord) inMargin(x uint64) uint64 {
	return w.unsigned&x&(x<<1)&(x<<2) | w.signed&(x^x<<1)&(x^x<<2)
}

// NearOverflow reports whether a state has an integer in its margin.
func (m *Machine) NearOverflow(state []byte) bool {
	var found uint64
	for _, w := range m.layout.integers {
		found |= w.inMargin(Words(state)[w.word])
	}
	return found != 0
}

// AnyNearOverflow is the fast path of NearOverflow, for the states at some positions in a batch.
func (m *Machine) AnyNearOverflow(b *Batch, positions []int) bool {
	var found uint64
	for _, w := range m.layout.integers {
		for _, i := range positions {
			found |= w.inMargin(b.words[i*b.stride+w.word])
		}
	}
	return found != 0
}

// OverflowFault returns the fault for the first integer of a state that is in its margin, or nil.
func (m *Machine) OverflowFault(state []byte) (fault *Fault) {
	if !m.NearOverflow(state) {
		return nil
	}
	integersOf(m.Spec.State, 0, func(f StateField) {
		if w := wordOf(f); fault == nil && w.inMargin(Words(state)[w.word]) != 0 {
			name := m.nameOfPart(f.Type, func(offset uintptr) bool { return offset == f.Offset })
			fault = &Fault{Kind: Overflow, Where: "field " + name, What: fmt.Sprintf(
				`%d is in the last eighth of %s; widen the type, bound the value, or tag the field wrap:"ok"`, f.Value(state).Interface(), f.Type.Kind())}
		}
	})
	return fault
}

// integersOf calls yield for each integer in a value of type t at an offset in the state, except those with the tag
// wrap:"ok". The fields have no names.
func integersOf(t reflect.Type, offset uintptr, yield func(StateField)) {
	switch {
	case IsInteger(t):
		yield(StateField{Offset: offset, Type: t})
	case t.Kind() == reflect.Array:
		for i := range uintptr(t.Len()) {
			integersOf(t.Elem(), offset+i*t.Elem().Size(), yield)
		}
	case t.Kind() == reflect.Struct:
		for f := range t.Fields() {
			if f.Name != "_" && f.Tag.Get("wrap") != "ok" {
				integersOf(f.Type, offset+f.Offset, yield)
			}
		}
	}
}

// wordOf returns the integerWord for a single integer. It stores the bit instead of shifting it into place, so that it
// works for any byte order.
func wordOf(f StateField) integerWord {
	word, bit := make([]uint64, 1), uint64(1)<<(f.Type.Bits()-1)
	value := valueAt(f.Type, Bytes(word), f.Offset%wordBytes)
	value.Set(reflect.ValueOf(bit).Convert(f.Type))
	if value.CanInt() {
		return integerWord{word: int(f.Offset / wordBytes), signed: word[0]}
	}
	return integerWord{word: int(f.Offset / wordBytes), unsigned: word[0]}
}

// integerWords returns those words of the state type t that have integers.
func integerWords(t reflect.Type, words int) []integerWord {
	all := make([]integerWord, words)
	integersOf(t, 0, func(f StateField) {
		w := wordOf(f)
		all[w.word] = integerWord{w.word, all[w.word].unsigned | w.unsigned, all[w.word].signed | w.signed}
	})
	return slices.DeleteFunc(all, func(w integerWord) bool { return w.unsigned|w.signed == 0 })
}
