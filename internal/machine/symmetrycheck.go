package machine

import (
	"cmp"
	"hash/maphash"
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
)

// Renamings returns the number of renamings of a state, including the identity. The
// result is at most math.MaxUint64.
func (m *Machine) Renamings() uint64 {
	n := uint64(1)
	for _, y := range m.Symmetry {
		for i := 2; i <= y.Members; i++ {
			hi, lo := bits.Mul64(n, uint64(i))
			if hi > 0 {
				return math.MaxUint64
			}
			n = lo
		}
	}
	return n
}

// CheckSymmetry compares a state with all its renamings, or with most random ones if
// there are more. It returns a fault if a renaming has a different representative or
// different successors, or if Within, a property or Terminal has a different value.
// Terminal is only compared if a property uses it. Fault.Set is the symmetric set whose
// members are treated differently.
func (m *Machine) CheckSymmetry(w *Worker, state []byte, properties []int, most uint64, r *rand.Rand) *Fault {
	if w.canon == nil {
		return nil
	}
	c := symmetryCheck{m: m, w: w, properties: properties, state: state}
	if fault := c.look(); fault != nil {
		return fault
	}
	if all := m.Renamings(); all-1 <= most {
		for by := uint64(1); by < all; by++ {
			if fault := c.compare(c.numbered(by)); fault != nil {
				return c.blame(by, fault)
			}
		}
		return nil
	}
	for range most {
		by := r.Uint64()
		if fault := c.compare(c.numbered(by)); fault != nil {
			return c.blame(by, fault)
		}
	}
	return nil
}

// VerifySymmetry compares all states in the orbit of a state with each other, as CheckSymmetry does. It stops after
// about most states, and returns the number of those that it has visited. Like Canonize, it can return Stopped.
//
// An orbit is often much smaller than the group of all renamings. It is enumerated with two generators for each
// set: the exchange of the first two members, and the rotation of all. Each state of the orbit is compared with its
// images under them. Comparing only the representative would prove nothing about the other states.
func (m *Machine) VerifySymmetry(w *Worker, state []byte, properties []int, most uint64) (states uint64, _ *Fault) {
	if w.canon == nil {
		return 0, nil
	}
	// Finding a representative can take as long as enumerating the orbit. Different representatives in one
	// orbit only make the search larger, so a part of the orbit is enough to notice them.
	const canonized = 24
	c := symmetryCheck{m: m, w: w, properties: properties}
	orbit := m.NewTree(state)
	for at := 0; at < orbit.Len() && uint64(at) <= most; at++ {
		if w.canon.stop != nil && w.canon.stop(0) {
			return uint64(at), Stopped
		}
		c.state, c.anyRepresentative = orbit.State(at), at >= canonized
		if fault := c.look(); fault != nil {
			return uint64(at + 1), fault
		}
		for set, y := range m.Symmetry {
			for _, length := range slices.Compact([]int{min(2, y.Members), y.Members}) {
				fault := c.compare(func(state []byte) *Fault { return w.rotate(state, set, length) })
				if fault != nil && fault != Stopped {
					fault.Set = y.Name
				}
				if fault != nil {
					return uint64(at + 1), fault
				}
				orbit.Add(c.states.State(1), 0, at)
			}
		}
	}
	return uint64(orbit.Len()), nil
}

// numbered returns the renaming with the given number: see Worker.Rename.
func (c *symmetryCheck) numbered(by uint64) func(state []byte) *Fault {
	return func(state []byte) *Fault { return c.w.Rename(state, by) }
}

// blame adds the symmetric set to a fault that renaming the state by the given number shows. It
// renames the members of one set after the other, until that shows a fault too.
func (c *symmetryCheck) blame(by uint64, fault *Fault) *Fault {
	if fault == Stopped {
		return fault
	}
	state := slices.Clone(c.state)
	unit := uint64(1) // renames no member of the sets before
	for _, y := range c.m.Symmetry {
		all := (&Machine{Symmetry: []Symmetry{y}}).Renamings()
		one := symmetryCheck{m: c.m, w: c.w, properties: c.properties, state: state}
		found := one.look()
		if found == nil {
			found = one.compare(c.numbered(by % all * unit))
		}
		if fault.Set = y.Name; found != nil && found != Stopped {
			found.Set = y.Name
			return found
		}
		by, unit = by/all, unit*all
		state = slices.Clone(one.states.State(1))
	}
	return fault
}

