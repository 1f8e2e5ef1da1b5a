package story

import (
	"fmt"

	"mc/internal/machine"
)

// Drawing describes a step from outside of its effect. Use [Say] instead.
type Drawing struct {
	Action  string
	Element any
	At      [3]int
	drawn
}

type drawn = machine.Opaque[machine.Narration]

func (d *Drawing) clause() *machine.Clause {
	n := machine.Inside(d)
	if n.Clauses == nil {
		n.Clauses = make([]machine.Clause, 1)
	}
	return &n.Clauses[0]
}

// Arg returns the i-th argument of the step, as an index into the parameter's values.
func (d *Drawing) Arg(i int) int { return d.At[i] }

// Describe sets the sentence that traces print for the step.
func (d *Drawing) Describe(format string, args ...any) *Drawing {
	d.clause().Text = fmt.Sprintf(format, args...)
	return d
}

// TimePasses marks a step in which nothing happens except that time passes.
func (d *Drawing) TimePasses() *Drawing {
	machine.Inside(d).OnlyTime = true
	return d
}

// On draws the step on a lane.
func (d *Drawing) On(lane string) *Drawing {
	d.clause().Lane = lane
	return d
}

// Send draws a message to another lane.
func (d *Drawing) Send(id any, to, _ string) *Drawing {
	machine.Inside(d).Messages = append(machine.Inside(d).Messages, machine.Message{Text: fmt.Sprint(id), To: to})
	return d
}

// Receive ends the arrow of the last message sent with this id.
func (d *Drawing) Receive(id any) *Drawing { return d.Send(id, "", "") }

// Reply has no effect.
func (d *Drawing) Reply(string) *Drawing { return d }

// Call has no effect.
func (d *Drawing) Call(_, _ string) *Drawing { return d }
