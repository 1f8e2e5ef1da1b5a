package checker

import (
	"context"
	"math/rand/v2"
	"reflect"
	"sync/atomic"
	"testing"
	"time"

	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
)

// naiveCoverage computes the coverage of a machine with maps.
func naiveCoverage(m *machine.Machine) (actions []result.Count, values []int, levels []uint64) {
	w, batch := m.NewWorker(), m.NewBatch(1)
	known := map[string]bool{}
	led := make([]map[string]bool, len(m.Actions))
	for i := range led {
		led[i] = map[string]bool{}
	}
	for _, a := range m.Actions {
		actions = append(actions, result.Count{Action: a.Name})
	}
	fields := make([]map[string]bool, len(m.FieldNames()))
	for i := range fields {
		fields[i] = map[string]bool{}
	}
	var level []string
	add := func(s string) {
		if !known[s] {
			known[s] = true
			level = append(level, s)
			for i, f := range describe.Fields(m, aligned(s)) {
				fields[i][f.Value] = true
			}
		}
	}
	for _, s := range m.Init {
		add(string(s))
	}
	for len(level) > 0 {
		levels = append(levels, uint64(len(level)))
		now := level
		level = nil
		for _, s := range now {
			if in, _ := w.Within(aligned(s)); !in {
				continue
			}
			batch.Truncate(0)
			w.Expand(aligned(s), batch)
			on := map[int]bool{}
			for i, l := range batch.Labels {
				if t := string(batch.State(i)); t != s {
					on[m.ActionOf(l)] = true
					led[m.ActionOf(l)][t] = true
				}
			}
			for i := range batch.Len() {
				add(string(batch.State(i)))
			}
			for a := range on {
				actions[a].Enabled++
			}
		}
	}
	for a := range led {
		actions[a].Distinct = uint64(len(led[a]))
	}
	for _, f := range fields {
		values = append(values, len(f))
	}
	return actions, values, levels
}

func TestCoverageAgreesWithNaiveCoverage(t *testing.T) {
	for seed := range testenv.Size[uint64](60, 300) {
		e := randomEntry(rand.New(rand.NewPCG(seed, 4)))
		if seed == 0 {
			e = entry(t, "bcsid-map")
		}
		m := machineOf(t, e, model.Selection{})
		if len(m.Init) == 0 {
			continue
		}
		actions, values, levels := naiveCoverage(m)
		for _, workers := range []int{1, 2, 8} {
			// Without properties, the search does not end early.
			r := mustCheck(context.Background(), m, Options{Workers: workers, Properties: []int{}})
			for _, a := range r.Actions {
				want := actions[m.Action(a.Action)]
				want.Steps = a.Steps
				if a != want {
					t.Fatalf("seed %d, %d workers: got %+v, want %+v", seed, workers, a, want)
				}
			}
			var got []int
			for _, f := range r.Fields {
				got = append(got, f.Values)
			}
			if !reflect.DeepEqual(got, values) || !reflect.DeepEqual(r.Levels, levels) {
				t.Fatalf("seed %d, %d workers: got %v %v, want %v %v", seed, workers, got, r.Levels, values, levels)
			}
		}
	}
}

// TestGrowthIsNamed searches a machine with an unbounded counter.
func TestGrowthIsNamed(t *testing.T) {
	type state struct {
		Small uint8
		Large uint32
	}
	m := machineOf(t, model.Define("runaway", "", func(*model.Config) *model.Spec[state] {
		return &model.Spec[state]{
			Init: []state{{}},
			Actions: []model.Action[state]{
				model.Act("Turn", func(*state) bool { return true }, func(s *state) { s.Small = (s.Small + 1) % 3 }),
				model.Act("Count", func(*state) bool { return true }, func(s *state) { s.Large++ }),
			},
		}
	}), model.Selection{})
	r := mustCheck(context.Background(), m, Options{MaxStates: 5000, MaxDepth: 1000})
	if want := "field Large and action Count"; r.Growth != want {
		t.Errorf("got %q, want %q", r.Growth, want)
	}
	if len(r.Fields) != 2 || r.Fields[0].Values != 3 {
		t.Errorf("got fields %v", r.Fields)
	}
	if r := mustCheck(context.Background(), m, Options{MaxStates: 70_000}); r.Fields != nil {
		t.Error("got a coverage pass for a large space without asking for it")
	}
	if r := mustCheck(context.Background(), m, Options{MaxStates: 70_000, Coverage: true}); r.Fields == nil || !r.Fields[1].More {
		t.Errorf("got fields %v", r.Fields)
	}
}

