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
	leave := d.enter()
	defer leave()
	initial, want, err := d.find(steps)
	if err != nil {
		t.Fatalf("%s: %v", e.Name, err)
	}
	player := &scriptPlayer{want: want, texts: steps}
	b := d.play(initial, player.next)
	if b.failure != nil {
		t.Fatal(d.explanation(counterexample{behaviour: b}))
	}
}

// scriptPlayer chooses the steps of the test in [Replay].
type scriptPlayer struct {
	want  *machine.Behaviour // the behaviour of the spec to perform
	texts []string           // its steps, as the caller of Replay wrote them
	at    int                // the index of its next step
}

// next returns the next step of p.want that the test performs, or false at the end. It returns pause until the system
// has taken the internal steps before that.
func (p *scriptPlayer) next(b *behaviour) (machine.Label, bool) {
	b.scripted = true
	end := p.at
	for end < len(p.texts) && !b.performs(p.want.Labels[end]) {
		end++
	}
	systemLags := end > p.at && !b.last().Fits(p.want.States[end])
	if systemLags {
		if !b.unchanged {
			return pause, true
		}
		detail := fmt.Sprintf("The system did not take step %d, %s.", end, p.texts[end-1])
		b.failure = &failure{kind: waits, detail: detail}
		return 0, false
	}
	p.at = end
	if p.at == len(p.texts) {
		return 0, false
	}
	// The label of a step on a collection names the place of its element, and the system may have the element in
	// another place than p.want. So convert the label to a move, which names the element itself, and back.
	move := b.m.Move(p.want.States[p.at], p.want.Labels[p.at])
	l, _ := b.m.Label(b.allowed.State(0), move) // if the state lacks the element, this is the label of the first place
	p.at++
	return l, true
}

// find returns a behaviour with the given steps, and the index of its initial state. If there is none, it returns the
// error of the attempt that got furthest.
func (d *driver) find(steps []string) (int, *machine.Behaviour, error) {
	var furthestErr error
	mostSteps := -1
	for initial, state := range d.m.Init {
		b, err := d.follow(state, steps)
		if err == nil {
			return initial, b, nil
		}
		if b.Steps() > mostSteps {
			mostSteps, furthestErr = b.Steps(), err
		}
	}
	return 0, nil, furthestErr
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
