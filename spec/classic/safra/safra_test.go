package safra

import (
	"slices"
	"testing"

	"mc/model"
	"mc/modeltest"
)

// TestAbstractSpec compares the state count of the abstract spec with that of
// AsyncTerminationDetection.tla, for 4 nodes and up to 3 messages to each.
func TestAbstractSpec(t *testing.T) {
	def := model.Define("detection", "", func(*model.Config) *model.Spec[Work] {
		s := detection(model.Below[Node]("node", 4), model.Below[Node]("to", 4))
		s.Constraint = func(w *Work) bool { return slices.Max(w.Pending[:]) <= 3 }
		s.Terminal = func(*Work) bool { return true }
		return s
	})
	r := modeltest.Search(t, def, model.Selection{})
	if got := r.Distinct; got != 4097 || !r.Exhausted {
		t.Errorf("got %d states, want 4097", got)
	}
}
