package traces

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mc/internal/machine"
	"mc/internal/result"
)

// chart is a trace as a sequence of events on lanes. Text and pictures are based on it.
type chart struct {
	lanes  []string // lanes with at least one step or message
	at     []int    // index of the lane of each step; -1 for none
	arrows []arrow
	// messages[i][j] is the arrow for Steps[i].Messages[j].
	messages [][]int
}

// arrow is a message, from its sender to its receivers. A message may be received several
// times, for example when a log is replayed.
type arrow struct {
	text   string
	from   int    // step that sends it; -1 if it was sent before the trace starts
	to     int    // lane that it is sent to
	takers []int  // steps that receive it, ascending
	call   bool   // received in the same step
	reply  string // the answer to a call, if any
	lostBy int    // the step that loses it; 0 if none does
	isCopy bool   // it is the duplicate of another message
	again  []int  // the takers that receive it once more
	next   int    // in a loop, the step that receives it in the next iteration; -1 if none does
}

// inFlight reports whether the message is not received in the trace.
func (a *arrow) inFlight() bool { return len(a.takers) == 0 && !a.call }

// later returns what happens to a message that is not received in the trace.
func (a *arrow) later() string {
	switch {
	case !a.inFlight():
		return ""
	case a.next >= 0:
		return fmt.Sprintf("received by step %d in the next iteration", a.next)
	}
	return "in flight"
}

// sends reports whether a step sends m. Otherwise it receives m.
func sends(m machine.Message) bool { return m.To != "" || m.Call }

func chartOf(t *result.Trace) *chart {
	c := &chart{at: make([]int, len(t.Steps)), messages: make([][]int, len(t.Steps))}
	c.useLanes(t)
	last := map[string]int{} // last arrow for each message ID
	for i, s := range t.Steps {
		if i == 0 {
			c.at[i] = -1
			continue
		}
		c.at[i] = c.lane(s.Lane)
		c.messages[i] = make([]int, len(s.Messages))
		// Process received messages first. They were sent by earlier steps, even if the
		// spec lists them after new ones.
		for j, m := range s.Messages {
			if sends(m) {
				continue
			}
			a, ok := last[m.ID]
			if !ok {
				a = len(c.arrows)
				c.arrows = append(c.arrows, arrow{text: m.ID, from: -1, next: -1})
				last[m.ID] = a
			}
			c.messages[i][j] = a
			c.arrows[a].takers = append(c.arrows[a].takers, i)
			if m.Lost {
				c.arrows[a].lostBy = i
			} else if m.Copy {
				c.arrows[a].again = append(c.arrows[a].again, i)
			}
		}
		for j, m := range s.Messages {
			if !sends(m) {
				continue
			}
			c.messages[i][j] = len(c.arrows)
			if !m.Call {
				last[m.ID] = len(c.arrows)
			}
			c.arrows = append(c.arrows, arrow{
				text: cmp.Or(m.Text, m.ID), from: i, to: c.lane(m.To), call: m.Call, reply: m.Reply, isCopy: m.Copy, next: -1,
			})
		}
	}
	if endingOf(t) == looping {
		c.nextRound(t, last)
	}
	return c
}

// nextRound finds messages that a loop sends in one iteration and receives in the next
// one.
func (c *chart) nextRound(t *result.Trace, last map[string]int) {
	for i := t.Loop + 1; i < len(t.Steps); i++ {
		for _, m := range t.Steps[i].Messages {
			if a, ok := last[m.ID]; ok && !sends(m) && c.arrows[a].from >= i && c.arrows[a].next < 0 {
				c.arrows[a].next = i
			}
		}
	}
}

// withLanes returns the trace for sequence charts. If the spec draws no steps, the lanes and messages are
// those that were derived from it. Its actors come first, sorted.
func withLanes(t *result.Trace) *result.Trace {
	const mostLanes = 12
	drawn := *t
	drawn.Steps, drawn.Lanes = slices.Clone(t.Steps), nil
	for i := 1; i < len(t.Steps); i++ {
		flow := t.Steps[i].Flow
		if flow == nil {
			return t
		}
		drawn.Steps[i].Lane, drawn.Steps[i].Messages = flow.Actor, flow.Messages
		drawn.Lanes = append(drawn.Lanes, flow.Actor)
		for _, m := range flow.Messages {
			if sends(m) {
				drawn.Lanes = append(drawn.Lanes, m.To)
			}
		}
	}
	sortLanes(drawn.Lanes)
	drawn.Lanes = slices.Compact(drawn.Lanes)
	if len(drawn.Lanes) == 0 || len(drawn.Lanes) > mostLanes {
		return t
	}
	return &drawn
}

