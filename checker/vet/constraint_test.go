package vet

import (
	"strings"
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

// What lies beyond the constraint may well happen, so a diagnostic must not just say "never".
func TestDiagnosticsNameConstraint(t *testing.T) {
	type count struct{ N uint8 }
	isFive := func(s *count) bool { return s.N == 5 }
	def := model.Define("count", "", func(*model.Config) *model.Spec[count] {
		return &model.Spec[count]{
			Init: []count{{}},
			Actions: []model.Action[count]{
				model.Do("Up", func(s *count) { s.N++ }),
				model.Act("Reset", isFive, func(s *count) { s.N = 0 }),
			},
			Properties: []model.Property[count]{
				model.Reachable("Five", isFive),
				model.Implies("Stays", isFive, isFive),
			},
			Constraint: func(s *count) bool { return s.N <= 2 },
		}
	})
	found := Spec(t.Context(), def, checker.Options{}).Diagnostics
	if len(found) != 3 {
		t.Fatalf("got %+v, want 3 diagnostics", found)
	}
	for _, d := range found {
		if !strings.HasSuffix(d.Text, "within the constraint") {
			t.Errorf("got %q, want the constraint", d.Text)
		}
	}
}
