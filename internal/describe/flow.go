package describe

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"

	"mc/internal/machine"
	"mc/model/result"
)

// Limits of [Flows]. A longer chart cannot be read anyway.
const (
	maxFlowSteps  = 1000
	maxFlowGuards = 1 << 14 // evaluations of guards
)

// networkLane is the lane of steps that lose or duplicate a message.
const networkLane = "network"

// A step that removes a message may have received it or lost it, and one that adds it again may have
// repeated or duplicated it. Only the names of the action and its arguments can tell.
var (
	losing      = regexp.MustCompile(`Lose|Loss|Drop|^(lose|drop)|=(lost|lose|dropped|drop)\b|\b(lost|lose|dropped|drop)=true`)
	receiving   = regexp.MustCompile(`(?i)rec(ei)?v|rcv|deliver|handle|consume|ignore|take|pop|process|read|serve|get|ack`)
	duplicating = regexp.MustCompile(`Dup|^dup|=dup|\bdup\w*=true`)
)

// transit is an element of a collection in transit, from the step that adds it to the one that removes it.
type transit struct {
	id        string
	field     int
	element   any
	added     int      // the number of the step, from 1, or initialState
	handledBy []string // the actors that have had it as an argument
}

// initialState is transit.added for an element that no step has added.
const initialState = 0

// flows is the state of a call of Flows.
type flows struct {
	*actors
	w               *machine.Worker
	chart           []result.Flow // by state: chart[i+1] is for the step Labels[i], and chart[0] is empty
	live            []*transit    // the elements that the collections hold now, oldest first
	argument        any           // the element that is the argument of the current step, or nil
	elements        int           // made so far
	guardsEvaluated int           // limited by maxFlowGuards
}

// Flows derives a sequence chart from a behaviour: one Flow for each state, the first of them empty. It
// returns nil if the spec draws its own steps, or if the behaviour is too long.
//
// An arrow leads from the step that adds an element to a Set, Bag or Seq to each step that has the element as
// its argument, removes it, or would be disabled without it. To find the last kind, Flows evaluates guards in
// states that may be unreachable. A guard might loop forever in such a state, and then Flows does not return.
func Flows(w *machine.Worker, b *machine.Behaviour) []result.Flow {
	m := w.Machine
	tooLong := b.Steps() > maxFlowSteps                  // to read
	tooLarge := b.Steps()*len(m.Fields) > maxTraceFields // for a trace to keep all fields
	if m.Spec.Draw != nil || tooLong || tooLarge {
		return nil
	}
	x := &flows{actors: newActors(m), w: w, chart: make([]result.Flow, len(b.States))}
	states := make([][]byte, len(b.States))
	for i, s := range b.States {
		states[i] = m.Clone(s) // unlike the original, the copy is certainly aligned
	}
	for i, l := range b.Labels {
		// The actor is the process that takes the step. The chart has each step at the index of the state after it.
		x.chart[i+1].Actor = x.ofStep(states[i], states[i+1], l)
	}
	x.nameOthers(b) // gives a lane to the steps that have no actor
	// Record the elements of the initial state. Then follow how each step adds and uses elements.
	for f := range m.Fields {
		for _, e := range m.Fields[f].Elements(states[0]) {
			x.add(f, e, initialState)
		}
	}
	for i, l := range b.Labels {
		x.step(i+1, states[i], states[i+1], l)
	}
	return x.chart
}

// nameOthers assigns a lane, a column of the sequence chart, to each step that has no actor (the process that takes
// it). These steps normally share one lane. If no step has an actor, each action gets its own lane, so that the arrows
// of messages run between different lanes.
//
// The entry x.chart[i+1] belongs to step i, since entry 0 is for the initial state.
func (x *flows) nameOthers(b *machine.Behaviour) {
	const mostLanes = 6  // with more actions than this, the steps share one lane after all
	var actions []string // those that have a step without an actor
	for i, l := range b.Labels {
		if name := x.m.Actions[x.m.ActionOf(l)].Name; x.chart[i+1].Actor == "" && !slices.Contains(actions, name) {
			actions = append(actions, name)
		}
	}
	noActors := !slices.ContainsFunc(x.chart, func(f result.Flow) bool { return f.Actor != "" })
	// Messages are elements of collections. Without any, there are no arrows, and more lanes would not help.
	isCollection := func(f machine.StateField) bool { return f.Collection() != machine.NoCollection }
	hasCollections := slices.ContainsFunc(x.m.Fields, isCollection)
	for i, l := range b.Labels {
		switch f := &x.chart[i+1]; {
		case f.Actor != "": // it has a lane
		case noActors && hasCollections && len(actions) <= mostLanes:
			f.Actor = x.m.Actions[x.m.ActionOf(l)].Name
		default: // the shared lane has the name of the spec
			f.Actor = x.m.Name
		}
	}
}

