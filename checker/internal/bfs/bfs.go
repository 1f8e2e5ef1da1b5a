// Package bfs is the breadth-first search in memory.
package bfs

import (
	"context"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/result"
)

// Search checks the properties that the options allow, and leaves the others to [CheckLeftOut]. It reports whether
// it has ended because the states exceed o.MaxMemory.
func Search(ctx context.Context, m *machine.Machine, o engine.Options) (r *result.Run, full bool) {
	if o.Symmetry && o.Checkpoint == "" {
		return checkSymmetric(ctx, m, o).AttributeSteps(), false
	}
	all := m.Requested(o.Properties)
	if o.Checkpoint != "" {
		o.Properties = m.Safety(all)
	}
	s := newSearch(m, o)
	r = s.runSupervised(ctx)
	r.LeaveOut(all, NoSteps(m))
	return r.AttributeSteps(), s.full.Load() && r.Fault == nil
}

// NoSteps returns why a search with a checkpoint does not check a temporal property.
func NoSteps(m *machine.Machine) func(property int) result.LeftOut {
	return func(p int) result.LeftOut {
		return result.LeftOut{Property: m.Properties[p].Name, Reason: "it is temporal, and the checkpoint has no steps"}
	}
}
