package describe

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mc/internal/machine"
)

// actors finds out who takes a step, for the sequence charts of specs that do not say so.
//
// An actor is a value of a parameter that identifies a process. That is a parameter by which the state is
// indexed, one that is named like an end of a message, or one that has an identifier type of its own and comes first in
// several actions.
type actors struct {
	m      *machine.Machine
	byName map[string]string       // the kind of actor that a parameter stands for, such as "client"
	byType map[reflect.Type]string // the same for identifier types
}

// newActors finds the parameters of m's actions whose values are actors.
//
// An actor is a process of the spec, such as a client, and gets a lane in sequence charts. Specs do not declare actors,
// so this is a heuristic.
func newActors(m *machine.Machine) *actors {
	x := &actors{m: m, byName: map[string]string{}, byType: map[reflect.Type]string{}}
	firstIn := map[reflect.Type]int{} // by type: the number of actions so far whose first parameter has it
	for _, a := range m.Actions {
		for i, p := range a.Params {
			// Only integers from a fixed list of values can identify a process.
			if a.IsElement(i) || !p.Typed.IsValid() || !machine.IsInteger(p.Typed.Type().Elem()) {
				continue
			}
			typ := p.Typed.Type().Elem()
			if i == 0 {
				firstIn[typ]++
			}
			hasOwnType := typ.PkgPath() != ""          // such as Client, unlike uint8
			isEndpoint := endpoint.MatchString(p.Name) // its name is one such as "from" or "to"

			// The sender or receiver of a message is an actor. But in an action such as Set(to uint8), with a single
			// parameter of a plain type, "to" may be just a number.
			sendsOrReceives := isEndpoint && (hasOwnType || len(a.Params) > 1)

			// The first parameter often names the process that takes the step. The signs: it indexes an array of the
			// state, its type comes first in several actions, or the state has a set of that type.
			indexesState := slices.ContainsFunc(m.Fields, func(f machine.StateField) bool { return f.Owner.Name == p.Name })
			isIdentifier := hasOwnType && (firstIn[typ] > 1 || hasSetOf(m, typ))
			acts := i == 0 && (indexesState || isIdentifier)

			if sendsOrReceives || acts {
				x.add(p.Name, typ, isEndpoint)
			}
		}
	}
	return x
}

// add records that the values of an action's parameter are actors, and chooses the word for their kind, such as
// "client". That is usually the name of the parameter. If isEnd is true, the name is one like "from" or "to" and does
// not describe a kind, so the word comes from the type.
func (x *actors) add(name string, typ reflect.Type, isEnd bool) {
	kind := name
	hasOwnType := typ.PkgPath() != "" // such as Client, unlike uint8
	switch {
	case hasOwnType && x.byType[typ] != "":
		kind = x.byType[typ]
	case hasOwnType && isEnd:
		kind = strings.ToLower(typ.Name())
	case isEnd:
		kind = "node"
	}
	x.byName[name] = kind
	if hasOwnType {
		x.byType[typ] = kind
	}
}

// hasSetOf reports whether the state has a Set of a type.
func hasSetOf(m *machine.Machine, t reflect.Type) bool {
	return slices.ContainsFunc(m.Fields, func(f machine.StateField) bool {
		if f.Collection() != machine.Set {
			return false
		}
		has, _ := reflect.PointerTo(f.Type).MethodByName("Has")
		return has.Type.In(1) == t // the type of the members; parameter 0 is the receiver
	})
}

// The usual names of the ends of a message.
var (
	endpoint    = regexp.MustCompile(`(?i)^(from|src|source|sender|to|dst|dest|destination|receiver|target)$`)
	destination = regexp.MustCompile(`(?i)^(to|dst|dest|destination|receiver|target)$`)
)

// actorName returns the name of a lane: "client 0", or just the value if it is a name.
func actorName(kind, value string) string {
	if _, err := strconv.Atoi(value); err != nil {
		return value
	}
	return kind + " " + value
}