// add notes that a step has added an element to the collection in a field. It returns the transit, the record that
// follows the element until a step removes it.
func (x *flows) add(field int, element any, step int) *transit {
	x.elements++
	t := &transit{id: fmt.Sprint("#", x.elements), field: field, element: element, added: step}
	x.live = append(x.live, t)
	return t
}

const anyField = -1

// find returns the record (transit) of an element that the collection in the given field holds now, or nil. With
// anyField it searches all collections. Of several equal elements, it returns the oldest.
func (x *flows) find(field int, element any) *transit {
	i := slices.IndexFunc(x.live, func(t *transit) bool { return t.element == element && (field == anyField || t.field == field) })
	if i < 0 {
		return nil
	}
	return x.live[i]
}

// step adds the messages of the step from s to t, which has the given number.
//
// A message is an element of a Set, Bag or Seq of the state. The step receives those that it removes or reads, and
// sends those that it adds.
func (x *flows) step(step int, s, t []byte, l machine.Label) {
	x.argument = x.m.Move(s, l).Element // the message m of a step such as Receive(m), or nil
	name := x.m.Instance(s, l).String()
	removed, added := x.changes(s, t)

	// The step reads the elements that enable it, and its argument if it leaves that in place.
	read := x.needed(s, l)
	removesArgument := slices.ContainsFunc(removed, func(p *transit) bool { return p.element == x.argument })
	if !removesArgument {
		read = appendNew(read, x.find(anyField, x.argument)) // adds nothing if no collection holds the argument
	}

	lost := len(removed) > 0 && added == nil && x.seemsLoss(name, removed, s, t)
	var original *transit // the message that the step duplicates, if any
	if removed == nil && len(added) == 1 {
		original = x.originalOf(name, added[0])
	}
	duplicates := original != nil
	if duplicates {
		read = appendNew(read, original)
		x.argument = nil // making a copy is not receiving
	}
	// Losing and duplicating are steps of the network, unless the step's first argument is an actor, such as a client.
	hasActor := x.kindOf(l) != ""
	if (lost || duplicates) && !hasActor {
		x.chart[step].Actor = networkLane
	}

	for _, p := range slices.Concat(removed, read) {
		// Only a removed message can be lost, not one that is just read.
		x.receive(step, p, lost && slices.Contains(removed, p))
	}
	for _, p := range added {
		x.send(step, x.add(p.field, p.element, step), duplicates)
	}
}

// changes returns the elements that the step from state s to state t removes from collections, and those that it adds.
// It deletes the removed ones from x.live. The added ones have only their field and element; the caller registers them.
func (x *flows) changes(s, t []byte) (removed, added []*transit) {
	for i := range x.m.Fields {
		before, after := x.m.Fields[i].Elements(s), x.m.Fields[i].Elements(t)
		for _, e := range without(before, after) {
			gone := x.find(i, e)
			removed = append(removed, gone)
			x.live = slices.DeleteFunc(x.live, func(p *transit) bool { return p == gone })
		}
		for _, e := range without(after, before) {
			added = append(added, &transit{field: i, element: e})
		}
	}
	return removed, added
}

// seemsLoss guesses whether a step from s to t loses the messages that it removes, instead of receiving them. The
// step's name may suggest that. Otherwise the step must change nothing else, and its name must not suggest receiving.
func (x *flows) seemsLoss(stepName string, removed []*transit, s, t []byte) bool {
	return losing.MatchString(stepName) || x.onlyRemoves(removed, s, t) && !receiving.MatchString(stepName)
}

// originalOf guesses which message in transit a step duplicates by adding a message, and returns nil if there is none.
// The two must be equal. In addition, the original must be the step's argument, or the step's name must suggest
// duplicating.
func (x *flows) originalOf(stepName string, added *transit) *transit {
	original := x.find(added.field, added.element)
	if original != nil && (original.element == x.argument || duplicating.MatchString(stepName)) {
		return original
	}
	return nil
}

