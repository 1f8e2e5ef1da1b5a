package bcsidmap

import (
	"fmt"
	"iter"
	"strings"
)

// BCSIDs models container2BCSIDMap. The zero value is the empty map.
type BCSIDs struct {
	keys   Containers
	values [maxContainers]Index // 0 for containers that are not in keys
}

// Has reports whether c is a key.
func (m *BCSIDs) Has(c Container) bool { return m.keys.Has(c) }

// Get returns the BCSID of c, or 0.
func (m *BCSIDs) Get(c Container) Index { return m.values[c] }

// Put sets the BCSID of c.
func (m *BCSIDs) Put(c Container, v Index) {
	m.keys.Add(c)
	m.values[c] = v
}

// PutIfAbsent sets the BCSID of c unless it has one.
func (m *BCSIDs) PutIfAbsent(c Container, v Index) {
	if !m.Has(c) {
		m.Put(c, v)
	}
}

// Clear removes all keys.
func (m *BCSIDs) Clear() { *m = BCSIDs{} }

// All yields the keys in ascending order, with their values.
func (m *BCSIDs) All() iter.Seq2[Container, Index] {
	return func(yield func(Container, Index) bool) {
		for c := range m.keys.All() {
			if !yield(c, m.values[c]) {
				return
			}
		}
	}
}

func (m BCSIDs) String() string {
	var pairs []string
	for c, v := range m.All() {
		pairs = append(pairs, fmt.Sprintf("%v: %v", c, v))
	}
	return "{" + strings.Join(pairs, ", ") + "}"
}
