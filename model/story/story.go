// Package story helps a spec to report a bug to people who do not read specs. A [Story] turns steps
// into sentences ([Drawing]) and states into pictures ([Picture]), and a [Note] explains a violation.
// [About] lists the scenarios of a bug report, its claims, and the gaps of its fix.
//
// None of this is needed to check a spec. See spec/installsnapshot for an example.
package story

import (
	"mc/internal/machine"
)

// Story describes the steps and states of a spec to readers. All fields may be nil.
type Story[S any] struct {
	Lanes   []string                  // the components of the system, in order
	Draw    func(d *Drawing, s, t *S) // describes the step from s to t
	Picture func(p *Picture, s *S)    // draws a state; by default, pictures show its fields
}

// Note explains the violation of a property. Make one with [Violated] or [Lasts], and pass it to
// [mc/model.Property.Doc].
type Note struct{ change }

type change = machine.Opaque[func(*machine.Property)]

func noteOf(f func(*machine.Property)) (n Note) {
	*machine.Inside(&n) = f
	return n
}

// Violated describes what is wrong if the property is violated: "two clients have the lock".
// It is the headline of the counterexample. Without it, mc prints the text of Doc.
func Violated(text string) Note {
	return noteOf(func(p *machine.Property) { p.Violated = text })
}

// Lasts returns a note that explains why a violation persists. The function why gets the last state of a
// counterexample, and its text is printed after that state. The text should name what would end the violation, and why
// that does not happen in this state.
func Lasts[S any](why func(*S) string) Note {
	return noteOf(func(p *machine.Property) {
		p.Lasts = func(s any) string { return why(s.(*S)) }
	})
}
