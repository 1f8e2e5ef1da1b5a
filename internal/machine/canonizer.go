package machine

import (
	"reflect"
	"slices"
	"unsafe"
)

// MaxMembers is the maximum size of a symmetric set.
const MaxMembers = 16

// Symmetry is a set of interchangeable members.
type Symmetry struct {
	Name    string
	Members int
	Member  reflect.Type // of the identifiers; may be nil
	// Renamer returns a function that renames the members in a state. Each goroutine
	// needs its own.
	Renamer func() func(s unsafe.Pointer, to *[MaxMembers]uint8)
}

// canonizer finds the representative of a state. Among the renamings of the state in
// which the members are sorted by key, it is the smallest one, compared word by word.
// Two states are renamings of each other if and only if they have the same
// representative.
//
// The keys are those of sortKeys. There are n! orders of n members with the same key. But if
// exchanging two members does not change the state, their order does not matter. With k
// groups of such equivalent members, n!/(n1!·…·nk!) orders are left.
//
// Representatives are not cached: finding one takes less time than a lookup in a cache.
type canonizer struct {
	m     *Machine
	all   []Symmetry
	names []func(s unsafe.Pointer, to *[MaxMembers]uint8) // renames the members of each set
	best  []uint64
	work  []uint64
	keys  [][MaxMembers]uint64 // by set and place, ascending
	runs  []run                // members with the same key whose order matters
	alike [][MaxMembers]uint8  // by set and place: the group of equivalent members
	to    [][MaxMembers]uint8  // by set: the renaming to apply
	tried int                  // orders tried for the current state
	stop  func(tried int) bool // called after every triesPerStop orders, if not nil

	derived *sortKeys // nil before the first state
	current int       // the set whose function was called last

	call *callRecord // of the worker
}

// run is a range of members in one set: from to to-1.
type run struct{ set, from, to int }

const triesPerStop = 1 << 12 // takes about a millisecond

func newCanonizer(m *Machine, call *callRecord) *canonizer {
	words, all := m.StateBytes/wordBytes, m.Symmetry
	c := &canonizer{
		m: m, all: all, best: make([]uint64, words), work: make([]uint64, words),
		keys:  make([][MaxMembers]uint64, len(all)),
		alike: make([][MaxMembers]uint8, len(all)), to: make([][MaxMembers]uint8, len(all)),
		call: call,
	}
	for _, y := range all {
		c.names = append(c.names, y.Renamer())
	}
	return c
}

// pointer converts a state to the argument of the spec's functions.
func pointer(words []uint64) unsafe.Pointer { return unsafe.Pointer(unsafe.SliceData(words)) }

// identity is the renaming that changes nothing.
var identity = func() (to [MaxMembers]uint8) {
	for i := range to {
		to[i] = uint8(i)
	}
	return to
}()

// rename renames the members of a set by c.to.
func (c *canonizer) rename(set int, words []uint64) {
	c.current = set
	c.names[set](pointer(words), &c.to[set])
	for _, p := range c.m.layout.pads {
		words[p.word] &= p.mask
	}
}

func (c *canonizer) exchange(set, i, j int, words []uint64) {
	to := &c.to[set]
	*to = identity
	to[i], to[j] = to[j], to[i]
	c.rename(set, words)
}

// canonize replaces a state by its representative. If it is stopped, it returns false
// and leaves an arbitrary renaming.
func (c *canonizer) canonize(words []uint64) bool {
	if c.derived == nil {
		c.derived = newSortKeys(c)
	}
	c.derived.compute(words, c.keys)
	for set := range c.all {
		c.sort(set, words)
	}
	c.findRuns(words)
	if len(c.runs) == 0 {
		return true
	}
	copy(c.best, words)
	copy(c.work, words)
	c.tried = 0
	done := c.try(0)
	copy(words, c.best)
	return done
}

// sort sorts the members of a set by key.
func (c *canonizer) sort(set int, words []uint64) {
	keys := c.keys[set]
	order := identity // order[i] is the member that moves to place i
	for i := 1; i < c.all[set].Members; i++ {
		for j := i; j > 0 && keys[order[j]] < keys[order[j-1]]; j-- {
			order[j], order[j-1] = order[j-1], order[j]
		}
	}
	if order == identity {
		return
	}
	for place, member := range order {
		c.to[set][member] = uint8(place)
		c.keys[set][place] = keys[member]
	}
	c.rename(set, words)
}

