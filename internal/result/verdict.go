// Package result holds what searches return: a [Run], which has a [Result] for each property, and a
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
)

// IfFound returns the verdict for a property to whose [machine.Goal] some behaviour leads.
func IfFound(k machine.Kind) Verdict {
	if k == machine.Witness {
		return Reachable
	}
	return Violated
}

// IfNotFound returns the verdict for a property to whose [machine.Goal] no behaviour leads.
func IfNotFound(k machine.Kind) Verdict {
	if k == machine.Witness {
		return Unreachable
	}
	return Holds
}

// New returns the result for a property with the given verdict, without a trace.
func New(p *machine.Property, v Verdict) Result {
	r := Result{Property: p.Name, Kind: p.Kind, Meaning: Meaning(p, v), Verdict: v, Location: p.Location()}
	if v == Violated {
		r.Gap = p.Gap
	}
	r.Expected = r.Meaning != "" && (v == Unreachable || v == Violated && p.Violated == "")
	return r
}

// Meaning explains a verdict: what is wrong if the property is violated, or else what it promises.
func Meaning(p *machine.Property, v Verdict) string {
	if v == Violated && p.Violated != "" {
		return p.Violated
	}
	return p.Doc
}
