package machine

// Kind is the kind of a property.
type Kind string

// The kinds of property.
const (
	Invariant     Kind = "invariant"         // holds in every state
	StepInvariant Kind = "step invariant"    // holds between every state and its successors
	Witness       Kind = "witness"           // some state satisfies it
	NoDeadlock    Kind = "deadlock freedom"  // every state has a step to a different one, or is terminal
	Leads         Kind = "leads-to"          // after every p, some q
	Eventual      Kind = "eventually"        // some p
	Stable        Kind = "eventually always" // from some state on, p in all states
	Recurrent     Kind = "always eventually" // p infinitely often
	Formula       Kind = "formula"           // any temporal formula
)

// Verdict is the result of a search for one property.
type Verdict string

// The verdicts. Incomplete means that the search ended before the property was decided.
const (
	Holds       Verdict = "holds"
	Violated    Verdict = "violated"
	Reached     Verdict = "reachable"
	Unreachable Verdict = "unreachable"
	Incomplete  Verdict = "incomplete"
)
