// Package explain explains behaviours. It turns them into traces, and finds the earlier steps that each
// step depends on.
package explain

import (
	"cmp"
	"context"
	"slices"

	"mc/internal/machine"
	"mc/internal/machine/supervise"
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
	// Only a behaviour that really reaches the goal can be explained.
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
	ctx         context.Context
	m           *machine.Machine
	goal        machine.Goal
	behaviour   *machine.Behaviour
	evaluator   *machine.Evaluator
	parts       []part
	evaluations int // evaluations so far: see maxEvaluations
}

// part is a part of the state, with its history in the behaviour.
type part struct {
	machine.Part
	writers []int // the steps that change it, counted from 1, ascending
}

// newAnalysis returns an analysis that knows, for each part of the state, which steps of b change it.
func newAnalysis(m *machine.Machine, goal machine.Goal, b *machine.Behaviour) *analysis {
	c := &analysis{m: m, goal: goal, behaviour: b, evaluator: m.NewEvaluator(nil)}
	for _, p := range m.Parts() {
		c.parts = append(c.parts, part{Part: p})
	}
	for step := 1; step < len(b.States); step++ {
		for i := range c.parts {
			if p := &c.parts[i]; !p.Equal(b.States[step-1], b.States[step]) {
				p.writers = append(p.writers, step)
			}
		}
	}
	return c
}

// probe asks whether a state of the behaviour with some parts reset still gives the
// same result.
type probe struct {
	state int // index into Behaviour.States
	same  func(trial []byte) bool
}

// find returns the causes of each step of the behaviour and of its outcome, such as the violation at its end. A cause
// is an earlier step that wrote a field on which they depend. find also marks the idle steps, which the outcome does
// not need. It returns nil if that takes too many evaluations or the context ends.
func (c *analysis) find() *Causality {
	found := &Causality{Idle: make([]bool, c.behaviour.Steps())}
	for i := range c.behaviour.Steps() {
		// A probe tests whether a changed copy of a state gives the same result, here the same step.
		step := probe{state: i, same: func(trial []byte) bool { return c.sameStep(i, trial) }}
		found.Steps = append(found.Steps, c.causesOf(step))
	}
	needed := make([]bool, c.behaviour.Steps()+1) // by step, counted from 1
	// endProbes also marks the steps that belong to the outcome itself, such as those of a loop.
	for _, end := range c.endProbes(needed) {
		found.End = append(found.End, c.causesOf(end)...)
	}
	found.End = merge(found.End)
	if c.evaluations > maxEvaluations || c.ctx.Err() != nil {
		return nil
	}
	found.markNeeded(needed)
	// The steps that are not needed are idle only if the goal is really reached without them.
	if c.reproducesWith(needed) {
		for i := range found.Idle {
			found.Idle[i] = !needed[i+1]
		}
	}
	return found
}

// markNeeded sets needed for each step that is a cause of the outcome, or of another needed step. The steps in needed
// are counted from 1.
func (c *Causality) markNeeded(needed []bool) {
	for _, cause := range c.End {
		needed[cause.Step] = true
	}
	for i, causes := range slices.Backward(c.Steps) { // backwards, since causes precede their effects
		if needed[i+1] {
			for _, cause := range causes {
				needed[cause.Step] = true
			}
		}
	}
}

