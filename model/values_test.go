package model

import (
	"cmp"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// FuzzSeq plays the same operations on a Seq and on a slice.
func FuzzSeq(f *testing.F) {
	f.Add([]byte{0, 1, 0, 2, 3, 0, 5, 1})
	f.Fuzz(func(t *testing.T, ops []byte) {
		var q Seq[uint16, [5]uint16]
		var want []uint16
		for len(ops) >= 2 {
			op, v := ops[0]%7, ops[1]
			ops = ops[2:]
			n := len(want)
			full := false
			switch {
			case op == 0 || op == 1 && n == 0:
				full = panics(func() { q.Push(uint16(v)) })
				if n < len(q.data) {
					want = append(want, uint16(v))
				}
			case op == 1:
				i := int(v) % (n + 1)
				full = panics(func() { q.Insert(i, uint16(v)+300) })
				if n < len(q.data) {
					want = slices.Insert(want, i, uint16(v)+300)
				}
			case n == 0:
				if !panics(func() { q.Pop() }) {
					t.Fatal("Pop of an empty sequence does not panic")
				}
			case op == 2:
				if got := q.Pop(); got != want[0] {
					t.Fatalf("Pop: got %d, want %d", got, want[0])
				}
				want = want[1:]
			case op == 3:
				i := int(v) % n
				if got := q.Remove(i); got != want[i] {
					t.Fatalf("Remove: got %d, want %d", got, want[i])
				}
				want = slices.Delete(slices.Clone(want), i, i+1)
			case op == 4:
				q.Truncate(int(v) % (n + 1))
				want = want[:int(v)%(n+1)]
			case op == 5:
				q.Put(int(v)%n, uint16(v))
				want = slices.Clone(want)
				want[int(v)%n] = uint16(v)
			case op == 6:
				if got := q.Index(uint16(v)); got != slices.Index(want, uint16(v)) {
					t.Fatalf("Index: got %d, want %d", got, slices.Index(want, uint16(v)))
				}
			}
			if full != (op <= 1 && n == len(q.data)) {
				t.Fatalf("full sequence: panics %v with %d of %d", full, n, len(q.data))
			}
			var got []uint16
			for v := range q.All() {
				got = append(got, v)
			}
			if !slices.Equal(got, want) || q.Len() != len(want) {
				t.Fatalf("got %v, want %v", got, want)
			}
			var fresh Seq[uint16, [5]uint16]
			for _, v := range want {
				fresh.Push(v)
			}
			if q != fresh {
				t.Fatalf("%v is not canonical", q)
			}
		}
	})
}

func panics(f func()) (yes bool) {
	defer func() { yes = recover() != nil }()
	f()
	return false
}

// FuzzSet plays the same operations on a Set and on a map.
func FuzzSet(f *testing.F) {
	f.Add([]byte{0, 1, 2, 3, 1, 1})
	f.Fuzz(func(t *testing.T, ops []byte) {
		var s Set[uint8, uint16]
		set := map[uint8]bool{}
		for len(ops) >= 2 {
			op, k, v := ops[0]%4, ops[0]>>4, int8(ops[1])
			ops = ops[2:]
			switch op {
			case 0:
				s.Add(k)
				set[k] = true
			case 1:
				s.Remove(k)
				delete(set, k)
			case 2:
				s.Put(k, v > 0)
				delete(set, k)
				if v > 0 {
					set[k] = true
				}
			}
			if s.Has(k) != set[k] || s.Len() != len(set) || s.Empty() != (len(set) == 0) {
				t.Fatalf("got %v, want %v", s, set)
			}
			if !slices.Equal(slices.Collect(s.All()), slices.Sorted(maps.Keys(set))) {
				t.Fatalf("got %v, want %v", s, set)
			}
			if s != SetOf[uint8, uint16](slices.Collect(maps.Keys(set))...) {
				t.Fatalf("%v is not canonical", s)
			}
		}
	})
}

func TestSetAlgebra(t *testing.T) {
	a, b := SetOf[uint8, uint8](0, 1, 2), SetOf[uint8, uint8](2, 3)
	for _, c := range []struct {
		name      string
		got, want Set[uint8, uint8]
	}{
		{"union", a.Union(b), SetOf[uint8, uint8](0, 1, 2, 3)},
		{"intersect", a.Intersect(b), SetOf[uint8, uint8](2)},
		{"minus", a.Minus(b), SetOf[uint8, uint8](0, 1)},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, c.got, c.want)
		}
	}
	if a.Contains(b) || !a.Contains(SetOf[uint8, uint8](1)) {
		t.Error("Contains is wrong")
	}
	if !panics(func() { a.Add(8) }) {
		t.Error("a member that does not fit does not panic")
	}
	if got := len(Subsets[uint8, uint8]("s", 3).Values); got != 8 {
		t.Errorf("got %d subsets of 3, want 8", got)
	}
}

