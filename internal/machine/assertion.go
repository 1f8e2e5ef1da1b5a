package machine

import (
	"fmt"
	"path"
)

// Assertions is the name of the optional property that no step fails a model.Assert.
//
// A failure unwinds the effect as a panic does, so searches treat it as an [EvalError]: they end after its level, and find a
// shortest path to the state before the step. Only their result makes it a violation, with [Machine.FailingStep].
const Assertions = "Assertions"

// Failure is the panic value of model.Assert.
type Failure struct {
	Text     string
	Location Location
}

// String returns the text in quotes, since it says what is not true, and the line.
func (f Failure) String() string {
	return fmt.Sprintf("%q fails at %s:%d", f.Text, path.Base(f.Location.File), f.Location.Line)
}

// IsAssertion reports whether f, which may be nil, is a failed assertion in a step, and so no error of the spec.
func (f *EvalError) IsAssertion() bool { return f != nil && f.Kind == AssertionFailed && f.InStep }

// FailingStep returns b with one more step, which must fail an assertion. The new state is as the effect has left it
// at the assertion.
func (m *Machine) FailingStep(b *Behaviour, by Label) *Behaviour {
	w, last := m.NewWorker(), b.Last()
	copyWords(w.step, Words(last)) // in case the guard asserts
	_, _, evalErr := w.Step(last, by)
	m.ClearPadding(w.step)
	failing := b.Prefix(b.Steps())
	failing.Append(by, Bytes(w.step))
	failing.Failure = &evalErr.Failure
	return failing
}
