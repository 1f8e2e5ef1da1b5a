package machine

import "bytes"

// Hidden is the Field of the [Part] that has all bytes of a state that belong to no visible field.
const Hidden = -1

// Part is a piece of a state that can be compared and copied on its own.
type Part struct {
	Field int        // index into [Machine.FieldNames], or Hidden
	spans []byteSpan // its bytes
}

// byteSpan is the range of bytes from begin to end-1.
type byteSpan struct{ begin, end int }

// Parts divides a state into a part for each field of [Machine.FieldNames], and a last, hidden part with all other
// bytes.
func (m *Machine) Parts() []Part {
	visible := make([]bool, m.StateBytes)
	var parts []Part
	for i := range m.FieldNames() {
		begin, size := m.FieldAt(i)
		for j := range size {
			visible[begin+j] = true
		}
		parts = append(parts, Part{Field: i, spans: []byteSpan{{begin, begin + size}}})
	}
	rest := Part{Field: Hidden}
	for i := range visible {
		if !visible[i] {
			rest.spans = append(rest.spans, byteSpan{i, i + 1})
		}
	}
	return append(parts, rest)
}

// Equal reports whether the part has the same value in the states s and t.
func (p *Part) Equal(s, t []byte) bool {
	for _, x := range p.spans {
		if !bytes.Equal(s[x.begin:x.end], t[x.begin:x.end]) {
			return false
		}
	}
	return true
}

// Copy copies the value of the part from one state to another.
func (p *Part) Copy(to, from []byte) {
	for _, x := range p.spans {
		copy(to[x.begin:x.end], from[x.begin:x.end])
	}
}
