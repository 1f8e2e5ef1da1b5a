// Package diehard is the puzzle from the film Die Hard 3: measure 4 gallons with a jug of
// 3 gallons, a jug of 5 gallons and a tap. It is the smallest spec. The witness Solved
// shows the solution.
package diehard

import (
	"mc/model"
)

// State is the water in the two jugs, in gallons.
type State struct{ Small, Big uint8 }

const small, big = 3, 5 // capacity in gallons

// Definition is the spec.
var Definition = model.Define("die-hard", "measure 4 gallons with jugs of 3 and 5 gallons", build)

// build returns the puzzle. Both jugs are empty at the start.
func build(c *model.Config) *model.Spec[State] {
	want := uint8(c.Int("want", 4, 1, big, "gallons to measure"))
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Do("FillSmall", func(s *State) { s.Small = small }),
			model.Do("FillBig", func(s *State) { s.Big = big }),
			model.Do("EmptySmall", func(s *State) { s.Small = 0 }),
			model.Do("EmptyBig", func(s *State) { s.Big = 0 }),
			model.Do("SmallToBig", func(s *State) { pour(&s.Small, &s.Big, big) }),
			model.Do("BigToSmall", func(s *State) { pour(&s.Big, &s.Small, small) }),
		},
		Properties: []model.Property[State]{
			model.Always("NoSpill", func(s *State) bool {
				return s.Small <= small && s.Big <= big
			}).Doc("no jug holds more than its capacity"),
			model.Reachable("Solved", func(s *State) bool { return s.Big == want }).
				Doc("the big jug holds the wanted amount"),
		},
	}
}

// pour pours water from one jug into another, which holds size gallons, until the first is empty or
// the second full.
func pour(from, to *uint8, size uint8) {
	n := min(*from, size-*to)
	*from -= n
	*to += n
}