// causesOf returns the steps that cause a result, such as the value of a predicate, in one state of the behaviour.
// test.state is the index of that state. test.same reports whether a changed copy of the state gives the same result.
//
// causesOf undoes the writes to each part of the state, latest first, as long as the result is the same. The step whose
// write cannot be undone is a cause.
func (c *analysis) causesOf(test probe) (causes []Cause) {
	trial := slices.Clone(c.behaviour.States[test.state])
	writersSoFar := func(p *part) []int { // the steps up to the state that change the part
		firstLater, _ := slices.BinarySearch(p.writers, test.state+1)
		return p.writers[:firstLater]
	}
	lastWriter := func(p *part) int {
		writers := writersSoFar(p)
		return writers[len(writers)-1]
	}
	var changed []*part
	for i := range c.parts {
		if len(writersSoFar(&c.parts[i])) > 0 {
			changed = append(changed, &c.parts[i])
		}
	}
	// Begin with the parts that were written last. Resetting an old part, such as the leader, could give the same result
	// for another reason, and hide a later cause.
	slices.SortStableFunc(changed, func(a, b *part) int {
		return cmp.Compare(lastWriter(b), lastWriter(a))
	})
	// The total work is limited. A trial counts as one evaluation, or as several if there are many parts to compare.
	costPerTrial := 1 + len(c.parts)/fewParts
	for _, p := range changed {
		for _, writer := range slices.Backward(writersSoFar(p)) {
			before, after := c.behaviour.States[writer-1], c.behaviour.States[writer]
			p.Copy(trial, before)
			c.evaluations += costPerTrial
			if c.evaluations > maxEvaluations || c.ctx.Err() != nil {
				return nil
			}
			if !test.same(trial) {
				// The result needs what this step wrote. Put that back, and go on with the next part.
				p.Copy(trial, after)
				causes = append(causes, Cause{Step: writer, Fields: []int{p.Field}})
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

// sameStep reports whether step i, counted from 0, has the same effect in the state trial as in the behaviour. trial
// is the state before the step, with some parts (pieces such as fields) reset to older values.
//
// It compares two steps part by part: from before to after in the behaviour, and from trial to next.
func (c *analysis) sameStep(i int, trial []byte) bool {
	// A move identifies the step by its argument, which may be at another place of a collection in trial.
	next, blocked, fault := c.evaluator.StepByMove(trial, c.m.Move(c.behaviour.States[i], c.behaviour.Labels[i]))
	if blocked != nil || fault != nil {
		return false
	}
	before, after := c.behaviour.States[i], c.behaviour.States[i+1]
	for j := range c.parts {
		p := &c.parts[j]
		switch {
		case p.Equal(next, after): // both steps give it the same value
		case p.Equal(before, after) && p.Equal(trial, next): // neither step changes it
		// SameChange needs a field. Hidden stands for the bytes of the state that belong to none.
		case p.Field != machine.Hidden && c.m.SameChange(p.Field, before, after, trial, next):
			// Both add and remove the same elements of a collection. The others do not matter.
		default:
			return false
		}
	}
	return true
}

// endProbes returns tests (probes) of whether the outcome of the behaviour, such as a violation, survives a change of
// its final states. A probe has the index of a state, and a function same. That gets a changed copy of the state
// (trial), and reports whether it still gives the outcome.
//
// If a step is itself part of the outcome, endProbes sets needed[n] for its number n, counted from 1.
func (c *analysis) endProbes(needed []bool) []probe {
	last := c.behaviour.Steps()
	if c.goal.SpecFault {
		// The outcome is a fault of the spec: the changed state must give the same one.
		was := c.evaluator.Fault(c.behaviour.States[last])
		return []probe{{state: last, same: func(trial []byte) bool {
			is := c.evaluator.Fault(trial)
			return is != nil && is.Kind == was.Kind && is.Where == was.Where && is.What == was.What
		}}}
	}
	switch c.m.Properties[c.goal.Property].Kind.Scope() {
	case machine.OnBehaviours:
		return c.lassoProbes(needed)
	case machine.OnSteps:
		// A step invariant: the last step must still be possible from the changed state, and still violate it.
		needed[last] = true
		from := last - 1 // the state before the violating step
		return []probe{{state: from, same: func(trial []byte) bool {
			move := c.m.Move(c.behaviour.States[from], c.behaviour.Labels[from]) // the action and its arguments
			next, blocked, fault := c.evaluator.StepByMove(trial, move)
			if blocked != nil || fault != nil {
				return false
			}
			reached, _ := c.evaluator.Reaches(c.goal, trial, slices.Clone(next)) // a fault is another outcome
			return reached
		}}}
	}
	return []probe{{state: last, same: func(trial []byte) bool {
		reached, _ := c.evaluator.Reaches(c.goal, nil, trial) // no previous state; a fault is another outcome
		return reached
	}}}
}

// lassoProbes returns the probes for the violation of a temporal property. A probe tests whether the outcome is the
// same in a changed copy (trial) of one state. Here the predicates on which the violation depends must keep their
// values, and no fairness condition that the loop does not take may become enabled.
//
// needed marks the steps that a shortened counterexample must keep. lassoProbes marks all steps of the loop.
func (c *analysis) lassoProbes(needed []bool) (all []probe) {
	b, last := c.behaviour, c.behaviour.Steps()
	lasso, fault := c.evaluator.Lasso(b, c.goal.Property)
	if fault != nil {
		return nil
	}
	for i := lasso.Loop + 1; i <= last; i++ { // steps are counted from 1
		needed[i] = true
	}
	monitor := c.m.Properties[c.goal.Property].Monitor
	violationStart := monitor.Violation(lasso)         // the index of a state
	dependsOn := monitor.Needed(lasso, violationStart) // by state: the bit set of predicates that the violation needs
	for i, predicates := range dependsOn {
		if predicates == 0 {
			continue
		}
		all = append(all, probe{state: i, same: func(trial []byte) bool {
			values, fault := c.evaluator.Values(c.goal.Property, trial)
			// Both are bit sets of the predicates that are true.
			changed := values ^ lasso.States[i]
			return fault == nil && changed&predicates == 0
		}})
	}
	if b.Loop == machine.NoLoop { // a finite behaviour, for which fairness does not matter
		return all
	}
	return append(all, c.fairnessProbes(len(lasso.States))...)
}

// fairnessProbes returns a probe for each state in the loop of a counterexample. The loop ends before the index end.
//
// A probe tests whether the counterexample survives a change of one state; trial is the changed copy. These probes test
// that the loop remains fair: the change must not newly enable a fairness condition whose steps the loop never takes.
func (c *analysis) fairnessProbes(end int) (all []probe) {
	loop, _ := c.evaluator.Loop(c.behaviour) // no fault: the behaviour was verified
	// condition.Counts reports whether one of the given steps belongs to the condition.
	taken := func(condition machine.Condition) bool {
		return slices.ContainsFunc(loop, func(s machine.LoopState) bool { return condition.Counts(s.Taken) })
	}
	untaken := slices.DeleteFunc(c.m.ConditionsOn(loop), taken)
	if len(untaken) == 0 {
		return nil
	}
	for i := c.behaviour.Loop; i < end; i++ {
		staysFair := func(trial []byte) bool {
			steps, fault := c.evaluator.Steps(trial)
			enabled := c.m.Moves(trial, steps.Labels)
			newlyEnabled := func(condition machine.Condition) bool {
				enabledBefore := loop[i-c.behaviour.Loop].Enabled
				return condition.Counts(enabled) && !condition.Counts(enabledBefore)
			}
			return fault == nil && !slices.ContainsFunc(untaken, newlyEnabled)
		}
		all = append(all, probe{state: i, same: staysFair})
	}
	return all
}

// reproducesWith reports whether the behaviour reaches its goal with only the needed steps.
// All steps of a loop are needed.
func (c *analysis) reproducesWith(needed []bool) bool {
	short := &machine.Behaviour{States: slices.Clone(c.behaviour.States[:1]), Loop: c.behaviour.Loop, Fault: c.behaviour.Fault}
	for i, original := range c.behaviour.Labels {
		if !needed[i+1] { // needed counts steps from 1, Labels from 0
			if i < c.behaviour.Loop {
				short.Loop-- // the loop begins one step earlier
			}
			continue
		}
		// The same move can have another label here, if its argument is at another place in a collection.
		state := short.States[short.Steps()]
		label, exists := c.m.Label(state, c.m.Move(c.behaviour.States[i], original))
		if !exists { // the collection lacks the argument here
			return false
		}
		next, blocked, fault := c.evaluator.Step(state, label)
		if blocked != nil || fault != nil {
			return false
		}
		short.States, short.Labels = append(short.States, slices.Clone(next)), append(short.Labels, label)
	}
	// The steps have just been replayed, so only the goal is left to check.
	return c.evaluator.VerifyPrefix(short, short.Steps(), c.goal) == nil
}
