package traces

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mc/internal/describe/diff"
	"mc/internal/describe/plain"
	"mc/internal/machine"
	"mc/model/result"
)

// chart is a trace as a message sequence chart: each step is on the lane of a component, and arrows
// connect the steps that send and receive a message. All formats are based on it. Steps are indices
// of trace.Steps, and lanes are indices of lanes.
type chart struct {
	trace   *result.Trace
	lanes   []string // those with at least one step or message
	laneOf  []int    // the lane of each step; -1 for Steps[0]
	arrows  []*arrow
	arrowOf [][]*arrow // arrowOf[i][j] is the arrow of Steps[i].Messages[j]
}

// arrow is a message, from its sender to its receivers. A message may be received several
// times, for example when a log is replayed.
type arrow struct {
	text        string
	sender      int    // the step that sends it; -1 if it was sent before the trace starts
	toLane      int    // the lane that it is sent to
	receivers   []int  // the steps that receive it, ascending
	redelivered []int  // the receivers that get it once more
	lostBy      int    // the receiver that loses it; 0 if none does
	nextLoop    int    // the step that receives it in the next iteration of the loop; 0 if none does
	duplicate   bool   // it is a copy of another message
	call        bool   // it is received in the step that sends it
	reply       string // to a call, if there is one
}

// inFlight reports whether the message is not received in the trace.
func (a *arrow) inFlight() bool { return len(a.receivers) == 0 && !a.call }

// inFlightText describes a message that is still in flight after the last step of the trace. If the trace ends in a
// loop, the step a.nextLoop may receive the message when the loop repeats.
func (c *chart) inFlightText(a *arrow) string {
	if a.nextLoop > 0 {
		return fmt.Sprintf("received by step %d in the next iteration", c.trace.Skipped+a.nextLoop)
	}
	return "in flight"
}

// isSent reports whether the step that has m sends it. Otherwise the step receives it.
func isSent(m machine.Message) bool { return m.To != "" || m.Call }

// newChart matches the messages that the steps of a trace send and receive.
func newChart(t *result.Trace) *chart {
	c := &chart{trace: t, lanes: usedLanes(t), laneOf: make([]int, len(t.Steps)), arrowOf: make([][]*arrow, len(t.Steps))}
	c.laneOf[0] = -1              // Steps[0] is the initial state, which has no lane
	latest := map[string]*arrow{} // by the ID of the message
	for i := 1; i < len(t.Steps); i++ {
		messages := t.Steps[i].Messages
		c.laneOf[i] = c.laneIndex(t.Steps[i].Lane)
		c.arrowOf[i] = make([]*arrow, len(messages))
		// Received messages come first, even if the spec lists them later: a step that receives and
		// sends the same ID receives the message of an earlier step.
		for j, m := range messages {
			if !isSent(m) {
				c.arrowOf[i][j] = c.receive(i, m, latest)
			}
		}
		for j, m := range messages {
			if isSent(m) {
				c.arrowOf[i][j] = c.send(i, m, latest)
			}
		}
	}
	if endingOf(t) == looping {
		c.matchAcrossLoop(latest)
	}
	return c
}

// send adds and returns the arrow of a message that a step sends. It records the arrow in latest, by message ID, for
// the step that will receive it. A call needs no record, since it is received in the same step.
func (c *chart) send(step int, m machine.Message, latest map[string]*arrow) *arrow {
	a := &arrow{text: cmp.Or(m.Text, m.ID), sender: step, toLane: c.laneIndex(m.To), call: m.Call, reply: m.Reply, duplicate: m.Copy}
	c.arrows = append(c.arrows, a)
	if !m.Call {
		latest[m.ID] = a
	}
	return a
}

// receive records that a step receives or loses the message m, and returns the message's arrow. latest has the most
// recent arrow for each message ID.
func (c *chart) receive(step int, m machine.Message, latest map[string]*arrow) *arrow {
	a := latest[m.ID]
	if a == nil {
		const beforeTrace = -1 // no step of the trace has sent the message
		a = &arrow{text: m.ID, sender: beforeTrace}
		c.arrows = append(c.arrows, a)
		latest[m.ID] = a
	}
	a.receivers = append(a.receivers, step)
	if m.Lost {
		a.lostBy = step
	} else if m.Copy { // the step receives a duplicate
		a.redelivered = append(a.redelivered, step)
	}
	return a
}

// matchAcrossLoop finds the messages that the loop of a trace sends in one iteration and receives in the next, and sets
// nextLoop of their arrows. latest has the last arrow for each message ID.
func (c *chart) matchAcrossLoop(latest map[string]*arrow) {
	firstInLoop := c.trace.Loop + 1 // Steps[Loop] only leads to the state in which the loop begins
	for i := firstInLoop; i < len(c.trace.Steps); i++ {
		for _, m := range c.trace.Steps[i].Messages {
			if isSent(m) {
				continue
			}
			// Step i receives m. If it or a later step sends m again, step i of the next iteration receives that
			// message, unless an earlier step does.
			a := latest[m.ID]
			sentAgain, hasReceiver := a.sender >= i, a.nextLoop != 0
			if sentAgain && !hasReceiver {
				a.nextLoop = i
			}
		}
	}
}

