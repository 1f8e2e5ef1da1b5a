package liveness

import (
	"fmt"

	"mc/checker/internal/seen"
	"mc/internal/core/machine"
)

// checkSteps checks a formula with a step predicate. Testing all steps is slow, so it first looks
// for a violation that may use any step. The steps also matter if one of them may satisfy the
// property on the way out of the constraint.
func (c *check) checkSteps() error {
	mayLeave := c.g.Exhausted && c.g.Partial && c.continuesOutside()
	if !mayLeave && !c.isViolated(c.declared) {
		return c.concludeHolds()
	}
	if err := c.dropSatisfyingSteps(); err != nil {
		return fmt.Errorf("property %s: %w", c.definition.Name, err)
	}
	return c.checkFormula()
}

// dropSatisfyingSteps removes from c.nodeEdges the steps that satisfy the property's step predicate
// (Step in [machine.Property]). A counterexample's loop may use only the remaining edges. Its
// prefix may still use any edge, because such a violation can begin in any state. If ctx ends, some
// edges are missing. The monitor must be simple.
func (c *check) dropSatisfyingSteps() error {
	g := c.g
	c.nodeEdges = g.derive()
	w := g.m.NewWorker()
	only := []int{c.index}
	from, to := g.m.NewState(), g.m.NewState()
	var targets []seen.Ref
	var labels []machine.Label
	for state := range c.searched.roots {
		g.set.Read(seen.Ref(state), from)
		targets = targets[:0]
		labels = labels[:0]
		for target, class := range edges(g, state) {
			g.set.Read(seen.Ref(target), to)
			found, evalErr := w.CheckStep(from, to, only)
			if evalErr != nil {
				return evalErr
			}
			if found < 0 {
				targets = append(targets, seen.Ref(target))
				labels = append(labels, g.classes[class].label)
			}
		}
		c.nodeEdges.append(state, targets, labels)
		c.memory.chargeOther(c.nodeEdges.Bytes())
	}
	return nil
}
