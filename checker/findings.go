package checker

import (
	"slices"

	"mc/checker/internal/seen"
	"mc/model/machine"
)

// goal records that some state of a level shows a machine.Goal.
type goal struct {
	level int // index of the level, which is the number of steps to the state
	machine.Goal
	target bool // whether the fault is that of search.target
}

// is reports whether the goal is the given property.
func (g goal) is(property int) bool { return !g.SpecFault && g.Property == property }

// steps returns the length of the behaviour that leads to the goal.
func (g goal) steps(m *machine.Machine) int {
	if !g.SpecFault && m.Properties[g.Property].Kind.Scope() == machine.OnSteps {
		return g.level + 1
	}
	return g.level
}

// record records that a state of the level shows the goal. It returns false if this
// worker has already recorded it in this level.
func (w *expander) record(level int, what machine.Goal) bool {
	g := goal{level: level, Goal: what}
	if slices.Contains(w.found, g) {
		return false
	}
	w.found = append(w.found, g)
	return true
}

// recordShown records the properties in w.shown, and the fault if not nil.
func (w *expander) recordShown(level int, r seen.Ref, state []byte, fault *machine.Fault) {
	for _, p := range w.shown {
		w.recordFinding(level, p, r, state)
	}
	if fault != nil {
		w.record(level, machine.Goal{SpecFault: true})
	}
}

// recordFinding records that a state shows a property. With symmetry the state is a
// representative, but the printed behaviour ends in one of its renamings. So it checks
// that the property has the same value in them.
func (w *expander) recordFinding(level, property int, r seen.Ref, state []byte) {
	if w.record(level, machine.Goal{Property: property}) && w.s.o.Symmetry {
		w.recordFault(level, r, w.s.m.CheckSymmetry(w.judge.Worker, state, []int{property}, fewRenamings, w.random))
	}
}

// collect moves the findings of the workers to s.goals and removes decided properties
// from s.open.
func (s *search) collect() {
	var found []goal
	wrapped := false
	for _, w := range s.workers {
		found = append(found, w.found...)
		w.found = w.found[:0]
		wrapped = wrapped || w.wrapped
	}
	if wrapped { // other findings may be a consequence of the wrapped integer
		found = slices.DeleteFunc(found, func(g goal) bool { return !g.SpecFault })
	}
	for _, g := range found {
		if slices.Contains(s.goals, g) {
			continue
		}
		s.goals = append(s.goals, g)
		s.faultsFound = s.faultsFound || g.SpecFault
	}
	s.open.Remove(func(p int) bool {
		return slices.ContainsFunc(s.goals, func(g goal) bool { return g.is(p) })
	})
	if len(found) > 0 {
		all := s.findings()
		s.found.Store(&all)
	}
}

// findings returns the decided properties.
func (s *search) findings() (all []Finding) {
	for _, g := range s.goals {
		if !g.SpecFault {
			all = append(all, Finding{g.Property, g.steps(s.m)})
		}
	}
	return all
}
