package seen

import (
	"math/bits"
	"slices"
	"sync/atomic"
	"unsafe"

	"mc/internal/memory"
)

// Writer inserts states for one goroutine. It numbers the states that it inserts 0, 1,
// 2, …, so that a search can visit them level by level.
type Writer struct {
	_        memory.Padding
	set      *Set
	index    int
	states   int // inserted by this writer
	reported int // number of states included in Set.states
	chunks   []int
	room     []uint64 // the current chunk
	recent   *recent  // nil if not used
	_        memory.Padding
}

// Len returns the number of states that the writer has inserted.
func (w *Writer) Len() int { return w.states }

// Ref returns the reference of the writer's state with the given number.
func (w *Writer) Ref(seq int) Ref { return Sequence(w.chunks).Ref(seq) }

// Sequence returns the states inserted so far. It remains valid while the writer
// inserts more states.
func (w *Writer) Sequence() Sequence { return w.chunks }

// Sequence is a list of the states inserted by one writer. It contains the indices of
// their chunks.
type Sequence []int

// Ref returns the reference of the state with the given number.
func (c Sequence) Ref(seq int) Ref {
	return Ref(c[seq>>chunkBits]<<chunkBits | seq&(chunkStates-1))
}

// Query is a batch of states to look up. Most lookups cause cache misses, which take
// longer than anything else that a search does with a state. So a search prepares a
// query, continues with the next batch, and looks up the states when the processor has
// fetched their slots.
type Query struct {
	// Refs contains the references of the states that have been looked up. It is
	// Missing for states that are not in the set.
	Refs []Ref

	all    []uint64 // the states
	states []uint64 // those to look up, as the set keeps them
	at     []int32  // their positions among all states
	hashes []uint64
	homes  []int
	next   int    // the first one to insert
	plan   uint64 // of the packing, or 0 if not all states fit
}

// Pending reports whether there are states to insert.
func (q *Query) Pending() bool { return q.next < len(q.at) }

// Prepare starts a query for consecutive states. The caller must not change them before
// they are inserted. Prepare must not be called concurrently with Set.Grow.
func (w *Writer) Prepare(q *Query, states []uint64) {
	p := w.set.packing.Load()
	if fit := w.start(q, p, states); !fit {
		// If the packing has no room for the new bits, the states still do not fit. Then the set is Full, and Insert
		// packs them again after Grow.
		w.set.extend(states)
		p = w.set.packing.Load()
		w.start(q, p, states)
	}
	if w.recent != nil && q.plan != 0 {
		if w.recent.plan != q.plan {
			w.recent.reset(p)
		}
		n := w.recent.drop(q.states, q.at)
		q.at, q.states = q.at[:n], q.states[:n*w.set.stride]
	}
	w.address(q)
}

// start starts a query for all states. It reports whether they fit into the packing.
func (w *Writer) start(q *Query, p *packing, states []uint64) (fit bool) {
	n := len(states) / len(p.base)
	q.all, q.next, q.plan = states, 0, 0
	q.states = slices.Grow(q.states[:0], n*len(p.used))[:n*len(p.used)]
	fit = p.pack(states, q.states)
	if fit {
		q.plan = p.plan
	}
	if n > cap(q.at) {
		q.at, q.hashes = make([]int32, 2*n), make([]uint64, 2*n)
		q.homes, q.Refs = make([]int, 2*n), make([]Ref, 2*n)
	}
	q.at, q.Refs = q.at[:n], q.Refs[:n]
	for i := range q.at {
		q.at[i] = int32(i)
	}
	return fit
}

// address computes the hashes of the states, and prefetches their homes.
func (w *Writer) address(q *Query) {
	s := w.set
	q.hashes, q.homes = q.hashes[:len(q.at)], q.homes[:len(q.at)]
	s.HashAll(q.states, s.stride, q.hashes)
	for i, h := range q.hashes {
		q.homes[i] = s.home(h)
	}
	prefetch(&s.slots[0], q.homes)
}