// findRuns finds the runs of members with equal keys whose order matters.
func (c *canonizer) findRuns(words []uint64) {
	c.runs = c.runs[:0]
	for set := range c.all {
		n, keys := c.all[set].Members, &c.keys[set]
		for from := 0; from < n; {
			to := from + 1
			for to < n && keys[to] == keys[from] {
				to++
			}
			if c.group(set, from, to, words) > 1 {
				c.runs = append(c.runs, run{set, from, to})
			}
			from = to
		}
	}
}

// group assigns each member of a run to a group of equivalent members, and
// returns the number of groups. Equivalence is transitive: exchanging a and c equals exchanging a
// and b, then b and c, then a and b.
func (c *canonizer) group(set, from, to int, words []uint64) (groups int) {
	var first [MaxMembers]int // the first member of each group
	alike := &c.alike[set]
	for i := from; i < to; i++ {
		g := 0
		for ; g < groups; g++ {
			copy(c.work, words)
			c.exchange(set, first[g], i, c.work)
			if slices.Equal(c.work, words) {
				break
			}
		}
		if g == groups {
			first[g] = i
			groups++
		}
		alike[i] = uint8(g)
	}
	return groups
}

// try tries all orders of the runs from index on. It returns false if it was stopped.
func (c *canonizer) try(index int) bool {
	if index < len(c.runs) {
		return c.permute(index, c.runs[index].from)
	}
	if slices.Compare(c.work, c.best) < 0 {
		copy(c.best, c.work)
	}
	if c.tried++; c.tried%triesPerStop != 0 {
		return true
	}
	c.call.turn += 2 // counts as progress: no single call of the spec's code takes long
	return c.stop == nil || !c.stop(c.tried)
}

func (c *canonizer) permute(index, from int) bool {
	r := c.runs[index]
	if from >= r.to-1 {
		return c.try(index + 1)
	}
	alike := &c.alike[r.set]
	tried := 0
	for i := from; i < r.to; i++ {
		if tried>>alike[i]&1 != 0 {
			continue
		}
		tried |= 1 << alike[i]
		if i > from {
			c.exchange(r.set, from, i, c.work)
			alike[from], alike[i] = alike[i], alike[from]
		}
		if !c.permute(index, from+1) {
			return false
		}
		if i > from {
			c.exchange(r.set, from, i, c.work)
			alike[from], alike[i] = alike[i], alike[from]
		}
	}
	return true
}

// Stopped is returned by Worker.Canonize if it was stopped. It is not a fault of the
// spec.
var Stopped = &Fault{Kind: "stopped", Where: whereRename}

// Canonize replaces state by the representative of its orbit. All renamings of a state
// have the same representative. Canonize returns Stopped if it was stopped by the
// function passed to StopWhen.
func (w *Worker) Canonize(state []byte) (fault *Fault) {
	if w.canon == nil {
		return nil
	}
	defer w.recovered(&fault)
	w.call.begin(CallRename, 0)
	w.load(state)
	done := w.canon.canonize(wordsOf(state))
	w.call.end()
	if !done {
		return Stopped
	}
	return nil
}

// StopWhen makes Canonize call stop regularly with the number of orders tried. Canonize
// ends when stop returns true.
func (w *Worker) StopWhen(stop func(tried int) bool) {
	if w.canon != nil {
		w.canon.stop = stop
	}
}

// Rename replaces state by the renaming with the given number, which must be less than
// Machine.Renamings. Number 0 is the identity.
func (w *Worker) Rename(state []byte, by uint64) (fault *Fault) {
	if w.canon == nil {
		return nil
	}
	defer w.recovered(&fault)
	w.call.begin(CallRename, 0)
	w.load(state)
	c := w.canon
	for set := range c.all {
		// The digits of by select the member for each place, starting with the last
		// one.
		to := &c.to[set]
		*to = identity
		for i := c.all[set].Members - 1; i > 0; i-- {
			j := i - int(by%uint64(i+1))
			by /= uint64(i + 1)
			to[i], to[j] = to[j], to[i]
		}
		if *to != identity {
			c.rename(set, wordsOf(state))
		}
	}
	w.call.end()
	return nil
}

// rotate renames each of the first n members of a set to the next one, and the last of them to the first.
func (w *Worker) rotate(state []byte, set, n int) (fault *Fault) {
	defer w.recovered(&fault)
	w.call.begin(CallRename, 0)
	w.load(state)
	to := &w.canon.to[set]
	*to = identity
	for i := range n {
		to[i] = uint8((i + 1) % n)
	}
	w.canon.rename(set, wordsOf(state))
	w.call.end()
	return nil
}
