package bfs

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"mc/checker/internal/engine"
	"mc/checker/internal/liveness"
	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/machine/memory"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

// checkLiveness checks the temporal properties, if any, on the explored graph, and then releases the graph. If the
// search was incomplete, it can still find a lasso in the explored part.
//
// If the context ends, properties that are still undecided remain incomplete. A property that is already known to be
// violated remains violated, even without a lasso.
func (s *search) checkLiveness() {
	if s.graph == nil {
		return
	}
	defer s.graph.Close() // frees memory for building the counterexamples afterwards
	defer func() {        // a failed allocation panics; it only makes the run incomplete
		if err := memory.Recovered(recover()); err != nil {
			s.incomplete = err
		}
	}()
	if s.summary.HasFault() {
		return
	}
	if s.ctx.Err() != nil {
		s.incomplete = cmp.Or(s.incomplete, liveness.Unchecked(context.Cause(s.ctx)))
		return
	}
	concurrent := s.planLiveness() // how many properties fit into memory at once
	if concurrent == 0 {
		s.incomplete = liveness.Unchecked(engine.MemoryLimit(s.options.MaxMemory))
		return
	}
	properties := s.evaluatePredicates()
	for _, p := range properties {
		defer p.Close()
	}
	s.collect() // moves the faults of the predicates, if any, from the workers to s.summary
	if s.summary.HasFault() {
		s.incomplete = engine.ErrSpecFault
		s.exhausted = false // otherwise the report would conclude that the remaining properties hold
		return
	}
	s.checkOnGraph(properties, concurrent)
}

// checkOnGraph searches the state graph for a counterexample to each temporal property, and records the results.
// properties[i] is s.temporal[i] with the values of its predicates in all states. Up to atOnce are checked in parallel.
func (s *search) checkOnGraph(properties []*liveness.Property, atOnce int) {
	// Some states have no edges if the search ended early, or if the spec's bound has cut them off.
	s.graph.Partial = !s.exhausted || s.summary.Cut > 0
	// An action may be fair for each element of a collection, such as each message. Only now are all elements known.
	err := s.graph.SplitByElement(s.ctx)
	if err != nil {
		s.incomplete = cmp.Or(s.incomplete, err)
		return
	}
	results, errs := make([]*result.Result, len(properties)), make([]error, len(properties))
	supervise.Each(s.workers[:atOnce], len(properties), func(_ *worker, i int) {
		results[i], errs[i] = s.graph.Check(s.ctx, properties[i], s.exhausted)
	})
	for i, p := range s.temporal { // in their order, so that the number of workers changes no result
		if errors.Is(errs[i], liveness.ErrProductTooLarge) && s.options.MaxMemory > 0 {
			errs[i] = fmt.Errorf("%w: %w", engine.MemoryLimit(s.options.MaxMemory), errs[i])
		}
		s.incomplete = cmp.Or(s.incomplete, errs[i])
		s.addTemporalResult(p, results[i])
	}
}

// addTemporalResult stores the result r, which may be nil, for a temporal property. As a check of the search itself, it
// replays a counterexample on the spec, and panics if that does not violate the property. It keeps the counterexample
// only if the options ask for it.
func (s *search) addTemporalResult(property int, r *result.Result) {
	s.temporalResults[property] = r
	if r == nil || r.Behaviour == nil {
		return
	}
	goal := machine.Goal{Property: property}
	if err := s.m.Verify(r.Behaviour, goal); err != nil {
		blamed := s.workers[0].BlameView(r.Behaviour)
		if blamed == nil {
			panic(engine.ReplayError(err))
		}
		s.summary.Record(engine.Discovery{Goal: engine.SpecFault, Behaviour: blamed})
		s.temporalResults[property], s.incomplete = nil, engine.ErrSpecFault
		return
	}
	if !s.plan.WantsBehaviour(goal) {
		r.Behaviour = nil // only its length was requested
	}
}

