package machine

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// ITF returns a behaviour in the Informal Trace Format of Apalache and Quint (Apalache's ADR-015), as a
// value for package encoding/json.
//
// The variables are the fields of the state, also hidden ones. Integers are #bigint, or strings if they have a
// String method. A Set is a #set, a Seq a list, a Bag a #map to counts, and an Optional the variant Some or
// None. An array is a list, or a #map if it has an index tag. As with quint run --mbt, mbt::actionTaken is the
// action that has led to a state, and mbt::nondetPicks has an option for each parameter of the spec. In a lasso,
// the last state equals that at the index loop.
func (m *Machine) ITF(b *Behaviour, description string) map[string]any {
	const action, picks = "mbt::actionTaken", "mbt::nondetPicks"
	var states []any
	var variables []string
	for i, s := range b.States {
		state := map[string]any{}
		variables = m.addRecord(state, reflect.ValueOf(m.Decode(s)).Elem())
		state["#meta"], state[action], state[picks] = map[string]any{"index": i}, "init", m.picks(nil)
		if i > 0 {
			move := m.Move(b.States[i-1], b.Labels[i-1])
			state[action], state[picks] = m.Actions[m.ActionOf(move.Label)].Name, m.picks(&move)
		}
		states = append(states, state)
	}
	trace := map[string]any{
		"#meta":  map[string]any{"format": "ITF", "source": m.Name, "description": description},
		"vars":   append(variables, action, picks),
		"states": states,
	}
	if b.Loop >= 0 {
		trace["loop"] = b.Loop
	}
	return trace
}

// picks returns a record with an option for each parameter of any action. Move may be nil.
func (m *Machine) picks(move *Move) map[string]any {
	all := map[string]any{}
	for _, a := range m.Actions {
		for _, p := range a.Params {
			all[p.Name] = itfOption(nil)
		}
	}
	if move != nil {
		for i, p := range m.Actions[m.ActionOf(move.Label)].Params {
			all[p.Name] = itfOption(m.itfOf(m.Argument(*move, i)))
		}
	}
	return all
}

func itfOption(value any) map[string]any {
	if value == nil {
		return map[string]any{"tag": "None", "value": map[string]any{"#tup": []any{}}}
	}
	return map[string]any{"tag": "Some", "value": value}
}

// addRecord adds the fields of a struct to a record, and returns their names. The fields of an embedded struct
// count as its own. A state that is no struct becomes the variable "state".
func (m *Machine) addRecord(record map[string]any, v reflect.Value) (names []string) {
	if v.Kind() != reflect.Struct || isOwnType(v.Type()) {
		record["state"] = m.itfValue(v, "")
		return []string{"state"}
	}
	for f, field := range v.Fields() {
		switch {
		case f.Name == "_":
		case f.Anonymous && f.Type.Kind() == reflect.Struct && !isOwnType(f.Type) && !shadows(v.Type(), f):
			names = append(names, m.addRecord(record, field)...)
		default:
			record[f.Name], names = m.itfValue(field, f.Tag.Get("index")), append(names, f.Name)
		}
	}
	return names
}

// shadows reports whether a field of an embedded struct cannot be reached from the outer one by its name alone.
func shadows(outer reflect.Type, embedded reflect.StructField) bool {
	return slices.ContainsFunc(reflect.VisibleFields(embedded.Type), func(f reflect.StructField) bool {
		found, ok := outer.FieldByName(f.Name)
		return f.Name != "_" && (!ok || found.Index[0] != embedded.Index[0])
	})
}

// isOwnType reports whether a type is a collection or an Optional of package model.
func isOwnType(t reflect.Type) bool { return collectionKind(t) != "" || isOptional(t) }

func isOptional(t reflect.Type) bool {
	return t.PkgPath() == modelPath && strings.HasPrefix(t.Name(), "Optional[")
}

func (m *Machine) itfOf(value any) any {
	if value == nil {
		return nil
	}
	v := reflect.New(reflect.TypeOf(value)).Elem()
	v.Set(reflect.ValueOf(value))
	return m.itfValue(v, "")
}

// itfValue converts an addressable value. Index is its index tag.
func (m *Machine) itfValue(v reflect.Value, index string) any {
	v = reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem() // it may be an unexported field
	switch t := v.Type(); {
	case collectionKind(t) != "":
		return m.itfCollection(elementsOf(v))
	case isOptional(t):
		got := v.Addr().MethodByName("Get").Call(nil)
		if !got[1].Bool() {
			return itfOption(nil)
		}
		return itfOption(m.itfOf(got[0].Interface()))
	case t.Kind() == reflect.Struct:
		record := map[string]any{}
		m.addRecord(record, v)
		return record
	case t.Kind() == reflect.Array && index != "":
		return m.itfMap(v, index)
	case t.Kind() == reflect.Array, t.Kind() == reflect.Slice:
		list := []any{}
		for i := range v.Len() {
			list = append(list, m.itfValue(v.Index(i), ""))
		}
		return list
	case t.Kind() == reflect.Bool:
		return v.Bool()
	case isInteger(t) && !t.Implements(stringer):
		return map[string]any{"#bigint": fmt.Sprint(v.Interface())}
	}
	return textOf(v)
}

func (m *Machine) itfCollection(kind string, elements []any) any {
	list := []any{}
	for i, e := range elements {
		switch {
		case kind != "Bag":
			list = append(list, m.itfOf(e))
		case slices.Index(elements, e) == i:
			count := len(elements) - len(slices.DeleteFunc(slices.Clone(elements), func(o any) bool { return o == e }))
			list = append(list, []any{m.itfOf(e), m.itfOf(count)})
		}
	}
	if kind == "Seq" {
		return list
	}
	return map[string]any{map[string]string{"Set": "#set", "Bag": "#map"}[kind]: list}
}

// itfMap converts an array whose indices are the values of a parameter.
func (m *Machine) itfMap(array reflect.Value, parameter string) any {
	keys := make([]any, array.Len())
	for _, a := range m.Actions {
		for i, p := range a.Params {
			if p.Name != parameter || a.IsElement(i) {
				continue
			}
			for n, at := range p.Elements {
				if at < uint64(len(keys)) {
					keys[at] = m.itfOf(p.Typed.Index(n).Interface())
				}
			}
		}
	}
	pairs := []any{}
	for i, key := range keys {
		if key != nil {
			pairs = append(pairs, []any{key, m.itfValue(array.Index(i), "")})
		}
	}
	return map[string]any{"#map": pairs}
}
