package machine

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// actors finds out who takes a step, for the sequence charts of specs that do not say so.
//
// An actor is a value of a parameter that identifies a process. That is a parameter by which the state is
// indexed, or one that has an identifier type of its own and comes first in several actions.
type actors struct {
	m      *Machine
	byName map[string]string       // the kind of actor that a parameter stands for, such as "client"
	byType map[reflect.Type]string // the same for identifier types
}

func newActors(m *Machine) *actors {
	x := &actors{m, map[string]string{}, map[reflect.Type]string{}}
	leads := map[string]int{}
	for _, a := range m.Actions {
		if len(a.Params) == 0 || a.IsElement(0) || !a.Params[0].Typed.IsValid() {
			continue
		}
		p := a.Params[0]
		typ := p.Typed.Type().Elem()
		if !isInteger(typ) {
			continue
		}
		leads[p.Name]++
		own := typ.PkgPath() != ""
		indexes := slices.ContainsFunc(m.fields, func(f fieldInfo) bool { return f.owner.Name == p.Name })
		if !indexes && !(own && (leads[p.Name] > 1 || m.isMember(typ))) {
			continue
		}
		x.byName[p.Name] = p.Name
		if own && x.byType[typ] == "" {
			x.byType[typ] = p.Name
			if endpoint.MatchString(p.Name) {
				x.byType[typ] = strings.ToLower(typ.Name())
			}
		}
		if own {
			x.byName[p.Name] = x.byType[typ]
		}
	}
	return x
}

func isInteger(t reflect.Type) bool { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 }

// isMember reports whether the state has a Set of a type.
func (m *Machine) isMember(t reflect.Type) bool {
	return slices.ContainsFunc(m.fields, func(f fieldInfo) bool {
		if collectionKind(f.typ) != "Set" {
			return false
		}
		has, _ := reflect.PointerTo(f.typ).MethodByName("Has")
		return has.Type.In(1) == t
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

// ofStep returns the actor of a step from s to t, or "". It is the first argument, or else the receiver of
// the message that the step acts on, or else the owner of the fields that it changes.
func (x *actors) ofStep(s, t []byte, l Label) string {
	move := x.m.Move(s, l)
	if kind := x.kindOf(l); kind != "" {
		return actorName(kind, Text(x.m.Argument(move, 0)))
	}
	if to := x.receiver(move.Element); to != "" {
		return to
	}
	return x.owner(s, t)
}

// kindOf returns the kind of actor that the first argument of a step is, or "".
func (x *actors) kindOf(l Label) string {
	a := &x.m.Actions[x.m.ActionOf(l)]
	if len(a.Params) == 0 || a.IsElement(0) || !a.Params[0].Typed.IsValid() {
		return ""
	}
	return cmp.Or(x.byName[a.Params[0].Name], x.byType[a.Params[0].Typed.Type().Elem()])
}

// receiver returns the actor that a message names as its destination, or "".
func (x *actors) receiver(message any) string {
	if message == nil || reflect.TypeOf(message).Kind() != reflect.Struct {
		return ""
	}
	v := reflect.New(reflect.TypeOf(message)).Elem()
	v.Set(reflect.ValueOf(message))
	for f, field := range v.Fields() {
		if !destination.MatchString(f.Name) || !isInteger(f.Type) {
			continue
		}
		kind := x.byType[f.Type]
		if kind == "" && f.Type.PkgPath() != "" {
			kind = strings.ToLower(f.Type.Name())
		}
		if kind != "" {
			return actorName(kind, textOf(field))
		}
	}
	return ""
}

// owner returns the actor that owns the fields that differ between two states, or "" if there is not exactly
// one. Others may write to a collection, so that counts only if nothing else has an owner.
func (x *actors) owner(s, t []byte) string {
	var plain, collections []string
	for i := range x.m.fields {
		f := &x.m.fields[i]
		if string(x.m.FieldBytes(i, s)) == string(x.m.FieldBytes(i, t)) {
			continue
		}
		from, to, isChannel := strings.Cut(f.lane, ">")
		switch _, before := elementsOf(f.value(s)); {
		case isChannel:
			if _, after := elementsOf(f.value(t)); len(after) <= len(before) {
				from = to
			}
			collections = append(collections, from)
		case x.ofField(f) == "":
		case collectionKind(f.typ) != "":
			collections = append(collections, x.ofField(f))
		default:
			plain = append(plain, x.ofField(f))
		}
	}
	if plain == nil {
		plain = collections
	}
	if owners := slices.Compact(plain); len(owners) == 1 {
		return owners[0]
	}
	return ""
}

// ofField returns the actor that a field belongs to, or "". For a channel, that is its receiver.
func (x *actors) ofField(f *fieldInfo) string {
	if f.lane != "" {
		return f.lane[strings.LastIndex(f.lane, ">")+1:]
	}
	if kind := x.byName[f.owner.Name]; kind != "" {
		return actorName(kind, f.owner.Value)
	}
	return ""
}
