package liveness

import (
	"context"
	"slices"
	"strings"

	"mc/internal/machine"
	"mc/internal/result"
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

// explain explains a lasso: what it neglects (never does although it could), and a smallest remedy (additional
// fairness conditions with which the property holds).
//
// It searches for the remedy breadth-first. First it tries single conditions on what the lasso neglects. If the
// property is still violated, it adds a condition on something that the new lasso neglects, and so on.
func (g *Graph) explain(ctx context.Context, p *Property, declared []machine.Condition, lasso *machine.Behaviour, effort *int) *result.Explanation {
	e := &result.Explanation{Part: g.Partial}
	neglected := g.neglected(declared, lasso)
	for _, n := range neglected {
		e.Neglected = append(e.Neglected, n.Neglect)
	}
	// The loop neglects no whole action and no condition. Then name single instances that it never takes.
	if e.Neglected == nil {
		e.Neglected = g.starved(declared, lasso)
	}
	tried := map[string]bool{}
	for queue := extendRemedy(nil, neglected); len(queue) > 0 && e.Tried < maxTries; queue = queue[1:] {
		remedy := queue[0]
		all, names := slices.Clone(declared), []string{}
		for _, n := range remedy {
			all, names = append(all, n.remedy), append(names, n.remedy.Name)
		}
		// Remedies are sorted, so the same conditions give the same key in whatever order they were added.
		key := strings.Join(names, " ")
		if tried[key] {
			continue
		}
		tried[key] = true

		// Check the property again with the remedy. It holds if no fair component violates it.
		conditions := p.newConditionSet(all)
		found := g.fairComponents(ctx, p, conditions)
		holds := found.empty()
		isLastTry := e.Tried+1 >= maxTries
		extend := !holds && len(remedy) < maxRemedy && !isLastTry
		var nextLasso *machine.Behaviour
		if extend {
			// Both phases of building it end with ctx: an explanation gets no extra time. lasso closes found.
			nextLasso = g.lasso(ctx, ctx, p, conditions, found, effort)
		} else {
			found.close()
		}
		// In a partial graph, the remedy may only force all behaviours out of the explored part. That is no proof.
		allLeaveBound := holds && g.Partial && !g.canDecide(ctx, p, conditions)
		if ctx.Err() != nil { // then components may be missing
			e.CutShort = true
			return e
		}
		e.Tried++
		switch {
		case allLeaveBound: // nothing is left that could violate or satisfy the property
			e.Leaves = true
		case holds:
			e.Remedy = names
			return e
		case extend && nextLasso == nil:
			e.CutShort = true
			return e
		case extend:
			queue = append(queue, extendRemedy(remedy, g.neglected(declared, nextLasso))...)
		}
	}
	return e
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

// neglected returns the actions that lead to a different state somewhere on the loop of a lasso but are not taken in
// it. Of an action that is taken, it returns the instances that have a fairness condition of their own and are not
// taken.
//
// Each comes with a remedy: a fairness condition that would rule this loop out.
func (g *Graph) neglected(declared []machine.Condition, b *machine.Behaviour) (all []neglect) {
	loop, _ := g.m.NewEvaluator(nil).Loop(b) // after a fault, the loop is empty, and nothing is neglected
	whole := map[int]bool{}                  // actions that are neglected as a whole
	for i, a := range g.m.Actions {
		enabled, states := neverTaken(loop, func(move machine.Move) bool { return g.m.ActionOf(move.Label) == i })
		if states == 0 {
			continue
		}
		whole[i] = true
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
		// The rank orders the conditions of a remedy: the declared ones first, then those for actions.
		all = append(all, neglect{Neglect: n, remedy: g.m.ConditionFor(i, strength), rank: len(declared) + i})
	}
	labelOfWhole := func(l machine.Label) bool { return whole[g.m.ActionOf(l)] }
	moveOfWhole := func(move machine.Move) bool { return labelOfWhole(move.Label) }
	for i, c := range declared {
		if slices.ContainsFunc(c.Labels, labelOfWhole) || slices.ContainsFunc(c.Moves, moveOfWhole) {
			continue // its action is already listed
		}
		if _, states := neverTaken(loop, c.Has); states > 0 {
			n := result.Neglect{Action: c.Subject, Enabled: states, States: len(loop), Conditions: []string{c.Name}}
			// The lasso is fair although it never takes c, so c is weak. The remedy is its strong form.
			c.Name, c.Strength = "SF("+c.Subject+")", machine.Strong
			all = append(all, neglect{Neglect: n, remedy: c, rank: i})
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
// most often. Their actions may be fair as a whole where they should be fair for each argument.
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
	// List no more instances than a suggested remedy may have conditions.
	for _, move := range moves[:min(len(moves), maxRemedy)] {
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