// appendNew appends p to a list unless it is nil or already there.
func appendNew(list []*transit, p *transit) []*transit {
	if p == nil || slices.Contains(list, p) {
		return list
	}
	return append(list, p)
}

// onlyRemoves reports whether the step from s to t changes only the bags and sequences that held the removed elements.
// Such a step looks like the loss of a message. It reports false for a removal from a set.
func (x *flows) onlyRemoves(removed []*transit, s, t []byte) bool {
	for i, f := range x.m.Fields {
		wasInField := func(p *transit) bool { return p.field == i }
		losesElement := f.Collection() != machine.Set && slices.ContainsFunc(removed, wasInField)
		if !losesElement && x.m.FieldDiffers(i, s, t) {
			return false
		}
	}
	return true
}

// without returns the elements of a that remain if each element of b cancels one that is equal.
func without(a, b []any) []any {
	a = slices.Clone(a)
	for _, e := range b {
		if i := slices.Index(a, e); i >= 0 {
			a = slices.Delete(a, i, i+1)
		}
	}
	return a
}

// send draws that a step sends the message t, an element that it has added to a collection. isCopy marks a duplicate of
// another message.
func (x *flows) send(step int, t *transit, isCopy bool) {
	f, flow := &x.m.Fields[t.field], &x.chart[step]
	to := flow.Actor // without a known receiver, the arrow points to the sender itself
	// Any actor may read an element of a Set, so only a Bag or Seq has a receiver: the one that the message names, or
	// else the owner of the collection.
	if f.Collection() != machine.Set {
		to = cmp.Or(x.receiver(t.element), x.ofField(f), to)
	}
	flow.Messages = append(flow.Messages, machine.Message{ID: t.id, To: to, Text: machine.Text(t.element), Copy: isCopy})
}

// receive records that a step receives or loses the message t, which ends an arrow in the sequence chart. It draws no
// arrow for a message of the initial state, or for an element that the same actor has added to a set.
func (x *flows) receive(step int, t *transit, lost bool) {
	flow := &x.chart[step]
	inSet := x.m.Fields[t.field].Collection() == machine.Set
	if t.added == initialState || inSet && x.chart[t.added].Actor == flow.Actor {
		return
	}
	// An action such as Receive(m) has the message that it handles as its argument. A message may stay in transit
	// after that. If the same actor handles it again, the chart shows a duplicate.
	isArgument := t.element == x.argument
	handledBefore := isArgument && slices.Contains(t.handledBy, flow.Actor)
	// The elements of a set do not count as duplicates, and the network only loses and copies messages.
	duplicate := handledBefore && !lost && !inSet && flow.Actor != networkLane
	flow.Messages = append(flow.Messages, machine.Message{ID: t.id, Lost: lost, Copy: duplicate})
	if isArgument {
		t.handledBy = append(t.handledBy, flow.Actor)
	}
}

// needed returns the elements of sets and bags, typically messages, that the guard of the step l needs. It removes one
// element after the other from a copy of the state, and puts an element back if the step becomes disabled. So if the
// guard needs any two of three votes, needed returns two of them.
func (x *flows) needed(state []byte, l machine.Label) (needed []*transit) {
	move, rest := x.m.Move(state, l), slices.Clone(state)
	// The list x.live has the elements that the collections hold now. The newest are removed first.
	for _, t := range slices.Backward(x.live) {
		f := &x.m.Fields[t.field]
		if x.guardsEvaluated >= maxFlowGuards { // the budget is used up
			break
		}
		unsent := t.added == initialState        // no step has sent it
		isArgument := t.element == move.Element  // the caller handles the argument of the step
		ordered := f.Collection() == machine.Seq // only sets and bags are tried
		if unsent || isArgument || ordered {
			continue
		}
		trial := x.m.Clone(rest)
		// The collection has a generic type, so its method Remove can only be called by reflection.
		f.Value(trial).Addr().MethodByName("Remove").Call([]reflect.Value{reflect.ValueOf(t.element)})
		if x.enabled(trial, move) {
			rest = trial
		} else {
			needed = append(needed, t)
		}
	}
	slices.Reverse(needed)
	return needed
}

// enabled reports whether the guard of a move is true in a state, and does not panic.
func (x *flows) enabled(state []byte, move machine.Move) bool {
	x.guardsEvaluated++
	_, blocked, fault := x.w.StepByMove(state, move)
	return blocked == nil && fault == nil
}
