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

// explain explains a lasso. It searches for a smallest remedy. First it tries single
// conditions on what the lasso neglects. Then it adds a condition on something that the next
// lasso neglects, and so on.
func (g *Graph) explain(ctx context.Context, o *Property, declared []machine.Condition, lasso *machine.Behaviour, effort *int) *result.Explanation {
	e := &result.Explanation{Part: g.Partial}
	type try struct{ assumed, neglected []neglect }
	queue := []try{{nil, g.neglected(declared, lasso)}}
	for _, n := range queue[0].neglected {
		e.Neglected = append(e.Neglected, n.Neglect)
	}
	if e.Neglected == nil {
		e.Neglected = g.starved(declared, lasso)
	}
	judged := map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		for _, n := range queue[0].neglected {
			assumed := append(slices.Clone(queue[0].assumed), n)
			slices.SortFunc(assumed, func(a, b neglect) int { return a.rank - b.rank })
			all, names := slices.Clone(declared), []string{}
			for _, a := range assumed {
				all, names = append(all, a.remedy), append(names, a.remedy.Name)
			}
			key := strings.Join(names, " ")
			if judged[key] || e.Tried == maxTries {
				continue
			}
			judged[key] = true
			conditions := o.prepare(all)
			found := g.fairComponents(ctx, o, conditions)
			holds, last := found.empty(), len(assumed) == maxRemedy || e.Tried+1 == maxTries
			var next *machine.Behaviour
			if holds || last {
				found.close()
			} else {
				next = g.lasso(ctx, ctx, o, conditions, found, effort)
			}
			leaves := holds && g.Partial && !g.canDecide(ctx, o, conditions)
			if ctx.Err() != nil {
				e.CutShort = true
				return e
			}
			e.Tried++
			if leaves { // nothing is left that could violate or satisfy the property
				e.Leaves = true
				continue
			}
			if holds {
				e.Remedy = names
				return e
			}
			if last {
				continue
			}
			if next == nil {
				e.CutShort = true
				return e
			}
			queue = append(queue, try{assumed, g.neglected(declared, next)})
		}
	}
	return e
}

// neglected returns the actions that lead to a different state somewhere on the loop of a lasso
// but are not taken in it. Of an action that is taken, it returns the instances that have a
// fairness condition of their own and are not taken.
func (g *Graph) neglected(declared []machine.Condition, b *machine.Behaviour) (all []neglect) {
	loop, _ := g.m.NewEvaluator(nil).Loop(b)
	// look counts the states of the loop in which one of the instances is enabled. It returns nil if
	// there is none, or if one is taken.
	look := func(is func(machine.Move) bool) (enabled []machine.Move, states int) {
		for _, s := range loop {
			if slices.ContainsFunc(s.Taken, is) {
				return nil, 0
			}
			if slices.ContainsFunc(s.Enabled, is) {
				states++
				enabled = append(enabled, s.Enabled...)
			}
		}
		return enabled, states
	}
	whole := map[int]bool{} // actions that are neglected as a whole
	for i, a := range g.m.Actions {
		is := func(move machine.Move) bool { return g.m.ActionOf(move.Label) == i }
		enabled, states := look(is)
		if states == 0 {
			continue
		}
		whole[i] = true
		var conditions []string
		for _, c := range declared {
			if slices.ContainsFunc(enabled, func(move machine.Move) bool { return is(move) && c.Has(move) }) {
				conditions = append(conditions, c.Name)
			}
		}
		strength := machine.Strong
		if states == len(loop) {
			strength = machine.Weak
		}
		n := result.Neglect{Action: a.Name, Enabled: states, States: len(loop), Conditions: conditions}
		all = append(all, neglect{n, g.m.ConditionFor(i, strength), len(declared) + i})
	}
	for i, c := range declared {
		if slices.ContainsFunc(c.Labels, func(l machine.Label) bool { return whole[g.m.ActionOf(l)] }) ||
			slices.ContainsFunc(c.Moves, func(move machine.Move) bool { return whole[g.m.ActionOf(move.Label)] }) {
			continue
		}
		if _, states := look(c.Has); states > 0 {
			_, name, _ := strings.Cut(strings.TrimSuffix(c.Name, ")"), "(")
			n := result.Neglect{Action: name, Enabled: states, States: len(loop), Conditions: []string{c.Name}}
			c.Name, c.Strength = "SF("+name+")", machine.Strong // the lasso is fair, so c was weak
			all = append(all, neglect{n, c, i})
		}
	}
	return all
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
	for _, move := range moves[:min(len(moves), maxRemedy)] {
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
