package machine

import (
	"fmt"
	"slices"
)

// Misfit describes the first step of a list of instances that a machine cannot take.
type Misfit struct {
	Step     int // 0 is the initial state, as in Trace.Steps
	Instance Instance

	// Exactly one of these is set. It is the reason.
	Unknown string // a missing action, parameter or value
	Blocked string // the guard's first false conjunct
	Fault   *Fault // the spec failed during the step

	// Label is the label of Instance, if the machine has it.
	Label Label
}

// Difference is a field that differs between two states.
type Difference struct {
	Name, Want, Got string
	NoWant, NoGot   bool // the field is missing in this state
}

func (f *Misfit) Error() string {
	at := fmt.Sprintf("step %d, %s", f.Step, f.Instance)
	switch {
	case f.Unknown != "":
		return at + ": " + f.Unknown
	case f.Fault != nil:
		return at + ": " + f.Fault.Error()
	}
	return fmt.Sprintf("%s, is not possible: %s", at, FalsePart(f.Blocked))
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

// Instances returns the instances of the trace's steps.
func (t *Trace) Instances() []Instance {
	all := make([]Instance, len(t.Steps)-1)
	for i := range all {
		all[i] = t.Steps[i+1].Instance
	}
	return all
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
