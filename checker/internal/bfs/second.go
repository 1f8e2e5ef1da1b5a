package bfs

import (
	"context"

	"mc/checker/internal/engine"
	"mc/internal/result"
)

// CheckLeftOut checks the properties that the first search r has left out because of symmetry or a
// checkpoint. It searches again in memory, without these options and with the other ones of o, and
// adds the verdicts to r.
//
// If r has failed or is incomplete, they stay incomplete: the second search is at least as large as
// the first, and would only delay its answer.
func CheckLeftOut(ctx context.Context, r *result.Run, o engine.Options) {
	m := r.Machine
	o.Properties = nil
	for _, l := range r.LeftOut {
		if l.Property != "" {
			o.Properties = append(o.Properties, m.Property(l.Property))
		}
	}
	if o.Properties == nil || r.Incomplete != "" || r.Fault != nil || r.Has(result.Failed) {
		return
	}
	o.Symmetry, o.Checkpoint = false, ""
	o.Coverage, o.NoCoverage = false, true
	second := newSearch(m, o).runSupervised(ctx).AttributeSteps()
	r.Decide(second.Results)
	r.Second = &second.Counts
	r.Fault, r.Incomplete, r.NoTraces = second.Fault, second.Incomplete, second.NoTraces
	r.Seconds += second.Seconds
	r.MemoryBytes = max(r.MemoryBytes, second.MemoryBytes)
}
