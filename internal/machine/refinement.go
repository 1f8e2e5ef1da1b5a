package machine

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"unsafe"

	"mc/internal/machine/temporal"
)

// Refinement compares the steps of a machine with those of an abstract one.
type Refinement struct {
	Abstract *Machine
	// mapping writes the abstract state for s to a, which is zero.
	mapping func(s, a unsafe.Pointer)
	views   *sync.Pool
}

// NewRefinement returns a refinement of the abstract spec. The mapping writes the abstract state for s to a. It
// returns an error if that spec is invalid, or has fairness conditions that mc cannot check.
func NewRefinement(abstract *Spec, mapping func(s, a unsafe.Pointer)) (*Refinement, error) {
	m, err := New(abstract, Configuration{})
	if err != nil {
		return nil, err
	}
	if len(m.Init) == 0 {
		return nil, errors.New("it has no initial state when Refines is called")
	}
	for _, c := range m.Conditions() {
		if c.Strength == Strong {
			return nil, fmt.Errorf("%s: mc cannot check strong fairness of an abstract spec", c.Name)
		}
	}
	for i, a := range m.Actions {
		if m.FairByElement(i) {
			return nil, fmt.Errorf("%s: mc cannot check fairness for each element of an abstract spec; use a parameter", a.Name)
		}
	}
	// The views are a pool of buffers with which concurrent workers take steps of the abstract machine.
	return &Refinement{m, mapping, viewsOf(m)}, nil
}

// Fairness returns a property for each weak fairness condition of the abstract machine.
//
// Weak fairness of an action A demands that A is taken or disabled again and again. The property checks only that A is
// disabled again and again. This is the same if each step of A disables A. If a step leaves A enabled, the property
// panics with a *Fault.
func (r *Refinement) Fairness() (all []Property) {
	for _, c := range r.Abstract.Conditions() {
		all = append(all, Property{
			Name: NamePart(c.Subject),
			Kind: AlwaysEventually, Doc: c.Name + " of the abstract spec", Violated: "it breaks " + c.Name + " of the abstract spec",
			Formula: temporal.Now(func(s unsafe.Pointer) bool { return r.disabled(&c, s) }).Eventually().Always(),
		})
	}
	return all
}

// disabled reports whether c, a fairness condition of the abstract spec, is disabled in the abstract state for s: none
// of its steps leads to a different state.
//
// [Refinement.Fairness] assumes that each step of c disables c. disabled checks that too, and panics with a *Fault if
// c is still enabled after one.
func (r *Refinement) disabled(c *Condition, s unsafe.Pointer) bool {
	v := r.views.Get().(*view) // computes the steps of the abstract spec from the state in v.from
	r.mapTo(s, v.from)
	labels, successors := v.stepsOf(c)
	for i, next := range successors {
		copy(v.from, next)
		if again, _ := v.stepsOf(c); again != nil {
			r.mapTo(s, v.from) // back to the state before the first step, for the message
			first, second := r.Abstract.Instance(v.from, labels[i]), r.Abstract.Instance(next, again[0])
			panic(&Fault{Kind: StaysEnabled, Where: c.Name, What: fmt.Sprintf("%s is enabled after %s", second, first)})
		}
	}
	r.views.Put(v)
	return successors == nil
}

// mapTo writes the abstract state for s to a.
func (r *Refinement) mapTo(s unsafe.Pointer, a []byte) {
	clear(a)
	r.mapping(s, unsafe.Pointer(unsafe.SliceData(a)))
	r.Abstract.ClearPadding(Words(a))
}

// allowsStep reports whether the step from s to t changes nothing in the abstract state or is a step
// of the abstract machine. It panics with a *Fault if the abstract machine has one.
func (r *Refinement) allowsStep(s, t unsafe.Pointer) bool {
	v := r.views.Get().(*view)
	r.mapTo(s, v.from)
	r.mapTo(t, v.to)
	stutters := string(v.from) == string(v.to)
	// v.step returns the label of an abstract step from v.from to v.to. With a nil filter, it considers all labels.
	allowed := stutters || v.step(nil) != noLabel
	r.views.Put(v)
	return allowed
}

// allowsInitial reports whether s maps to an initial state of the abstract machine.
func (r *Refinement) allowsInitial(s []byte) bool {
	// Borrow a buffer for an abstract state from a pool, to avoid an allocation.
	v := r.views.Get().(*view)
	defer r.views.Put(v)
	mapped := v.from
	r.mapTo(unsafe.Pointer(unsafe.SliceData(s)), mapped)
	return slices.ContainsFunc(r.Abstract.Init, func(a []byte) bool { return string(a) == string(mapped) })
}

// setRefinementPredicate sets the kind and predicate of p, which claims that m refines a more abstract spec: the
// abstract spec must allow each initial state and each step of m.
//
// The initial states are checked here. If they all pass, p becomes a step invariant. Otherwise p is violated without
// any step, so it becomes an invariant that is false in the initial states that have failed.
func (m *Machine) setRefinementPredicate(p *Property) {
	r := p.Refines
	p.Kind, p.Step = StepInvariant, r.allowsStep
	if p.Violated == "" {
		p.Violated = "the last step is not a step of the abstract spec"
	}
	var badInitial []string
	for _, s := range m.Init {
		if !r.allowsInitial(s) {
			badInitial = append(badInitial, string(s))
		}
	}
	if badInitial != nil {
		p.Kind, p.Step = Invariant, nil
		p.P = func(s unsafe.Pointer) bool {
			return !slices.Contains(badInitial, string(unsafe.Slice((*byte)(s), m.StateBytes)))
		}
		p.Violated = "the initial state is not one of the abstract spec"
	}
}

// Map returns the abstract state for a state of m. It panics if the spec's mapping does.
func (r *Refinement) Map(m *Machine, state []byte) []byte {
	a := r.Abstract.newState()
	r.mapTo(m.Scratch(state), a)
	return a
}
