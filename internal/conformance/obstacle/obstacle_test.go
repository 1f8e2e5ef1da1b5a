package obstacle

import (
	"math/rand/v2"
	"slices"
	"testing"

	"mc/internal/machine"
	"mc/internal/test/machinetest"
	"mc/model"
)

type desk struct {
	A, B, C, D uint8
	Secret     uint8 `show:"-"`
}

func TestObstacles(t *testing.T) {
	const isFalse = "its guard is false"
	act := func(guard func(*desk) bool) model.Action[desk] {
		return model.Act("Try", guard, func(s *desk) { s.D = 1 })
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
		{"enabled", act(nil), "", nil},
		{"one field", act(func(s *desk) bool { return s.A == 2 }), isFalse, []string{"A"}},
		{"two fields", act(func(s *desk) bool { return s.A+s.B == 4 }), isFalse, []string{"A", "B"}},
		{"either of two", act(func(s *desk) bool { return s.A+s.B > 0 }), isFalse, []string{"A"}},
		{"the fewest fields", act(func(s *desk) bool { return s.A+s.B == 2 }), isFalse, []string{"A"}},
		{"true nowhere", act(func(*desk) bool { return false }), isFalse, nil},
		{"hidden", act(func(s *desk) bool { return s.Secret == 1 }), isFalse, nil},
		{"excluded", act(func(s *desk) bool { return s.A == 2 }).When(false), "it is excluded by the settings", nil},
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
