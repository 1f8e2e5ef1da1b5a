package modeltest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mc/internal/machine"
	"mc/model"
)

// Replay performs one behaviour of the spec on the system, such as a counterexample, and compares the states
// after each step. The steps are written as traces print them: "Tick", "Acquire(client=c1)". It ends the test if
// the spec does not allow them, or at the first difference, even an accepted one.
//
// At a step of an internal action, Replay waits until the system looks like the state after it, or a later one
// before the next step of the test. A [Process] stays in the last state, for [Process.Do].
func Replay(t testing.TB, e *model.Entry, system System, steps ...string) {
	t.Helper()
	d := system.newDriver(t, e)
	leave := d.enter() // sets the budget for pauses, and watches for a stuck synctest bubble
	defer leave()
	// Find the behaviour of the spec that has these steps.
	initial, want, err := d.find(steps)
	if err != nil {
		t.Fatalf("%s: %v", e.Name, err)
	}
	// play calls the function for each step to perform, until it returns false.
	at := 0 // the next step of want
	b := d.play(initial, func(b *behaviour) (machine.Label, bool) {
		b.scripted = true // wait for the internal steps in the list, not for those that fairness demands
		// Skip the internal steps, and pause until the system looks like the state after them.
		firstInternal := at
		for at < len(steps) && !d.performs(want.Labels[at]) {
			at++
		}
		systemLags := at > firstInternal && !b.last().Fits(want.States[at]) // b.last is the latest reading
		if systemLags {
			if b.unchanged { // the test has just paused, and the system did not change
				b.failure = &failure{kind: waits, detail: fmt.Sprintf("The system did not take step %d, %s.", at, steps[at-1])}
				return 0, false
			}
			at = firstInternal // look again after the pause
			return pause, true // not a step of the spec: play waits for the system to change
		}
		if at == len(steps) {
			return 0, false
		}
		// The label of a step on a collection depends on the place of its element. The system may be in a state that
		// only looks like the wanted one, with the element in another place, so look up the label there.
		move := d.m.Move(want.States[at], want.Labels[at]) // the step with its element as a value, not a place
		l, _ := d.m.Label(b.allowed.State(0), move)
		at++
		return l, true
	})
	if b.failure != nil {
		t.Fatal(d.explanation(counterexample{behaviour: b}))
	}
}

// find returns a behaviour with the given steps, and the index of its initial state. If there is none, the error is
// that for the initial state from which the most steps are possible.
func (d *driver) find(steps []string) (initial int, b *machine.Behaviour, err error) {
	longest := -1
	for initial, state := range d.m.Init {
		b, problem := d.follow(state, steps)
		if problem == nil {
			return initial, b, nil
		}
		if b.Steps() > longest {
			longest, err = b.Steps(), problem
		}
	}
	return 0, nil, err
}

// follow returns the behaviour of the spec that takes the named steps from a state. If it cannot take a step, it
// returns an error and the behaviour up to that step.
func (d *driver) follow(state []byte, steps []string) (*machine.Behaviour, error) {
	b := &machine.Behaviour{States: [][]byte{state}, Loop: machine.NoLoop}
	for i, step := range steps {
		if fault := d.expand(state); fault != nil {
			return b, fault
		}
		var enabled []string
		for _, l := range d.batch.Labels {
			enabled = append(enabled, d.m.Instance(state, l).String())
		}
		n := slices.Index(enabled, step)
		if n < 0 {
			return b, fmt.Errorf("the spec does not allow step %d, %s; it allows %s", i+1, step, strings.Join(enabled, ", "))
		}
		if action := d.m.Actions[d.m.ActionOf(d.batch.Labels[n])].Name; slices.Contains(d.skip, action) {
			return b, fmt.Errorf("step %d, %s, is in Skip", i+1, step)
		}
		state = slices.Clone(d.batch.State(n))
		b.States, b.Labels = append(b.States, state), append(b.Labels, d.batch.Labels[n])
	}
	return b, nil
}

// expand replaces the contents of d.batch by the successors of a state, also outside the bound of the spec.
func (d *driver) expand(state []byte) *machine.Fault {
	d.batch.Truncate(0)
	return d.eval.Expand(state, d.batch)
}
