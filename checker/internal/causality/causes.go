// Package causality explains behaviours. It turns them into traces, and finds the earlier steps that each
// step depends on.
package causality

import (
	"cmp"
	"context"
	"slices"

	"mc/internal/machine"
	"mc/internal/supervise"
)

// Causality lists, for each step of a behaviour and for its outcome, the earlier steps
// that they depend on: those that wrote the fields they read.
//
// The reads of a Go function cannot be observed. Instead, fields are reset to older
// values. A step depends on a field if its result is different then: it is no longer
// enabled, or changes other fields, or writes other values. The fields are reset one
// after the other, each to the oldest value that makes no difference, and remain reset.
// The other fields are a minimal set of causes. If either of two fields satisfies a
// condition, only one of them is in the set. Only values from the same behaviour are
// tried.
//
// The causes of one step are the sufficient causes of Halpern and Pearl, "Causes and
// Explanations", 2005, with older values as contingencies. The steps that the outcome
// depends on are the dynamic slice of Korel and Laski, "Dynamic Program Slicing", 1988.
type Causality struct {
	Steps [][]Cause // Steps[i] has the causes of the step to States[i+1]
	End   []Cause   // causes of the outcome
	// Idle marks the steps that do not contribute to the outcome. The behaviour reaches
	// its goal without all of them, which has been verified.
	Idle []bool
}

// Cause is an earlier step and the fields written by it that are needed.
type Cause struct {
	Step   int   // counted from 1; Behaviour.Labels[Step-1] is its label
	Fields []int // indices into Machine.FieldNames, ascending; or machine.Hidden
}

const (
	// maxEvaluations limits the number of evaluated steps and states per behaviour.
	// States with many parts count several times, because the parts are compared.
	maxEvaluations = 1 << 20
	fewParts       = 64
)

// Causes returns the causes in a behaviour that reaches a goal, or nil if it cannot find them, or ctx ends first. It
// evaluates the spec in mixtures of the behaviour's states, and gives up if a function of the spec does not
// return for one of them. If the function loops forever, its goroutine keeps running.
func Causes(ctx context.Context, m *machine.Machine, goal machine.Goal, b *machine.Behaviour) *Causality {
	if b.Fault != nil && (b.Fault.Kind == machine.Nondeterministic || b.Fault.Kind == machine.Asymmetric) {
		return nil // evaluating the state again need not reproduce these
	}
	if m.Verify(b, goal) != nil {
		return nil
	}
	c := newAnalysis(m, goal, b)
	c.ctx = ctx
	var found *Causality
	fault := supervise.Run(m, []*machine.Worker{c.evaluator.Worker}, supervise.ExplainTimeout, func() { found = c.find() })
	if fault != nil {
		return nil
	}
	return found
}

// analysis looks for the causes in one behaviour.
type analysis struct {
	ctx       context.Context
	m         *machine.Machine
	goal      machine.Goal
	b         *machine.Behaviour
	evaluator *machine.Evaluator
	parts     []part
	tries     int // see maxEvaluations
}

// part is a part of the state, with its history in the behaviour.
type part struct {
	machine.Part
	writers []int // steps that change it, ascending
}

func newAnalysis(m *machine.Machine, goal machine.Goal, b *machine.Behaviour) *analysis {
	c := &analysis{m: m, goal: goal, b: b, evaluator: m.NewEvaluator(nil)}
	for _, p := range m.Parts() {
		c.parts = append(c.parts, part{Part: p})
	}
	for n := 1; n < len(b.States); n++ {
		for i := range c.parts {
			if p := &c.parts[i]; !p.Equal(b.States[n-1], b.States[n]) {
				p.writers = append(p.writers, n)
			}
		}
	}
	return c
}

// probe asks whether a state of the behaviour with some parts reset still gives the
// same result.
type probe struct {
	state int
	same  func(trial []byte) bool
}

