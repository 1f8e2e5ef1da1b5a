package bfs

import (
	"context"
	"slices"
	"time"

	"mc/checker/internal/engine"
	"mc/checker/internal/seen"
	"mc/internal/machine"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

// checkSupervised runs the search and watches for calls of the spec that do not return. A call may loop forever, or
// call runtime.Goexit (as t.FailNow does). It is reported as a fault, if possible with a behaviour that leads to it.
func (s *search) checkSupervised(ctx context.Context) *result.Search {
	var callers []*machine.Worker
	for _, w := range s.workers {
		callers = append(callers, w.Evaluator.Worker)
	}
	stopProgress := s.watchProgress()
	defer stopProgress()
	var r *result.Search
	fault := supervise.Run(s.m, callers, s.plan.StepTimeout, func() { r = s.check(ctx) })
	if fault == nil {
		return r
	}
	s.stop(engine.ErrSpecFault)
	return s.reportStuck(fault)
}

// reportStuck returns the results of a search in which a call of the spec's code did not return. It runs a second
// search for a behaviour that leads to the call. If that fails or takes too long, it returns only the counts of a
// progress report: the goroutines of s may still run, so nothing else is safe to read.
func (s *search) reportStuck(fault *machine.Fault) *result.Search {
	found := make(chan *result.Search, 1)
	go func() {
		defer close(found)
		// Other code of the spec may panic in the second search. Then found is closed, and r stays nil.
		defer func() { _ = recover() }()
		found <- s.searchTo(fault)
	}()
	var r *result.Search
	select {
	case r = <-found:
	// The same states should take about the same time; twice that and a second allows for variation.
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

// searchTo runs a second search, which stops at the state of a call that did not return. It returns the fault with
// its behaviour, or nil if it does not find the state.
func (s *search) searchTo(fault *machine.Fault) *result.Search {
	o, call := s.plan.Options, fault.Call
	if call == nil || call.Kind == machine.CallView { // finding the state would repeat the call
		return nil
	}
	// If the call is still running, the first search keeps its memory, and the second one gets only the rest.
	if fault.Kind == machine.Endless && o.MaxMemory > 0 {
		o.MaxMemory = max(1, o.MaxMemory-s.bytes()) // not 0, which would mean no limit
	}
	o.MaxStates = retraceStates
	// Skip temporal properties, and the property that is stuck, if any.
	o.Properties = slices.DeleteFunc(s.m.Safety(o.Properties), func(p int) bool {
		return call.Kind == machine.CallProperty && call.Property == p
	})
	second := newSearch(s.m, o)
	defer second.close()
	target := slices.Clone(call.State)
	if failed := second.workers[0].Represent(target); failed != nil {
		return nil
	}
	second.ctx = context.Background()
	second.insertInit()
	for !second.stopped() && !second.summary.HasFault() && second.levelSize(second.lastLevel()) > 0 {
		// The target is found before its level is expanded, so the call is not repeated.
		if second.set.Ref(target) != seen.Missing {
			// Record the fault as if this search had met it, so that rebuildBehaviours finds the way to it.
			second.summary.Record(engine.Discovery{Goal: engine.SpecFault, Level: second.lastLevel(), Fault: fault, State: target})
			// Report on all properties of the first search, so that the skipped ones appear as incomplete.
			second.plan.Properties = s.plan.Properties
			second.rebuildBehaviours()
			return second.report()
		}
		second.expandLevel()
	}
	return nil
}
