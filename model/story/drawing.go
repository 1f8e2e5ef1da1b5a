package story

import (
	"fmt"

	"mc/internal/machine"
)

// Drawing describes a step to readers of traces and sequence charts. Story.Draw fills it
// in.
type Drawing struct {
	Action   string
	Element  any // of an action from model.ActOn
	at       [3]int
	lane     string
	text     string
	messages []machine.Message
	onlyTime bool
}

// Arg returns the i-th argument of the step, as an index into the parameter's values.
func (d *Drawing) Arg(i int) int { return d.at[i] }

// Describe sets the sentence that traces print for the step. Describe the real system, with
// its values: d.Describe("tells F to install a snapshot of entry %d", s.First). The lane is the
// subject of the sentence. Without a sentence, traces print the action and what it changes.
func (d *Drawing) Describe(format string, args ...any) *Drawing {
	d.text = fmt.Sprintf(format, args...)
	return d
}

// TimePasses marks a step in which nothing happens except that time passes. Consecutive steps of
// this kind are shown as one, with the sentence of the last, so describe the state that results.
func (d *Drawing) TimePasses() *Drawing { d.onlyTime = true; return d }

// On draws the step on a lane.
func (d *Drawing) On(lane string) *Drawing { d.lane = lane; return d }

// Send draws a message to another lane, with text on its arrow. The id identifies the
// message until a step calls Receive with the same id.
func (d *Drawing) Send(id any, to, text string) *Drawing {
	d.messages = append(d.messages, machine.Message{ID: fmt.Sprint(id), To: to, Text: text})
	return d
}

// Receive ends the arrow of the last message sent with this id.
func (d *Drawing) Receive(id any) *Drawing {
	d.messages = append(d.messages, machine.Message{ID: fmt.Sprint(id)})
	return d
}

// Reply adds the answer to the last Call, as an arrow back.
func (d *Drawing) Reply(text string) *Drawing {
	if n := len(d.messages); n > 0 && d.messages[n-1].Call {
		d.messages[n-1].Reply = text
	}
	return d
}

// Call draws an arrow to another lane that takes no time.
func (d *Drawing) Call(to, text string) *Drawing {
	d.messages = append(d.messages, machine.Message{To: to, Text: text, Call: true})
	return d
}