func TestStrings(t *testing.T) {
	var q Seq[uint8, [3]uint8]
	q.Push(7)
	q.Push(8)
	for got, want := range map[string]string{
		q.String():                            "[7, 8]",
		SetOf[uint8, uint8](1, 3).String():    "{1, 3}",
		Unfair.String() + "," + Weak.String(): "none,weak",
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// FuzzBag plays the same operations on a Bag and on a sorted slice.
func FuzzBag(f *testing.F) {
	type record struct { // has padding, and a field that is negative in half of all cases
		A int8
		B uint16
		C [2]bool
	}
	f.Add([]byte{0, 1, 0, 200, 1, 1, 2, 200, 0, 7})
	f.Fuzz(func(t *testing.T, ops []byte) {
		var b Bag[record, [5]record]
		var want []record
		for len(ops) >= 2 {
			op, v := ops[0]%3, record{int8(ops[1]), uint16(ops[1]%3) << 7, [2]bool{ops[0]&8 > 0, false}}
			ops = ops[2:]
			at := slices.Index(want, v)
			add := op == 0 || op == 1 && at < 0
			full := panics(func() {
				switch op {
				case 0:
					b.Add(v)
				case 1:
					b.Include(v)
				case 2:
					b.Remove(v)
				}
			})
			if full != (add && len(want) == len(b.sorted.data)) {
				t.Fatalf("full bag: panics %v with %d elements", full, len(want))
			}
			switch {
			case add && !full:
				want = append(want, v)
			case op == 2 && at >= 0:
				want = slices.Delete(want, at, at+1)
			}
			slices.SortFunc(want, func(a, b record) int {
				last := func(r record) int { return map[bool]int{true: 1}[r.C[0]] }
				return cmp.Or(cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B), last(a)-last(b))
			})
			if got := slices.Collect(b.All()); !slices.Equal(got, want) || b.Len() != len(want) {
				t.Fatalf("got %v, want %v", got, want)
			}
			if n := len(slices.DeleteFunc(slices.Clone(want), func(r record) bool {
				return r != v
			})); b.Count(func(r record) bool { return r == v }) != n || b.Has(v) != (n > 0) {
				t.Fatalf("want %d of %v in %v", n, v, b)
			}
			if same := func(r record) record { return r }; b != b.Renamed(same) {
				t.Fatalf("%v is not canonical", b)
			}
		}
	})
}

func TestFunctions(t *testing.T) {
	if got, want := Functions[[3]bool](2, false, true), [][3]bool{{},
		{false, true}, {true}, {true, true}}; !slices.Equal(got, want) {
		t.Errorf("got functions %v, want %v", got, want)
	}
	if got, want := Permutations[[4]uint8](Between[uint8]("", 1, 3).Values...), [][4]uint8{
		{1, 2, 3}, {1, 3, 2}, {2, 1, 3}, {2, 3, 1}, {3, 1, 2}, {3, 2, 1},
	}; !slices.Equal(got, want) {
		t.Errorf("got permutations %v, want %v", got, want)
	}
}

type testedCollection interface {
	All() iter.Seq[uint8]
	Len() int
	RemoveFunc(func(uint8) bool)
}

// TestChangesInLoops applies random operations to each collection and to a slice, also in nested
// loops over All.
func TestChangesInLoops(t *testing.T) {
	const capacity = 8
	var (
		seq Seq[uint8, [capacity]uint8]
		bag Bag[uint8, [capacity]uint8]
		set Set[uint8, uint8]
	)
	sorted := func(s []uint8) []uint8 { return slices.Sorted(slices.Values(s)) }
	for name, c := range map[string]struct {
		testedCollection
		add, remove func(uint8)
		normal      func([]uint8) []uint8
		equals      func([]uint8) bool
	}{
		"Seq": {&seq, seq.Push, func(v uint8) { seq.Remove(seq.Index(v)) }, slices.Clone[[]uint8],
			func(s []uint8) bool { return seq == SeqOf[[capacity]uint8](s...) }},
		"Bag": {&bag, bag.Add, bag.Remove, sorted, func(s []uint8) bool { return bag == BagOf[[capacity]uint8](s...) }},
		"Set": {&set, set.Add, set.Remove, func(s []uint8) []uint8 { return slices.Compact(sorted(s)) },
			func(s []uint8) bool { return set == SetOf[uint8, uint8](s...) }},
	} {
		random := rand.New(rand.NewPCG(1, 1))
		var want []uint8
		var change func(depth int)
		change = func(depth int) {
			v, before := uint8(random.IntN(capacity)), slices.Clone(want)
			switch op, at := random.IntN(6), slices.Index(want, v); {
			case op == 0 && depth < 2:
				var got []uint8
				for e := range c.All() {
					got = append(got, e)
					change(depth + 1)
				}
				if !slices.Equal(got, before) {
					t.Fatalf("%s: the loop got %v, want %v", name, got, before)
				}
			case op == 1: // the predicate reads the collection
				c.RemoveFunc(func(e uint8) bool { return e%3 == v%3 && c.Len() == len(before) })
				want = slices.DeleteFunc(want, func(e uint8) bool { return e%3 == v%3 })
			case op == 2 && at >= 0:
				c.remove(v)
				want = slices.Delete(want, at, at+1)
			case len(want) < capacity:
				c.add(v)
				want = c.normal(append(want, v))
			}
			if !c.equals(want) {
				t.Fatalf("%s: got %v, want %v", name, c.testedCollection, want)
			}
		}
		for range 2000 {
			change(0)
		}
	}
}

func TestLoopsDoNotAllocate(t *testing.T) {
	if got := testing.AllocsPerRun(10, func() {
		seq, bag, set := SeqOf[[8]uint8, uint8](1, 2), BagOf[[8]uint8, uint8](1, 2), SetOf[uint8, uint8](1)
		for v := range bag.All() {
			seq.Push(v)
		}
		for v := range seq.All() {
			bag.Add(v)
		}
		for i, v := range seq.Indexed() {
			seq.Put(i, v+1)
		}
		seq.RemoveFunc(set.Has)
		bag.RemoveFunc(set.Has)
		set.RemoveFunc(bag.Has)
	}); got != 0 {
		t.Errorf("got %v allocations, want 0", got)
	}
}

func TestIndexedAfterRemoval(t *testing.T) {
	q := SeqOf[[8]uint8, uint8](1, 2, 3)
	defer func() {
		if r := recover(); r == nil || q.Len() != 1 {
			t.Errorf("got the panic %v with %v, want one after the second removal", r, q)
		}
	}()
	for _, leave := range []bool{true, false} {
		for i := range q.Indexed() {
			q.Remove(i)
			if leave {
				break
			}
		}
	}
}
