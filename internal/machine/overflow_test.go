package machine_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"mc/internal/machine"
	"mc/internal/test/testenv"
	"mc/model"
)

// numbers has an integer of each size. Some are in the same word.
type numbers struct {
	A uint8
	B int8
	C uint16
	D int16
	E uint32
	F [3]int32
	G uint64
	H int64
	I struct{ J, K uint8 }
	L uint8 `wrap:"ok"`
	M model.Set[uint8, uint8]
	N model.Seq[uint8, [2]uint8]
	O model.Optional[uint8]
	P bool
}

func setOf(bits uint8) (s model.Set[uint8, uint8]) {
	for i := range uint8(8) {
		s.Put(i, bits>>i&1 == 1)
	}
	return s
}

// TestWrap compares the detection of wrapped integers with a check of each field. The
// steps lead between the limits of the types and their neighbours. They add to the integers, or
// assign the same values, which is no error.
func TestWrap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	ends := []uint64{0, 1, 0x7e, 0x7f, 0x80, 0x81, 0xfe, 0xff, 0x7fff, 0x8000,
		0xffff, 0x7fffffff, 0x80000000, 0xffffffff, 1<<63 - 1, 1 << 63, ^uint64(0)}
	end := func() uint64 { return ends[r.IntN(len(ends))] }
	random := func() (s numbers) {
		s.A, s.B, s.C, s.D, s.E, s.G, s.H = uint8(end()), int8(end()), uint16(end()), int16(end()), uint32(end()), end(), int64(end())
		for i := range s.F {
			s.F[i] = int32(end())
		}
		s.I.J, s.I.K, s.L, s.M, s.P = uint8(end()), uint8(end()), uint8(end()), setOf(uint8(end())), r.IntN(2) == 0
		return s
	}
	var from, to numbers
	e := model.Define("numbers", "", func(*model.Config) *model.Spec[numbers] {
		return &model.Spec[numbers]{Init: []numbers{{}}, Actions: []model.Action[numbers]{
			model.Act1("Go", model.Values("how", "add", "assign"), func(*numbers, string) bool { return true }, func(s *numbers, how string) {
				was := *s
				*s = to
				if how == "assign" {
					return
				}
				s.A, s.B, s.C, s.D = was.A+(to.A-from.A), was.B+(to.B-from.B), was.C+(to.C-from.C), was.D+(to.D-from.D)
				s.E, s.G, s.H = was.E+(to.E-from.E), was.G+(to.G-from.G), was.H+(to.H-from.H)
				s.I.J, s.I.K = was.I.J+(to.I.J-from.I.J), was.I.K+(to.I.K-from.I.K)
				for i := range s.F {
					s.F[i] = was.F[i] + (to.F[i] - from.F[i])
				}
			}),
		}}
	})
	m, err := e.Machine(model.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	w, batch := m.NewWorker(), m.NewBatch(1)
	steps, wrapped := testenv.Size(4000, 20_000), 0
	for range steps {
		from, to = random(), random()
		if r.IntN(2) == 0 { // otherwise nearly every step wraps an integer
			to = from
			to.L, to.M, to.D = ^to.L, setOf(255).Minus(to.M), int16(end())
			to.N.Push(255)
			to.O = model.Some[uint8](255)
		}
		want := between(from.A, to.A, 0, 255) || between(from.B, to.B, -128, 127) || between(from.C, to.C, 0, 65535) ||
			between(from.D, to.D, -32768, 32767) || between(from.E, to.E, 0, 1<<32-1) || between(from.G, to.G, 0, 1<<64-1) ||
			between(from.H, to.H, -1<<63, 1<<63-1) || between(from.I.J, to.I.J, 0, 255) || between(from.I.K, to.I.K, 0, 255)
		for i := range from.F {
			want = want || between(from.F[i], to.F[i], -1<<31, 1<<31-1)
		}
		state := m.Encode(&from)
		batch.Truncate(0)
		fault := w.Expand(state, batch)
		if got := fault != nil; got != want || want && fault.Kind != machine.Overflow {
			t.Fatalf("from %+v to %+v: got %v, want %v", from, to, fault, want)
		}
		if _, _, again := w.Step(state, 0); fmt.Sprint(again) != fmt.Sprint(fault) {
			t.Fatalf("got %v from Step, want %v as from Expand", again, fault)
		}
		if _, _, fault := w.Step(state, 1); fault != nil {
			t.Fatalf("from %+v to %+v: got %v for an assignment", from, to, fault)
		}
		if want {
			wrapped++
		}
	}
	if wrapped < steps/4 || wrapped > steps*3/4 {
		t.Errorf("got %d steps that wrap of %d, want some of both", wrapped, steps)
	}
}

// between reports whether the shorter way from one value to another leads over the ends of their type.
func between[T int8 | int16 | int32 | int64 | uint8 | uint16 | uint32 | uint64](from, to, least, most T) bool {
	low, high := min(from, to), max(from, to)
	return uint64(high)-uint64(low) > (uint64(most)-uint64(least))/2+1
}

func TestWrapNamesTheField(t *testing.T) {
	type State struct {
		Log [2]struct{ Term int8 }
	}
	e := model.Define("terms", "", func(*model.Config) *model.Spec[State] {
		s := State{}
		s.Log[1].Term = 127
		return &model.Spec[State]{Init: []State{s}, Actions: []model.Action[State]{
			model.Act1("Elect", model.Below[uint8]("by", 2), func(*State, uint8) bool { return true }, func(s *State, _ uint8) { s.Log[1].Term++ }),
		}}
	})
	m, err := e.Machine(model.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	fault := m.NewWorker().Expand(m.Init[0], m.NewBatch(1))
	want := `Elect(by=0): integer wraps around: Log.Term goes from 127 to -128: use a wider type than int8, a bound, or the tag wrap:"ok"`
	if fault == nil || fault.Error() != want {
		t.Errorf("got  %v\nwant %s", fault, want)
	}
}
