package acceptance

import (
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing/fstest"

	"mc/model"
	"mc/model/story"
	"mc/spec/classic/diehard"
	"mc/spec/classic/twophase"
)

// Small is the state of most test specs.
type Small struct {
	N uint8 `wrap:"ok"`
}

// counting returns a spec that counts from 0 to 3 and starts again, with changes.
func counting(name, doc string, change func(*model.Config, *model.Spec[Small])) *model.Definition {
	return model.Define(name, doc, func(c *model.Config) *model.Spec[Small] {
		s := &model.Spec[Small]{
			Init: []Small{{}},
			Actions: []model.Action[Small]{
				model.Act("Inc", func(s *Small) bool { return s.N < 3 }, func(s *Small) { s.N++ }),
				model.Act("Reset", func(s *Small) bool { return s.N == 3 }, func(s *Small) { s.N = 0 }),
			},
		}
		change(c, s)
		return s
	})
}

func below(name string, n uint8) model.Property[Small] {
	return model.Always(name, func(s *Small) bool { return s.N < n })
}

// specs are the specs of most scripts.
var specs = []*model.Definition{
	counting("bug", "counts one too far", func(c *model.Config, s *model.Spec[Small]) {
		most := uint8(c.Int("most", 2, 1, 3, "the number to stop at"))
		fixed := c.Fix("stop", "counting stops in time")
		c.OptionalFix("never-start", "nothing is counted")
		s.Actions[0] = model.Act("Inc",
			func(s *Small) bool { return s.N < 3 && (!fixed || s.N < most) },
			func(s *Small) { s.N++ }).Doc("adds one").Fair(model.Weak)
		s.Terminal = func(s *Small) bool { return fixed && s.N == most }
		s.Properties = []model.Property[Small]{
			below("Bounded", most+1).Doc("the number stays in its bound"),
			below("NotAbove", most+1).Doc("it is not above the bound"),
			model.Reachable("Two", func(s *Small) bool { return s.N == 2 }).Doc("counting gets somewhere"),
		}
		s.Optional = []model.Property[Small]{below("StaysBelowTwo", 2).Doc("does it stay small?")}
	}).With(story.About{
		Bug: "TEST-1",
		Source: fstest.MapFS{"bug.go": {Data: []byte(`// Package bug counts.
//
// A counter that goes on for one step after it should have stopped, which
// is a short story.
//
// It has two paragraphs.
package bug

type Small struct {
	N uint8 // the number
}
`)}},
		Scenarios: []story.Scenario{
			{Name: "usual", Doc: "as it is shipped", Default: true},
			{Name: "small", Doc: "with a bound of one", Set: story.Settings{"most": 1}},
		},
	}),
	counting("deadlock", "stops at three", func(_ *model.Config, s *model.Spec[Small]) {
		s.Actions = s.Actions[:1]
		s.Properties = []model.Property[Small]{model.DeadlockFree[Small]("GoesOn")}
	}).With(story.About{Bug: "TEST-2"}),
	diehard.Definition,
	endless,
	counting("full", "a sequence that is too short", func(_ *model.Config, s *model.Spec[Small]) {
		s.Actions[1] = model.Act("Reset", func(s *Small) bool { return s.N == 3 }, func(*Small) {
			var q model.Seq[uint8, [1]uint8]
			q.Push(1)
			q.Push(2)
		})
	}),
	counting("lively", "counts without being made to", func(c *model.Config, s *model.Spec[Small]) {
		if c.Bool("fair", false, "steps are taken if they can be") {
			s.Actions[0] = s.Actions[0].Fair(model.Weak)
			s.Actions[1] = s.Actions[1].Fair(model.Weak)
		}
		if c.Bool("spin", false, "there is something else to do") {
			s.Actions = append(s.Actions,
				model.Act("Skip", func(s *Small) bool { return s.N == 1 }, func(s *Small) { s.N = 4 }),
				model.Act("Return", func(s *Small) bool {
					return s.N == 4
				}, func(s *Small) { s.N = 1 }).Fair(model.Weak))
			s.Actions[0] = model.Act("Inc", func(s *Small) bool {
				return s.N < 3
			}, func(s *Small) { s.N++ }).Fair(model.Weak)
		}
		is := func(n uint8) func(*Small) bool { return func(s *Small) bool { return s.N == n } }
		s.Properties = []model.Property[Small]{model.LeadsTo("ThreeComes", is(0), is(3)).Doc("from nothing to three")}
		s.Optional = []model.Property[Small]{
			model.LeadsTo("NineGoes", is(9), is(0)),
			model.LeadsTo("TwoIsTwo", is(2), is(2)),
			model.Eventually("FiveComes", is(5)),
		}
	}),
	counting("no-start", "has no initial state", func(_ *model.Config, s *model.Spec[Small]) {
		s.Init = nil
		s.Properties = []model.Property[Small]{below("Bounded", 4)}
	}),
	counting("panic", "an effect that panics", func(_ *model.Config, s *model.Spec[Small]) {
		s.Actions[1] = model.Act("Reset", func(s *Small) bool { return s.N == 3 }, func(*Small) { panic("spilled") })
		s.Properties = []model.Property[Small]{below("Bounded", 4)}
	}),
	seats,
	spins,
	counting("step", "goes back", func(_ *model.Config, s *model.Spec[Small]) {
		s.Properties = []model.Property[Small]{model.EveryStep("NeverBack", func(s, t *Small) bool {
			return s.N <= t.N
		})}
	}),
	twophase.Definition,
	counting("vacuous", "never gets there", func(_ *model.Config, s *model.Spec[Small]) {
		s.Properties = []model.Property[Small]{
			model.Reachable("Nine", func(s *Small) bool { return s.N == 9 }),
		}
	}),
	counting("writes", "a guard that writes", func(_ *model.Config, s *model.Spec[Small]) {
		s.Actions[0] = model.Act("Inc", func(s *Small) bool { s.N |= 8; return true }, func(s *Small) { s.N++ })
	}),
}

