package machine

// Scope determines where a property is judged.
type Scope uint8

// The scopes.
const (
	OnStates     Scope = iota // in every state
	OnSteps                   // for every step to a different state
	OnEnds                    // in the states without such a step
	OnBehaviours              // for infinite behaviours: the property is temporal
)

// kindInfo describes a kind of property. All differences between kinds belong here,
// except for those of a single engine or output format.
type kindInfo struct {
	kind    Kind
	scope   Scope
	shown   Verdict // if a behaviour shows the property; see Judge.Shows
	unshown Verdict // if no behaviour shows it
}

var kinds = []kindInfo{
	{Invariant, OnStates, Violated, Holds},
	{StepInvariant, OnSteps, Violated, Holds},
	{Witness, OnStates, Reached, Unreachable},
	{NoDeadlock, OnEnds, Violated, Holds},
	{Leads, OnBehaviours, Violated, Holds},
	{Eventual, OnBehaviours, Violated, Holds},
	{Stable, OnBehaviours, Violated, Holds},
	{Recurrent, OnBehaviours, Violated, Holds},
	{Formula, OnBehaviours, Violated, Holds},
}

func (k Kind) info() kindInfo {
	for _, i := range kinds {
		if i.kind == k {
			return i
		}
	}
	return kindInfo{}
}

// Scope returns the scope of properties of this kind.
func (k Kind) Scope() Scope { return k.info().scope }

// Temporal reports whether properties of this kind are judged on infinite behaviours.
func (k Kind) Temporal() bool { return k.Scope() == OnBehaviours }

// Shown returns the verdict if some behaviour shows the property: Violated, or Reached
// for a witness.
func (k Kind) Shown() Verdict { return k.info().shown }

// Unshown returns the verdict if no behaviour shows the property: Holds, or Unreachable
// for a witness.
func (k Kind) Unshown() Verdict { return k.info().unshown }