// symmetryCheck compares one state with its renamings.
type symmetryCheck struct {
	m          *Machine
	w          *Worker
	properties []int
	state      []byte
	within     bool
	steps      *Batch // from state
	seed       maphash.Seed

	anyRepresentative bool // whether to skip the comparison of representatives

	states  *Batch // the representative of state, a renaming, and its representative
	renamed *Batch // steps, with their states renamed
	others  *Batch // steps from the renaming
}

// look evaluates the state.
func (c *symmetryCheck) look() (fault *Fault) {
	if c.steps == nil {
		c.steps, c.states, c.renamed, c.others = c.m.NewBatch(16), c.m.NewBatch(3), c.m.NewBatch(16), c.m.NewBatch(16)
		c.seed = maphash.MakeSeed()
	}
	c.steps.Truncate(0)
	c.states.Truncate(0)
	for range 3 {
		c.states.Append(c.state)
	}
	if c.within, fault = c.w.Within(c.state); fault == nil && c.within {
		fault = c.w.Expand(c.state, c.steps)
	}
	if fault != nil || c.anyRepresentative {
		return fault
	}
	return c.w.Canonize(c.states.State(0))
}

// compare compares the state with one of its renamings.
func (c *symmetryCheck) compare(rename func(state []byte) *Fault) *Fault {
	other := c.states.State(1)
	copy(other, c.state)
	if fault := rename(other); fault != nil {
		return fault
	}
	if fault := c.compareRepresentatives(other); fault != nil {
		return fault
	}
	within, fault := c.w.Within(other)
	if fault != nil {
		return fault
	}
	if within && c.within {
		if fault := c.compareSteps(other, rename); fault != nil {
			return fault
		}
	}
	if within != c.within {
		return c.namesMember(&Call{Kind: CallWithin})
	}
	for _, p := range c.properties {
		if c.m.Properties[p].Kind.Scope() == OnEnds {
			ends1, f1 := c.w.Terminal(c.state)
			if ends2, f2 := c.w.Terminal(other); ends1 != ends2 || (f1 == nil) != (f2 == nil) {
				return c.namesMember(&Call{Kind: CallTerminal})
			}
		}
		v1, f1 := c.w.Values(p, c.state)
		if v2, f2 := c.w.Values(p, other); v1 != v2 || (f1 == nil) != (f2 == nil) {
			return c.namesMember(&Call{Kind: CallProperty, Property: p})
		}
	}
	return nil
}

// compareRepresentatives compares the representative of the state with that of its renaming.
func (c *symmetryCheck) compareRepresentatives(other []byte) *Fault {
	if c.anyRepresentative {
		return nil
	}
	representative := c.states.State(2)
	copy(representative, other)
	if fault := c.w.Canonize(representative); fault != nil {
		return fault
	}
	if string(representative) == string(c.states.State(0)) {
		return nil
	}
	return &Fault{
		Kind: Asymmetric, Where: whereRename,
		What: "a state and its renaming have different representatives: " +
			"the renaming function does not compose, or renames an integer that has no identifier type of its own",
		Keys: c.w.canon.derived.misleading(wordsOf(c.state), wordsOf(other)),
	}
}

