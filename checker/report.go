package checker

import (
	"slices"
	"time"

	"mc/model/machine"
)

// report returns the results of the search, including the requested behaviours.
func (s *search) report() *machine.Run {
	r := s.counts(s.behavioursIfRoom())
	r.Unshown, r.Unlogged = s.unshown, s.unlogged
	r.MemoryBytes = s.set.Peak() + s.graphBytes() + s.extraBytes
	if r.Fault == nil && s.targetFault == nil && len(s.m.Init) > 0 {
		small := r.Distinct <= coverageStates && (!s.o.NoCoverage || r.Incomplete != "")
		covered := (s.o.Coverage || small) && s.cover(r)
		if !covered && !r.Exhausted && r.Incomplete != "" {
			r.Growth = s.growth()
		}
	}
	r.Seconds = s.seconds()
	return r
}

// seconds returns the duration of the search.
func (s *search) seconds() float64 { return time.Since(s.started).Seconds() }

// newRun returns a run without any counts.
func newRun(m *machine.Machine, o Options) *machine.Run {
	r := m.NewRun(o.Properties)
	for i := range m.Symmetry {
		if o.Symmetry {
			r.Symmetry = append(r.Symmetry, m.Symmetry[i].Name)
		}
	}
	return r
}

// counts returns a run with counts, verdicts and the given behaviours, which may be nil.
func (s *search) counts(behaviours []*machine.Behaviour) *machine.Run {
	r := newRun(s.m, s.o)
	r.Distinct, r.Generated, r.Exhausted, r.Incomplete = uint64(s.set.Len()), s.generated(), s.exhausted, s.incomplete
	r.MemoryBytes, r.Seconds = s.set.Peak()+s.graphBytes(), s.seconds()
	for l := s.last(); l >= 0 && r.Depth == 0; l-- {
		if s.size(l) > 0 {
			r.Depth = l + 1
		}
	}
	for l := range r.Depth {
		r.Levels = append(r.Levels, uint64(s.size(l)))
	}
	for _, w := range s.workers {
		r.Cut += w.cut
		r.AddSteps(w.steps)
	}
	for _, b := range behaviours {
		if b != nil && b.Fault != nil && (r.Fault == nil || b.Steps() < r.Fault.Steps()) {
			r.Fault = b
		}
	}
	if r.Fault != nil && r.Fault.Fault.InStep {
		failed := s.m.Actions[s.m.ActionOf(r.Fault.Fault.Label)].Name
		r.NeverTaken = slices.DeleteFunc(r.NeverTaken, func(name string) bool { return name == failed })
	}
	for i, p := range s.o.Properties {
		r.Results[i] = s.result(r, p, behaviours)
	}
	if s.graph != nil {
		r.Edges, r.EdgeBytes = s.graph.Edges(), s.graph.Bytes()
	}
	return r
}

// result returns the result for one property, given the counts and the behaviours of all
// goals.
func (s *search) result(r *machine.Run, property int, behaviours []*machine.Behaviour) machine.Result {
	p, judged := &s.m.Properties[property], s.judged[property]
	at := slices.IndexFunc(s.goals, func(g goal) bool { return g.is(property) })
	switch {
	case at >= 0 && (behaviours[at] == nil || behaviours[at].Fault == nil):
		res := p.Result(p.Kind.Shown())
		res.Steps, res.Behaviour = s.goals[at].steps(s.m), behaviours[at]
		return res
	case judged != nil && judged.Verdict == machine.Violated:
		if judged.Explanation != nil {
			judged.Explanation.Part = !r.Exhausted || r.Cut > 0
		}
		return *judged
	case !r.Exhausted || r.Fault != nil || p.Kind.Temporal() && (judged == nil || judged.Verdict == machine.Incomplete):
		return p.Result(machine.Incomplete)
	}
	res := p.Result(p.Kind.Unshown())
	if judged != nil {
		res = *judged
	} else {
		res.Vacuous = p.Implication() && s.vacuous(property)
	}
	res.Bound = r.Cut
	return res
}
