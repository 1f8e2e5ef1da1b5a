package conformance

import (
	"maps"
	"math"
	"slices"

	"mc/internal/machine"
)

// fairness holds the fairness conditions of a spec.
type fairness struct {
	strong      []bool                 // by condition
	satisfiedBy map[machine.Move][]int // the conditions that a step satisfies
}

// newFairness indexes conditions by the moves that satisfy them. A move without an element stands for all elements.
func newFairness(conditions []machine.Condition) *fairness {
	index := &fairness{satisfiedBy: map[machine.Move][]int{}}
	for i, c := range conditions {
		for _, move := range c.Moves {
			index.satisfiedBy[move] = append(index.satisfiedBy[move], i)
		}
		for _, l := range c.Labels {
			anyElement := machine.Move{Label: l}
			index.satisfiedBy[anyElement] = append(index.satisfiedBy[anyElement], i)
		}
		index.strong = append(index.strong, c.Strength == machine.Strong)
	}
	return index
}

// Due reports whether fairness forces the system to leave the states that fit the last reading. If so, it returns the
// internal steps that a test may wait for. If the system may stay in these states forever, it returns no steps.
//
// gone is true if the system must leave them for good. Otherwise it may return, so a later reading may look the same.
func (f *Follower) Due() (steps []machine.Label, gone bool) {
	fitting, possible := f.Fitting(), f.Possible()
	if possible == 1 || len(f.internalActions) == 0 || f.current.err != nil {
		return nil, false
	}
	g := f.graph()
	mayStay := slices.Contains(g.recurrent(fitting), true)
	if mayStay {
		return nil, false
	}
	mayReturn := slices.Contains(g.recurrent(possible)[:fitting], true)
	return g.owedSteps(0), !mayReturn // the first state that fits stands for all of them
}

// owedSteps returns the internal steps from a state that satisfy a condition that the system owes.
func (g *graph) owedSteps(state int) (steps []machine.Label) {
	owed := func(condition int) bool { return slices.Contains(g.owes[state], condition) }
	for _, s := range g.steps[state] {
		if slices.ContainsFunc(s.satisfies, owed) {
			steps = append(steps, s.by)
		}
	}
	return steps
}

// Rest follows a system that has had the time for all steps that fairness demands. Only those states
// stay possible in which it may stay, or to which it may return again and again.
func (f *Follower) Rest() {
	recurrent := f.graph().recurrent(f.Possible())
	f.current = f.filter(f.current, func(i int) bool { return recurrent[i] })
}

// A graph has the possible states and the internal steps between them. The system owes a fairness condition in a state
// if an enabled internal step satisfies it, and no other step does. Only then can a test wait for that step.
type graph struct {
	*fairness
	steps [][]step // by state; without steps that change nothing
	owes  [][]int  // by state
}

// step is an internal step to the state with the index to.
type step struct {
	by        machine.Label
	to        int
	satisfies []int
}

func (f *Follower) graph() *graph {
	n := f.current.Len()
	g := &graph{fairness: f.fairness, steps: make([][]step, n), owes: make([][]int, n)}
	// An action may have a condition for each element of a collection, such as each message that it receives.
	// f.fairness lacks these, because the elements depend on the state.
	steps, elementMoves := make([]*machine.Batch, n), map[machine.Move]bool{}
	for i := range n {
		steps[i] = f.m.NewBatch(4)
		_, _ = f.eval.Successors(f.State(i), steps[i]) // after a fault there are none, so nothing is owed
		for _, move := range f.m.Moves(f.State(i), steps[i].Labels) {
			if move.Element != nil {
				elementMoves[move] = true
			}
		}
	}
	if len(elementMoves) > 0 {
		g.fairness = newFairness(f.m.Conditions(slices.Collect(maps.Keys(elementMoves))...))
	}
	for i := range n {
		f.addSteps(g, i, steps[i])
	}
	return g
}

