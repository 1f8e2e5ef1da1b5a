package vet

import (
	"testing"

	"mc/checker"
	"mc/model"
)

// TestConstraint checks that no step is taken outside the constraint, where an effect may fail.
func TestConstraint(t *testing.T) {
	type log struct{ Log model.Seq[uint8, [3]uint8] }
	def := model.Define("log", "a log that grows", func(*model.Config) *model.Spec[log] {
		return &model.Spec[log]{
			Init: []log{{}},
			Actions: []model.Action[log]{model.Act("Append", func(*log) bool {
				return true
			}, func(s *log) { s.Log.Push(7) })},
			Properties: []model.Property[log]{model.Reachable("Two", func(s *log) bool { return s.Log.Len() == 2 })},
			Constraint: func(s *log) bool { return s.Log.Len() <= 2 },
		}
	})
	if seen := Spec(t.Context(), def, checker.Options{}); len(seen.Diagnostics) > 0 {
		t.Errorf("got %+v", seen)
	}
}
