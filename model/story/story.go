// Package story helps a spec to report a bug to people who do not read specs. A Story turns steps
// into sentences and states into pictures, and a Note explains a violation. About lists the
// scenarios of a bug report, its claims, and what its fix leaves open.
//
// None of this is needed to check a spec. See spec/installsnapshot for an example.
package story

import (
	"unsafe"

	"mc/internal/machine"
)

// Story describes the steps and states of a spec to readers. All fields may be nil.
type Story[S any] struct {
	Lanes   []string                  // the components of the system, in order
	Draw    func(d *Drawing, s, t *S) // describes the step from s to t
	Picture func(p *Picture, s *S)    // draws a state; by default, pictures show its fields
}

// AddTo adds the story to a spec without types. Package model calls it.
func (y Story[S]) AddTo(spec *machine.Spec) {
	spec.Lanes = y.Lanes
	if y.Draw != nil {
		spec.Draw = func(action string, at [3]int, element any, s, t unsafe.Pointer) machine.Drawing {
			d := &Drawing{Action: action, Element: element, at: at}
			y.Draw(d, (*S)(s), (*S)(t))
			return machine.Drawing{Lane: d.lane, Text: d.text, Messages: d.messages, OnlyTime: d.onlyTime}
		}
	}
	if y.Picture != nil {
		spec.Picture = func(s unsafe.Pointer) []machine.Row {
			p := &Picture{}
			y.Picture(p, (*S)(s))
			return p.rows
		}
	}
}

// Note explains the violation of a property. Pass it to model.Property.Doc.
type Note func(*machine.Property)

// Violated describes what is wrong if the property is violated: "two clients have the lock".
// It is the headline of the counterexample. Without it, mc prints the text of Doc.
func Violated(text string) Note { return func(p *machine.Property) { p.Violated = text } }

// Lasts explains a violation that nothing ends. The text is printed after the last state of a
// counterexample: what would end the violation, and why that does not happen, with the values of
// the state.
func Lasts[S any](why func(*S) string) Note {
	return func(p *machine.Property) { p.Lasts = func(s any) string { return why(s.(*S)) } }
}
