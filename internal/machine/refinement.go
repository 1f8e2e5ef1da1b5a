package machine

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"unsafe"

	"mc/internal/temporal"
)

// Refinement compares the steps of a machine with those of an abstract one.
type Refinement struct {
	abstract *Machine
	// mapping writes the abstract state for s to a, which is zero.
	mapping func(s, a unsafe.Pointer)
	views   *sync.Pool
}

// NewRefinement returns a refinement of the given spec.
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
	return &Refinement{m, mapping, viewsOf(m)}, nil
}

// Fairness returns a property for each weak fairness condition of the abstract machine.
//
// A behaviour violates WF(A) if A stays enabled forever, but is not taken again. If each step of A
// disables it, a behaviour in which A stays enabled forever does not take it again. Then WF(A) says
// that A is disabled again and again, which is a property of single states. The predicate panics with a
// *Fault if a step of A leaves A enabled.
func (r *Refinement) Fairness() (all []Property) {
	for _, c := range r.abstract.Conditions() {
		all = append(all, Property{
			Name: Word(strings.TrimPrefix(c.Name, "WF(")),
			Kind: Recurrent, Doc: c.Name + " of the abstract spec", Violated: "it breaks " + c.Name + " of the abstract spec",
			Formula: temporal.Now(func(s unsafe.Pointer) bool { return r.disabled(&c, s) }).Eventually().Always(),
		})
	}
	return all
}

// disabled reports whether no instance of c leads from the abstract state for s to a different one.
func (r *Refinement) disabled(c *Condition, s unsafe.Pointer) bool {
	v := r.views.Get().(*view)
	r.mapTo(s, v.from)
	steps := func() (taken []Label, next [][]byte) {
		v.expand()
		for i, l := range v.steps.Labels {
			if slices.Contains(c.Labels, l) && string(v.steps.State(i)) != string(v.from) {
				taken, next = append(taken, l), append(next, slices.Clone(v.steps.State(i)))
			}
		}
		return taken, next
	}
	taken, next := steps()
	for i, a := range next {
		copy(v.from, a)
		if again, _ := steps(); again != nil {
			r.mapTo(s, v.to)
			panic(&Fault{Kind: StaysEnabled, Where: c.Name,
				What: fmt.Sprintf("%s is enabled after %s", r.abstract.Instance(a, again[0]), r.abstract.Instance(v.to, taken[i]))})
		}
	}
	r.views.Put(v)
	return next == nil
}

// mapTo writes the abstract state for s to a.
func (r *Refinement) mapTo(s unsafe.Pointer, a []byte) {
	clear(a)
	r.mapping(s, unsafe.Pointer(unsafe.SliceData(a)))
	for _, p := range r.abstract.layout.pads {
		wordsOf(a)[p.word] &= p.mask
	}
}

// keeps reports whether the step from s to t changes nothing in the abstract state or is a step
// of the abstract machine. It panics with a *Fault if the abstract machine has one.
func (r *Refinement) keeps(s, t unsafe.Pointer) bool {
	v := r.views.Get().(*view)
	r.mapTo(s, v.from)
	r.mapTo(t, v.to)
	kept := string(v.from) == string(v.to) || v.step(nil) >= 0
	r.views.Put(v)
	return kept
}

// begins reports whether the abstract state for s is initial.
func (r *Refinement) begins(s []byte) bool {
	v := r.views.Get().(*view)
	defer r.views.Put(v)
	r.mapTo(unsafe.Pointer(unsafe.SliceData(s)), v.from)
	return slices.ContainsFunc(r.abstract.Init, func(a []byte) bool { return string(a) == string(v.from) })
}

// judgeRefinement sets the predicate of a property with a refinement. If an initial state violates
// it, the shortest counterexample consists of that state. So the property is an invariant then.
func (m *Machine) judgeRefinement(p *Property) {
	r := p.Refines
	p.Kind, p.Step = StepInvariant, r.keeps
	if p.Violated == "" {
		p.Violated = "the last step is not a step of the abstract spec"
	}
	var bad []string
	for _, s := range m.Init {
		if !r.begins(s) {
			bad = append(bad, string(s))
		}
	}
	if bad != nil {
		p.Kind, p.Step = Invariant, nil
		p.P = func(s unsafe.Pointer) bool {
			return !slices.Contains(bad, string(unsafe.Slice((*byte)(s), m.StateBytes)))
		}
		p.Violated = "the initial state is not one of the abstract spec"
	}
}

// fieldsOf returns the fields of the abstract state for s.
func (r *Refinement) fieldsOf(s unsafe.Pointer) (fields []Field) {
	a := bytesOf(make([]uint64, r.abstract.StateBytes/wordBytes))
	defer func() {
		if e := recover(); e != nil {
			clear(a)
			fields = r.abstract.Fields(a)
			for i := range fields {
				fields[i].Value = escaped(fmt.Sprintf("(PANIC=%v)", e)) // like package fmt
			}
		}
	}()
	r.mapTo(s, a)
	return r.abstract.Fields(a)
}

// nearest describes the abstract steps that are most like the step from s to t: an enabled one, and one
// that only its guard prevents.
func (r *Refinement) nearest(s, t unsafe.Pointer) []string {
	m, v := r.abstract, r.views.New().(*view)
	r.mapTo(s, v.from)
	r.mapTo(t, v.to)
	before, after := m.Fields(v.from), m.Fields(v.to)
	// A step is near if few fields differ after it. A field counts double if only one of the steps changes it.
	var texts []string
	least := math.MaxInt
	v.expand()
	for n, l := range v.steps.Labels {
		var would []string
		distance := 0
		for i, f := range m.Fields(v.steps.State(n)) {
			was, is := before[i].Value, after[i].Value
			switch {
			case f.Value == is:
			case f.Value == was:
				would, distance = append(would, fmt.Sprintf("leave %s at %s, not set it to %s", f.Name, was, is)), distance+2
			case is == was:
				would, distance = append(would, fmt.Sprintf("also set %s to %s", f.Name, f.Value)), distance+2
			default:
				would, distance = append(would, fmt.Sprintf("set %s to %s, not %s", f.Name, f.Value, is)), distance+1
			}
		}
		if distance < least && string(v.steps.State(n)) != string(v.from) {
			least = distance
			texts = []string{fmt.Sprintf("the nearest abstract step is %s: it would %s", m.Instance(v.from, l), cmp.Or(strings.Join(would, ", and "), "differ in hidden fields"))}
		}
	}
	for l := range Label(m.Instances) {
		if m.wouldLead(v.from, l, v.to) {
			return slices.Insert(texts, 0, fmt.Sprintf("the abstract step %s would do this, but its guard is false", m.Instance(v.from, l)))
		}
	}
	if texts == nil {
		return []string{"the abstract spec has no step here"}
	}
	return texts
}

// wouldLead reports whether the effect of an instance turns one state into the other, whatever its guard says.
func (m *Machine) wouldLead(from []byte, by Label, to []byte) bool {
	defer func() { _ = recover() }() // the effect may need the guard
	action, at := m.Locate(by)
	t := m.copyOf(from)
	m.Actions[action].Apply(t, at)
	return !m.Actions[action].Excluded && string(m.bytesOf(t)) == string(to)
}
