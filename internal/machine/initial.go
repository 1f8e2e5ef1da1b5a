package machine

import (
	"hash/maphash"
	"math/bits"
	"slices"
	"unsafe"
)

// initialStates are the initial states of a spec. There may be millions, as for an inductive invariant. So they share
// one allocation, and a command that builds a spec several times has them only once.
type initialStates struct {
	declared []byte   // one after the other
	distinct [][]byte // parts of declared
	// slots is a hash table with linear probing. A slot is 0, or has an index into distinct plus 1 in the bits of
	// indexMask, and bits of the hash in the others.
	slots     []uint32
	indexMask uint32
}

// find returns the slot that has a state, or else the empty one for it, and the bits of the hash for that slot.
func (s *initialStates) find(state []byte) (slot *uint32, tag uint32) {
	hash := maphash.Bytes(digestSeed, state)
	tag = uint32(hash) &^ s.indexMask
	at, _ := bits.Mul64(hash, uint64(len(s.slots)))
	for ; ; at = (at + 1) % uint64(len(s.slots)) {
		slot = &s.slots[at]
		if *slot == 0 || *slot&^s.indexMask == tag && string(s.distinct[*slot&s.indexMask-1]) == string(state) {
			return slot, tag
		}
	}
}

// isInitial reports whether a state is initial.
func (m *Machine) isInitial(state []byte) bool {
	slot, _ := m.initial.find(state)
	return *slot != 0
}

// addInitialStates sets m.Init. It takes the states from one of the earlier machines if that has the same.
func (m *Machine) addInitialStates(earlier []*Machine) {
	for _, other := range earlier {
		if other != nil && m.declares(other.initial.declared) {
			m.initial, m.Init = other.initial, other.initial.distinct
			return
		}
	}
	n, size := m.Spec.Inits, m.StateBytes
	s := &m.initial
	s.declared, s.distinct = Bytes(make([]uint64, n*size/wordBytes)), make([][]byte, 0, n)
	s.slots, s.indexMask = make([]uint32, n+n/2+1), uint32(1)<<bits.Len(uint(n))-1
	for i := range n {
		state := s.declared[i*size:][:size:size]
		m.copyInitial(state, i)
		if slot, tag := s.find(state); *slot == 0 {
			s.distinct = append(s.distinct, state)
			*slot = tag | uint32(len(s.distinct))
		}
	}
	s.distinct = slices.Clip(s.distinct)
	m.Init = s.distinct
}

// copyInitial copies the i-th initial state of the spec.
func (m *Machine) copyInitial(to []byte, i int) {
	copy(to, unsafe.Slice((*byte)(unsafe.Add(m.Spec.Init, i*int(m.layout.size))), m.layout.size))
	m.ClearPadding(Words(to))
}

// declares reports whether the initial states of the spec are the given ones.
func (m *Machine) declares(states []byte) bool {
	same, state := len(states) == m.Spec.Inits*m.StateBytes, m.newState()
	for i := 0; same && i < m.Spec.Inits; i++ {
		m.copyInitial(state, i)
		same = equalWords(Words(state), Words(states[i*len(state):][:len(state)]))
	}
	return same
}

// InitialBytes returns the memory that the initial states take on the Go heap: in the spec, in m, and in the abstract
// machines that it refines.
func (m *Machine) InitialBytes() int64 {
	const sliceBytes, slotBytes = 24, 6
	bytes := int64(m.Spec.Inits) * int64(int(m.layout.size)+m.StateBytes+sliceBytes+slotBytes)
	for _, p := range m.Properties {
		if p.Refines != nil {
			bytes += p.Refines.Abstract.InitialBytes()
		}
	}
	return bytes
}
