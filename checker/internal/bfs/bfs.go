// Package bfs is the breadth-first search in memory.
package bfs

import (
	"context"

	"mc/checker/internal/engine"
	"mc/internal/machine"
)

// Search checks the properties that the options allow, and leaves the others to [CheckLeftOut]. It reports whether
// it has ended because the states exceed o.MaxMemory.
func Search(ctx context.Context, m *machine.Machine, o engine.Options) (r *machine.Run, full bool) {
	if o.Symmetry && o.Checkpoint == "" {
		return checkSymmetric(ctx, m, o).Reported(), false
	}
	all := m.Asked(o.Properties)
	if o.Checkpoint != "" {
		o.Properties = m.Safety(all)
	}
	s := newSearch(m, o)
	r = s.runSupervised(ctx)
	r.LeaveOut(all, NoSteps(m))
	return r.Reported(), s.full.Load() && r.Fault == nil
}

// NoSteps returns why a search with a checkpoint does not check a temporal property.
func NoSteps(m *machine.Machine) func(property int) machine.LeftOut {
	return func(p int) machine.LeftOut {
		return machine.LeftOut{Property: m.Properties[p].Name, Reason: "it is temporal, and the checkpoint has no steps"}
	}
}