// ofStep returns the actor (the process) that takes the step l from s to t, or "" if it finds none. It tries four
// heuristics in turn.
func (x *actors) ofStep(s, t []byte, l machine.Label) string {
	move := x.m.Move(s, l)
	// A step that takes a message out of a collection belongs to its argument with a name such as "to" or "dest".
	for i, p := range x.m.Actions[x.m.ActionOf(l)].Params {
		kind := x.byName[p.Name] // of the actors that p ranges over, such as "client"; "" if its values are no actors
		if kind != "" && destination.MatchString(p.Name) && x.takesMessage(s, t) {
			return actorName(kind, machine.Text(x.m.Argument(move, i)))
		}
	}
	if kind := x.kindOf(l); kind != "" { // the first argument is an actor
		return actorName(kind, machine.Text(x.m.Argument(move, 0)))
	}
	if to := x.receiver(move.Element); to != "" { // the step acts on a message that names its receiver
		return to
	}
	return x.owner(s, t) // of the fields that the step changes
}

// takesMessage reports whether the step from s to t seems to consume a message: whether a Bag or Seq has fewer elements
// in t than in s.
func (x *actors) takesMessage(s, t []byte) bool {
	return slices.ContainsFunc(x.m.Fields, func(f machine.StateField) bool {
		kind := f.Collection()
		return (kind == machine.Bag || kind == machine.Seq) && len(f.Elements(t)) < len(f.Elements(s))
	})
}

// kindOf returns the kind of actor, such as "client", that the first argument of a step identifies. It returns "" if
// that argument is no actor.
func (x *actors) kindOf(l machine.Label) string {
	a := &x.m.Actions[x.m.ActionOf(l)]
	if len(a.Params) == 0 || a.IsElement(0) { // an element of a collection, such as a message, is no actor
		return ""
	}
	first := &a.Params[0]
	if !first.Typed.IsValid() { // the parameter has its values only as text, so its type is unknown
		return ""
	}
	paramType := first.Typed.Type().Elem() // Typed is the slice of its values
	// A parameter identifies an actor by its name, or else by its type.
	return cmp.Or(x.byName[first.Name], x.byType[paramType])
}

// receiver returns the actor that a message names as its destination, or "".
func (x *actors) receiver(message any) string {
	if message == nil || reflect.TypeOf(message).Kind() != reflect.Struct {
		return ""
	}
	for f, field := range machine.Addressable(message).Fields() {
		// Look for an integer field with a name such as To.
		if !destination.MatchString(f.Name) || !machine.IsInteger(f.Type) {
			continue
		}
		// The kind, such as "client", is known if a parameter has the same type. Otherwise a named type gives its name.
		// A plain integer has no package path, and names no actor.
		kind := x.byType[f.Type]
		if kind == "" && f.Type.PkgPath() != "" {
			kind = strings.ToLower(f.Type.Name())
		}
		if kind != "" {
			return actorName(kind, machine.TextOf(field))
		}
	}
	return ""
}

// owner returns the actor that owns the fields that differ between two states, or "" if there is not exactly one.
// Other actors may add to a collection, so the owners of collections count only if no plain field has one.
//
// An actor is a process of the spec, and it owns the fields that are indexed by it.
func (x *actors) owner(s, t []byte) string {
	var plain, collections []string // the owners of the changed fields of each kind
	for i := range x.m.Fields {
		f := &x.m.Fields[i]
		if !x.m.FieldDiffers(i, s, t) {
			continue
		}
		// The tag lane:"a>b" marks a channel from a to b. It grows by a step of the sender, and otherwise changes by a
		// step of the receiver.
		sender, receiver, isChannel := strings.Cut(f.Lane, ">")
		switch {
		case isChannel && len(f.Elements(t)) > len(f.Elements(s)):
			collections = append(collections, sender)
		case isChannel:
			collections = append(collections, receiver)
		case x.ofField(f) == "": // it has no owner
		case f.Collection() != machine.NoCollection:
			collections = append(collections, x.ofField(f))
		default:
			plain = append(plain, x.ofField(f))
		}
	}
	owners := plain
	if owners == nil {
		owners = collections
	}
	owners = slices.Compact(owners) // one element remains exactly if all are equal
	if len(owners) == 1 {
		return owners[0]
	}
	return ""
}

// ofField returns the actor (the process) that a field of the state belongs to, or "". The field's lane tag can name
// the actor, or the two ends of a channel; a channel belongs to its receiver.
func (x *actors) ofField(f *machine.StateField) string {
	if f.Lane != "" {
		return f.Lane[strings.LastIndex(f.Lane, ">")+1:] // "server" for both "server" and "client>server"
	}
	// If an array is indexed by actors, such as clients, each element belongs to its index. f.Owner is that index.
	if kind := x.byName[f.Owner.Name]; kind != "" {
		return actorName(kind, f.Owner.Value)
	}
	return ""
}
