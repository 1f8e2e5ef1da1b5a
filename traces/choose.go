package traces

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"mc/model/result"
)

// This file chooses which traces of a document are written.

// behaviour is a trace with the results that it proves.
type behaviour struct {
	*result.Trace
	result *result.Result   // nil for a spec error
	also   []*result.Result // results of other properties with the same trace
}

// alsoText names the other properties that the trace violates or reaches, or returns "".
func (b *behaviour) alsoText() string {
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
// for each other consequence of a failure, and one for each known bug that was found.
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
				if r.Fails() && !slices.Contains(seen, consequence(&r)) {
					seen = append(seen, consequence(&r))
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
		// The trace is no counterexample but, for example, a witness. o.All alone asks only for all counterexamples.
		// It includes the other traces if the user has also selected the properties with the word "all".
		return o.All && slices.Contains(o.Properties, "all")
	}
}

// choose returns the behaviours to print, and the number of those that it leaves out.
//
// Unless o asks for all, the behaviours compete for slots (places in the output), and the best one wins each slot.
// Each scenario and property that the user has named in o has its own slot. All other behaviours share one.
func (s specResults) choose(o Options) (chosen []behaviour, others int) {
	candidates := behaviours(s.searches, o.selects)
	// A given run is shown as a whole: as a counterexample if it ends with a violation.
	if given := s.searches[0].Given; given != nil && given.Trace != nil {
		if i := slices.IndexFunc(candidates, func(b behaviour) bool { return sameSteps(b.Trace, given.Trace) }); i >= 0 {
			return candidates[i : i+1], 0
		}
		return []behaviour{{Trace: given.Trace}}, 0
	}
	if o.All {
		return candidates, 0
	}
	best := map[slot]int{} // indices of candidates
	for i, b := range candidates {
		slots := []slot{o.slotOf(b.Trace)}
		for _, r := range b.also { // the results of other properties with the same trace
			slots = append(slots, o.slotOf(r.Trace))
		}
		for _, slot := range slots {
			earlier, filled := best[slot]
			if !filled || s.preferable(b, candidates[earlier]) {
				best[slot] = i
			}
		}
	}
	for _, i := range slices.Compact(slices.Sorted(maps.Values(best))) { // one behaviour may win several slots
		chosen = append(chosen, candidates[i])
	}
	return chosen, len(candidates) - len(chosen)
}

// slot identifies the traces that compete for one place in the output.
type slot struct {
	scenario, property string // each is "" unless the options name it
}

// slotOf returns the slot of t. The output shows only the best trace of each slot. A scenario or property that the user
// has named gets a slot of its own; all other traces share the zero slot.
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
// the shorter one wins, unless the spec models a known bug.
func (s specResults) preferable(b, earlier behaviour) bool {
	if (b.Fault == "") != (earlier.Fault == "") {
		return b.Fault == ""
	}
	if s.searches[0].Bug != "" {
		return false // keep the earlier one: the author lists the scenario and the property of the bug first
	}
	return b.Length() < earlier.Length()
}

// behaviours returns the traces to show for some runs: those that lead to a spec error, and those of the results for
// which selected is true. If several results of a run have the same steps, they share one behaviour.
func behaviours(searches []result.Search, selected func(*result.Result) bool) []behaviour {
	var all []behaviour
	for _, search := range searches {
		if search.FaultTrace != nil {
			all = append(all, behaviour{Trace: search.FaultTrace})
		}
		var ofRun []behaviour
		for i := range search.Results {
			r := &search.Results[i]
			if r.Trace == nil || !selected(r) {
				continue
			}
			same := slices.IndexFunc(ofRun, func(b behaviour) bool { return sameSteps(b.Trace, r.Trace) })
			if same >= 0 {
				ofRun[same].also = append(ofRun[same].also, r)
			} else {
				ofRun = append(ofRun, behaviour{Trace: r.Trace, result: r})
			}
		}
		all = append(all, ofRun...)
	}
	return all
}

func sameSteps(a, b *result.Trace) bool {
	return a.Loop == b.Loop && reflect.DeepEqual(a.Steps, b.Steps)
}