// compareSteps compares the steps from the state with those from its renaming.
func (c *symmetryCheck) compareSteps(other []byte, rename func(state []byte) *Fault) *Fault {
	c.others.Truncate(0)
	if fault := c.w.Expand(other, c.others); fault != nil {
		return &Fault{Kind: Asymmetric, Where: fault.Where, Call: fault.Call, What: "it fails only in a renaming of the state: " + fault.What}
	}
	c.renamed.Truncate(0)
	for i, l := range c.steps.Labels {
		t := c.renamed.Next(c.steps.State(i), l)
		if fault := rename(t); fault != nil {
			return fault
		}
		for _, p := range c.properties {
			if c.m.Properties[p].Kind.Scope() != OnSteps {
				continue
			}
			at1, f1 := c.w.JudgeStep(c.state, c.steps.State(i), []int{p})
			if at2, f2 := c.w.JudgeStep(other, t, []int{p}); at1 != at2 || (f1 == nil) != (f2 == nil) {
				return c.namesMember(&Call{Kind: CallProperty, Property: p})
			}
		}
	}
	if c.sum(c.renamed) == c.sum(c.others) {
		return nil
	}
	if action := firstDifference(c.m.stepsOf(c.renamed), c.m.stepsOf(c.others)); action != "" {
		action, _, _ = strings.Cut(action, "\x00")
		return &Fault{Kind: Asymmetric, Where: "action " + action, Call: &Call{Label: c.m.Actions[c.m.Action(action)].First},
			What: c.notRenamed(c.m.Action(action))}
	}
	return nil
}

// notRenamed returns the possible reasons for a difference. It names the fields without one of which
// the renamed steps of an action would be those from the renaming.
func (c *symmetryCheck) notRenamed(action int) string {
	var found, renamed []string
	for j, f := range c.m.fields {
		array, _, _ := strings.Cut(f.name, "[")
		without := func(b *Batch) (states []string) {
			for i, l := range b.Labels {
				if c.m.ActionOf(l) != action {
					continue
				}
				s := slices.Clone(b.State(i))
				for j, g := range c.m.fields {
					if name, _, _ := strings.Cut(g.name, "["); name == array {
						clear(c.m.FieldBytes(j, s))
					}
				}
				states = append(states, string(s))
			}
			return states
		}
		if !slices.Contains(found, array) && firstDifference(without(c.renamed), without(c.others)) == "" {
			found = append(found, array)
		}
		for i := range c.steps.Labels {
			if string(c.m.FieldBytes(j, c.steps.State(i))) != string(c.m.FieldBytes(j, c.renamed.State(i))) {
				renamed = append(renamed, array)
			}
		}
	}
	forgotten := slices.DeleteFunc(slices.Clone(found), func(f string) bool { return slices.Contains(renamed, f) })
	if len(forgotten) == 0 && len(found) > 0 {
		return "it treats members differently, or " + strings.Join(found, " or ") + " is also renamed where 0 means none"
	}
	return cmp.Or(strings.Join(forgotten, " or "), "a field") + " is not renamed, or it treats members differently"
}

// sum returns a hash of the steps in a batch that does not depend on their order.
func (c *symmetryCheck) sum(b *Batch) (sum uint64) {
	for i, l := range b.Labels {
		sum += maphash.Bytes(c.seed, b.State(i)) * uint64(2*c.m.ActionOf(l)+1)
	}
	return sum
}

// stepsOf returns the action and the bytes of each state in the batch.
func (m *Machine) stepsOf(b *Batch) (all []string) {
	for i, l := range b.Labels {
		all = append(all, m.Actions[m.ActionOf(l)].Name+"\x00"+string(b.State(i)))
	}
	return all
}

func (c *symmetryCheck) namesMember(call *Call) *Fault {
	return c.m.FaultIn(call, NamesMember, "it has different values in a state and its renaming")
}

// firstDifference returns the smallest string that is in only one of the sets, or "".
func firstDifference(a, b []string) string {
	slices.Sort(a)
	slices.Sort(b)
	a, b = slices.Compact(a), slices.Compact(b)
	for i := 0; i < len(a) || i < len(b); i++ {
		switch {
		case i == len(a):
			return b[i]
		case i == len(b) || a[i] < b[i]:
			return a[i]
		case b[i] < a[i]:
			return b[i]
		}
	}
	return ""
}
