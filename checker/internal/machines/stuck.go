package machines

import (
	"runtime"
	"sync/atomic"
	"testing"

	"mc/model"
	"mc/model/machine"
)

// Spinning is the state of machines with functions that do not return.
type Spinning struct{ N, M uint16 }

// Spin selects the functions of a machine from Spins that hang.
type Spin struct{ Guard, Effect, Property, Step, Initial, Wait bool }

// Spins returns a machine that hangs in states with N=5 and M=7 until the test ends.
func Spins(t testing.TB, at Spin) *machine.Machine {
	t.Helper()
	end := make(chan struct{})
	t.Cleanup(func() { close(end) })
	forEver := func(yes bool, s *Spinning) {
		for yes && s.N == 5 && s.M == 7 {
			select {
			case <-end:
				return
			default:
			}
		}
	}
	var waited atomic.Bool
	e := model.Define("spins", "", func(*model.Config) *model.Spec[Spinning] {
		return &model.Spec[Spinning]{
			Init: []Spinning{{}},
			Actions: []model.Action[Spinning]{
				model.Act1("Right", model.Below[uint8]("by", 2),
					func(s *Spinning, by uint8) bool {
						if by == 1 {
							forEver(at.Guard, s)
						}
						if at.Wait && s.N == 5 && s.M == 7 && !waited.Swap(true) {
							<-end // only the first time
						}
						return s.N < 40
					},
					func(s *Spinning, by uint8) { s.N += uint16(by) }),
				model.Act("Up", func(s *Spinning) bool { return s.M < 40 }, func(s *Spinning) { forEver(at.Effect, s); s.M++ }),
			},
			Properties: []model.Property[Spinning]{
				model.Always("Left", func(s *Spinning) bool { return s.N < 3 }),
				model.Reachable("Above", func(s *Spinning) bool { return s.M == 2 }),
				model.Always("Inside", func(s *Spinning) bool { forEver(at.Property, s); return s.N <= 40 }),
				model.EveryStep("Grows", func(s, t *Spinning) bool { forEver(at.Step, s); return s.N+s.M < t.N+t.M }),
				model.Always("Begins", func(s *Spinning) bool {
					for at.Initial && s.N+s.M == 0 {
						<-end
						return true
					}
					return true
				}),
			},
		}
	})
	m, err := e.Machine(machine.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// Exits returns a machine that calls runtime.Goexit in states with N=5 and M=7, in the
// given kind of function.
func Exits(t testing.TB, where string) *machine.Machine {
	leave := func(here string, s *Spinning) bool {
		if here == where && s.N == 5 && s.M == 7 {
			runtime.Goexit()
		}
		return true
	}
	m, err := model.Define("exits", "", func(*model.Config) *model.Spec[Spinning] {
		spec := &model.Spec[Spinning]{
			Init: []Spinning{{}},
			Actions: []model.Action[Spinning]{
				model.Act("Right", func(s *Spinning) bool { return leave("guard", s) && s.N < 40 }, func(s *Spinning) { leave("effect", s); s.N++ }),
				model.Act("Up", func(s *Spinning) bool { return s.M < 40 }, func(s *Spinning) { s.M++ }),
			},
			Properties: []model.Property[Spinning]{
				model.Always("Left", func(s *Spinning) bool { return s.N < 3 }),
				model.Always("Inside", func(s *Spinning) bool { return leave("property", s) && s.N <= 40 }),
				model.EveryStep("Grows", func(s, t *Spinning) bool { return leave("step", s) && s.N+s.M < t.N+t.M }),
			},
		}
		if where == "bound" {
			spec.Within = func(s *Spinning) bool { return leave("bound", s) }
		}
		return spec
	}).Machine(machine.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	return m
}