// sortLanes sorts lanes by the first appearance of their kind, and those of a kind by their numbers.
func sortLanes(lanes []string) {
	kind := func(lane string) string { return strings.TrimRight(lane, "0123456789") }
	first := map[string]int{}
	for i, lane := range slices.Backward(lanes) {
		first[kind(lane)] = i
	}
	slices.SortFunc(lanes, func(a, b string) int {
		return cmp.Or(first[kind(a)]-first[kind(b)], len(a)-len(b), strings.Compare(a, b))
	})
}

// useLanes finds the lanes with steps or messages, in the order of the spec. Undeclared
// lanes come last.
func (c *chart) useLanes(t *result.Trace) {
	var used []string
	for _, s := range t.Steps[1:] {
		used = append(used, laneName(s.Lane))
		for _, m := range s.Messages {
			if sends(m) {
				used = append(used, laneName(m.To))
			}
		}
	}
	for _, l := range slices.Concat(t.Lanes, used) {
		if !slices.Contains(c.lanes, l) && slices.Contains(used, l) {
			c.lanes = append(c.lanes, l)
		}
	}
}

// noLane is the name printed for steps without a lane.
const noLane = "(no lane)"

func laneName(lane string) string { return cmp.Or(lane, noLane) }

func (c *chart) lane(name string) int { return slices.Index(c.lanes, laneName(name)) }

// ending describes how a trace continues after its last step.
type ending int

const (
	finite     ending = iota
	stuttering        // stays in the last state forever
	looping           // continues after Steps[Loop] forever
)

func endingOf(t *result.Trace) ending {
	switch last := len(t.Steps) - 1; {
	case t.Loop < 0 || t.Loop > last:
		return finite
	case t.Loop == last:
		return stuttering
	}
	return looping
}

// folded reports whether Steps[i] is shown together with the next step, because only time passes in
// both. A loop never begins between them.
func folded(t *result.Trace, i int) bool {
	return i+1 < len(t.Steps) && t.Steps[i].OnlyTime && t.Steps[i+1].OnlyTime && i != t.Loop
}

// firstFolded returns the first of the steps that are shown together with Steps[i], which is their last.
func firstFolded(t *result.Trace, i int) int {
	for i > 0 && folded(t, i-1) {
		i--
	}
	return i
}

// stepNumber returns the number of Steps[i], or a range such as 3-5 if earlier steps are folded into it.
func stepNumber(t *result.Trace, i int) string {
	if first := firstFolded(t, i); first < i {
		return fmt.Sprint(t.Skipped+first, "-", t.Skipped+i)
	}
	return fmt.Sprint(t.Skipped + i)
}

// lead returns the start of the text about Steps[i]: its lane, if there are several.
func (c *chart) lead(t *result.Trace, i int) string {
	switch {
	case len(c.lanes) < 2:
		return ""
	case t.Steps[i].Flow != nil:
		return "" // the action has its actor as an argument
	}
	return c.lanes[c.at[i]] + ": "
}

// tell returns what Steps[i] does: its sentence or, if it has none, its action. More contains the
// rest: the changed fields, and the action or the messages.
func (c *chart) tell(t *result.Trace, i int) (text, more string) {
	if i == 0 {
		return firstState(t), initialText(t)
	}
	s := &t.Steps[i]
	if s.Text != "" {
		return s.Text, actionText(t, i)
	}
	did := assigned(changes(t.Steps[firstFolded(t, i)-1].Fields, s.Fields))
	for j := range s.Messages {
		if s.Flow == nil { // otherwise the changes say it
			did = append(did, c.message(i, j))
		}
	}
	return s.String(), strings.Join(did, "; ")
}

// message describes the j-th message of Steps[i].
func (c *chart) message(i, j int) string {
	a := &c.arrows[c.messages[i][j]]
	switch {
	case a.reply != "":
		return "calls " + c.lanes[a.to] + ": " + a.text + "; it replies " + a.reply
	case a.call:
		return strings.TrimSuffix("calls "+c.lanes[a.to]+": "+a.text, ": ")
	case a.from == i && a.inFlight():
		return "sends " + a.text + " to " + c.lanes[a.to] + " (" + a.later() + ")"
	case a.from == i:
		return "sends " + a.text + " to " + c.lanes[a.to]
	case a.lostBy == i:
		return "loses " + a.text
	case a.from < 0:
		return "receives " + a.text + ", in flight from the start"
	}
	return fmt.Sprintf("receives %s from %s, step %d", a.text, c.lanes[c.at[a.from]], a.from)
}

// firstState returns the name of the state in Steps[0].
func firstState(t *result.Trace) string {
	if t.Skipped > 0 {
		return "state after " + Plural(uint64(t.Skipped), "step") + " that are not shown"
	}
	return "initial state"
}

// initialText returns the fields of the initial state that are not zero.
func initialText(t *result.Trace) string {
	shown, others := nonZero(t.Steps[0].Fields)
	items := assigned(shown)
	if others > 0 {
		items = append(items, othersText(len(shown), others))
	}
	return strings.Join(items, "; ")
}
