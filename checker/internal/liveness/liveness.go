// Package liveness checks temporal properties on the explored state graph.
//
// A temporal.Monitor follows each behaviour and recognizes whether it violates the property. If a
// fair behaviour does, there is also one that enters a strongly connected component of the graph of
// states and monitor states, and stays there forever. The property is violated if there is such a
// component that is fair and in which the monitor keeps its promises.
//
// The reduction to components is from Lichtenstein and Pnueli, "Checking That Finite
// State Concurrent Programs Satisfy Their Linear Specification", 1985. Removing nodes
// for strong fairness is from Emerson and Lei, "Modalities for Model Checking", 1987.
// There is one difference: a behaviour may always stutter. So every single node is a
// component with a step to itself, which does not count as taken for any fairness
// condition.
package liveness

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mc/internal/machine/memory"
	"mc/internal/machine/supervise"
	"mc/model/result"
)

// ErrLeaves is the reason why a property is incomplete although all states within the bound were
// searched.
var ErrLeaves = errors.New("nothing to check: every fair behaviour that could violate a temporal property leaves the bound")

// Check checks a temporal property on the graph. exhausted is true if the search has expanded all states within the
// bound. Otherwise the verdict can only be violated or incomplete.
//
// The result is nil if ctx ended or memory ran out first. The error explains why the result or a part of it is missing,
// such as the behaviour of a violated property.
//
// [Graph.SplitByElement] must have succeeded. Several goroutines may check different properties at once.
func (g *Graph) Check(ctx context.Context, p *Property, exhausted bool) (r *result.Result, err error) {
	defer func() {
		if out := memory.Recovered(recover()); out != nil {
			err = out
		}
	}()
	property := &g.m.Properties[p.index]
	defer p.closeNodes()
	if !p.monitor.Simple {
		err = p.buildProduct(ctx)
	}
	if err != nil {
		return new(result.New(property, result.Incomplete)), fmt.Errorf("property %s: %w", property.Name, err)
	}
	if uint64(p.nodes())+uint64(p.stateLimit) > MaxNodes { // the number of keys in the search for a lasso
		return new(result.New(property, result.Incomplete)), errors.New("too many states for " + property.Name)
	}
	conditions := p.newConditionSet(g.declared)
	if g.byElement { // an action is fair for each element of a collection
		// g.declared has conditions only for the elements that the search has met, and so may be empty.
		conditions.anyFairness = true
	}
	b := g.refutation(ctx, p, conditions) // a counterexample that needs no loop
	if b != nil {
		r = new(result.New(property, result.Violated))
		r.Behaviour, r.Steps = b, b.Steps()
		return r, nil
	}
	found := g.fairComponents(ctx, p, conditions) // the parts of the graph that have a fair, violating loop
	if !found.empty() && property.Step != nil {   // testing all steps takes time, so it is done only now
		found.close()
		if err := p.dropSatisfyingSteps(ctx); err != nil {
			return new(result.New(property, result.Incomplete)), fmt.Errorf("property %s: %w", property.Name, err)
		}
		found = g.fairComponents(ctx, p, conditions)
	}
	if found.empty() {
		found.close()
		return g.withoutViolation(ctx, p, conditions, exhausted)
	}
	return g.withViolation(ctx, p, conditions, found)
}

// withViolation returns the result for a violated property, with a lasso (a path that ends in a loop) and its
// explanation. found has the strongly connected components in which a fair loop violates the property. withViolation
// releases found. If time runs out before there is a lasso, it returns the result without one, and an error.
func (g *Graph) withViolation(
	ctx context.Context, p *Property, conditions *conditionSet, found groups,
) (*result.Result, error) {
	property := &g.m.Properties[p.index]
	r := new(result.New(property, result.Violated))
	// g.lasso builds some lasso, shortens it, and releases found. Shortening ends with ctx. Building gets a little more
	// time, since a long counterexample is better than none.
	buildCtx, release := supervise.Prolong(ctx, lassoGrace)
	defer release()
	effort := g.Effort // a budget of work, which the lasso and its explanation share
	r.Behaviour = g.lasso(ctx, buildCtx, p, conditions, found, &effort)
	if r.Behaviour == nil {
		if buildCtx.Err() != nil {
			return r, fmt.Errorf("%w, before a counterexample was built", context.Cause(ctx))
		}
		// No path leads to the components. The search has ended early, and has stored their states but not the steps
		// to them.
		return new(result.New(property, result.Incomplete)), nil
	}
	r.Steps = r.Behaviour.Steps()
	r.Explanation = g.explain(ctx, p, conditions.all, r.Behaviour, &effort)
	return r, nil
}

// withoutViolation returns the result for a property for which the graph has no violating fair loop. exhausted reports
// whether the search has expanded all states within the spec's bound. If not, the result is incomplete. An error is a
// further reason why the property is undecided: ctx has ended, or the bound hides all relevant behaviours (ErrLeaves).
func (g *Graph) withoutViolation(ctx context.Context, p *Property, conditions *conditionSet, exhausted bool) (*result.Result, error) {
	property := &g.m.Properties[p.index]
	// In a partial graph, the spec's bound has cut off states. It may have cut off every fair behaviour in which a
	// violation could occur, and then finding none proves nothing.
	allLeaveBound := exhausted && g.Partial && !g.canDecide(ctx, p, conditions)
	switch {
	case ctx.Err() != nil: // the search for loops may have ended early, so the property counts as unchecked
		return nil, Unchecked(context.Cause(ctx))
	case allLeaveBound:
		return new(result.New(property, result.Incomplete)), ErrLeaves
	case !exhausted:
		return new(result.New(property, result.Incomplete)), nil
	}
	r := result.New(property, result.Holds)
	// The property holds vacuously if its premise, such as p in "p leads to q", is never true.
	r.Vacuous = !p.premiseOccurs()
	// Tell the user if the spec declares fairness, but the property would hold without it.
	r.NeedsNoFairness = len(conditions.all) > 0 && !r.Vacuous && !g.violatedWithoutFairness(ctx, p)
	return &r, nil
}

// Unchecked returns the reason why a search is incomplete if something has ended it before the temporal properties
// were checked.
func Unchecked(cause error) error { return fmt.Errorf("%w, before temporal properties", cause) }

// lassoGrace is the time left to create a lasso after the context has ended, if the
// property is known to be violated.
const lassoGrace = 100 * time.Millisecond