// addSteps adds to g the internal steps from the i-th state, and the conditions that the system owes there.
func (f *Follower) addSteps(g *graph, i int, successors *machine.Batch) {
	var owed, ofTest []int
	for k, by := range successors.Labels {
		// Only a step of the test can lead to an unknown state.
		to, known := f.current.Index(successors.State(k))
		if known && to == i {
			continue // stuttering
		}
		withAnyElement, withItsElement := machine.Move{Label: by}, f.m.Move(f.State(i), by)
		satisfies := slices.Concat(g.satisfiedBy[withAnyElement], g.satisfiedBy[withItsElement])
		if f.Internal(by) {
			owed = append(owed, satisfies...)
			g.steps[i] = append(g.steps[i], step{by, to, satisfies})
		} else {
			ofTest = append(ofTest, satisfies...)
		}
	}
	slices.Sort(owed)
	g.owes[i] = slices.DeleteFunc(slices.Compact(owed), func(c int) bool { return slices.Contains(ofTest, c) })
}

// recurrent reports for each of the first n states whether it occurs again and again in a fair behaviour of
// internal steps between these states. Package liveness explains why it is enough to look at strongly
// connected components.
func (g *graph) recurrent(n int) []bool {
	found := make([]bool, n)
	all := make([]int, n)
	for i := range all {
		all[i] = i
	}
	var search func(states []int)
	search = func(states []int) {
		for _, part := range g.components(states) {
			fair := g.fairStates(part)
			if len(fair) < len(part) {
				search(fair) // without the other states, the component may fall apart
				continue
			}
			for _, s := range part {
				found[s] = true
			}
		}
	}
	search(all)
	return found
}

// fairStates returns the states of part, a strongly connected component, that a fair behaviour within part may visit
// again and again. It leaves out each state whose repeated visit would violate a fairness condition.
func (g *graph) fairStates(part []int) (fair []int) {
	in := map[int]bool{}    // by state: whether it is in the component
	taken := map[int]bool{} // by condition: whether a step within the component satisfies it
	owed := map[int]int{}   // by condition: the number of states that owe it
	for _, s := range part {
		in[s] = true
	}
	for _, s := range part {
		for _, c := range g.owes[s] {
			owed[c]++
		}
		for _, t := range g.steps[s] {
			for _, c := range t.satisfies {
				taken[c] = taken[c] || in[t.to]
			}
		}
	}
	// Only a condition that is never taken can be violated: a strong one by any state that owes it, and a weak
	// one only if all states owe it.
	violated := func(c int) bool { return !taken[c] && (g.strong[c] || owed[c] == len(part)) }
	for _, s := range part {
		if !slices.ContainsFunc(g.owes[s], violated) {
			fair = append(fair, s)
		}
	}
	return fair
}

// components returns the strongly connected components of some states (Tarjan, "Depth-First Search and
// Linear Graph Algorithms", 1972). The search numbers the states as it visits them. The low-link of a state is the
// least number that it is known to reach among the states that have no component yet.
func (g *graph) components(states []int) (all [][]int) {
	const complete = math.MaxInt          // the low-link of a state whose component is known, so that it lowers no other
	low := make(map[int]int, len(states)) // by state; 0 if not visited
	for _, s := range states {
		low[s] = 0
	}
	visited := 0
	var stack []int // visited states whose component is not yet known
	var visit func(int) int
	visit = func(s int) int {
		visited++
		number, base := visited, len(stack)
		stack = append(stack, s)
		low[s] = number
		for _, t := range g.steps[s] {
			link, included := low[t.to]
			if !included { // the step leaves the given states
				continue
			}
			if link == 0 {
				link = visit(t.to)
			}
			low[s] = min(low[s], link)
		}
		if low[s] == number { // s is the root of a component
			all = append(all, slices.Clone(stack[base:]))
			for _, t := range stack[base:] {
				low[t] = complete
			}
			stack = stack[:base]
		}
		return low[s]
	}
	for _, s := range states {
		if low[s] == 0 {
			visit(s)
		}
	}
	return all
}