// Insert adds the next states of a query to the set, at most MaxBatch. It appends the
// positions of new states to fresh and returns it. Different writers can insert
// concurrently.
func (w *Writer) Insert(q *Query, fresh []int) []int {
	if p := w.set.packing.Load(); p.plan != q.plan {
		w.packAgain(q, p)
	}
	end := min(q.next+MaxBatch, len(q.at))
	fresh = w.lookUp(q, q.next, end, true, fresh)
	q.next = end
	// Together, the writers keep at most a thousandth of the table unreported. The load limit leaves room for that.
	if more := w.states - w.reported; more > int(w.set.homes>>10)/len(w.set.writers) {
		w.set.states.Add(int64(more))
		w.reported = w.states
	}
	return fresh
}

// packAgain packs the states of a query after Set.Grow has changed the packing.
func (w *Writer) packAgain(q *Query, p *packing) {
	words, stride := len(p.base), len(p.used)
	q.states, q.plan = make([]uint64, len(q.at)*stride), p.plan
	for i, at := range q.at {
		if !p.pack(q.all[int(at)*words:][:words], q.states[i*stride:]) {
			panic("seen: Insert without Grow")
		}
	}
	w.address(q)
}

// Find looks up consecutive states without inserting them.
func (w *Writer) Find(q *Query, states []uint64) {
	p := w.set.packing.Load()
	fit := w.start(q, p, states)
	w.address(q)
	w.lookUp(q, 0, len(q.at), false, nil)
	// A state with a bit that varies in no known state is new. Packing has dropped that bit, so it may have matched.
	if !fit {
		for i := range q.Refs {
			if !p.fits(states[i*len(p.base):][:len(p.base)]) {
				q.Refs[i] = Missing
			}
		}
	}
}

// lookUp sets the references of the states from to to-1 of a query. If insert is true, it adds the missing ones, and
// appends their positions to fresh. It is the innermost loop of a search.
//
// No state is added twice: slots are only ever filled, and all writers probe the same slots in the same order for the
// same state. So they compete for the same empty slot, and the loser then finds the state there.
func (w *Writer) lookUp(q *Query, from, to int, insert bool, fresh []int) []int {
	s := w.set
	stride, slots, homes, bases := s.stride, s.slots, s.homes, *s.bases.Load()
	for i := from; i < to; i++ {
		h, state := q.hashes[i], unsafe.Pointer(&q.states[i*stride])
		// Compute the home again: the table may have grown since Prepare.
		home, _ := bits.Mul64(h>>lostBits<<lostBits, homes)
		slot, tag, r := int(home), tagOf(h), Missing
		for {
			v := atomic.LoadUint64(&slots[slot])
			if v == 0 && !insert {
				break
			}
			if v == 0 {
				r = w.add(slot, h, (*uint64)(state))
				if r == Missing {
					continue // read the same slot again: it may now have this state
				}
				fresh = append(fresh, int(q.at[i]))
				break
			}
			if v&^refMask == tag {
				at := Ref(v&refMask - 1)
				chunk := int(at >> chunkBits)
				if chunk >= len(bases) { // another writer has added it meanwhile, before it claimed the slot
					bases = *s.bases.Load()
				}
				stored := unsafe.Add(bases[chunk], int(at&(chunkStates-1))*stride*wordBytes)
				if same(stored, state, stride) {
					r = at
					break
				}
			}
			slot++
			if slot == len(slots) {
				slot = 0
			}
		}
		q.Refs[q.at[i]] = r
	}
	return fresh
}

// add appends a state to the writer's sequence and claims the slot for it. It returns Missing
// if another writer has claimed the slot meanwhile.
func (w *Writer) add(slot int, h uint64, state *uint64) Ref {
	s := w.set
	offset := w.states & (chunkStates - 1)
	if w.states>>chunkBits == len(w.chunks) {
		index, base := s.newChunk(w.index, w.states)
		w.chunks, w.room = append(w.chunks, index), base
	}
	// The state is complete before the slot refers to it. If the claim fails, the next state overwrites it.
	copy(w.room[offset*s.stride:], unsafe.Slice(state, s.stride))
	mine := w.Ref(w.states)
	if !s.claim(slot, h, mine) {
		return Missing
	}
	w.states++
	return mine
}
