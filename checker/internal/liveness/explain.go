package liveness

import (
	"context"
	"slices"
	"strings"

	"mc/internal/machine"
	"mc/model/result"
)

const (
	maxRemedy = 3  // maximum number of conditions in a remedy
	maxTries  = 24 // maximum number of sets tried for one explanation
)

// neglect is something that a lasso never does although it is possible, and the fairness that
// would forbid that.
type neglect struct {
	result.Neglect
	remedy machine.Condition
	rank   int // in a remedy: declared conditions come first, then actions
}

// explain explains a lasso that violates p: what it neglects (never does although it could), and a smallest remedy
// (fairness conditions that make p hold if they are added to the declared ones). *effort is the remaining budget for
// shortening further lassos.
func (g *Graph) explain(
	ctx context.Context, p *Property, declared []machine.Condition, lasso *machine.Behaviour, effort *int,
) *result.Explanation {
	e := &result.Explanation{Part: g.Partial} // whether it rests on only a part of the states
	neglected := g.neglected(declared, lasso)
	for _, n := range neglected {
		e.Neglected = append(e.Neglected, n.Neglect)
	}
	// If the loop neglects no whole action and no condition, name single instances that it never takes.
	if e.Neglected == nil {
		e.Neglected = g.starved(declared, lasso)
	}
	if p.memory.try(func() { g.findRemedy(ctx, e, p, declared, neglected, effort) }) != nil {
		e.CutShort = true
	}
	return e
}

// withRemedy returns the declared fairness conditions followed by those of a remedy, and the names of the latter.
func withRemedy(declared []machine.Condition, remedy []neglect) (all []machine.Condition, names []string) {
	all, names = slices.Clone(declared), []string{}
	for _, n := range remedy {
		all, names = append(all, n.remedy), append(names, n.remedy.Name)
	}
	return all, names
}

// findRemedy searches for a smallest remedy: fairness conditions that make p hold if they are added to the declared
// ones. It stores the outcome in e. *effort is the remaining budget for shortening lassos.
//
// The search is breadth-first. It begins with one condition for each thing that the counterexample neglects (never does
// although it could). If p is still violated, it adds a condition for something that the new lasso neglects, and so on.
func (g *Graph) findRemedy(
	ctx context.Context, e *result.Explanation, p *Property, declared []machine.Condition, neglected []neglect,
	effort *int,
) {
	tried := map[string]bool{}
	for queue := extendRemedy(nil, neglected); len(queue) > 0 && e.Tried < maxTries; queue = queue[1:] {
		remedy := queue[0]
		all, names := withRemedy(declared, remedy)
		// Remedies are sorted, so the same conditions give the same key in whatever order they were added.
		key := strings.Join(names, " ")
		if tried[key] {
			continue
		}
		tried[key] = true

		conditions := p.newConditionSet(all)
		isLastTry := e.Tried+1 >= maxTries
		mayExtend := len(remedy) < maxRemedy && !isLastTry
		holds, nextLasso := g.recheck(ctx, p, conditions, mayExtend, effort)
		// If a bound has cut off the graph, p may hold merely because the remedy forces every behaviour across the
		// bound. That is no proof.
		allLeaveBound := holds && g.Partial && !g.canDecide(ctx, p, conditions)
		if ctx.Err() != nil { // then components may be missing
			e.CutShort = true
			return
		}
		e.Tried++
		switch {
		case allLeaveBound: // note that for the report, and try the next remedy
			e.Leaves = true
		case holds:
			e.Remedy = names
			return
		case mayExtend && nextLasso == nil: // building the lasso was given up
			e.CutShort = true
			return
		case mayExtend:
			queue = append(queue, extendRemedy(remedy, g.neglected(declared, nextLasso))...)
		}
	}
}

// recheck reports whether p holds under the given fairness conditions. If it does not and wantLasso is true, recheck
// also returns a counterexample, unless ctx ends first. *effort is the remaining budget for shortening it.
func (g *Graph) recheck(
	ctx context.Context, p *Property, conditions *conditionSet, wantLasso bool, effort *int,
) (holds bool, _ *machine.Behaviour) {
	// These are the strongly connected components in which a fair behaviour can stay forever and violate p.
	violating := g.fairComponents(ctx, p, conditions)
	holds = violating == nil
	if holds || !wantLasso {
		p.memory.release(violating)
		return holds, nil
	}
	// lasso takes one context for shortening the counterexample and one for building it. This counterexample is not
	// reported to the user, so both may be given up when ctx ends.
	return false, g.lasso(ctx, ctx, p, conditions, violating, effort) // releases violating
}

// extendRemedy returns all ways to extend a remedy by one of the neglected items, each sorted by rank. A neglected item
// is something that a counterexample could do but never does. A remedy lists the items that need fairness to rule out
// the counterexamples.
func extendRemedy(remedy, neglected []neglect) (longer [][]neglect) {
	for _, n := range neglected {
		extended := append(slices.Clone(remedy), n)
		slices.SortFunc(extended, func(a, b neglect) int { return a.rank - b.rank })
		longer = append(longer, extended)
	}
	return longer
}

