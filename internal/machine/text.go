package machine

import (
	"fmt"
	"reflect"
	"strings"
)

var stringer = reflect.TypeFor[fmt.Stringer]()

// Text returns a value as traces print it. A record without a String method is printed as
// {From: 0, To: 1, Granted: false}, with all fields that lack the tag show:"-".
func Text(value any) string {
	if value == nil {
		return "nil"
	}
	v := reflect.New(reflect.TypeOf(value)).Elem()
	v.Set(reflect.ValueOf(value))
	return textOf(v)
}

// textOf is Text for an addressable value.
func textOf(v reflect.Value) string {
	v = reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem() // it may be an unexported field
	var parts []string
	switch {
	case v.Type().Implements(stringer):
	case v.Kind() == reflect.Array:
		for i := range v.Len() {
			parts = append(parts, textOf(v.Index(i)))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case v.Kind() == reflect.Struct:
		for f, field := range v.Fields() {
			if f.Name != "_" && f.Tag.Get("show") != "-" {
				parts = append(parts, f.Name+": "+textOf(field))
			}
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return escaped(fmt.Sprint(v.Interface()))
}

// elementsOf returns the type of a collection of package model, such as "Bag", and its elements. It returns
// nothing for other values.
func elementsOf(v reflect.Value) (kind string, elements []any) {
	if kind = collectionKind(v.Type()); kind != "" {
		for e := range v.Addr().MethodByName("All").Call(nil)[0].Seq() {
			elements = append(elements, e.Interface())
		}
	}
	return kind, elements
}

// collectionKind returns "Set", "Bag" or "Seq" for these types of package model, and otherwise "".
func collectionKind(t reflect.Type) string {
	name, _, _ := strings.Cut(t.Name(), "[")
	if t.PkgPath() != modelPath || name != "Set" && name != "Bag" && name != "Seq" {
		return ""
	}
	return name
}