// planLiveness returns how many temporal properties fit into memory at the same time, perhaps 0. It divides the rest
// of the memory among their searches for short loops.
func (s *search) planLiveness() (concurrent int) {
	// The search for a short loop in a counterexample gets this much even if nothing is left.
	const leastLoopBytes = 1 << 20
	// shared is needed once, and perProperty for each property that is being checked.
	shared, perProperty := s.graph.BytesFor(s.temporal)
	used := s.bytes() + s.levelBytes() + shared
	concurrent = min(len(s.workers), len(s.temporal))
	for concurrent > 0 && !s.fits(used+int64(concurrent)*perProperty) {
		concurrent--
	}
	if concurrent == 0 {
		return 0
	}
	// Remember the amount for the report of the memory used.
	s.extraBytes = shared + int64(concurrent)*perProperty
	// A limit of 0 means none. OtherMemory is the part of the limit that is used outside this search.
	if limit := s.options.MaxMemory; limit > 0 {
		available := limit - s.options.OtherMemory - used
		sparePerProperty := available/int64(concurrent) - perProperty
		s.graph.LoopBytes = max(leastLoopBytes, sparePerProperty)
	}
	return concurrent
}

// evaluatePredicates returns the temporal properties, each with the values of its predicates in all states.
//
// If the context ends, some values are missing. They cannot cause a wrong verdict: after that, Graph.Check never
// reports that a property holds, and addTemporalResult verifies each counterexample.
func (s *search) evaluatePredicates() (all []*liveness.Property) {
	for _, p := range s.temporal {
		all = append(all, s.graph.NewProperty(p))
	}
	for level := range s.levels() {
		s.visitLevel(level, func(w *worker, r seen.Ref, state []byte) {
			if s.ctx.Err() != nil {
				return
			}
			for i, property := range s.temporal {
				v, fault := w.Evaluator.Values(property, state)
				if fault != nil {
					// The predicate has failed, as by a panic. v is invalid, but a fault cancels the liveness check.
					w.RecordFault(level)
				}
				all[i].Add(r, v)
			}
		})
	}
	return all
}

// graphBytes returns the memory of the state graph for liveness checking, if the search keeps one.
func (s *search) graphBytes() int64 {
	if s.graph == nil {
		return 0
	}
	return s.graph.Bytes()
}

// growGraph makes room in s.graph for the edges of all known states. That graph exists only if the search checks
// liveness. growGraph is called between levels. It stops the search if there are too many states or too little memory.
func (s *search) growGraph() {
	defer s.recoverMemory() // MakeRoom panics if it cannot allocate
	if s.graph == nil || s.stopped() {
		return
	}
	if s.set.Refs() > liveness.MaxNodes { // the graph numbers the states by their references, all below Refs
		s.stop(fmt.Errorf("%w where temporal properties are asked", engine.StateLimit(liveness.MaxNodes)))
		return
	}
	hasRoom := s.requireRoom(s.graph.RoomBytes())
	if hasRoom {
		s.graph.MakeRoom()
	}
}

// reportLiveness adds the results of checkLiveness to r.
func (s *search) reportLiveness(r *result.Run) {
	r.Edges, r.EdgeBytes = s.graph.Edges(), s.graph.Bytes()
	for i, p := range s.options.Properties {
		// There is no result if the property is not temporal, or was not checked. It then stays as it is in r.
		res := s.temporalResults[p]
		if res == nil {
			continue
		}
		if res.Verdict == result.Violated {
			r.Results[i] = *res
		}
		// The property holds only if the spec has no fault. A fault can appear after the liveness check: rebuilding a
		// behaviour may show that the spec is not deterministic, and then the graph proves nothing.
		if res.Verdict == result.Holds && r.Fault == nil {
			r.Results[i] = *res
			r.Results[i].Bound = r.Cut // the number of states cut off by the spec's bound, which limits the verdict
		}
	}
}
