package engine

import (
	"slices"

	"mc/internal/machine"
)

// Summary is what a search or one of its workers has counted and found. Checkpoints contain it as JSON.
type Summary struct {
	Generated, Cut uint64
	Orbits         uint64      // states in the orbits whose symmetry was verified; beyond VerifiedStates, some were not
	Steps          []uint64    // by label
	Found          []Discovery // at most one for each goal
}

// Discovery records that some state of a level shows a goal.
type Discovery struct {
	machine.Goal
	Level int           // number of steps to the state
	Steps int           // length of the behaviour: for a step invariant, one more than Level
	By    machine.Label // the step that revealed it, if any; for walks

	// Fault and State are set for a fault that judging the state again would not show.
	Fault *machine.Fault
	State []byte

	Behaviour *machine.Behaviour `json:"-"` // set after the search
}

// SpecFault is the goal of all faults.
var SpecFault = machine.Goal{SpecFault: true}

// Discovery returns the finding for a goal, or nil.
func (t *Summary) Discovery(goal machine.Goal) *Discovery {
	for i := range t.Found {
		if t.Found[i].Goal == goal {
			return &t.Found[i]
		}
	}
	return nil
}

// HasFault reports whether a fault of the spec was found.
func (t *Summary) HasFault() bool { return t.Discovery(SpecFault) != nil }

// Decided returns the properties that have a finding, in the order in which they were found.
func (t *Summary) Decided() (all []Decision) {
	for _, f := range t.Found {
		if !f.SpecFault {
			all = append(all, Decision{Property: f.Property, Steps: f.Steps})
		}
	}
	return all
}

// Record adds a finding. Of two for the same goal, it keeps that of the earlier level.
func (t *Summary) Record(f Discovery) {
	switch old := t.Discovery(f.Goal); {
	case old == nil:
		t.Found = append(t.Found, f)
	case f.Level < old.Level, f.Level == old.Level && old.Fault == nil && f.Fault != nil:
		*old = f
	}
}

// MoveFrom moves the counts and findings of another tally to t.
func (t *Summary) MoveFrom(from *Summary) {
	t.Generated += from.Generated
	t.Cut += from.Cut
	t.Orbits += from.Orbits
	if t.Steps == nil {
		t.Steps = slices.Clone(from.Steps)
	} else {
		for label, n := range from.Steps {
			t.Steps[label] += n
		}
	}
	for _, f := range from.Found {
		t.Record(f)
	}
	clear(from.Steps)
	*from = Summary{Steps: from.Steps}
}
