package obstacle

import (
	"math/rand/v2"
	"slices"
	"testing"

	"mc/internal/machine"
	"mc/internal/test/machinetest"
	"mc/model"
	"mc/model/guard"
)

type desk struct {
	A, B, C, D uint8
	Secret     uint8 `show:"-"`
}

func TestObstacles(t *testing.T) {
	yes := func(*desk) bool { return true }
	act := func(ready guard.Conjuncts[func(*desk) bool]) model.Action[desk] {
		return guard.Act("Try", ready, func(s *desk) { s.D = 1 })
	}
	inc := func(name string, p func(*desk) *uint8) model.Action[desk] {
		return model.Act(name, func(s *desk) bool { return *p(s) < 2 }, func(s *desk) { *p(s)++ })
	}
	incs := []model.Action[desk]{
		inc("A", func(s *desk) *uint8 { return &s.A }), inc("B", func(s *desk) *uint8 { return &s.B }),
		inc("Secret", func(s *desk) *uint8 { return &s.Secret }),
	}
	for _, c := range []struct {
		name   string
		try    model.Action[desk]
		reason string // empty if it is enabled
		fields []string
	}{
		{"enabled", act(guard.All(guard.If("any", yes))), "", nil},
		{"one field", act(guard.All(guard.If("any", yes), guard.If("a", func(s *desk) bool { return s.A == 2 }))),
			`"a" is false`, []string{"A"}},
		{"two fields", act(guard.All(guard.If("sum", func(s *desk) bool { return s.A+s.B == 4 }))),
			`"sum" is false`, []string{"A", "B"}},
		{"either of two", act(guard.All(guard.If("sum", func(s *desk) bool { return s.A+s.B > 0 }))),
			`"sum" is false`, []string{"A"}},
		{"the fewest fields", act(guard.All(guard.If("sum", func(s *desk) bool { return s.A+s.B == 2 }))),
			`"sum" is false`, []string{"A"}},
		{"the first that is false",
			act(guard.All(guard.If("b", func(s *desk) bool { return s.B == 1 }), guard.If("a", func(s *desk) bool { return s.A == 1 }))),
			`"b" is false`, []string{"B"}},
		{"later ones do not count",
			act(guard.All(guard.If("b", func(s *desk) bool { return s.B == 1 }), guard.If("no", func(*desk) bool { return false }))),
			`"b" is false`, []string{"B"}},
		{"a plain guard", model.Act("Try", func(s *desk) bool { return s.A > 0 }, func(s *desk) { s.D = 1 }),
			"its guard is false", []string{"A"}},
		{"true nowhere", act(guard.All(guard.If("no", func(*desk) bool { return false }))),
			`"no" is false`, nil},
		{"hidden", act(guard.All(guard.If("secret", func(s *desk) bool { return s.Secret == 1 }))),
			`"secret" is false`, nil},
		{"excluded", act(guard.All(guard.If("a", func(s *desk) bool { return s.A == 2 }))).When(false),
			"it is excluded by the settings", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, err := model.Define("desk", "", func(*model.Config) *model.Spec[desk] {
				return &model.Spec[desk]{Init: []desk{{}}, Actions: append(slices.Clone(incs), c.try)}
			}).Machine(model.Selection{})
			if err != nil {
				t.Fatal(err)
			}
			got, fault := NewFinder(m, m.Init[0], nil).Of(m.Actions[len(m.Actions)-1].First)
			if fault != nil {
				t.Fatal(fault)
			}
			if (got == nil) != (c.reason == "") {
				t.Fatalf("got %v, want %q", got, c.reason)
			}
			if got == nil {
				return
			}
			var fields []string
			for _, f := range got.Fields {
				fields = append(fields, m.FieldNames()[f])
			}
			if got.Reason != c.reason || !slices.Equal(fields, c.fields) {
				t.Errorf("got %q because of %v, want %q because of %v", got.Reason, fields, c.reason, c.fields)
			}
		})
	}
}

// TestObstaclesOnRandomMachines checks that the guard is true if the fields of the
// obstacle have the values in Enough, and false if one of them does not.
func TestObstaclesOnRandomMachines(t *testing.T) {
	told := 0
	for seed := uint64(0); told < 300; seed++ {
		r := rand.New(rand.NewPCG(seed, 4))
		m, actions, _ := machinetest.NewDice(t, r)
		o := NewFinder(m, m.Init[0], nil)
		for l, a := range actions {
			got, _ := o.Of(machine.Label(l))
			is := machinetest.DiceOf(m.Init[0])
			if enabled := a.Guard.Of(&is) != 0; enabled != (got == nil) {
				t.Fatalf("seed %d: got %v, enabled %v", seed, got, enabled)
			}
			if got == nil || got.Enough == nil {
				continue
			}
			told++
			with := func(leave int) bool {
				d := is
				for _, f := range got.Fields {
					if f != leave {
						d.F[f] = machinetest.DiceOf(got.Enough).F[f]
					}
				}
				return a.Guard.Of(&d) != 0
			}
			if !with(-1) {
				t.Errorf("seed %d: %v would not do", seed, got.Fields)
			}
			for _, f := range got.Fields {
				if with(f) {
					t.Errorf("seed %d: %v would do without %d", seed, got.Fields, f)
				}
			}
		}
	}
}
