package machine

import (
	"bytes"
	"fmt"
	"slices"
)

// Misfit describes the first step of a trace, or of a list of instances, that a machine
// cannot take.
type Misfit struct {
	Step     int // 0 is the initial state, as in Trace.Steps
	Instance Instance

	// Exactly one of these is set. It is the reason.
	Unknown string       // a missing action, parameter or value
	Blocked string       // the guard's first false conjunct
	Fault   *Fault       // the spec failed during the step
	Differ  []Difference // the step leads to a different state than in the trace
	Open    bool         // the loop of the lasso does not close

	// Label is the label of Instance, if the machine has it.
	Label Label
}

// Difference is a field that differs between two states.
type Difference struct {
	Name, Want, Got string
	NoWant, NoGot   bool // the field is missing in this state
}

// Error returns one line, without the values that differ.
func (f *Misfit) Error() string {
	at := fmt.Sprintf("step %d, %s", f.Step, f.Instance)
	if f.Step == 0 {
		at = "the initial state"
	}
	switch {
	case f.Unknown != "":
		return at + ": " + f.Unknown
	case f.Fault != nil:
		return at + ": " + f.Fault.Error()
	case f.Blocked != "":
		return fmt.Sprintf("%s, is not possible: %s", at, FalsePart(f.Blocked))
	case f.Open:
		return at + ": the loop does not close"
	case f.Step == 0:
		return "no initial state is the one of the trace"
	}
	return at + ", leads to another state"
}

// FalsePart describes why an instance is blocked. The argument is a result of
// Worker.Step.
func FalsePart(conjunct string) string {
	switch conjunct {
	case wholeGuard:
		return "its guard is false"
	case absent:
		return absent
	case excluded:
		return "it is " + excluded
	}
	return fmt.Sprintf("%q is false", conjunct)
}

// Take takes the given steps, starting in the state from. If a step cannot be taken,
// the behaviour ends before it and misfit is the reason. Otherwise misfit is nil.
func (m *Machine) Take(from []byte, steps []Instance) (b *Behaviour, misfit *Misfit) {
	b = &Behaviour{States: [][]byte{from}, Loop: -1}
	w := m.NewWorker()
	for i, in := range steps {
		f := &Misfit{Step: i + 1, Instance: in}
		if f.Label, f.Unknown = m.Find(b.States[i], in); f.Unknown != "" {
			return b, f
		}
		var next []byte
		next, f.Blocked, f.Fault = w.Step(b.States[i], f.Label)
		if f.Blocked != "" || f.Fault != nil {
			return b, f
		}
		b.States, b.Labels = append(b.States, slices.Clone(next)), append(b.Labels, f.Label)
	}
	return b, nil
}

// Follow takes the steps of a trace and compares the fields of each state. The
// behaviour ends at the first difference, and misfit is the reason. If no initial state
// matches, the behaviour has no states. If the whole trace matches, misfit is nil.
func (m *Machine) Follow(t *Trace) (b *Behaviour, misfit *Misfit) {
	b = &Behaviour{Loop: -1}
	if len(m.Init) == 0 {
		return b, &Misfit{Unknown: "there is none"}
	}
	instances := t.Instances()
	// States with equal fields may differ in hidden ones, so try every initial state.
	for _, s := range m.Init {
		c, f := m.follow(t, s, instances)
		if f == nil {
			return c, nil
		}
		if misfit == nil || f.Step > misfit.Step || f.Step == 0 && misfit.Step == 0 && len(f.Differ) < len(misfit.Differ) {
			b, misfit = c, f
		}
	}
	return b, misfit
}

// Instances returns the instances of the trace's steps.
func (t *Trace) Instances() []Instance {
	all := make([]Instance, len(t.Steps)-1)
	for i := range all {
		all[i] = t.Steps[i+1].Instance
	}
	return all
}

func (m *Machine) follow(t *Trace, from []byte, steps []Instance) (*Behaviour, *Misfit) {
	b, misfit := m.Take(from, steps)
	for i := range b.States {
		if d := Differences(t.Steps[i].Fields, t.Shown(m.Fields(b.States[i]))); len(d) > 0 {
			f := &Misfit{Step: i, Differ: d}
			if i > 0 {
				f.Instance, f.Label = steps[i-1], b.Labels[i-1]
			}
			b.States, b.Labels = b.States[:i], b.Labels[:max(0, i-1)]
			return b, f
		}
	}
	if last := b.Steps(); misfit == nil && t.Loop >= 0 {
		if !bytes.Equal(b.States[last], b.States[t.Loop]) {
			return b, &Misfit{Step: last, Instance: t.Steps[last].Instance, Open: true}
		}
		b.Loop = t.Loop
	}
	return b, misfit
}

// Differences returns the fields that differ between two states.
func Differences(want, got []Field) (all []Difference) {
	if slices.EqualFunc(want, got, func(f, g Field) bool { return f.Name == g.Name && f.Value == g.Value }) {
		return nil
	}
	values := make(map[string]string, len(got))
	for _, f := range got {
		values[f.Name] = f.Value
	}
	for _, f := range want {
		v, has := values[f.Name]
		delete(values, f.Name)
		if !has || v != f.Value {
			all = append(all, Difference{Name: f.Name, Want: f.Value, Got: v, NoGot: !has})
		}
	}
	for _, f := range got {
		if _, left := values[f.Name]; left {
			all = append(all, Difference{Name: f.Name, Got: f.Value, NoWant: true})
		}
	}
	return all
}
