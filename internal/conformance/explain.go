package conformance

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"mc/internal/machine"
	"mc/internal/obstacle"
)

const (
	maxExplained = 64 // possible states and instances that Explain looks at
	maxReasons   = 3  // instances that it names in each list
)

// Explain returns why Step has returned false for an event, and hints that help to decide whether the system or
// the spec is wrong. These call the event by the given name. The behaviour leads up to the event. If its step is
// possible, the behaviour goes on to the state that differs least from the reading.
func (f *Follower) Explain(e Event, name string) (closest *machine.Behaviour, reasons, hints []string) {
	closest, next := f.Behaviour(), f.after(e.Steps)
	if next.Len() == 0 {
		reasons = f.blocked(f.State(0), e)
	}
	if e.Reading != nil {
		for i := range min(next.Len(), maxExplained) {
			if d := e.Differences(next.State(i)); i == 0 || len(d) < len(reasons) {
				closest, reasons = next.behaviour(i), d
			}
		}
		hints = f.alternatives(e, name)
	}
	if f.Possible() > 1 {
		hints = append(hints, fmt.Sprintf("none of the %d states that were possible before the step fits", f.Possible()))
	}
	return closest, reasons, hints
}

// Closest returns the state after the step of an event that differs least from its reading, or a state before it
// if the step is not possible.
func (f *Follower) Closest(e Event) []byte {
	closest, next, fewest := f.State(0), f.after(e.Steps), math.MaxInt
	for i := range min(next.Len(), maxExplained) {
		if n := len(e.Reading.Differences(next.State(i))); n < fewest {
			closest, fewest = next.State(i), n
		}
	}
	return closest
}

// Differences returns a line for each field in which the reading differs from a state.
func (e Event) Differences(state []byte) (lines []string) {
	for _, d := range e.Reading.Differences(state) {
		var has []string
		if d.NoGot {
			has = append(has, "the system has no such field")
		} else {
			has = append(has, "the system has "+d.Got)
		}
		if !d.NoWant {
			has = append(has, "the spec has "+d.Want)
		}
		lines = append(lines, d.Name+": "+strings.Join(has, ", "))
	}
	return lines
}

// blocked returns why the step of an event is not possible in a state, for the instances that need the fewest changes.
func (f *Follower) blocked(state []byte, e Event) (lines []string) {
	obstacles, changes := obstacle.NewFinder(f.m, state, nil), map[string]int{}
	for _, s := range e.Steps {
		labels := slices.DeleteFunc(f.Labels(state, s), func(l machine.Label) bool {
			return f.m.Actions[f.m.ActionOf(l)].Element != nil && f.m.Move(state, l).Element == nil
		})
		for _, l := range labels[:min(len(labels), maxExplained-len(lines))] {
			o, _ := obstacles.Of(l)
			if o == nil {
				continue
			}
			line := fmt.Sprintf("%s is not possible: %s", f.m.Instance(state, l), o.Reason)
			values, separator := o.Values(f.m, state), ":"
			for _, v := range values {
				line += fmt.Sprintf("%s %s is %s, and %s would do", separator, v.Name, v.Is, v.Would)
				separator = ";"
			}
			lines = append(lines, line)
			changes[line] = cmp.Or(len(values), math.MaxInt) // last if no change is known to help
		}
	}
	if lines == nil {
		return []string{e.Steps[0].String() + " is not possible: there is no such element"}
	}
	slices.SortStableFunc(lines, func(a, b string) int { return cmp.Compare(changes[a], changes[b]) })
	return lines[:min(len(lines), maxReasons)]
}

// alternatives describes the other ways to the state of the system.
func (f *Follower) alternatives(e Event, name string) []string {
	var unmoved, others []string
	for i := range min(f.Possible(), maxExplained) {
		state := f.State(i)
		if e.Fits(state) {
			unmoved = []string{"the system looks as if " + name + " had not happened"}
		}
		_, _ = f.eval.Successors(state, f.scratch)
		for n, l := range f.scratch.Labels {
			in, next := f.m.Instance(state, l), f.scratch.State(n)
			hint := fmt.Sprintf("in the spec, %s leads to the state of the system", in)
			if !slices.Equal(next, state) && e.Fits(next) && !slices.Contains(others, hint) {
				others = append(others, hint)
			}
		}
	}
	return append(unmoved, others[:min(len(others), maxReasons)]...)
}
