package chandylamport

import (
	"testing"

	"mc/model"
	"mc/modeltest"
)

// TestNeverThere finds a snapshot of a state that the system has never been in: process 0 has a
// token, and the other one is on its way to it. The search continues only from other states.
func TestNeverThere(t *testing.T) {
	there := System{Has: [maxProcs]uint8{1}}
	there.Moving[1][0] = 1
	def := model.Define("chandy-lamport", "", func(c *model.Config) *model.Spec[State] {
		s := build(c)
		s.Constraint = func(s *State) bool { return s.Has != there.Has || s.Net[1][0].Index(Token) < 0 }
		s.Properties = []model.Property[State]{
			model.Reachable("NeverThere", func(t *State) bool {
				ended := t.Markers[0].Len()+t.Markers[1].Len() == 4
				return ended && t.Snapshot == there && s.Constraint(t)
			}),
		}
		return s
	})
	modeltest.Holds(t, def, model.Selection{})
}
