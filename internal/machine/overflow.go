package machine

import (
	"fmt"
	"reflect"
	"slices"
)

// A counter that grows forever has infinitely many values in the real system. In a spec it wraps around, which closes a
// loop that the system does not have. Go does not report that, but a counter passes the end of its range first. So each
// type has a margin: its highest eighth, and for a signed type also its lowest. A state with an integer in its margin
// is a spec error, unless the field has the tag wrap:"ok".

// integerWord has the highest bit of each integer in one word of a state that must keep out of its margin.
type integerWord struct {
	word             int
	unsigned, signed uint64
}

// add adds an integer in the word, unless it may wrap. It stores the bit instead of shifting it into place, so that it
// works for any byte order.
func (w *integerWord) add(f Leaf) {
	if f.mayWrap {
		return
	}
	bit := make([]uint64, 1)
	value := valueAt(f.Type, Bytes(bit), f.Offset%wordBytes)
	value.Set(reflect.ValueOf(uint64(1) << (f.Type.Bits() - 1)).Convert(f.Type))
	w.word = int(f.Offset / wordBytes)
	if value.CanInt() {
		w.signed |= bit[0]
	} else {
		w.unsigned |= bit[0]
	}
}

// inMargin returns the highest bit of each integer in the word x that is in its margin. Such an integer begins with
// the bits 111, or if it is signed, with 011 or 100.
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

// OverflowEvalError returns the spec error for the first integer of a state that is in its margin, or nil.
func (m *Machine) OverflowEvalError(state []byte) *EvalError {
	if !m.NearOverflow(state) {
		return nil
	}
	all := Leaves(m.Spec.State)
	f := all[slices.IndexFunc(all, func(f Leaf) bool {
		var alone integerWord
		alone.add(f)
		return alone.inMargin(Words(state)[alone.word]) != 0
	})]
	const text = `%d is in the last eighth of %s; widen the type, bound the value, or tag the field wrap:"ok"`
	name := m.nameOfPart(f.Type, func(offset uintptr) bool { return offset == f.Offset })
	return &EvalError{Kind: Overflow, Where: "field " + name, What: fmt.Sprintf(text, f.Value(state).Interface(), f.Type.Kind())}
}
