package simulation

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/internal/supervise"
)

// candidates is the number of hits per goal that are kept and shortened. The
// results contain the shortest behaviour, which often comes from a longer walk.
const candidates = 4

// collect adds the results of a round to s.done. It orders the hits by length, then by the number of the walk. A
// walk has at most one for each goal. So the hits that are kept do not depend on the number of workers.
//
// A hit is a walk that has reached a goal: a violation, a witness or a fault.
func (s *simulation) collect() {
	s.collecting.Lock()
	defer s.collecting.Unlock()
	var hits []hit
	for _, w := range s.workers {
		s.done.MoveFrom(&w.Summary)
		s.done.walks += w.walked
		s.done.longest = max(s.done.longest, w.longest)
		hits = append(hits, w.hits...)
		w.walked, w.hits = 0, nil
	}
	slices.SortStableFunc(hits, func(a, b hit) int { return cmp.Or(a.Steps-b.Steps, a.number-b.number) })
	kept := map[machine.Goal]int{} // later rounds do not look for these goals
	for _, h := range hits {
		kept[h.Goal]++
		// Keep several, since a longer walk may turn out to be the shortest after shortening.
		if kept[h.Goal] <= candidates {
			s.done.hits = append(s.done.hits, h)
			s.done.Record(h.Discovery)
		}
	}
}

// report returns the results of the complete rounds, with the shortest behaviour for each goal. The workers shorten
// each hit, and try at most retries steps for each.
//
// A hit is a walk that has reached a goal: a violation, a witness or a fault. There may be several for one goal.
func (s *simulation) report(workers []*walker, retries int) *result.Run {
	hits, summary := s.done.hits, s.done.Summary
	shortened := make([]*machine.Behaviour, len(hits))
	supervise.Each(workers, len(hits), func(w *walker, i int) { shortened[i] = w.shorten(hits[i], retries) })
	summary.Found = slices.Clone(summary.Found) // s.done must not change
	for i, b := range shortened {
		if best := summary.Discovery(hits[i].Goal); best.Behaviour == nil || shorter(b, best.Behaviour) {
			best.Behaviour, best.Steps = b, b.Steps()
		}
	}
	r := s.plan.Report(&summary, nil) // walks have no levels
	r.Simulation = &result.Simulation{Seed: s.options.Seed, Walks: s.done.walks, Steps: s.options.Depth}
	r.Depth, r.Seconds = s.done.longest, time.Since(s.started).Seconds()
	return r
}

// shorter reports whether a is a better behaviour to show than b. It orders by length, then by labels. Behaviours that
// show non-determinism come last.
func shorter(a, b *machine.Behaviour) bool {
	varies := func(b *machine.Behaviour) bool { return b.Fault != nil && b.Fault.Kind == machine.Nondeterministic }
	if varies(a) != varies(b) {
		return varies(b)
	}
	return cmp.Or(a.Steps()-b.Steps(), slices.Compare(a.Labels, b.Labels)) < 0
}

// reportStuck returns the results of the complete rounds and the walk to a call that did not return. It takes
// no steps that the walks have not taken, since these may not return either.
func (s *simulation) reportStuck(fault *machine.Fault) *result.Run {
	s.collecting.Lock()
	defer s.collecting.Unlock()
	// The other walkers may still be running, so a new one does the work. It gets no budget for shortening, which would
	// try new steps.
	spare := s.newWalker()
	const noRetries = 0
	r := s.report([]*walker{spare}, noRetries)
	r.Simulation.Walks++ // the walk with the fault
	r.Fault = nil        // the stuck call replaces any other fault
	engine.EndWithFault(r, fault)
	for _, w := range s.workers {
		call := w.Evaluator.Calling()
		if call == nil || fault.Call == nil || !bytes.Equal(call.State, fault.Call.State) {
			continue // not the worker that is stuck
		}
		// Repeat the stuck worker's walk. If that leads to the state of the call, it becomes the fault's behaviour.
		b := spare.retrace(stuckPath(w))
		leadsToCall := spare.extend(b, fault.Call)
		if leadsToCall {
			b.Fault = fault
			r.Fault = b
		}
	}
	return r
}

// stuckPath returns the path of a stuck worker. It is marked norace because the worker
// never synchronizes again.
//
//go:norace
func stuckPath(w *walker) path {
	p := path{initial: w.initial}
	for i := range len(w.labels) { // one by one, since norace does not apply to copy
		p.labels = append(p.labels, w.labels[i])
	}
	return p
}

// extend extends a behaviour to the state of a call of the spec that did not return. That may be a successor of its
// last state, since walks also check successors. It returns false if the behaviour does not lead there.
func (w *walker) extend(b *machine.Behaviour, call *machine.Call) bool {
	last := b.States[b.Steps()]
	if bytes.Equal(last, call.State) {
		return true
	}
	if call.Kind == machine.CallStep {
		return false // expanding last may be the call that does not return
	}
	for i, l := range w.Successors(last).Labels {
		if bytes.Equal(w.Batch.State(i), call.State) {
			b.Labels, b.States = append(b.Labels, l), append(b.States, call.State)
			return true
		}
	}
	return false
}
