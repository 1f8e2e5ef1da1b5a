package machine

import (
	"fmt"
	"sync"
	"unsafe"
)

// view finds the steps between two states, for properties that depend on them.
type view struct {
	*Worker
	from, to []byte
	steps    *Batch
	expanded []byte // the state whose successors are in steps, or empty
}

// viewsOf returns a pool of views. A view has the scratch memory to find the steps between two states, so each
// goroutine needs its own.
func viewsOf(m *Machine) *sync.Pool {
	const initialCapacity = 16
	return &sync.Pool{New: func() any {
		return &view{Worker: m.NewWorker(), from: m.newState(), to: m.newState(), steps: m.NewBatch(initialCapacity)}
	}}
}

// expand sets v.steps to the steps from v.from. It panics with a *Fault if the spec has one.
func (v *view) expand() {
	// Consecutive calls usually have the same state, since a search checks its steps one after the other.
	if string(v.expanded) == string(v.from) {
		return
	}
	v.expanded = v.expanded[:0] // after a panic, v.steps must not count as valid
	v.steps.Truncate(0)
	if fault := v.Expand(v.from, v.steps); fault != nil {
		panic(fault)
	}
	v.expanded = append(v.expanded, v.from...)
}

// noLabel is the result of view.step if there is no such step.
const noLabel = -1

// step returns the first label that leads from v.from to v.to, or noLabel. If only is not nil, it considers only
// the labels l for which only[l] is true.
func (v *view) step(only []bool) int {
	v.expand()
	for i, l := range v.steps.Labels {
		if (only == nil || only[l]) && string(v.steps.State(i)) == string(v.to) {
			return int(l)
		}
	}
	return noLabel
}

// limitToActions makes a step invariant ignore the steps that none of the actions in p.Of takes. As in TLA+, a
// step is a pair of states, so it counts even if another action takes it too.
func (m *Machine) limitToActions(p *Property) error {
	if p.Step == nil || p.Kind.Temporal() {
		return fmt.Errorf("property %s: Of needs a property from EveryStep", p.Name)
	}
	// A name in p.Of selects all instances of an action, or with arguments only some. Each instance has a label.
	actions, selectedLabels := map[string]bool{}, make([]bool, m.Instances)
	for _, name := range p.Of {
		a, labels, err := m.instancesNamed(name)
		if err != nil {
			return fmt.Errorf("property %s: %w", p.Name, err)
		}
		actions[a.Name] = true
		for _, l := range labels {
			selectedLabels[l] = true
		}
	}
	// A view expands states of the machine with only these actions. Workers check steps concurrently, so views come
	// from a pool.
	views := viewsOf(m.Only(func(action string) bool { return actions[action] }))
	// labelOf returns the label with which one of these actions leads from s to t, or noLabel.
	labelOf := func(s, t unsafe.Pointer) int {
		v := views.Get().(*view)
		copy(v.from, unsafe.Slice((*byte)(s), m.StateBytes))
		copy(v.to, unsafe.Slice((*byte)(t), m.StateBytes))
		l := v.step(selectedLabels)
		views.Put(v)
		return l
	}
	holds := p.Step
	p.labelOf = labelOf
	p.Step = func(s, t unsafe.Pointer) bool { return labelOf(s, t) == noLabel || holds(s, t) }
	return nil
}

// AppliesTo reports whether the step invariant is limited to some actions (p.Of), and the given one is among them.
func (p *Property) AppliesTo(action string) bool { return namesAction(p.Of, action) }

// RelabelLastStep attributes the last step of the counterexample b to one of the actions that the step invariant p is
// about (p.Of), if one of them leads to the same state. Several actions may lead there, and a search records only the
// first.
func (p *Property) RelabelLastStep(b *Behaviour) {
	// labelOf runs the actions again, which can panic only if the spec is not deterministic. Then b keeps its label.
	defer func() { _ = recover() }()
	n := b.Steps()
	from, to := Pointer(Words(b.States[n-1])), Pointer(Words(b.States[n]))
	if l := p.labelOf(from, to); l != noLabel {
		b.Labels[n-1] = Label(l)
	}
}