// Seats is the set of taken seats.
type Seats struct{ Taken model.Set[Seat, uint8] }

// Seat is one of three seats.
type Seat uint8

var seats = model.Define("seats", "three seats, one as good as the other", func(c *model.Config) *model.Spec[Seats] {
	crooked := c.Bool("crooked", false, "the first seat cannot be taken")
	all := model.Below[Seat]("seat", 3)
	return &model.Spec[Seats]{
		Init: []Seats{{}},
		Actions: []model.Action[Seats]{
			model.Act1("Sit", all, func(_ *Seats, x Seat) bool {
				return !crooked || x > 0
			}, func(s *Seats, x Seat) { s.Taken.Add(x) }),
			model.Act1("Stand", all, func(s *Seats, x Seat) bool {
				return s.Taken.Has(x)
			}, func(s *Seats, x Seat) { s.Taken.Remove(x) }),
		},
		Properties: []model.Property[Seats]{
			model.Always("Fits", func(s *Seats) bool { return s.Taken.Len() <= 3 }),
		},
		Optional: []model.Property[Seats]{
			model.Always("FirstSitsFirst", func(s *Seats) bool { return s.Taken.Len() != 1 || s.Taken.Has(0) }),
		},
		Symmetry: []model.Symmetry[Seats]{
			model.Interchangeable("seat", 3, func(s *Seats, r *model.Renaming[Seat]) { s.Taken = s.Taken.Renamed(r) }),
		},
	}
})

// Grid has more states than any test can search.
type Grid struct{ X, Y uint32 }

var started sync.Once

var endless = model.Define("endless", "a grid without an end", func(*model.Config) *model.Spec[Grid] {
	stuck := os.Getenv("STUCK") != "" // the first guard never returns
	return &model.Spec[Grid]{
		Init: []Grid{{}},
		Actions: []model.Action[Grid]{
			model.Act("Right", func(s *Grid) bool {
				if stuck || s.X > 9 { // after the first violation
					started.Do(func() { os.Stderr.WriteString(os.Getenv("SAY_STARTED")) })
				}
				if stuck {
					select {}
				}
				passTime()
				return true
			}, func(s *Grid) { s.X++ }),
			model.Act("Up", func(*Grid) bool { return true }, func(s *Grid) { s.Y++ }),
		},
		Properties: []model.Property[Grid]{
			model.Always("Inside", func(s *Grid) bool { return s.X < 1e9 }),
		},
		Optional: []model.Property[Grid]{
			model.Always("Short", func(s *Grid) bool { return s.X+s.Y < 2 }),
		},
	}
})

var spins = counting("spins", "counts forever in a guard", func(c *model.Config, s *model.Spec[Small]) {
	gently := c.Fix("gently", "the guard returns")
	s.Actions[1] = model.Act1("Reset", model.Values("to", "zero", "one"), func(s *Small, to string) bool {
		for s.N == 3 && to == "one" && !gently {
			runtime.Gosched()
			passTime()
		}
		return s.N == 3
	}, func(s *Small, _ string) { s.N = 0 })
	s.Properties = []model.Property[Small]{below("Low", 2), below("Bounded", 4)}
})

// chance makes a spec non-deterministic.
var chance atomic.Uint32

// badSpecs are specs with errors.
var badSpecs = []*model.Definition{
	counting("bad-chance", "counts by chance", func(_ *model.Config, s *model.Spec[Small]) {
		s.Actions[0] = model.Act("Inc", func(s *Small) bool {
			return s.N < 100
		}, func(s *Small) { s.N = 1 + uint8(chance.Add(1)%100) })
		s.Properties = []model.Property[Small]{below("Below", 200)}
	}),
	model.Define("bad-state", "has a pointer in its state",
		func(*model.Config) *model.Spec[struct{ P *int }] { return nil }),
	model.Define("bad-texts", "::error::\x1b[31mred ##[error]", func(*model.Config) *model.Spec[Texts] {
		return &model.Spec[Texts]{
			Init: []Texts{{}},
			Actions: []model.Action[Texts]{model.Act("Inc", func(s *Texts) bool {
				return s.N < 3
			}, func(s *Texts) { s.N++ })},
			Properties: []model.Property[Texts]{
				model.Always("Any", func(*Texts) bool { return true }).Doc("::add-mask::mc"),
				model.Always("BelowThree", func(s *Texts) bool { return s.N < 3 }),
			},
		}
	}),
}

// Texts is a state with a Text.
type Texts struct{ N Text }

// Text is a number with a String method that ends its goroutine for 3.
type Text uint8

func (t Text) String() string {
	if t == 3 {
		runtime.Goexit()
	}
	return "n"
}
