package result

import (
	"slices"

	"mc/internal/machine"
)

// Trace is a behaviour as text. It contains everything that is printed, so it can be
// shown without the spec.
type Trace struct {
	Spec     string                `json:"spec"`
	Bug      string                `json:"bug,omitempty"`     // the key of the bug report that the spec models
	Command  string                `json:"command,omitempty"` // the command line that finds the trace
	Config   machine.Configuration `json:"config"`
	Property string                `json:"property"` // the violated property or reached witness
	Meaning  string                `json:"meaning,omitempty"`
	Expected bool                  `json:"expected,omitempty"` // see Result
	Kind     Kind                  `json:"kind,omitempty"`
	Verdict  Verdict               `json:"verdict"`
	// Shortest reports whether no shorter behaviour proves the same verdict.
	Shortest bool        `json:"shortest,omitempty"`
	Lanes    []string    `json:"lanes"`
	Steps    []TraceStep `json:"steps"` // Steps[0] is the initial state
	// Skipped is the number of steps before Steps[0] that are left out because there are too many. Then Steps[0] is
	// no initial state, and Steps[i] is step Skipped+i of the behaviour.
	Skipped int `json:"skipped,omitempty"`
	// Omitted is the number of fields left out of all steps because there are too many.
	Omitted int    `json:"omitted,omitempty"`
	Loop    int    `json:"loop"` // the last state equals that of Steps[Loop]; -1 if there is no loop
	Fault   string `json:"fault,omitempty"`
	// Lasts explains why nothing ends the violation.
	Lasts string `json:"lasts,omitempty"`
	// Why explains which values make the property false. See describe.Why.
	Why []string `json:"why,omitempty"`
	// Because lists the steps that are needed for the last state.
	Because []Cause `json:"because,omitempty"`
	// Reads names the fields on which the property depends. See describe.Reads.
	Reads []string `json:"reads,omitempty"`

	// Machine and Behaviour are what the trace was made from, or nil if it was read from a file.
	Machine   *machine.Machine `json:"-"`
	Behaviour *Behaviour       `json:"-"`
}

// TraceStep is a step and the state it leads to.
type TraceStep struct {
	machine.Instance
	Doc string `json:"doc,omitempty"`
	// Text is a sentence about the step. Its subject is the lane, if there are lanes.
	Text     string            `json:"text,omitempty"`
	Lane     string            `json:"lane,omitempty"`
	Messages []machine.Message `json:"messages,omitempty"`
	Fields   []Field           `json:"fields"`
	Picture  []machine.Row     `json:"picture,omitempty"` // if the spec draws its states
	Flow     *Flow             `json:"flow,omitempty"`    // if the spec does not draw its steps
	// OnlyTime reports whether nothing happens in the step except that time passes.
	OnlyTime bool `json:"onlyTime,omitempty"`
	// Because lists the earlier steps that are needed for this one to be possible and
	// have the same effect. Idle reports whether the outcome of the trace does not
	// depend on this step.
	Because []Cause `json:"because,omitempty"`
	Idle    bool    `json:"idle,omitempty"`
	// Location is where the spec declares the action.
	Location machine.Location `json:"location,omitzero"`
}

// Cause is an earlier step of a trace and the fields written by it that a later step
// needs.
type Cause struct {
	Step   int      `json:"step"`
	Fields []string `json:"fields"`
}

// Field is a part of a state and its value.
type Field struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	Zero  bool   `json:"zero,omitempty"` // whether it is false, empty, or a zero that is no identifier or constant
	// Of is the property that a field of an abstract state belongs to. It is the first part of
	// Name.
	Of string `json:"of,omitempty"`
	// Elements are the elements of a Set, Bag or Seq as text. Changes are printed without the other ones.
	Elements []string `json:"elements,omitempty"`
	Ordered  bool     `json:"ordered,omitempty"` // whether it is a Seq
}

// Compare compares an old value f of a collection with a new one, g. It returns the elements that only f has, and those
// that only g has. Duplicates count separately, and a result without elements is nil.
func (f Field) Compare(g Field) (removed, added []string) {
	rest := slices.Clone(f.Elements)
	for _, e := range g.Elements {
		if i := slices.Index(rest, e); i >= 0 {
			rest = slices.Delete(rest, i, i+1)
		} else {
			added = append(added, e)
		}
	}
	if len(rest) == 0 {
		return nil, added
	}
	return rest, added
}

// Length returns the number of steps of the behaviour, including skipped ones.
func (t *Trace) Length() int { return t.Skipped + len(t.Steps) - 1 }

// Visible returns those fields of a state that the trace shows. A trace with too many fields omits the same ones from
// all its steps.
func (t *Trace) Visible(state []Field) []Field {
	if t.Omitted == 0 {
		return state
	}
	has := make(map[string]bool, len(t.Steps[0].Fields))
	for _, f := range t.Steps[0].Fields {
		has[f.Name] = true
	}
	return slices.DeleteFunc(slices.Clone(state), func(f Field) bool { return !has[f.Name] })
}

// Flow is what a sequence chart shows of a step if the spec has no Draw: who takes it, and which elements
// of collections it adds or acts on.
type Flow struct {
	Actor    string            `json:"actor"`
	Messages []machine.Message `json:"messages,omitempty"`
}

// Instances returns the action and the arguments of each step of the trace. It skips Steps[0], which is only the first
// state.
func (t *Trace) Instances() []machine.Instance {
	all := make([]machine.Instance, len(t.Steps)-1)
	for i := range all {
		all[i] = t.Steps[i+1].Instance
	}
	return all
}
