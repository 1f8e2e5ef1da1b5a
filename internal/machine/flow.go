package machine

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
)

// Flow is what a sequence chart shows of a step if the spec has no Draw: who takes it, and which elements
// of collections it adds or acts on.
type Flow struct {
	Actor    string    `json:"actor"`
	Messages []Message `json:"messages,omitempty"`
}

// Limits of [Worker.Flows]. A longer chart cannot be read anyway.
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

// parcel is one element of a collection, from the step that adds it to the one that removes it.
type parcel struct {
	id      string
	field   int
	element any
	added   int      // the step; 0 if it is in the initial state
	takers  []string // the actors that have had it as an argument
}

// flows is the state of a call of Flows.
type flows struct {
	*actors
	w       *Worker
	all     []Flow
	live    []*parcel // oldest first
	chosen  any       // the element that is the argument of the current step, or nil
	parcels int       // made so far
	guards  int       // evaluated so far
}

// Flows derives a sequence chart from a behaviour: one Flow for each state, the first of them empty. It
// returns nil if the spec draws its own steps, or if the behaviour is too long.
//
// An arrow leads from the step that adds an element to a Set, Bag or Seq to each step that has the element as
// its argument, removes it, or would be disabled without it. To find the last kind, Flows evaluates guards in
// states that may be unreachable, and the spec may not return for them.
func (w *Worker) Flows(b *Behaviour) []Flow {
	m := w.m
	if m.spec.Draw != nil || b.Steps() > maxFlowSteps || b.Steps()*len(m.fields) > maxTraceFields {
		return nil
	}
	x := &flows{actors: newActors(m), w: w, all: make([]Flow, len(b.States))}
	states := make([][]byte, len(b.States))
	for i, s := range b.States {
		states[i] = m.bytesOf(m.copyOf(s))
	}
	for i, l := range b.Labels {
		x.all[i+1].Actor = x.ofStep(states[i], states[i+1], l)
	}
	x.nameOthers(b)
	for f := range m.fields {
		_, elements := elementsOf(m.fields[f].value(states[0]))
		for _, e := range elements {
			x.add(f, e, 0)
		}
	}
	for i, l := range b.Labels {
		x.step(i+1, states[i], states[i+1], l)
	}
	return x.all
}

// nameOthers gives lanes to the steps without an actor. They share one, unless no step has an actor: then
// each action gets its own, so that messages have somewhere to go.
func (x *flows) nameOthers(b *Behaviour) {
	const mostLanes = 6
	var actions []string
	for i, l := range b.Labels {
		if name := x.m.Actions[x.m.ActionOf(l)].Name; x.all[i+1].Actor == "" && !slices.Contains(actions, name) {
			actions = append(actions, name)
		}
	}
	nobody := !slices.ContainsFunc(x.all, func(f Flow) bool { return f.Actor != "" })
	sends := slices.ContainsFunc(x.m.fields, func(f fieldInfo) bool { return collectionKind(f.typ) != "" })
	for i, l := range b.Labels {
		switch f := &x.all[i+1]; {
		case f.Actor != "":
		case nobody && sends && len(actions) <= mostLanes:
			f.Actor = x.m.Actions[x.m.ActionOf(l)].Name
		default:
			f.Actor = x.m.Name
		}
	}
}

func (x *flows) add(field int, element any, step int) *parcel {
	x.parcels++
	t := &parcel{id: fmt.Sprint("#", x.parcels), field: field, element: element, added: step}
	x.live = append(x.live, t)
	return t
}

// find returns the oldest parcel for an element in a field, or in any field if that is -1.
func (x *flows) find(field int, element any) *parcel {
	i := slices.IndexFunc(x.live, func(t *parcel) bool { return t.element == element && (field < 0 || t.field == field) })
	if i < 0 {
		return nil
	}
	return x.live[i]
}

