package explain

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"mc/checker/internal/bfs"
	"mc/checker/internal/engine"
	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/test/machinetest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/result"
	"mc/spec"
)

// stroll returns a random walk to a state that shows the property. Each step changes
// the state. It returns nil if the walk does not reach such a state.
func stroll(m *machine.Machine, r *rand.Rand, most int) *machine.Behaviour {
	b := &machine.Behaviour{States: [][]byte{m.Init[0]}, Loop: -1}
	w, batch := m.NewWorker(), m.NewBatch(8)
	for range most {
		if m.Verify(b, machine.Goal{}) == nil {
			return b
		}
		here := b.States[b.Steps()]
		batch.Truncate(0)
		w.Expand(here, batch)
		var moves []int
		for i := range batch.Len() {
			if !slices.Equal(batch.State(i), here) {
				moves = append(moves, i)
			}
		}
		if len(moves) == 0 {
			return nil
		}
		i := moves[r.IntN(len(moves))]
		b.States, b.Labels = append(b.States, slices.Clone(batch.State(i))), append(b.Labels, batch.Labels[i])
	}
	return nil
}

// TestCausesOnRandomMachines compares causes with their definition, which is evaluated
// directly on the machine's tables, and with all subsets of the steps.
func TestCausesOnRandomMachines(t *testing.T) {
	behaviours, causes, idle := 0, 0, 0
	for seed := uint64(0); behaviours < 700; seed++ {
		r := rand.New(rand.NewPCG(seed, 1))
		m, actions, bad := machinetest.NewDice(t, r)
		b := stroll(m, r, 10)
		if b == nil || b.Steps() < 2 {
			continue
		}
		behaviours++
		c := Causes(t.Context(), m, machine.Goal{}, b)
		if c == nil {
			t.Fatalf("seed %d: no causes", seed)
		}
		for i, l := range b.Labels {
			a := actions[l]
			was := machinetest.DiceOf(b.States[i])
			became, _ := a.Take(was)
			same := func(d machinetest.Dice) bool {
				next, ok := a.Take(d)
				if !ok {
					return false
				}
				for f := range next.F {
					changed := was.F[f] != became.F[f]
					if next.F[f] != became.F[f] && (changed || next.F[f] != d.F[f]) {
						return false
					}
				}
				return true
			}
			reads := append(slices.Clone(a.Guard.Reads[:]), append(a.Effect.Reads[:], a.Writes)...)
			checkCauses(t, fmt.Sprintf("seed %d, step %d", seed, i+1), b, i, c.Steps[i], reads, same)
			causes += len(c.Steps[i])
		}
		last := b.Steps()
		checkCauses(t, fmt.Sprintf("seed %d, end", seed), b, last, c.End, bad.Reads[:], func(d machinetest.Dice) bool { return bad.Of(&d) == 2 })
		idle += checkIdle(t, seed, b, c, actions, bad)
	}
	if causes < 1000 || idle < 100 {
		t.Errorf("got %d causes and %d idle steps in %d behaviours: too few for this test", causes, idle, behaviours)
	}
}

// checkCauses checks that the causes are sufficient and necessary. With only the fields
// of the causes, and initial values for the others, the result is the same. Without one
// of the fields, it is different at the point where that was tried.
func checkCauses(t *testing.T, where string, b *machine.Behaviour, at int, causes []Cause, reads []int, same func(machinetest.Dice) bool) {
	t.Helper()
	writer := map[int]int{}
	for _, c := range causes {
		if c.Step < 1 || c.Step > at {
			t.Fatalf("%s: caused by step %d", where, c.Step)
		}
		for _, f := range c.Fields {
			if machinetest.DiceOf(b.States[c.Step-1]).F[f] == machinetest.DiceOf(b.States[c.Step]).F[f] {
				t.Errorf("%s: caused by field %d of step %d, which does not write it", where, f, c.Step)
			}
			if !slices.Contains(reads, f) {
				t.Errorf("%s: caused by field %d, which it does not read", where, f)
			}
			writer[f] = c.Step
		}
	}
	back := machinetest.DiceOf(b.States[0])
	for f, w := range writer {
		back.F[f] = machinetest.DiceOf(b.States[w]).F[f]
	}
	if !same(back) {
		t.Errorf("%s: the causes %v are not enough", where, causes)
	}
	// The fields that were written last are tried first.
	lastWritten := func(f int) int {
		for i := at; i > 0; i-- {
			if machinetest.DiceOf(b.States[i]).F[f] != machinetest.DiceOf(b.States[i-1]).F[f] {
				return i
			}
		}
		return 0
	}
	for f, w := range writer {
		tried := machinetest.DiceOf(b.States[at])
		for g := range tried.F {
			if lastWritten(g) > lastWritten(f) || lastWritten(g) == lastWritten(f) && g < f {
				tried.F[g] = back.F[g]
			}
		}
		tried.F[f] = machinetest.DiceOf(b.States[w-1]).F[f]
		if same(tried) {
			t.Errorf("%s: field %d of step %d makes no difference", where, f, w)
		}
	}
}