// TestGrowthOfLargeSearches ends searches early that are too large for a coverage pass.
// One counter is unbounded, and other fields soon have all of their many values.
// Finding the counter must take only a few additional steps.
func TestGrowthOfLargeSearches(t *testing.T) {
	skipIfShort(t)
	type state struct {
		Busy  model.Set[uint8, uint8]
		Phase [2]uint8
		Sum   uint8
		Log   uint32
	}
	var expanded atomic.Int64
	yes := func(*state, uint8) bool { return true }
	m := machineOf(t, model.Define("runaway", "", func(*model.Config) *model.Spec[state] {
		return &model.Spec[state]{
			Init: []state{{}},
			Actions: []model.Action[state]{
				model.Act("Look", func(*state) bool { expanded.Add(1); return false }, func(*state) {}),
				model.Act1("Toggle", model.Below[uint8]("who", 4), yes, func(s *state, i uint8) { s.Busy.Put(i, !s.Busy.Has(i)) }),
				model.Act1("Turn", model.Below[uint8]("phase", 2), yes, func(s *state, i uint8) {
					s.Phase[i] = (s.Phase[i] + 1) % 5
					s.Sum = (s.Sum + 7*i + 1) % 20
				}),
				model.Act("Append", func(*state) bool { return true }, func(s *state) { s.Log++ }),
			},
			Properties: []model.Property[state]{model.Always("Any", func(*state) bool { return true })},
		}
	}), model.Selection{})
	for _, o := range []Options{
		{MaxStates: 200_000}, {MaxDepth: 70},
	} {
		for o.Workers = 1; o.Workers <= 3; o.Workers++ {
			expanded.Store(0)
			r := mustCheck(context.Background(), m, o)
			if r.Distinct <= 1<<16 || r.Fields != nil {
				t.Fatalf("%+v: got %d states, fields %v", o, r.Distinct, r.Fields)
			}
			if want := "field Log and action Append"; r.Growth != want {
				t.Errorf("%+v: got growth %q, want %q", o, r.Growth, want)
			}
			if n := uint64(expanded.Load()); n > r.Distinct+r.Distinct/16 {
				t.Errorf("%+v: expanded %d states for %d, want at most a sixteenth more", o, n, r.Distinct)
			}
		}
	}
}

// TestCoverageEndsWithTheContext interrupts a small search with slow steps. The
// coverage pass must not repeat all of them.
func TestCoverageEndsWithTheContext(t *testing.T) {
	if testenv.Short() {
		t.Skip("long")
	}
	const patience = 500
	for _, asked := range []bool{false, true} {
		ctx, cancel := context.WithCancel(context.Background())
		var calls atomic.Int64
		m := machineOf(t, gridEntry(200, func(s *model.Spec[grid]) {
			s.Actions = append(s.Actions, model.Act("Slow", func(*grid) bool {
				time.Sleep(time.Millisecond)
				switch n := calls.Add(1); {
				case n == patience:
					cancel()
				case n > patience && asked: // more than there is time for
					time.Sleep(4 * time.Millisecond)
				}
				return false
			}, func(*grid) {}))
		}), model.Selection{})
		r := mustCheck(ctx, m, Options{Workers: 1, Coverage: asked})
		if r.Growth == "" || r.Fields != nil {
			t.Errorf("asked %v: got growth %q, fields %v, want growth only", asked, r.Growth, r.Fields)
		}
		// It may finish a block of states and evaluate some of them again.
		const blockStates = 128
		if n := calls.Load(); n > patience+2*blockStates+patience/4 {
			t.Errorf("asked %v: got %d calls, want few more than %d", asked, n, patience)
		}
	}
}