// step adds the messages of the step from s to t.
func (x *flows) step(step int, s, t []byte, l Label) {
	chosen, flow := x.m.Move(s, l).Element, &x.all[step]
	x.chosen = chosen
	var removed, added []*parcel
	for f := range x.m.fields {
		_, before := elementsOf(x.m.fields[f].value(s))
		_, after := elementsOf(x.m.fields[f].value(t))
		for _, e := range without(before, after) {
			gone := x.find(f, e)
			removed, x.live = append(removed, gone), slices.DeleteFunc(x.live, func(t *parcel) bool { return t == gone })
		}
		for _, e := range without(after, before) {
			added = append(added, &parcel{field: f, element: e})
		}
	}
	read, name := x.needed(s, l), x.m.Instance(s, l).String()
	if !slices.ContainsFunc(removed, func(t *parcel) bool { return t.element == chosen }) {
		if t := x.find(-1, chosen); t != nil && !slices.Contains(read, t) {
			read = append(read, t)
		}
	}
	lost := len(removed) > 0 && added == nil && (losing.MatchString(name) || x.onlyRemoves(removed, s, t) && !receiving.MatchString(name))
	copies := false
	if removed == nil && len(added) == 1 {
		original := x.find(added[0].field, added[0].element)
		copies = original != nil && (original.element == chosen || duplicating.MatchString(name))
		if copies && !slices.Contains(read, original) {
			read = append(read, original)
		}
	}
	if (lost || copies) && x.kindOf(l) == "" {
		flow.Actor = networkLane
	}
	if copies {
		x.chosen = nil // making a copy is not receiving
	}
	for _, t := range slices.Concat(removed, read) {
		x.receive(step, t, lost && slices.Contains(removed, t))
	}
	for _, t := range added {
		x.send(step, x.add(t.field, t.element, step), copies)
	}
}

// onlyRemoves reports whether a step changes nothing but the bags and sequences from which it removes parcels.
func (x *flows) onlyRemoves(removed []*parcel, s, t []byte) bool {
	for i, f := range x.m.fields {
		loses := collectionKind(f.typ) != "Set" && slices.ContainsFunc(removed, func(p *parcel) bool { return p.field == i })
		if !loses && string(x.m.FieldBytes(i, s)) != string(x.m.FieldBytes(i, t)) {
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

// send begins the arrow of a parcel. Unless a step acts on it, it points to its destination, if that is known.
func (x *flows) send(step int, t *parcel, isCopy bool) {
	f, flow := &x.m.fields[t.field], &x.all[step]
	to := flow.Actor
	if collectionKind(f.typ) != "Set" {
		to = cmp.Or(x.receiver(t.element), x.ofField(f), to)
	}
	flow.Messages = append(flow.Messages, Message{ID: t.id, To: to, Text: Text(t.element), Copy: isCopy})
}

// receive ends an arrow of a parcel. An actor that adds something to a set and later uses it sends no message.
func (x *flows) receive(step int, t *parcel, lost bool) {
	flow := &x.all[step]
	if t.added == 0 || collectionKind(x.m.fields[t.field].typ) == "Set" && x.all[t.added].Actor == flow.Actor {
		return
	}
	again := t.element == x.chosen && slices.Contains(t.takers, flow.Actor) && flow.Actor != networkLane && collectionKind(x.m.fields[t.field].typ) != "Set"
	flow.Messages = append(flow.Messages, Message{ID: t.id, Lost: lost, Copy: again && !lost})
	if t.element == x.chosen {
		t.takers = append(t.takers, flow.Actor)
	}
}

// needed returns parcels in sets and bags that enable a step, and none of which can be left out. It removes
// one after the other from a copy of the state, so it also finds a quorum among more messages.
func (x *flows) needed(state []byte, l Label) (needed []*parcel) {
	move, rest := x.m.Move(state, l), slices.Clone(state)
	for _, t := range slices.Backward(x.live) {
		f := &x.m.fields[t.field]
		if t.added == 0 || t.element == move.Element || collectionKind(f.typ) == "Seq" || x.guards >= maxFlowGuards {
			continue
		}
		trial := x.m.bytesOf(x.m.copyOf(rest))
		f.value(trial).Addr().MethodByName("Remove").Call([]reflect.Value{reflect.ValueOf(t.element)})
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
func (x *flows) enabled(state []byte, move Move) bool {
	x.guards++
	l, has := x.m.Label(state, move)
	if !has {
		return false
	}
	_, blocked, fault := x.w.Step(state, l)
	return blocked == "" && fault == nil
}
