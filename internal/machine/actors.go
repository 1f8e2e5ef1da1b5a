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
// indexed, one that is named like an end of a message, or one that has an identifier type of its own and comes first in
// several actions.
type actors struct {
	m      *Machine
	byName map[string]string       // the kind of actor that a parameter stands for, such as "client"
	byType map[reflect.Type]string // the same for identifier types
}

func newActors(m *Machine) *actors {
	x := &actors{m, map[string]string{}, map[reflect.Type]string{}}
	leads := map[reflect.Type]int{}
	for _, a := range m.Actions {
		for i, p := range a.Params {
			if a.IsElement(i) || !p.Typed.IsValid() || !isInteger(p.Typed.Type().Elem()) {
				continue
			}
			typ, isEnd := p.Typed.Type().Elem(), endpoint.MatchString(p.Name)
			own := typ.PkgPath() != ""
			if i == 0 {
				leads[typ]++
			}
			indexes := slices.ContainsFunc(m.fields, func(f fieldInfo) bool { return f.owner.Name == p.Name })
			if isEnd && (own || len(a.Params) > 1) || i == 0 && (indexes || own && (leads[typ] > 1 || m.isMember(typ))) {
				x.add(p.Name, typ, isEnd)
			}
		}
	}
	return x
}

// add notes that the values of a parameter are actors. Names such as "from" and "to" do not say of which kind.
func (x *actors) add(name string, typ reflect.Type, isEnd bool) {
	kind := name
	switch own := typ.PkgPath() != ""; {
	case own && x.byType[typ] != "":
		kind = x.byType[typ]
	case own && isEnd:
		kind = strings.ToLower(typ.Name())
	case isEnd:
		kind = "node"
	}
	x.byName[name] = kind
	if typ.PkgPath() != "" {
		x.byType[typ] = kind
	}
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

// ofStep returns the actor of a step from s to t, or "". It is the argument "to" of a step that takes a message,
// or else the first argument, or else the receiver of
// the message that the step acts on, or else the owner of the fields that it changes.
func (x *actors) ofStep(s, t []byte, l Label) string {
	move := x.m.Move(s, l)
	for i, p := range x.m.Actions[x.m.ActionOf(l)].Params {
		if kind := x.byName[p.Name]; kind != "" && destination.MatchString(p.Name) && x.takes(s, t) {
			return actorName(kind, Text(x.m.Argument(move, i)))
		}
	}
	if kind := x.kindOf(l); kind != "" {
		return actorName(kind, Text(x.m.Argument(move, 0)))
	}
	if to := x.receiver(move.Element); to != "" {
		return to
	}
	return x.owner(s, t)
}

// takes reports whether a Bag or Seq has fewer elements in t than in s.
func (x *actors) takes(s, t []byte) bool {
	return slices.ContainsFunc(x.m.fields, func(f fieldInfo) bool {
		kind, before := elementsOf(f.value(s))
		_, after := elementsOf(f.value(t))
		return kind != "Set" && len(after) < len(before)
	})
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
