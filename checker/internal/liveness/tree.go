package liveness

import (
	"slices"

	"mc/internal/core/memory"
)

// bfsTree is the queue of a breadth-first search. It keeps all entries, so that it can return the
// path to each.
type bfsTree[V ~uint32] struct {
	list[bfsEntry[V]]
	added memory.Bits
}

type bfsEntry[V any] struct {
	vertex V
	parent uint32 // a position in the queue, or noParent
}

const noParent = ^uint32(0)

// newBFSTree returns an empty tree for the vertices below limit.
func newBFSTree[V ~uint32](a *account, limit int) *bfsTree[V] {
	return &bfsTree[V]{newList[bfsEntry[V]](a), a.bits(limit)}
}

// add appends v to the queue if it is new, and reports whether it is.
func (t *bfsTree[V]) add(v V, parent uint32) bool {
	if t.added.Has(uint64(v)) {
		return false
	}
	t.push(bfsEntry[V]{v, parent})
	t.added.Add(uint64(v))
	return true
}

// path returns the vertices from an entry without a parent to the entry at a position.
func (t *bfsTree[V]) path(position int) (path []V) {
	for at := uint32(position); at != noParent; at = t.items[at].parent {
		path = append(path, t.items[at].vertex)
	}
	slices.Reverse(path)
	return path
}

// reset empties the tree, in time proportional to its entries.
func (t *bfsTree[V]) reset() {
	for _, e := range t.items {
		t.added[e.vertex/64] = 0
	}
	t.items = t.items[:0]
}
