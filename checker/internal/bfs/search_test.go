package bfs

import (
	"errors"
	"testing"

	"mc/checker/internal/engine"
	"mc/model"
)

// TestNoEdgesAfterStop stops a search while it expands its first state. After a stop, a successor
// may lack its reference, so the graph must get no edge of that batch.
func TestNoEdgesAfterStop(t *testing.T) {
	for stops, want := range map[bool]uint64{false: 2, true: 0} {
		var s *search
		m := toggle(t, model.Eventually("E", never), model.EveryStep("Stops", func(_, _ *bit) bool {
			if stops && s != nil {
				s.stop(errors.New("limit"))
			}
			return true
		}))
		s = newSearch(m, engine.Options{Workers: 1})
		s.explore(t.Context())
		if got := s.graph.Edges(); got != want {
			t.Errorf("stops %v: got %d edges, want %d", stops, got, want)
		}
		s.close()
	}
}