// find returns the causes of all steps and of the outcome, or nil if that takes too many evaluations or the context ends.
func (c *analysis) find() *Causality {
	found := &Causality{Idle: make([]bool, c.b.Steps())}
	for i := range c.b.Steps() {
		step := probe{state: i, same: func(trial []byte) bool { return c.sameStep(i, trial) }}
		found.Steps = append(found.Steps, c.causesOf(step))
	}
	needed := make([]bool, c.b.Steps()+1) // by step, counted from 1
	for _, q := range c.endProbes(needed) {
		found.End = append(found.End, c.causesOf(q)...)
	}
	found.End = merge(found.End)
	if c.tries > maxEvaluations || c.ctx.Err() != nil {
		return nil
	}
	for _, cause := range found.End {
		needed[cause.Step] = true
	}
	for i := c.b.Steps(); i > 0; i-- { // causes precede their effects
		if needed[i] {
			for _, cause := range found.Steps[i-1] {
				needed[cause.Step] = true
			}
		}
	}
	if c.reproducesWith(needed) {
		for i := range found.Idle {
			found.Idle[i] = !needed[i+1]
		}
	}
	return found
}

// causesOf resets the parts of a state one after the other to older values, as long as the
// result is the same. If a part cannot be reset further, the step that wrote it is a
// cause. The parts that were written last come first: resetting an old part, such as the
// leader, could give the same result for another reason, and hide a later cause.
func (c *analysis) causesOf(q probe) (causes []Cause) {
	trial := slices.Clone(c.b.States[q.state])
	written := func(p *part) int { // number of writers up to the state
		n, _ := slices.BinarySearch(p.writers, q.state+1)
		return n
	}
	var changed []*part
	for i := range c.parts {
		if written(&c.parts[i]) > 0 {
			changed = append(changed, &c.parts[i])
		}
	}
	slices.SortStableFunc(changed, func(a, b *part) int {
		return cmp.Compare(b.writers[written(b)-1], a.writers[written(a)-1])
	})
	for _, p := range changed {
		for n := written(p) - 1; n >= 0; n-- {
			writer := p.writers[n]
			p.Copy(trial, c.b.States[writer-1])
			c.tries += 1 + len(c.parts)/fewParts
			if c.tries > maxEvaluations || c.ctx.Err() != nil {
				return nil
			}
			if !q.same(trial) {
				p.Copy(trial, c.b.States[writer])
				causes = append(causes, Cause{writer, []int{p.Field}})
				break
			}
		}
	}
	return merge(causes)
}

// merge sorts causes by step and merges those with the same step.
func merge(causes []Cause) (all []Cause) {
	slices.SortStableFunc(causes, func(a, b Cause) int { return cmp.Compare(a.Step, b.Step) })
	for _, x := range causes {
		if n := len(all); n > 0 && all[n-1].Step == x.Step {
			all[n-1].Fields = slices.Concat(all[n-1].Fields, x.Fields)
		} else {
			all = append(all, x)
		}
	}
	for i := range all {
		slices.Sort(all[i].Fields)
		all[i].Fields = slices.Compact(all[i].Fields)
	}
	return all
}

// sameStep reports whether step i, counted from 0, has the same effect in the state
// trial as in the behaviour.
func (c *analysis) sameStep(i int, trial []byte) bool {
	next, blocked, fault := c.evaluator.StepByMove(trial, c.m.Move(c.b.States[i], c.b.Labels[i]))
	if blocked != nil || fault != nil {
		return false
	}
	before, after := c.b.States[i], c.b.States[i+1]
	for j := range c.parts {
		p := &c.parts[j]
		switch {
		case p.Equal(next, after): // both steps give it the same value
		case p.Equal(before, after) && p.Equal(trial, next): // neither step changes it
		case p.Field != machine.Hidden && c.m.SameChange(p.Field, before, after, trial, next):
			// Both add and remove the same elements of a collection. The others do not matter.
		default:
			return false
		}
	}
	return true
}

