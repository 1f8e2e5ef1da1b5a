package bfs

import (
	"cmp"
	"context"
	"slices"

	"mc/checker/internal/engine"
	"mc/internal/machine"
	"mc/internal/result"
	"mc/internal/symmetry"
)

// checkSymmetric searches with symmetry. If members of a symmetric set turn out not to be
// interchangeable, it repeats the search without that set. If only a property distinguishes
// them, it repeats the search without that property. Such a property is incomplete. If the keys
// that order the members were misleading, it repeats the search with fewer of them.
func checkSymmetric(ctx context.Context, m *machine.Machine, o engine.Options) *result.Run {
	all, part := m.Requested(o.Properties), *m
	begins := checkInitialRefinements(ctx, m, o, all)
	var sets, properties []result.LeftOut
	for {
		o.Properties = []int{}
		for _, p := range all {
			if begins[p] == nil && whyLeftOut(&part, p, properties) == nil {
				o.Properties = append(o.Properties, p)
			}
		}
		r := newSearch(&part, o).runSupervised(ctx)
		if r.Fault == nil || r.Fault.Fault.Set == "" {
			r.Machine, r.LeftOut = m, sets
			for _, res := range begins {
				r.Results = append(r.Results, *res)
			}
			r.LeaveOut(all, func(p int) result.LeftOut { return *whyLeftOut(&part, p, properties) })
			return r
		}
		fault := r.Fault.Fault
		if fault.Keys != nil { // each retry ignores at least one more field, so this ends
			part = *symmetry.WithoutKeys(&part, fault.Keys)
			continue
		}
		if fault.Kind == machine.NamesMember && fault.Call.Kind == machine.CallProperty {
			properties = append(properties, result.LeftOut{
				Property: m.Properties[fault.Call.Property].Name, Set: fault.Set, Reason: "it distinguishes members of " + fault.Set,
			})
			continue
		}
		sets = append(sets, result.LeftOut{Set: fault.Set, Reason: fault.Where + ": " + cmp.Or(fault.What, string(fault.Kind))})
		part.Symmetry = slices.DeleteFunc(slices.Clone(part.Symmetry), func(y machine.Symmetry) bool { return y.Name == fault.Set })
		properties = slices.DeleteFunc(properties, func(l result.LeftOut) bool { return l.Set == fault.Set })
	}
}

// checkInitialRefinements returns the results of refinements that an initial state violates. They are judged
// without symmetry: a renaming of that state need not be initial.
func checkInitialRefinements(ctx context.Context, m *machine.Machine, o engine.Options, properties []int) map[int]*result.Result {
	results := map[int]*result.Result{}
	for _, p := range properties {
		if m.Properties[p].Refines != nil && m.Properties[p].Kind == machine.Invariant {
			o := engine.Options{Properties: []int{p}, Behaviours: o.Behaviours, MaxDepth: 1, NoCoverage: true, StepTimeout: o.StepTimeout}
			results[p] = &newSearch(m, o).runSupervised(ctx).Results[0]
		}
	}
	return results
}

// whyLeftOut returns why a property is not judged with the symmetric sets of m, or nil. The list has
// the properties that distinguish members.
func whyLeftOut(m *machine.Machine, property int, list []result.LeftOut) *result.LeftOut {
	p := &m.Properties[property]
	if i := slices.IndexFunc(list, func(l result.LeftOut) bool { return l.Property == p.Name }); i >= 0 {
		return &list[i]
	}
	if p.Kind.Temporal() && len(m.Symmetry) > 0 {
		return &result.LeftOut{Property: p.Name, Reason: "it is temporal, and symmetry merges the states of a loop"}
	}
	return nil
}

// stopTrying reports whether to stop looking for the representative of a state, after trying this many
// orders of members. After the search, it stops when the state needs more orders than any state of the
// search: then the search has not seen it.
func (w *worker) stopTrying(tried int) bool {
	if w.s.done {
		return !slices.ContainsFunc(w.s.workers, func(c *worker) bool { return tried <= max(c.tried, c.mostTried) })
	}
	if tried <= w.tried { // this is the next state
		w.mostTried = max(w.mostTried, w.tried)
	}
	if w.s.stopped() {
		w.tried = 0
		return true
	}
	w.tried = tried
	return false
}
