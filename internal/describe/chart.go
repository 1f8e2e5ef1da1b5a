package describe

import (
	"cmp"
	"slices"
	"strings"

	"mc/internal/machine"
	"mc/model/result"
)

// maxDerivedSteps is the length of a trace up to which it gets derived arrows. The time to find them is quadratic.
const maxDerivedSteps = 1000

// chartBuilder adds the lanes and arrows of a sequence chart to a trace, step by step. It draws what the effects
// say. Where they say nothing, it follows two rules:
//
//   - The lane of a step is its first argument, or else its action.
//   - An arrow leads to a step of ActOn from the last step that added its element to its collection.
type chartBuilder struct {
	trace *result.Trace
	m     *machine.Machine
	b     *machine.Behaviour

	messages []*message // those of story.Send so far
}

type message struct {
	arrow    int    // its index in Arrows
	to       string // the lane that it was sent to
	inFlight bool   // it is neither received nor lost
}

// add sets the lane and the sentence of Steps[i], and adds the arrows that begin or end there.
func (c *chartBuilder) add(i int, said machine.Narration) {
	step := &c.trace.Steps[i]
	step.Lane = c.derivedLane(i)
	for j, clause := range said.Clauses {
		if j == 0 {
			step.Lane, step.Text = clause.Lane, clause.Text
		} else if previous := said.Clauses[j-1]; previous.Lane == clause.Lane {
			step.Text += "; " + clause.Text
		} else {
			step.Text += "; " + clause.Lane + " " + clause.Text
			c.trace.Arrows = append(c.trace.Arrows, result.Arrow{From: previous.Lane, To: clause.Lane, Sent: i, Received: i})
		}
	}
	receives := false
	for _, m := range said.Messages {
		lane := cmp.Or(m.Lane, step.Lane)
		switch {
		case m.To != "":
			c.messages = append(c.messages, &message{arrow: len(c.trace.Arrows), to: m.To, inFlight: true})
			c.trace.Arrows = append(c.trace.Arrows, result.Arrow{Text: m.Text, From: lane, To: m.To, Sent: i})
		case m.Lost:
			c.takeInFlight(lane, m.Text)
		default:
			c.receive(i, lane, m.Text)
			receives = true
		}
	}
	if !receives && c.b.Steps() <= maxDerivedSteps {
		c.deriveArrow(i)
	}
}

func (c *chartBuilder) derivedLane(i int) string {
	step, action := &c.trace.Steps[i], &c.m.Actions[c.m.ActionOf(c.b.Labels[i-1])]
	if len(step.Args) == 0 || action.IsElement(0) {
		return action.Name
	}
	return step.Args[0].Name + " " + step.Args[0].Value
}

// candidates returns the messages with a text that a step on lane may mean: those that were sent to the lane, or all if
// there are none.
func (c *chartBuilder) candidates(lane, text string) []*message {
	var all, addressed []*message
	for _, m := range c.messages {
		if c.trace.Arrows[m.arrow].Text == text {
			all = append(all, m)
			if m.to == lane {
				addressed = append(addressed, m)
			}
		}
	}
	if len(addressed) > 0 {
		return addressed
	}
	return all
}

// takeInFlight returns the arrow of the oldest candidate in flight, or nil. The message is then no longer in flight.
func (c *chartBuilder) takeInFlight(lane, text string) *result.Arrow {
	for _, m := range c.candidates(lane, text) {
		if m.inFlight {
			m.inFlight = false
			return &c.trace.Arrows[m.arrow]
		}
	}
	return nil
}

// receive ends an arrow on a lane of Steps[i], by the rule of story.Receive. It draws nothing if no step has sent the
// message.
func (c *chartBuilder) receive(i int, lane, text string) {
	if a := c.takeInFlight(lane, text); a != nil {
		a.To, a.Received = lane, i
		return
	}
	for _, m := range slices.Backward(c.candidates(lane, text)) {
		if a := c.trace.Arrows[m.arrow]; a.Received != 0 {
			a.To, a.Received = lane, i
			c.trace.Arrows = append(c.trace.Arrows, a)
			return
		}
	}
}

// deriveArrow adds an arrow to Steps[i] if it is a step of ActOn, and an earlier step has added its element.
func (c *chartBuilder) deriveArrow(i int) {
	steps, states := c.trace.Steps, c.b.States
	element := steps[i].Element
	if element == nil {
		return
	}
	copies := c.m.CopiesOfElement(states[i-1], c.b.Labels[i-1])
	for sender := i - 1; sender > 0; sender-- {
		if copies(states[sender]) > copies(states[sender-1]) {
			c.trace.Arrows = append(c.trace.Arrows, result.Arrow{
				Text: machine.Text(element), From: steps[sender].Lane, To: steps[i].Lane, Sent: sender, Received: i, Derived: true,
			})
			return
		}
	}
}

// usedLanes returns the lanes of the steps and arrows. Those that the spec declares come first, in its order. The
// others are sorted by the first appearance of their kind, such as "acceptor", and then by their number.
func (c *chartBuilder) usedLanes() []string {
	var used []string
	for _, s := range c.trace.Steps[1:] {
		used = append(used, s.Lane)
	}
	for _, a := range c.trace.Arrows {
		used = append(used, a.From, a.To)
	}
	kind := func(lane string) string {
		if slices.Contains(c.m.Lanes, lane) {
			return lane
		}
		return strings.TrimRight(lane, "0123456789")
	}
	rank := map[string]int{}
	for i, lane := range slices.Backward(slices.Concat(c.m.Lanes, used)) {
		rank[kind(lane)] = i
	}
	slices.SortFunc(used, func(a, b string) int {
		return cmp.Or(rank[kind(a)]-rank[kind(b)], len(a)-len(b), strings.Compare(a, b))
	})
	return slices.Clone(slices.Compact(used))
}
