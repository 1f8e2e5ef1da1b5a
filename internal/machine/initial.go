package machine

import (
	"hash/maphash"
	"math/bits"
	"unsafe"
)

// initialStates are the initial states of a spec. There may be millions, as for an inductive invariant. So they share
// one allocation, and a command that builds a spec several times has them only once.
type initialStates struct {
	declared []byte   // one after the other
	distinct [][]byte // parts of declared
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
	declared, distinct := Bytes(make([]uint64, n*size/wordBytes)), make([][]byte, 0, n)
	// A hash table with linear probing finds the duplicates. A slot is 0, or has an index into distinct plus 1 in its low
	// bits, and bits of the hash in the others.
	slots, indexMask := make([]uint32, n+n/2+1), uint32(1)<<bits.Len(uint(n))-1
next:
	for i := range n {
		state := declared[i*size:][:size:size]
		m.copyInitial(state, i)
		hash := maphash.Bytes(digestSeed, state)
		tag := uint32(hash) &^ indexMask
		at, _ := bits.Mul64(hash, uint64(len(slots)))
		for slots[at] != 0 {
			if slots[at]&^indexMask == tag && string(distinct[slots[at]&indexMask-1]) == string(state) {
				continue next
			}
			if at++; at == uint64(len(slots)) {
				at = 0
			}
		}
		distinct = append(distinct, state)
		slots[at] = tag | uint32(len(distinct))
	}
	m.Init = distinct[:len(distinct):len(distinct)]
	m.initial = initialStates{declared, m.Init}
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

// InitialBytes returns the most memory that the initial states take on the Go heap, in the spec and in m.
func (m *Machine) InitialBytes() int64 {
	const sliceBytes, slotBytes = 24, 8
	const slack = 2 // the heap doubles between two garbage collections
	return slack * int64(m.Spec.Inits) * int64(int(m.layout.size)+m.StateBytes+sliceBytes+slotBytes)
}
