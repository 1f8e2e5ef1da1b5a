package conformance

import (
	"bytes"
	"fmt"
	"slices"

	"mc/internal/describe/plain"
	"mc/internal/machine"
)

// An outlook is what is known about the paths from a state to the goal of an "always possible" property.
type outlook uint8

// A state has at least the outlook of each successor.
const (
	deadEnd outlook = iota
	unknown         // a path leads to a state whose steps were not followed
	reachesGoal
)

// maxGoalSearchBytes limits the memory of searchGoal. Tests lower it.
var maxGoalSearchBytes = 64 << 20

// searchGoal returns the outlook after each of the prefixes, and a reason if one is unknown. It records a fault of the
// spec.
//
// It is one breadth-first search from all their states. It does not use the spec's view: only a search of the states that
// the view hides could show that it is right.
func (g *givenRun) searchGoal(property int, from []*prefix) (outlooks []outlook, reason string) {
	const bytesPerState, bytesPerStep = 128, 8 // the former is in addition to the state, which a Tree has twice
	s := &goalSearch{Tree: g.m.NewTree()}
	var roots []int
	for _, p := range from {
		roots = append(roots, s.add(p.state, 0, -1))
	}
	s.roots, s.open = s.Len(), s.Len()

	steps, stepCount, at := g.m.NewBatch(1), 0, 0
	for ; at < s.Len() && s.open > 0; at++ {
		if s.Len()*(2*g.m.StateBytes+bytesPerState)+stepCount*bytesPerStep > maxGoalSearchBytes {
			reason = fmt.Sprintf("too many states follow the run; stopped looking for its goal after %s", plain.Number(at))
			break
		}
		values, fault := g.evaluator.Values(property, s.State(at))
		if fault == nil && values.Has(0) {
			s.raise(at, reachesGoal)
			continue
		}
		within := false
		if fault == nil {
			within, fault = g.evaluator.Successors(s.State(at), steps)
		}
		if fault != nil && !g.isHiddenOverflow(fault, s.State(at)) {
			_ = g.noteFault(extended(from, s.PathTo(at)), fault)
			reason = "the spec has an error"
			break
		}
		switch {
		case fault != nil:
			reason = "a field that the view hides overflows before the goal is found"
			s.raise(at, unknown)
		case !within:
			reason = "its goal may be possible beyond the bound"
			s.raise(at, unknown)
		}
		for n, by := range steps.Labels {
			to := s.add(steps.State(n), by, at)
			s.predecessors[to] = append(s.predecessors[to], int32(at))
			s.raise(at, s.outlooks[to])
		}
		stepCount += steps.Len()
	}
	for ; at < s.Len(); at++ {
		s.raise(at, unknown)
	}

	for _, root := range roots {
		outlooks = append(outlooks, s.outlooks[root])
	}
	if !slices.Contains(outlooks, unknown) {
		reason = ""
	}
	return outlooks, reason
}

// isHiddenOverflow reports whether a fault in a state is an overflow that its normal form does not have. A clock without
// a bound ends like that, which is no error of the spec.
func (g *givenRun) isHiddenOverflow(fault *machine.Fault, state []byte) bool {
	return fault.Kind == machine.Overflow && fault.InStep && g.evaluator.Expand(g.m.Normal(state), g.m.NewBatch(1)) == nil
}

// extended returns the prefix that ends where b begins, followed by the steps of b.
func extended(prefixes []*prefix, b *machine.Behaviour) *prefix {
	p := prefixes[slices.IndexFunc(prefixes, func(p *prefix) bool { return bytes.Equal(p.state, b.States[0]) })]
	for i, by := range b.Labels {
		p = &prefix{moment: moment{state: b.States[i+1]}, before: p, by: by}
	}
	return p
}

// goalSearch has the states that searchGoal has found, and the steps between them.
type goalSearch struct {
	*machine.Tree
	predecessors [][]int32
	outlooks     []outlook // as far as the steps so far show
	roots        int       // the number of states that it began with
	open         int       // the number of roots whose outlook is not yet reachesGoal
}

func (s *goalSearch) add(state []byte, by machine.Label, from int) int {
	i := s.Add(state, by, from)
	if i == len(s.outlooks) {
		s.predecessors, s.outlooks = append(s.predecessors, nil), append(s.outlooks, deadEnd)
	}
	return i
}

// raise gives a state, and all that lead to it, at least the outlook o.
func (s *goalSearch) raise(at int, o outlook) {
	for stack := []int32{int32(at)}; len(stack) > 0; {
		i := int(stack[len(stack)-1])
		stack = stack[:len(stack)-1]
		if s.outlooks[i] >= o {
			continue
		}
		s.outlooks[i] = o
		stack = append(stack, s.predecessors[i]...)
		if o == reachesGoal && i < s.roots {
			s.open--
		}
	}
}