// neglected returns what the loop of the lasso b could do but never does: first whole actions, then declared fairness
// conditions of the other actions. Each comes with a remedy: a fairness condition that would rule this loop out.
func (g *Graph) neglected(declared []machine.Condition, b *machine.Behaviour) []neglect {
	loop, _ := g.m.NewEvaluator(nil).Loop(b) // after a fault, the loop is empty, and nothing is neglected
	actions, isNeglectedAction := g.neglectedActions(declared, loop)
	conditions := g.neglectedConditions(declared, loop, isNeglectedAction) // skips the conditions of those actions
	return append(actions, conditions...)
}

// neglectedActions returns the actions that are enabled somewhere in a loop but never taken, and the set of their
// indices. Each comes with the declared fairness conditions that include it, and with a remedy: a fairness condition
// that would rule out the loop.
func (g *Graph) neglectedActions(
	declared []machine.Condition, loop []machine.LoopState,
) (all []neglect, listed map[int]bool) {
	listed = map[int]bool{}
	for i, a := range g.m.Actions {
		enabled, states := neverTaken(loop, func(move machine.Move) bool { return g.m.ActionOf(move.Label) == i })
		if states == 0 {
			continue
		}
		listed[i] = true
		n := result.Neglect{Action: a.Name, Enabled: states, States: len(loop)}
		for _, c := range declared {
			if slices.ContainsFunc(enabled, c.Has) {
				n.Conditions = append(n.Conditions, c.Name)
			}
		}
		strength := machine.Strong
		if states == len(loop) { // weak fairness only forces what stays enabled
			strength = machine.Weak
		}
		rank := len(declared) + i // a list of remedies has the declared conditions first, and then the actions in order
		all = append(all, neglect{Neglect: n, remedy: g.m.ConditionFor(i, strength), rank: rank})
	}
	return all, listed
}

// neglectedConditions returns the declared fairness conditions whose steps are enabled somewhere in a fair loop but
// never taken. It skips the conditions on the listed actions, which the caller reports as a whole.
func (g *Graph) neglectedConditions(
	declared []machine.Condition, loop []machine.LoopState, listed map[int]bool,
) (all []neglect) {
	// A condition names its steps by labels, or by moves if they must act on a certain element of a collection.
	labelListed := func(l machine.Label) bool { return listed[g.m.ActionOf(l)] }
	moveListed := func(move machine.Move) bool { return labelListed(move.Label) }
	for i, c := range declared {
		if slices.ContainsFunc(c.Labels, labelListed) || slices.ContainsFunc(c.Moves, moveListed) {
			continue
		}
		if _, states := neverTaken(loop, c.Has); states > 0 {
			n := result.Neglect{Action: c.Subject, Enabled: states, States: len(loop), Conditions: []string{c.Name}}
			// The loop is fair although it never takes c, so c is weak. Strong fairness would rule the loop out.
			strong := c
			strong.Name, strong.Strength = "SF("+c.Subject+")", machine.Strong
			// The rank keeps the suggested conditions in the order in which the spec declares them.
			all = append(all, neglect{Neglect: n, remedy: strong, rank: i})
		}
	}
	return all
}

// neverTaken returns the selected moves that are enabled in a loop, and the number of states in which one is. It
// returns nothing if the loop takes one of them.
func neverTaken(loop []machine.LoopState, selected func(machine.Move) bool) (enabled []machine.Move, states int) {
	for _, s := range loop {
		if slices.ContainsFunc(s.Taken, selected) {
			return nil, 0
		}
		before := len(enabled)
		for _, move := range s.Enabled {
			if selected(move) {
				enabled = append(enabled, move)
			}
		}
		if len(enabled) > before {
			states++
		}
	}
	return enabled, states
}

// starved returns some instances that are enabled in the loop of a lasso, but never taken: those that are enabled
// most often. They hint at missing fairness: an action that is fair only as a whole can ignore one argument forever.
func (g *Graph) starved(declared []machine.Condition, b *machine.Behaviour) (all []result.Neglect) {
	loop, fault := g.m.NewEvaluator(nil).Loop(b)
	if fault != nil {
		return nil
	}
	var moves []machine.Move // in the order of the loop
	enabled, taken := map[machine.Move]int{}, map[machine.Move]bool{}
	for _, s := range loop {
		for _, move := range s.Enabled {
			if enabled[move] == 0 {
				moves = append(moves, move)
			}
			enabled[move]++
		}
		for _, move := range s.Taken {
			taken[move] = true
		}
	}
	moves = slices.DeleteFunc(moves, func(move machine.Move) bool { return taken[move] })
	slices.SortStableFunc(moves, func(a, b machine.Move) int { return enabled[b] - enabled[a] })
	const maxListed = maxRemedy // the same limit as for the fairness conditions that mc suggests
	for _, move := range moves[:min(len(moves), maxListed)] {
		// Report in how many of the loop's states the instance is enabled, and which declared conditions cover it.
		n := result.Neglect{Action: g.m.InstanceOf(move).String(), Enabled: enabled[move], States: len(loop)}
		for _, c := range declared {
			if c.Has(move) {
				n.Conditions = append(n.Conditions, c.Name)
			}
		}
		all = append(all, n)
	}
	return all
}
