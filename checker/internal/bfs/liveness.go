package bfs

import (
	"cmp"
	"context"

	"mc/checker/internal/engine"
	"mc/checker/internal/liveness"
	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/memory"
	"mc/internal/result"
	"mc/internal/supervise"
)

// checkLiveness checks the temporal properties on the explored graph. If the search was
// incomplete, it can still find a lasso in the explored part.
//
// If ctx ends, properties that are still undecided remain incomplete. A property that
// is already known to be violated remains violated, even without a lasso.
func (s *search) checkLiveness(ctx context.Context) {
	defer func() {
		if err := memory.Recovered(recover()); err != nil {
			s.incomplete = err.Error()
		}
	}()
	if ctx.Err() != nil {
		s.incomplete = cmp.Or(s.incomplete, liveness.ErrUnchecked(ctx).Error())
		return
	}
	together, why := s.planLiveness()
	if why != "" {
		s.incomplete = why + ", before temporal properties"
		return
	}
	properties := s.predicates(ctx)
	for _, p := range properties {
		defer p.Close()
	}
	if s.collect(); s.summary.HasFault() {
		s.incomplete, s.exhausted = engine.SpecAtFault, false
		return
	}
	s.graph.Partial = !s.exhausted || s.summary.Cut > 0
	if err := s.graph.SplitByElement(ctx); err != nil {
		s.incomplete = cmp.Or(s.incomplete, err.Error())
		return
	}
	results, errs := make([]*result.Result, len(properties)), make([]error, len(properties))
	supervise.Each(s.workers[:together], len(properties), func(_ *worker, i int) {
		results[i], errs[i] = s.graph.Check(ctx, properties[i], s.exhausted)
	})
	for i, p := range s.temporal { // in their order, so that the number of workers changes no result
		if errs[i] != nil {
			s.incomplete = cmp.Or(s.incomplete, errs[i].Error())
		}
		if r := results[i]; r != nil && r.Behaviour != nil {
			if err := s.m.Verify(r.Behaviour, machine.Goal{Property: p}); err != nil {
				panic(engine.ReplayError(err))
			}
			if !s.plan.WantsBehaviour(machine.Goal{Property: p}) {
				r.Behaviour = nil // only its length was requested
			}
		}
		s.temporalResults[p] = results[i]
	}
}

// planLiveness returns how many temporal properties fit into memory at the same time, and divides the rest
// of it among their searches for short loops. If not even one fits, it returns the reason.
func (s *search) planLiveness() (together int, why string) {
	const leastLoopBytes = 1 << 20
	shared, each := s.graph.BytesFor(s.temporal)
	used := s.bytes() + s.levelBytes() + shared
	together = min(len(s.workers), len(s.temporal))
	for together > 1 && s.noRoom(used+int64(together)*each) != "" {
		together--
	}
	if why := s.noRoom(used + each); why != "" {
		return 0, why
	}
	s.extraBytes = shared + int64(together)*each
	if limit := s.o.MaxMemory; limit > 0 {
		s.graph.LoopBytes = max(leastLoopBytes, (limit-s.o.OtherMemory-used)/int64(together)-each)
	}
	return together, ""
}

// predicates evaluates the predicates of the temporal properties in all states. If ctx
// ends, the values for the remaining states are missing.
func (s *search) predicates(ctx context.Context) (all []*liveness.Property) {
	for _, p := range s.temporal {
		all = append(all, s.graph.NewProperty(p))
	}
	for index := range s.lastLevel() + 1 {
		s.visitLevel(index, func(w *worker, r seen.Ref, state []byte) {
			if ctx.Err() != nil {
				return
			}
			for i, property := range s.temporal {
				v, fault := w.Evaluator.Values(property, state)
				if fault != nil {
					w.RecordFault(index)
				}
				all[i].Add(r, v)
			}
		})
	}
	return all
}

func (s *search) graphBytes() int64 {
	if s.graph == nil {
		return 0
	}
	return s.graph.Bytes()
}

// growGraph makes room for the edges of the known states, unless the search ends.
func (s *search) growGraph() {
	defer s.recoverMemory()
	if s.graph == nil || s.stopped() {
		return
	}
	if s.set.Refs() > liveness.MaxNodes {
		s.stop("limit of " + engine.Grouped(liveness.MaxNodes) + " states where temporal properties are asked")
		return
	}
	if !s.exceeds(s.graph.RoomBytes()) {
		s.graph.MakeRoom()
	}
}

// reportTemporal adds the results of judgeTemporal to r.
func (s *search) reportTemporal(r *result.Run) {
	r.Edges, r.EdgeBytes = s.graph.Edges(), s.graph.Bytes()
	for i, p := range s.o.Properties {
		switch res := s.temporalResults[p]; {
		case res == nil:
		case res.Verdict == result.Violated:
			r.Results[i] = *res
		case res.Verdict == result.Holds && r.Fault == nil:
			r.Results[i] = *res
			r.Results[i].Bound = r.Cut
		}
	}
}
