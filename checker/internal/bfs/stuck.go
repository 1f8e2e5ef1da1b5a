package bfs

import (
	"context"
	"slices"
	"time"

	"mc/checker/internal/engine"
	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/internal/supervise"
)

// A spec's code may not return: it may loop forever, or call runtime.Goexit (as t.FailNow
// does). So a search runs on its own goroutines, and package
// engine detects calls that do not return. Then a second search finds a behaviour to
// the state of that call, without expanding the state.

// runSupervised runs the search. If a call of the spec's code does not return, it reports
// that as a fault.
func (s *search) runSupervised(ctx context.Context) *result.Run {
	var workers []*machine.Worker
	for _, w := range s.workers {
		workers = append(workers, w.Evaluator.Worker)
	}
	defer s.watchProgress()()
	var whole *result.Run
	fault := supervise.Run(s.m, workers, s.o.StepTimeout, func() {
		defer s.close()
		s.run(ctx)
		s.closeCheckpoint(nil)
		whole = s.report()
	})
	if fault == nil {
		return whole
	}
	s.stop(engine.SpecAtFault) // stops the other workers
	found := make(chan *result.Run, 1)
	go func() {
		defer close(found)
		defer func() { _ = recover() }() // other code of the spec may fail too
		found <- s.searchTo(fault)
	}()
	var r *result.Run
	select {
	case r = <-found:
	case <-time.After(2*time.Since(s.started) + time.Second):
	}
	if r == nil {
		p := s.currentProgress()
		r = s.plan.Report(&engine.Summary{Generated: p.Generated}, nil)
		r.Distinct, r.Depth, r.MemoryBytes = p.Distinct, p.Depth, p.Memory
	}
	engine.EndWithFault(r, fault)
	r.Seconds = time.Since(s.started).Seconds()
	return r
}

// retraceStates is the maximum number of states in a search for the state of a call.
const retraceStates = 1 << 20

// searchTo searches for the state of a call that did not return, without repeating the
// call. It returns nil if it does not find the state.
func (s *search) searchTo(fault *machine.Fault) *result.Run {
	o, call := s.o, fault.Call
	if call == nil {
		return nil
	}
	if fault.Kind == machine.Endless && o.MaxMemory > 0 { // the hanging search keeps its memory
		o.MaxMemory = max(1, o.MaxMemory-s.bytes())
	}
	o.MaxStates = retraceStates
	o.Properties = slices.DeleteFunc(s.m.Safety(o.Properties), func(p int) bool {
		return call.Kind == machine.CallProperty && call.Property == p
	})
	t := newSearch(s.m, o)
	defer t.close()
	target := slices.Clone(call.State)
	if o.Symmetry && t.workers[0].Canonizer.Canonize(target) != nil {
		return nil
	}
	for t.insertInit(); !t.stopped() && !t.summary.HasFault() && t.levelSize(t.lastLevel()) > 0; t.expandLevel() {
		if t.set.Ref(target) != seen.Missing {
			t.summary.Record(engine.Discovery{Goal: engine.SpecFault, Level: t.lastLevel(), Fault: fault, State: target})
			t.plan.Properties = s.plan.Properties // to report the skipped ones as incomplete
			return t.report()
		}
	}
	return nil
}
