package story

import (
	"fmt"

	"mc/internal/machine"
)

// Drawing describes a step to readers of traces and sequence charts. The function Draw of a [Story] fills
// it in. The methods that change it return it, so that calls can be chained.
type Drawing struct {
	Action  string // the name of the action
	Element any    // the argument of an action from [mc/model.ActOn], or nil
	drawn
}

type drawn = machine.Opaque[machine.Drawing]

// add records that the step sends or receives a message, and returns d.
func (d *Drawing) add(m machine.Message) *Drawing {
	inside := machine.Inside(d) // the data of d, which is hidden from the authors of specs
	inside.Messages = append(inside.Messages, m)
	return d
}

// Arg returns the i-th argument of the step, as an index into the parameter's values. It panics unless 0 ≤ i < 3.
func (d *Drawing) Arg(i int) int { return machine.Inside(d).At[i] }

// Describe sets the sentence that traces print for the step. Describe the real system, with
// its values: d.Describe("notifies F to install a snapshot at index %d", s.First). The lane is the
// subject of the sentence. Without a sentence, traces print the action and what it changes.
func (d *Drawing) Describe(format string, args ...any) *Drawing {
	machine.Inside(d).Text = fmt.Sprintf(format, args...)
	return d
}

// TimePasses marks a step in which nothing happens except that time passes. Consecutive steps of
// this kind are shown as one, with the sentence of the last, so describe the state that results.
func (d *Drawing) TimePasses() *Drawing {
	machine.Inside(d).OnlyTime = true
	return d
}

// On draws the step on a lane.
func (d *Drawing) On(lane string) *Drawing {
	machine.Inside(d).Lane = lane
	return d
}

// Send draws a message to another lane, with text on its arrow. The id identifies the
// message until a step calls [Drawing.Receive] with the same id.
func (d *Drawing) Send(id any, to, text string) *Drawing {
	return d.add(machine.Message{ID: fmt.Sprint(id), To: to, Text: text})
}

// Receive ends the arrow of the last message sent with this id.
func (d *Drawing) Receive(id any) *Drawing {
	return d.add(machine.Message{ID: fmt.Sprint(id)})
}

// Reply adds the answer to the last [Drawing.Call], as an arrow back.
func (d *Drawing) Reply(text string) *Drawing {
	messages := machine.Inside(d).Messages
	if n := len(messages); n > 0 && messages[n-1].Call {
		messages[n-1].Reply = text
	}
	return d
}

// Call draws an arrow to another lane that takes no time.
func (d *Drawing) Call(to, text string) *Drawing {
	return d.add(machine.Message{To: to, Text: text, Call: true})
}
