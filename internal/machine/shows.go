package machine

import (
	"bytes"
	"errors"
	"fmt"

	"mc/internal/temporal"
)

// Shows returns nil if the behaviour shows the goal: in its last state, its last
// step, or, if the property is temporal, its loop. Without a loop, a temporal property must be violated
// whatever follows. The error describes what is missing.
//
// Shows uses only the behaviour, so it can verify the result of a search.
func (m *Machine) Shows(b *Behaviour, goal Goal) error {
	if err := m.Replay(b); err != nil {
		return err
	}
	return m.NewJudge(nil).ShowsAfter(b, b.Steps(), goal)
}

// ShownAfter returns the number of steps after which the behaviour first shows the
// goal, or the error of Shows. If there is a loop, a temporal property needs the whole lasso.
func (m *Machine) ShownAfter(b *Behaviour, goal Goal) (steps int, err error) {
	if err := m.Replay(b); err != nil {
		return b.Steps(), err
	}
	j := m.NewJudge(nil)
	if goal.SpecFault || b.Loop < 0 || !m.Properties[goal.Property].Kind.Temporal() {
		for n := range b.Labels {
			if j.ShowsAfter(b, n, goal) == nil {
				return n, nil
			}
		}
	}
	return b.Steps(), j.ShowsAfter(b, b.Steps(), goal)
}

// ShowsAfter is Machine.Shows for the first n steps of a behaviour that has been replayed.
func (j *Judge) ShowsAfter(b *Behaviour, n int, goal Goal) error {
	var from []byte
	if n > 0 {
		from = b.States[n-1]
	}
	if goal.SpecFault {
		if j.Fault(b.States[n]) == nil {
			return errors.New("the spec does not fail in the last state")
		}
		return nil
	}
	p := &j.m.Properties[goal.Property]
	if p.Kind.Temporal() {
		if b.Loop >= 0 {
			return j.showsLasso(b, goal.Property)
		}
		start, fault := j.Lasso(&Behaviour{States: b.States[:n+1], Labels: b.Labels[:n], Loop: -1}, goal.Property)
		if fault != nil {
			return fault
		}
		if at := p.Monitor.Refuted(start.States); at < 0 {
			return errors.New("it has no loop")
		}
		return nil
	}
	shown, fault := j.Shows(goal, from, b.States[n])
	switch {
	case fault != nil:
		return fault
	case shown:
		return nil
	case p.Kind.Scope() == OnSteps && (n == 0 || bytes.Equal(from, b.States[n])):
		return errors.New("the last state has no step leading to it")
	case p.Kind.Shown() == Reached:
		return fmt.Errorf("%s is not reached in the last state", p.Name)
	}
	return fmt.Errorf("%s holds in the last state", p.Name)
}

// showsLasso returns nil if the behaviour is a closed, fair lasso that violates the
// temporal property.
func (j *Judge) showsLasso(b *Behaviour, property int) error {
	if !bytes.Equal(b.States[b.Steps()], b.States[b.Loop]) {
		return errors.New("the loop does not close")
	}
	loop, fault := j.Loop(b)
	if fault != nil {
		return fault
	}
	for _, c := range j.m.ConditionsOn(loop) {
		somewhere, everywhere, taken := false, true, false
		for _, s := range loop {
			enabled := c.Counts(s.Enabled)
			somewhere, everywhere = somewhere || enabled, everywhere && enabled
			taken = taken || c.Counts(s.Taken)
		}
		if c.Strength == Weak && everywhere && !taken || c.Strength == Strong && somewhere && !taken {
			return fmt.Errorf("the loop is not fair: %s", c.Name)
		}
	}
	p := &j.m.Properties[property]
	if lasso, fault := j.Lasso(b, property); fault != nil {
		return fault
	} else if p.Monitor.Violation(lasso) < 0 {
		return fmt.Errorf("the lasso satisfies %s", p.Name)
	}
	return nil
}

// LoopState lists the enabled and taken instances in a state of a loop.
type LoopState struct {
	Enabled []Move // instances that lead to a different state
	Taken   []Move // enabled instances that lead to the next state
}

// ConditionsOn returns the fairness conditions that a loop must satisfy.
func (m *Machine) ConditionsOn(loop []LoopState) []Condition {
	var moves []Move
	for _, s := range loop {
		moves = append(moves, s.Enabled...)
	}
	return m.Conditions(moves...)
}

// Loop returns the states that the lasso visits forever. If it stays in one state, no
// instance is taken there.
func (j *Judge) Loop(b *Behaviour) (loop []LoopState, _ *Fault) {
	for i := b.Loop; i < max(b.Loop+1, b.Steps()); i++ {
		steps, fault := j.Steps(b.States[i])
		if fault != nil {
			return nil, fault
		}
		s := LoopState{Enabled: j.m.Moves(b.States[i], steps.Labels)}
		for n := range steps.Labels {
			if i < b.Steps() && bytes.Equal(steps.State(n), b.States[i+1]) {
				s.Taken = append(s.Taken, s.Enabled[n])
			}
		}
		loop = append(loop, s)
	}
	return loop, nil
}

// Lasso returns the values of the temporal property's predicates along a behaviour. If it has no loop, it
// stays in its last state.
func (j *Judge) Lasso(b *Behaviour, property int) (l temporal.Lasso, _ *Fault) {
	if l.Loop = b.Loop; b.Loop < 0 {
		l.Loop = b.Steps()
	}
	for _, state := range b.States[:max(l.Loop+1, b.Steps())] {
		v, fault := j.Values(property, state)
		if fault != nil {
			return l, fault
		}
		l.States = append(l.States, v)
	}
	return l, nil
}