// endProbes returns the probes for the outcome. It sets needed for the steps that
// belong to the outcome itself.
func (c *analysis) endProbes(needed []bool) []probe {
	last := c.b.Steps()
	if c.goal.SpecFault {
		was := c.evaluator.Fault(c.b.States[last])
		return []probe{{last, func(trial []byte) bool {
			is := c.evaluator.Fault(trial)
			return is != nil && is.Kind == was.Kind && is.Where == was.Where && is.What == was.What
		}}}
	}
	switch c.m.Properties[c.goal.Property].Kind.Scope() {
	case machine.OnBehaviours:
		return c.lassoProbes(needed)
	case machine.OnSteps:
		needed[last] = true
		return []probe{{last - 1, func(trial []byte) bool {
			next, blocked, fault := c.evaluator.StepByMove(trial, c.m.Move(c.b.States[last-1], c.b.Labels[last-1]))
			if blocked != nil || fault != nil {
				return false
			}
			reached, _ := c.evaluator.Reaches(c.goal, trial, slices.Clone(next))
			return reached
		}}}
	}
	return []probe{{last, func(trial []byte) bool {
		reached, _ := c.evaluator.Reaches(c.goal, nil, trial)
		return reached
	}}}
}

// lassoProbes returns the probes for the violation of a temporal property. All steps of
// the loop are needed. The predicates on which the violation depends must keep their values.
// No fairness condition that the loop does not take may become enabled.
func (c *analysis) lassoProbes(needed []bool) (all []probe) {
	b, last := c.b, c.b.Steps()
	lasso, fault := c.evaluator.Lasso(b, c.goal.Property)
	if fault != nil {
		return nil
	}
	for i := lasso.Loop + 1; i <= last; i++ {
		needed[i] = true
	}
	m := c.m.Properties[c.goal.Property].Monitor
	for i, predicates := range m.Needed(lasso, m.Violation(lasso)) {
		if predicates == 0 {
			continue
		}
		all = append(all, probe{i, func(trial []byte) bool {
			v, fault := c.evaluator.Values(c.goal.Property, trial)
			return fault == nil && (v^lasso.States[i])&predicates == 0
		}})
	}
	if b.Loop < 0 {
		return all
	}
	return append(all, c.fairnessProbes(len(lasso.States))...)
}

// fairnessProbes returns a probe for each state of the loop: whether no additional fairness
// condition is enabled that the loop does not take.
func (c *analysis) fairnessProbes(end int) (all []probe) {
	loop, _ := c.evaluator.Loop(c.b)
	untaken := slices.DeleteFunc(c.m.ConditionsOn(loop), func(x machine.Condition) bool {
		return slices.ContainsFunc(loop, func(s machine.LoopState) bool { return x.Counts(s.Taken) })
	})
	for i := c.b.Loop; i < end && len(untaken) > 0; i++ {
		all = append(all, probe{i, func(trial []byte) bool {
			steps, fault := c.evaluator.Steps(trial)
			enabled := c.m.Moves(trial, steps.Labels)
			return fault == nil && !slices.ContainsFunc(untaken, func(x machine.Condition) bool {
				return x.Counts(enabled) && !x.Counts(loop[i-c.b.Loop].Enabled)
			})
		}})
	}
	return all
}

// reproducesWith reports whether the behaviour reaches its goal with only the needed steps.
// All steps of a loop are needed.
func (c *analysis) reproducesWith(needed []bool) bool {
	d := &machine.Behaviour{States: slices.Clone(c.b.States[:1]), Loop: c.b.Loop, Fault: c.b.Fault}
	for i, l := range c.b.Labels {
		if !needed[i+1] {
			if i < c.b.Loop {
				d.Loop--
			}
			continue
		}
		l, exists := c.m.Label(d.States[d.Steps()], c.m.Move(c.b.States[i], l))
		next, blocked, fault := c.evaluator.Step(d.States[d.Steps()], l)
		if !exists || blocked != nil || fault != nil {
			return false
		}
		d.States, d.Labels = append(d.States, slices.Clone(next)), append(d.Labels, l)
	}
	return c.evaluator.VerifyPrefix(d, d.Steps(), c.goal) == nil
}
