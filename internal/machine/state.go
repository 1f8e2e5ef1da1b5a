package machine

import (
	"reflect"
	"unsafe"
)

// Bytes returns the words of a state as bytes, without copying.
func Bytes(words []uint64) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(words))), len(words)*wordBytes)
}

// Words returns the bytes of a state as words, without copying.
func Words(state []byte) []uint64 {
	return unsafe.Slice((*uint64)(unsafe.Pointer(unsafe.SliceData(state))), len(state)/wordBytes)
}

// Pointer returns a state as the argument of a spec's functions.
func Pointer(words []uint64) unsafe.Pointer { return unsafe.Pointer(unsafe.SliceData(words)) }

// newState returns a state whose bytes are 0.
func (m *Machine) newState() []byte { return Bytes(make([]uint64, m.StateBytes/wordBytes)) }

// stateAt returns a copy of the value of the spec's state type at p, with its padding cleared.
func (m *Machine) stateAt(p unsafe.Pointer) []byte {
	state := m.newState()
	copy(state, unsafe.Slice((*byte)(p), m.layout.size))
	m.ClearPadding(Words(state))
	return state
}

// Clone returns a copy of a state that is aligned to 8 bytes, even if the original is not.
func (m *Machine) Clone(state []byte) []byte {
	return m.stateAt(unsafe.Pointer(unsafe.SliceData(state)))
}

// Scratch returns a copy of a state as the argument of a spec's function, which may write to it.
func (m *Machine) Scratch(state []byte) unsafe.Pointer { return Pointer(Words(m.Clone(state))) }

// ClearPadding clears the bytes between the fields of a state, to which a spec's function may have written.
func (m *Machine) ClearPadding(state []uint64) {
	for _, p := range m.layout.pads {
		state[p.word] &= p.mask
	}
}

// Decode returns a copy of a state in the spec's own type: a *S for a model.Spec[S].
func (m *Machine) Decode(state []byte) any {
	return reflect.NewAt(m.Spec.State, m.Scratch(state)).Interface()
}

// Encode returns the bytes of a state in the spec's own type, as returned by Decode.
func (m *Machine) Encode(s any) []byte {
	return m.stateAt(reflect.ValueOf(s).Convert(reflect.PointerTo(m.Spec.State)).UnsafePointer())
}

// fewWords is the size of states up to which a loop is faster than a function of the
// runtime.
const fewWords = 4

// copyWords is copy for states.
func copyWords(to, from []uint64) {
	if len(from) > fewWords {
		copy(to, from)
		return
	}
	to = to[:len(from)]         // avoids bounds checks in the loop
	for i, word := range from { //nolint:staticcheck // faster than copy: see fewWords
		to[i] = word
	}
}

// equalWords is slices.Equal for states of the same length.
func equalWords(a, b []uint64) bool {
	if len(a) > fewWords {
		return string(Bytes(a)) == string(Bytes(b))
	}
	b = b[:len(a)] // avoids bounds checks in the loop
	for i, word := range a {
		if word != b[i] {
			return false
		}
	}
	return true
}