// checkIdle checks that the behaviour shows the same without the idle steps. A step
// that is needed in every subset must not be idle.
func checkIdle(t *testing.T, seed uint64, b *machine.Behaviour, c *Causality, actions []*machinetest.DiceAction, bad *machinetest.Table) (idle int) {
	t.Helper()
	enough := func(steps uint) bool {
		d := machinetest.DiceOf(b.States[0])
		for i, l := range b.Labels {
			if steps>>i&1 == 1 {
				var ok bool
				d, ok = actions[l].Take(d)
				if !ok {
					return false
				}
			}
		}
		return bad.Of(&d) == 2
	}
	var kept uint
	for i, is := range c.Idle {
		if is {
			idle++
		} else {
			kept |= 1 << i
		}
	}
	if !enough(kept) {
		t.Errorf("seed %d: the steps that are not idle are not enough: %v", seed, c.Idle)
	}
	needed := uint(1)<<b.Steps() - 1
	for steps := range uint(1) << b.Steps() {
		if enough(steps) {
			needed &= steps
		}
	}
	if needed&^kept != 0 {
		t.Errorf("seed %d: got idle %v, and yet %b are always needed", seed, c.Idle, needed)
	}
	return idle
}

// TestShortestHasNoIdleSteps checks that a shortest behaviour has no idle steps. An
// idle step would mean that a dependency was missed.
func TestShortestHasNoIdleSteps(t *testing.T) {
	for seed := range uint64(300) {
		m, _, _ := machinetest.NewDice(t, rand.New(rand.NewPCG(seed, 2)))
		b := search(t, m, engine.Options{Workers: 1}).Results[0].Behaviour
		if b == nil || b.Steps() == 0 {
			continue
		}
		if c := Causes(t.Context(), m, machine.Goal{}, b); c == nil || slices.Contains(c.Idle, true) {
			t.Errorf("seed %d: got %v", seed, c)
		}
	}
}

// desk is a state for handwritten behaviours.
type desk struct {
	A, B, C, D uint8
	Secret     uint8 `show:"-"`
}

