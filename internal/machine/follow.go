package machine

import (
	"fmt"
	"slices"
)

// StepError describes the first step of a list of instances that a machine cannot take.
type StepError struct {
	Step     int // 0 is the initial state, as in Trace.Steps
	Instance Instance

	// Exactly one of these is set. It is the reason.
	Unknown string   // a missing action, parameter or value
	Blocked *Blocker // why the step is not enabled
	Fault   *Fault   // the spec failed during the step
}

func (f *StepError) Error() string {
	at := fmt.Sprintf("step %d, %s", f.Step, f.Instance)
	switch {
	case f.Unknown != "":
		return at + ": " + f.Unknown
	case f.Fault != nil:
		return at + ": " + f.Fault.Error()
	}
	return fmt.Sprintf("%s, is not possible: %s", at, f.Blocked.Reason)
}

// Follow takes the given steps, starting in the state from. If a step cannot be taken, the
// behaviour ends before it, and the error is not nil. Only the last step may fail an assertion.
func (m *Machine) Follow(from []byte, steps []Instance) (*Behaviour, *StepError) {
	b := &Behaviour{States: [][]byte{from}, Loop: NoLoop}
	w := m.NewWorker()
	for i, in := range steps {
		l, unknown := m.Find(b.States[i], in)
		if unknown != "" {
			return b, &StepError{Step: i + 1, Instance: in, Unknown: unknown}
		}
		next, blocked, fault := w.Step(b.States[i], l)
		if fault.Asserts() && i == len(steps)-1 {
			return m.FailingStep(b, l), nil
		}
		if blocked != nil || fault != nil {
			return b, &StepError{Step: i + 1, Instance: in, Blocked: blocked, Fault: fault}
		}
		b.States = append(b.States, slices.Clone(next))
		b.Labels = append(b.Labels, l)
	}
	return b, nil
}
