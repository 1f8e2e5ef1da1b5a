package bfs

import (
	"cmp"
	"context"
	"slices"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/machine/symmetry"
	"mc/model/result"
)

// checkSymmetric searches with symmetry. If the spec turns out not to be as symmetric as it declares, it narrows the
// reduction and searches again. The results of the earlier attempt are discarded, since it may have merged states
// that differ.
func checkSymmetric(ctx context.Context, m *machine.Machine, o engine.Options) *result.Search {
	requested := m.Requested(o.Properties)
	// Refinements that fail in an initial state are decided beforehand, without symmetry.
	decided := checkInitialRefinements(ctx, m, o, requested)
	// The reduction begins with all declared symmetry. It has a copy of the machine, which narrow changes.
	reduction := reduction{m: *m}
	for {
		o.Properties = []int{} // not nil, which would select the default ones
		for _, p := range requested {
			if decided[p] == nil && reduction.whyLeftOut(p) == nil {
				o.Properties = append(o.Properties, p)
			}
		}
		r := newSearch(&reduction.m, o).checkSupervised(ctx)
		if fault := symmetryFault(r); fault != nil {
			reduction.narrow(fault)
			continue
		}
		// Report on the original machine, and list the sets that turned out not to be symmetric.
		r.Machine, r.LeftOut = m, reduction.sets
		for _, res := range decided {
			r.Results = append(r.Results, *res)
		}
		// The requested properties that have no result yet become incomplete, each with its reason.
		r.LeaveOut(requested, func(p int) result.LeftOut { return *reduction.whyLeftOut(p) })
		return r
	}
}

// reduction is the part of a spec's symmetry that no search has refuted.
type reduction struct {
	m          machine.Machine  // with the remaining sets and keys
	sets       []result.LeftOut // whose members are not interchangeable
	properties []result.LeftOut // that distinguish members of a remaining set
}

// symmetryFault returns the fault that has ended a run if a symmetric set is its cause, or else nil.
func symmetryFault(r *result.Search) *machine.Fault {
	behaviour := r.Fault // the steps that lead to the fault
	if behaviour == nil {
		return nil
	}
	if causedBySet := behaviour.Fault.Set != ""; causedBySet {
		return behaviour.Fault
	}
	return nil
}

// narrow gives up the part of the symmetry reduction that has caused a fault, so that the search can be repeated
// without it. It drops one of three things: some sort keys (by which members are ordered to find a representative), a
// property, or a whole symmetric set.
//
// The search cannot repeat forever: dropped keys and sets stay dropped, and a property is restored only when its set is
// dropped.
func (r *reduction) narrow(fault *machine.Fault) {
	switch {
	case fault.Keys != nil: // only the sort keys from these fields were wrong
		r.m = *symmetry.WithoutKeys(&r.m, fault.Keys)
	case fault.Kind == machine.NamesMember && fault.Call.Kind == machine.CallProperty:
		// A property refers to one particular member of the set, so it is not symmetric.
		r.properties = append(r.properties, result.LeftOut{
			Property: r.m.Properties[fault.Call.Property].Name, Set: fault.Set, Reason: "it distinguishes members of " + fault.Set,
		})
	default: // the steps are not symmetric
		reason := fault.Where + ": " + cmp.Or(fault.What, string(fault.Kind))
		r.sets = append(r.sets, result.LeftOut{Set: fault.Set, Reason: reason})
		r.m.Symmetry = slices.DeleteFunc(slices.Clone(r.m.Symmetry), func(y machine.Symmetry) bool { return y.Name == fault.Set })
		// Without the set, the properties that distinguish its members can be checked again.
		r.properties = slices.DeleteFunc(r.properties, func(l result.LeftOut) bool { return l.Set == fault.Set })
	}
}

// whyLeftOut returns why a search with symmetry cannot check a property, or nil if it can. There are two reasons: an
// earlier search has found that the property distinguishes the members of a symmetric set, or the property is temporal
// and some symmetric set is still in use.
func (r *reduction) whyLeftOut(property int) *result.LeftOut {
	p := &r.m.Properties[property]
	if i := slices.IndexFunc(r.properties, func(l result.LeftOut) bool { return l.Property == p.Name }); i >= 0 {
		return &r.properties[i]
	}
	if p.Kind.Temporal() && len(r.m.Symmetry) > 0 {
		return &result.LeftOut{Property: p.Name, Reason: "it is temporal, and symmetry merges the states of a loop"}
	}
	return nil
}

// checkInitialRefinements returns the results of the refinements that an initial state violates, by property.
//
// A refinement requires that the spec implement an abstract spec, so each initial state must map to an initial state of
// that spec. This check does not use symmetry, since a renaming of an initial state need not be initial.
func checkInitialRefinements(ctx context.Context, m *machine.Machine, o engine.Options, properties []int) map[int]*result.Result {
	results := map[int]*result.Result{}
	for _, p := range properties {
		// The machine has tested the initial states when it was built, and has turned a refinement that fails there
		// into an invariant.
		failsInitially := m.Properties[p].Refines != nil && m.Properties[p].Kind == machine.Invariant
		if !failsInitially {
			continue
		}
		// A search of only the first level finds the violation, and builds its result as usual.
		initialOnly := engine.Options{
			Properties: []int{p}, MaxDepth: 1, NoCoverage: true, StepTimeout: o.StepTimeout,
			Behaviours: o.Behaviours, // the properties for which the caller wants a counterexample
		}
		results[p] = &newSearch(m, initialOnly).checkSupervised(ctx).Results[0]
	}
	return results
}

// stopTrying reports whether the canonizer should give up on the current state. To find the representative of a state,
// the canonizer tries orders of the members of symmetric sets, and it has tried this many so far. A single state can
// have so many orders that it would delay the end of a search.
func (w *worker) stopTrying(tried int) bool {
	if w.search.explored {
		// The search has ended, and states are now only looked up in the seen set. A state that needs more orders than
		// any explored one cannot be in it.
		return tried > w.search.mostOrdersTried()
	}
	// The search is still running. Record the counts from which mostOrdersTried later computes that limit.
	beganAnotherState := tried <= w.tried // for one state, the count grows from call to call
	if beganAnotherState {
		w.mostTried = max(w.mostTried, w.tried)
	}
	if w.search.stopped() {
		w.tried = 0 // this state is dropped, so it does not count
		return true
	}
	w.tried = tried
	return false
}

// mostOrdersTried returns the most orders that any worker has tried for one state. To find the representative of a
// state, a worker tries the members of the symmetric sets in different orders.
func (s *search) mostOrdersTried() (most int) {
	for _, w := range s.workers {
		most = max(most, w.mostTried, w.tried) // w.mostTried does not yet include w.tried, the count of the last state
	}
	return most
}
