package traces

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"mc/internal/result"
)

// This file chooses which traces of a document are written.

// behaviour is a trace with the results that it proves.
type behaviour struct {
	*Trace
	result *Result   // nil for a spec error
	also   []*Result // results of other properties with the same trace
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
func (d *Document) FirstTraces(o Options) []*Trace {
	var all []*Trace
	for _, s := range d.specs() {
		if chosen, _ := s.choose(o); len(chosen) > 0 {
			all = append(all, chosen[0].Trace)
		}
	}
	return all
}

// ProblemTraces returns the traces that deserve a picture each, without duplicates: those that
// [WriteText] prints, and one for each reachable outcome of a bug report. If the runs have fixes, or no
// outcome is reachable, it adds one for each other [Problem].
func (d *Document) ProblemTraces(o Options) []*Trace {
	var all []*Trace
	add := func(t *Trace) {
		if t != nil && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	for _, s := range d.specs() {
		chosen, _ := s.choose(o)
		for _, b := range chosen {
			add(b.Trace)
		}
		a := s.assessment
		if a == nil {
			a = Assess(nil, s.runs, true)
		}
		problems := a.Problems()
		if !a.listsOthers() {
			problems = a.outcomeProblems()
		}
		for _, p := range problems {
			add(p.Result.Trace)
		}
	}
	return all
}

// selects reports whether the trace of a result is a candidate for printing.
func (o Options) selects(r *Result) bool {
	if r.Status() == result.Failed || slices.Contains(o.Properties, r.Property) {
		return true
	}
	return o.All && (r.Fails() || slices.Contains(o.Properties, "all"))
}

// choose returns the behaviours to print, and the number of the other candidates. It chooses the best
// one (see preferable) for each scenario and property that o names, and one for all the rest.
func (s specResults) choose(o Options) (chosen []behaviour, others int) {
	candidates := behaviours(s.runs, o.selects)
	if candidates == nil && o.KnownGaps {
		candidates = behaviours(s.runs, (*Result).Fails)
	}
	if s.assessment != nil && len(s.assessment.Problems()) > 0 {
		candidates = moveToFront(candidates, s.assessment.Problems()[0].Result)
	}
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
	for _, i := range slices.Compact(slices.Sorted(maps.Values(best))) {
		chosen = append(chosen, candidates[i])
	}
	return chosen, len(candidates) - len(chosen)
}

// slot identifies the traces that compete for one place in the output.
type slot struct {
	scenario, property string // each is "" unless the options name it
}

func (o Options) slotOf(t *Trace) slot {
	var s slot
	if slices.Contains(o.Scenarios, t.Config.Scenario) {
		s.scenario = t.Config.Scenario
	}
	if slices.Contains(o.Properties, t.Property) {
		s.property = t.Property
	}
	return s
}

// preferable reports whether to print b instead of an earlier candidate. A counterexample beats a spec
// error. Otherwise the shorter one wins, unless the spec models a bug: its author lists the scenario
// and the property of the bug first.
func (s specResults) preferable(b, earlier behaviour) bool {
	if (b.Fault == "") != (earlier.Fault == "") {
		return b.Fault == ""
	}
	return s.runs[0].Bug == "" && b.Length() < earlier.Length()
}

// moveToFront makes the behaviour that proves a result the first one, under the name of that result.
func moveToFront(all []behaviour, r *Result) []behaviour {
	for i, b := range all {
		if j := slices.Index(b.also, r); j >= 0 {
			b.also[j] = b.result
			b.result, b.Trace = r, r.Trace
		}
		if b.result == r {
			return slices.Insert(slices.Delete(all, i, i+1), 0, b)
		}
	}
	return all
}

// behaviours returns the spec errors of some runs, and the traces of their selected results. Results of
// one run share a behaviour if their steps are the same.
func behaviours(runs []Run, selected func(*Result) bool) []behaviour {
	var all []behaviour
	for _, run := range runs {
		if run.FaultTrace != nil {
			all = append(all, behaviour{Trace: run.FaultTrace})
		}
		var ofRun []behaviour
		for i := range run.Results {
			r := &run.Results[i]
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

func sameSteps(a, b *Trace) bool { return a.Loop == b.Loop && reflect.DeepEqual(a.Steps, b.Steps) }
