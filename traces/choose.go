package traces

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"mc/model/result"
)

// This file chooses which traces of a document are written.

// provingTrace is a trace with the results that it proves.
type provingTrace struct {
	*result.Trace
	result *result.Result   // nil for a spec error
	also   []*result.Result // results of other properties with the same trace
}

// alsoText names the other properties that the trace violates or reaches, or returns "".
func (b *provingTrace) alsoText() string {
	var byVerb groups
	for _, r := range b.also {
		if r.Verdict == result.Reachable {
			byVerb.add("reaches", r.Property)
		} else {
			byVerb.add("violates", r.Property)
		}
	}
	var texts []string
	for _, g := range byVerb {
		texts = append(texts, "this also "+g.key+" "+g.list())
	}
	return strings.Join(texts, "; ")
}

// FirstTraces returns the first trace that [WriteText] prints for each spec that has one.
func (d *Document) FirstTraces(o Options) []*result.Trace {
	var all []*result.Trace
	for _, s := range d.specs() {
		if chosen, _ := s.choose(o); len(chosen) > 0 {
			all = append(all, chosen[0].Trace)
		}
	}
	for _, l := range d.Bugs {
		if chosen := chooseBugTraces(l, o); len(chosen) > 0 {
			all = append(all, chosen[0].Trace)
		}
	}
	return all
}

// TracesToDraw returns the traces that deserve a picture each, without duplicates: those that [WriteText] prints, one
// for each other failure that reads differently, and one for each known bug that was found.
func (d *Document) TracesToDraw(o Options) []*result.Trace {
	var all []*result.Trace
	add := func(t *result.Trace) {
		if t != nil && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	addFailures := func(searches []result.Search) {
		var seen []string
		for _, search := range searches {
			add(search.FaultTrace)
			for _, r := range search.Results {
				if r.Fails() && !slices.Contains(seen, failureText(&r)) {
					seen = append(seen, failureText(&r))
					add(r.Trace)
				}
			}
		}
	}
	for _, s := range d.specs() {
		chosen, _ := s.choose(o)
		for _, b := range chosen {
			add(b.Trace)
		}
		addFailures(s.searches)
	}
	for _, l := range d.Bugs {
		for _, b := range l.Bugs {
			if _, r := b.Violation(); r != nil {
				add(r.Trace)
			}
			for _, search := range b.Searches {
				add(search.FaultTrace)
			}
		}
		addFailures(l.Sweep)
	}
	return all
}

// selects reports whether the trace of a result is a candidate for printing.
func (o Options) selects(r *result.Result) bool {
	named := slices.Contains(o.Properties, r.Property)
	switch {
	case r.Status() == result.Failed, named:
		return true
	default:
		// o.All alone asks only for counterexamples, not for witnesses.
		return o.All && slices.Contains(o.Properties, "all")
	}
}

// choose returns the traces to print, and the number of those that it leaves out. Unless o asks for all, it takes the
// best one of each slot.
func (s specResults) choose(o Options) (chosen []provingTrace, others int) {
	candidates := provingTraces(s.searches, o.selects)
	if o.All {
		return candidates, 0
	}
	best := map[slot]int{} // indices of candidates
	for i, b := range candidates {
		slots := []slot{o.slotOf(b.Trace)}
		for _, r := range b.also {
			slots = append(slots, o.slotOf(r.Trace))
		}
		for _, slot := range slots {
			earlier, filled := best[slot]
			if !filled || s.preferable(b, candidates[earlier]) {
				best[slot] = i
			}
		}
	}
	for _, i := range slices.Compact(slices.Sorted(maps.Values(best))) { // one trace may win several slots
		chosen = append(chosen, candidates[i])
	}
	return chosen, len(candidates) - len(chosen)
}

// slot identifies the traces that compete for one place in the output. A scenario or property that the user has named
// gets a slot of its own; all other traces share the zero slot.
type slot struct {
	scenario, property string
}

func (o Options) slotOf(t *result.Trace) slot {
	var s slot
	if slices.Contains(o.Scenarios, t.Config.Scenario) {
		s.scenario = t.Config.Scenario
	}
	if slices.Contains(o.Properties, t.Property) {
		s.property = t.Property
	}
	return s
}

// preferable reports whether to print b instead of an earlier candidate. A counterexample beats a spec error. Otherwise
// the shorter one wins, unless the spec models a report.
func (s specResults) preferable(b, earlier provingTrace) bool {
	if (b.Fault == "") != (earlier.Fault == "") {
		return b.Fault == ""
	}
	if s.searches[0].Bug != "" {
		return false // keep the earlier one: the author lists the scenario and the property of the bug first
	}
	return b.Length() < earlier.Length()
}

// provingTraces returns the traces that lead to a spec error, and those of the selected results. Results of one search
// that have the same steps share a trace.
func provingTraces(searches []result.Search, selected func(*result.Result) bool) []provingTrace {
	var all []provingTrace
	for _, search := range searches {
		if search.FaultTrace != nil {
			all = append(all, provingTrace{Trace: search.FaultTrace})
		}
		var ofSearch []provingTrace
		for i := range search.Results {
			r := &search.Results[i]
			if r.Trace == nil || !selected(r) {
				continue
			}
			same := slices.IndexFunc(ofSearch, func(b provingTrace) bool { return sameSteps(b.Trace, r.Trace) })
			if same >= 0 {
				ofSearch[same].also = append(ofSearch[same].also, r)
			} else {
				ofSearch = append(ofSearch, provingTrace{Trace: r.Trace, result: r})
			}
		}
		all = append(all, ofSearch...)
	}
	return all
}

func sameSteps(a, b *result.Trace) bool {
	return a.Loop == b.Loop && reflect.DeepEqual(a.Steps, b.Steps)
}
