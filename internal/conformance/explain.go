package conformance

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"mc/internal/conformance/obstacle"
	"mc/internal/describe"
	"mc/internal/machine"
)

const (
	maxExplained = 64 // possible states and instances that Explain looks at
	maxReasons   = 3  // instances that it names in each list
)

// Explain returns the reasons why Step has returned false for an event, and hints that help to decide whether the
// system or the spec is wrong. The hints refer to the event by the given name.
//
// closest is the behaviour of the spec that comes closest to the system. If the spec allows the step but not the state
// that was observed after it (e.Reading), closest ends in the successor that differs least from that state. Otherwise
// it ends before the event.
func (f *Follower) Explain(e Event, name string) (closest *machine.Behaviour, reasons, hints []string) {
	closest = f.Behaviour()
	next := f.after(e.Steps)
	if next.Len() == 0 {
		reasons = f.blocked(f.State(0), e) // the first state serves as an example
	}
	if e.Reading != nil {
		for i := range min(next.Len(), maxExplained) {
			// The reasons are the differences of the successor that has the fewest.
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

// Closest returns the state after the step of an event that has the fewest differences from its reading. It compares at
// most maxExplained states. If the step is not possible, it returns a state before the step.
func (f *Follower) Closest(e Event) []byte {
	closest, fewest := f.State(0), math.MaxInt
	next := f.after(e.Steps)
	for i := range min(next.Len(), maxExplained) {
		if n := len(e.Reading.Differences(next.State(i))); n < fewest {
			closest, fewest = next.State(i), n
		}
	}
	return closest
}

// Differences returns a line for each field in which e.Reading differs from a state of the spec.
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

// blocked explains why the step of an event is not possible in a state. The event may match several action instances,
// and each gets a line. It returns at most maxReasons lines, for the instances that are closest to being enabled: the
// fewest fields would have to change.
func (f *Follower) blocked(state []byte, e Event) (lines []string) {
	obstacles := obstacle.NewFinder(f.m, state, nil)
	changesNeeded := map[string]int{} // by line
	for _, step := range e.Steps {
		labels := slices.DeleteFunc(f.Labels(state, step), func(l machine.Label) bool { return f.lacksElement(state, l) })
		room := maxExplained - len(lines) // limits the work if the event matches many instances
		for _, l := range labels[:min(len(labels), room)] {
			o, _ := obstacles.Of(l)
			if o == nil {
				continue // the instance is enabled, or it has a fault
			}
			changes := o.Values(f.m, state)
			line := fmt.Sprintf("%s is not possible: %s%s", f.m.Instance(state, l), o.Reason, changesText(changes))
			lines = append(lines, line)
			changesNeeded[line] = cmp.Or(len(changes), math.MaxInt) // last if no change is known to help
		}
	}
	if lines == nil { // no guard is to blame, so the event names an element that the collection lacks
		return []string{e.Steps[0].String() + " is not possible: there is no such element"}
	}
	slices.SortStableFunc(lines, func(a, b string) int { return cmp.Compare(changesNeeded[a], changesNeeded[b]) })
	return lines[:min(len(lines), maxReasons)]
}

// lacksElement reports whether l acts on a place of a collection that has no element in state.
func (f *Follower) lacksElement(state []byte, l machine.Label) bool {
	actsOnElements := f.m.Actions[f.m.ActionOf(l)].Element != nil
	return actsOnElements && f.m.Move(state, l).Element == nil
}

// changesText returns the end of a sentence about the changes that would enable an instance:
// ": A is 1, and 0 would do; B is …". It returns "" if there are none.
func changesText(changes []describe.Needed) (text string) {
	separator := ":"
	for _, c := range changes {
		text += fmt.Sprintf("%s %s is %s, and %s would do", separator, c.Name, c.Is, c.Would)
		separator = ";"
	}
	return text
}

// alternatives returns hints on what else would lead to the reading of an event: no step at all, or another step.
// name stands for the event in them.
func (f *Follower) alternatives(e Event, name string) []string {
	var unmoved, others []string
	for i := range min(f.Possible(), maxExplained) {
		state := f.State(i)
		if e.Fits(state) {
			unmoved = []string{"the system looks as if " + name + " had not happened"}
		}
		_, _ = f.eval.Successors(state, f.scratch) // after a fault there are none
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