// causesOf returns the causes in a behaviour as text: "2: 1[A]" for each step with
// causes, "end: …", and the idle steps.
func causesOf(t *testing.T, spec *model.Spec[desk], take string, loop int) string {
	t.Helper()
	m, err := model.Define("desk", "", func(*model.Config) *model.Spec[desk] { return spec }).Machine(model.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	var steps []machine.Instance
	for _, name := range strings.Fields(take) {
		steps = append(steps, machine.Instance{Action: name})
	}
	b, misfit := m.Follow(m.Init[0], steps)
	if misfit != nil {
		t.Fatal(misfit)
	}
	b.Loop = loop
	c := Causes(t.Context(), m, machine.Goal{SpecFault: m.Properties[0].Default}, b)
	if c == nil {
		return "nil"
	}
	names := append(m.FieldNames(), "hidden")
	show := func(causes []Cause) string {
		var all []string
		for _, x := range causes {
			var fields []string
			for _, f := range x.Fields {
				if f == machine.Hidden {
					f = len(names) - 1
				}
				fields = append(fields, names[f])
			}
			all = append(all, fmt.Sprintf("%d%v", x.Step, fields))
		}
		return strings.Join(all, " ")
	}
	var lines []string
	for i, causes := range c.Steps {
		if len(causes) > 0 {
			lines = append(lines, fmt.Sprintf("%d: %s", i+1, show(causes)))
		}
	}
	lines = append(lines, "end: "+show(c.End))
	for i, is := range c.Idle {
		if is {
			lines = append(lines, fmt.Sprintf("idle %d", i+1))
		}
	}
	return strings.Join(lines, "; ")
}

func TestCauses(t *testing.T) {
	act := func(name string, guard func(*desk) bool, effect func(*desk)) model.Action[desk] {
		return model.Act(name, guard, effect)
	}
	yes := func(*desk) bool { return true }
	setA, setB, setC := act("SetA", yes, func(s *desk) { s.A = 1 }), act("SetB",
		yes, func(s *desk) { s.B = 1 }), act("SetC", yes, func(s *desk) { s.C = 1 })
	incA, clearA := act("IncA", yes, func(s *desk) { s.A++ }), act("ClearA", func(s *desk) bool { return s.A > 0 }, func(s *desk) { s.A = 0 })
	hide := act("Hide", yes, func(s *desk) { s.Secret = 1 })
	spec := func(p model.Property[desk], actions ...model.Action[desk]) *model.Spec[desk] {
		return &model.Spec[desk]{Init: []desk{{}}, Actions: actions, Properties: []model.Property[desk]{p}}
	}
	never := func(p func(*desk) bool) model.Property[desk] {
		return model.Always("Never", func(s *desk) bool { return !p(s) })
	}
	for _, c := range []struct {
		name, take string
		loop       int
		spec       *model.Spec[desk]
		want       string
	}{
		{"a step that nothing needs", "SetB SetA", -1, spec(never(func(s *desk) bool { return s.A == 1 }), setA, setB), "end: 2[A]; idle 1"},
		{"a guard", "SetA SetB", -1, spec(never(func(s *desk) bool { return s.B == 1 }), setA,
			act("SetB", func(s *desk) bool { return s.A == 1 }, func(s *desk) { s.B = 1 })), "2: 1[A]; end: 2[B]"},
		{"a counter", "IncA SetC IncA", -1, spec(never(func(s *desk) bool { return s.A == 2 }), incA, setC), "3: 1[A]; end: 3[A]; idle 2"},
		{"what is set back is needed", "IncA SetB ClearA", -1, spec(never(func(s *desk) bool { return s.B == 1 && s.A == 0 }), incA, setB, clearA),
			"3: 1[A]; end: 2[B] 3[A]"},
		{"either of two will do", "SetA SetB", -1, spec(never(func(s *desk) bool { return s.A+s.B > 0 }), setA, setB), "end: 1[A]; idle 2"},
		{"both together", "SetA SetB", -1, spec(never(func(s *desk) bool { return s.A == 1 && s.A == s.B }), setA, setB), "end: 1[A] 2[B]"},
		{"writing what is there reads nothing", "SetA SetB SetC", -1, spec(never(func(s *desk) bool { return s.C == 1 }), setA, setB,
			act("SetC", yes, func(s *desk) { s.A, s.C = 1, 1 })), "end: 3[C]; idle 1; idle 2"},
		{"hidden", "Hide SetA", -1, spec(never(func(s *desk) bool { return s.A == 1 }), hide,
			act("SetA", func(s *desk) bool { return s.Secret == 1 }, func(s *desk) { s.A = 1 })), "2: 1[hidden]; end: 2[A]"},
		{"a step invariant", "SetA SetB SetC", -1,
			spec(model.EveryStep("P", func(s, t *desk) bool { return s.A == 0 || s.C == t.C }), setA, setB, setC),
			"end: 1[A]; idle 2"},
		{"a deadlock", "SetA SetB", -1, spec(model.DeadlockFree[desk]("P"),
			act("SetA", func(s *desk) bool { return s.A == 0 && s.B == 0 }, func(s *desk) { s.A = 1 }),
			act("SetB", func(s *desk) bool { return s.B == 0 }, func(s *desk) { s.B = 1 }), act("Wait", yes, func(*desk) {})), "end: 2[B]; idle 1"},
		{"a fault", "SetB SetA", -1, &model.Spec[desk]{Init: []desk{{}}, Actions: []model.Action[desk]{setA, setB,
			act("Break", func(s *desk) bool { return s.A == 1 }, func(*desk) { panic("broken") })}}, "end: 2[A]; idle 1"},
		{"a lasso that stays", "SetC SetA SetB", 3,
			spec(model.LeadsTo("P", func(s *desk) bool { return s.A == 1 }, func(s *desk) bool { return s.D == 1 }), setA, setB, setC,
				act("Wait", func(s *desk) bool { return s.C == 0 }, func(*desk) {}).Fair(model.Weak),
				act("SetD", func(s *desk) bool { return s.B == 0 }, func(s *desk) { s.D = 1 }).Fair(model.Weak)), "end: 2[A] 3[B]; idle 1"},
		{"a loop", "SetC SetA SetB UnsetB", 2, spec(model.Eventually("P", func(s *desk) bool { return s.D == 1 }), setA, setC,
			act("SetB", func(s *desk) bool { return s.A == 1 && s.B == 0 }, func(s *desk) { s.B = 1 }),
			act("UnsetB", func(s *desk) bool { return s.B == 1 }, func(s *desk) { s.B = 0 })),
			"3: 2[A]; 4: 3[B]; end: ; idle 1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := causesOf(t, c.spec, c.take, c.loop); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

// TestCausesOfNothing checks that there are no causes if the behaviour shows nothing,
// or if a guard hangs in an unreachable state.
func TestCausesOfNothing(t *testing.T) {
	never := make(chan bool)
	spec := &model.Spec[desk]{Init: []desk{{}},
		Actions: []model.Action[desk]{
			model.Act("Both", func(*desk) bool { return true }, func(s *desk) { s.A, s.B = 1, 1 }),
			model.Act("SetC", func(s *desk) bool {
				if s.A != s.B {
					<-never
				}
				return true
			}, func(s *desk) { s.C = 1 }),
		},
		Properties: []model.Property[desk]{model.Always("P", func(s *desk) bool { return s.C == 0 })},
	}
	if got := causesOf(t, spec, "Both", -1); got != "nil" {
		t.Errorf("got %s of a behaviour that shows nothing, want none", got)
	}
	if testenv.Short() {
		t.Skip("waits for a guard that hangs")
	}
	if got := causesOf(t, spec, "Both SetC", -1); got != "nil" {
		t.Errorf("got %s though a guard hangs, want none", got)
	}
}

// TestCausesOfTheBugs checks that every discovery in the specs has causes, that every step
// of a shortest behaviour is needed, and that a machine can follow the printed trace.
func TestCausesOfTheBugs(t *testing.T) {
	if testenv.Short() {
		t.Skip("long")
	}
	for _, name := range []string{"append-window", "bcsid-map", "install-snapshot", "node-health"} {
		e := machinetest.Find(t, spec.All, name)
		for _, sc := range e.Scenarios {
			if !sc.Default {
				continue
			}
			m := machinetest.New(t, e, model.Selection{Scenario: sc.Name})
			for _, res := range search(t, m, engine.Options{}).Results {
				b := res.Behaviour
				if b == nil {
					continue
				}
				where := fmt.Sprintf("%s %s: %s", name, sc.Name, res.Property)
				c := Causes(t.Context(), m, machine.Goal{Property: m.Property(res.Property)}, b)
				if c == nil || len(c.End) == 0 {
					t.Errorf("%s: got no causes", where)
				} else if b.Loop < 0 && slices.Contains(c.Idle, true) {
					t.Errorf("%s: a step of a shortest behaviour is not needed: %v", where, c.Idle)
				}
				again, misfit := m.Follow(b.States[0], describe.Trace(m, b).Instances())
				if misfit != nil || !slices.Equal(again.Labels, b.Labels) {
					t.Errorf("%s: followed to %v: %v", where, again.Labels, misfit)
				}
			}
		}
	}
}

// search returns the result of an exhaustive search.
func search(t *testing.T, m *machine.Machine, o engine.Options) *result.Run {
	r := bfs.Search(t.Context(), m, o)
	return r
}
