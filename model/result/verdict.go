// Package result holds what searches return: a [Search], which has a [Result] for each property, and a
// [Trace] for each counterexample. It also decides what a verdict means for the exit code: see [Status].
// Package checker has aliases of its types for users.
package result

import "mc/internal/machine"

// Verdict is the result of a search for one property.
type Verdict string

// The verdicts. Incomplete means that the search ended before the property was decided.
const (
	Holds       Verdict = "holds"
	Violated    Verdict = "violated"
	Reachable   Verdict = "reachable"
	Unreachable Verdict = "unreachable"
	Incomplete  Verdict = "incomplete"
	// NotViolated is about a given run, and says nothing about other behaviours: see [Given].
	NotViolated Verdict = "not violated"
)

// IfFound returns the verdict for a property of the kind k if a search finds a behaviour for it. That behaviour is an
// example for a witness, and a counterexample for any other kind.
func IfFound(k Kind) Verdict {
	if k == machine.Witness {
		return Reachable
	}
	return Violated
}

// IfNotFound returns the verdict on a property of kind k after a complete search has found nothing: no state that
// satisfies a witness, or no counterexample to any other property.
func IfNotFound(k Kind) Verdict {
	if k == machine.Witness {
		return Unreachable
	}
	return Holds
}

// New returns the result for a property with the given verdict, without a trace.
func New(p *machine.Property, v Verdict) Result {
	r := Result{Property: p.Name, Kind: p.Kind, Meaning: Meaning(p, v), Verdict: v, Location: p.Location()}
	// A report needs to know if r.Meaning describes what should have been true, rather than what the search has found.
	// That is so for an unreachable witness, and for a violation for which the spec has no text (p.Violated).
	describesExpectation := v == Unreachable || v == Violated && p.Violated == ""
	r.Expected = describesExpectation && r.Meaning != ""
	return r
}

// Meaning returns the text that explains a verdict. For a violation, that is p.Violated, the spec's description of what
// is wrong. Otherwise, or if the spec has none, it is p.Doc, which describes what the property promises.
func Meaning(p *machine.Property, v Verdict) string {
	if v == Violated && p.Violated != "" {
		return p.Violated
	}
	return p.Doc
}