// withDerivedLanes returns a copy of a trace whose lanes and messages are those that were derived from the
// parameters and collections of its spec. It returns t itself if the spec draws its own steps, or if
// there would be too many lanes.
func withDerivedLanes(t *result.Trace) *result.Trace {
	const maxLanes = 12
	derived := *t
	derived.Steps, derived.Lanes = slices.Clone(t.Steps), nil
	for i := 1; i < len(t.Steps); i++ {
		flow := t.Steps[i].Flow
		if flow == nil {
			return t
		}
		derived.Steps[i].Lane, derived.Steps[i].Messages = flow.Actor, flow.Messages
		derived.Lanes = append(derived.Lanes, flow.Actor)
		for _, m := range flow.Messages {
			if isSent(m) {
				derived.Lanes = append(derived.Lanes, m.To)
			}
		}
	}
	sortLanes(derived.Lanes)
	derived.Lanes = slices.Compact(derived.Lanes)
	if len(derived.Lanes) == 0 || len(derived.Lanes) > maxLanes {
		return t
	}
	return &derived
}

// sortLanes sorts names such as "acceptor 1": by the first appearance of their kind, and then by their number.
func sortLanes(lanes []string) {
	kind := func(lane string) string { return strings.TrimRight(lane, "0123456789") }
	firstIndex := map[string]int{} // by kind
	for i, lane := range slices.Backward(lanes) {
		firstIndex[kind(lane)] = i
	}
	slices.SortFunc(lanes, func(a, b string) int {
		return cmp.Or(firstIndex[kind(a)]-firstIndex[kind(b)], compareNumerals(a, b))
	})
}

// usedLanes returns the lanes with steps or messages, in the order of the spec. Undeclared lanes come last.
func usedLanes(t *result.Trace) []string {
	var used, ordered []string
	for _, s := range t.Steps[1:] { // Steps[0] is the initial state
		used = append(used, laneName(s.Lane))
		for _, m := range s.Messages {
			if isSent(m) {
				used = append(used, laneName(m.To))
			}
		}
	}
	for _, lane := range slices.Concat(t.Lanes, used) {
		if slices.Contains(used, lane) && !slices.Contains(ordered, lane) {
			ordered = append(ordered, lane)
		}
	}
	return ordered
}

// laneName returns the printed name of a lane, which the spec may have left empty.
func laneName(lane string) string { return cmp.Or(lane, "(no lane)") }

func (c *chart) laneIndex(lane string) int { return slices.Index(c.lanes, laneName(lane)) }

// stepLane returns the name of the lane of Steps[i].
func (c *chart) stepLane(i int) string { return c.lanes[c.laneOf[i]] }

// lanePrefix returns the name of the actor (lane) that takes Steps[i], with a colon, to precede the step's text in a
// picture. It returns "" if the name would add nothing.
func (c *chart) lanePrefix(i int) string {
	// If the spec assigns no lanes, each step has a Flow, which derives the lane from an argument in the step's text.
	laneIsInText := c.trace.Steps[i].Flow != nil
	if len(c.lanes) < 2 || laneIsInText {
		return ""
	}
	return c.stepLane(i) + ": "
}

// describe returns the text for Steps[i] in a chart. If the step has a sentence, that is the text, and its action goes
// into the details. Otherwise the text is the action, and the details are the changed fields and the messages. Steps[0]
// is only a state, so it gets the name and the fields of that state.
func (c *chart) describe(i int) (text, details string) {
	t := c.trace
	if i == 0 {
		return firstStateName(t), firstStateText(t)
	}
	step := &t.Steps[i]
	if step.Text != "" {
		return step.Text, actionText(t, i)
	}
	// Consecutive steps in which only time passes are folded into one, so compare with the state before the first.
	before := t.Steps[firstFolded(t, i)-1].Fields
	parts := diff.Texts(diff.Changed(before, step.Fields))
	// With a Flow, the messages are not drawn by the spec but derived from the changed fields, and would repeat them.
	if step.Flow == nil {
		for j := range step.Messages {
			parts = append(parts, c.messageText(i, j))
		}
	}
	return step.String(), strings.Join(parts, "; ")
}

// messageText describes what the i-th step of the trace does with its j-th message: it calls, sends, loses or receives.
// The message's arrow names steps by their index. The printed numbers also count the steps that a long trace omits.
func (c *chart) messageText(i, j int) string {
	a := c.arrowOf[i][j]
	to := c.lanes[a.toLane]
	switch {
	case a.reply != "":
		return "calls " + to + ": " + a.text + "; it replies " + a.reply
	case a.call:
		return plain.Join(": ", "calls "+to, a.text)
	case a.sender == i && a.inFlight():
		return "sends " + a.text + " to " + to + " (" + c.inFlightText(a) + ")"
	case a.sender == i:
		return "sends " + a.text + " to " + to
	case a.lostBy == i:
		return "loses " + a.text
	case a.sender < 0: // no step of the trace has sent it
		return "receives " + a.text + ", in flight from the start"
	}
	return fmt.Sprintf("receives %s from %s, step %d", a.text, c.stepLane(a.sender), c.trace.Skipped+a.sender)
}
