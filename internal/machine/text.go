package machine

import (
	"fmt"
	"reflect"
	"strings"
)

var stringer = reflect.TypeFor[fmt.Stringer]()

// Text returns a value as traces print it; see [TextOf].
func Text(value any) string {
	if value == nil {
		return "nil"
	}
	return TextOf(Addressable(value))
}

// Addressable returns an addressable copy of a value that is not nil.
func Addressable(value any) reflect.Value {
	v := reflect.New(reflect.TypeOf(value)).Elem()
	v.Set(reflect.ValueOf(value))
	return v
}

// TextOf returns a value as traces print it: [1, 2] for an array, and {From: 0, To: 1} for a struct, unless the type
// has a String method. It leaves out the fields with the tag show:"-". v must be addressable.
func TextOf(v reflect.Value) string {
	// v.Interface panics for an unexported field, but not for a new Value at the same address.
	v = reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem()
	switch {
	case v.Type().Implements(stringer): // it prints itself, below
	case v.Kind() == reflect.Array:
		var parts []string
		for i := range v.Len() {
			parts = append(parts, TextOf(v.Index(i)))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case v.Kind() == reflect.Struct:
		return "{" + strings.Join(appendFields(nil, v.Type(), "", v), ", ") + "}"
	}
	return Escape(fmt.Sprint(v.Interface()))
}

// appendFields appends "name: value" to fields for each visible field of the struct v. v is either of the type outer,
// or embedded in that type at the given path. A field of an embedded struct is prefixed with its path only if its name
// alone is ambiguous.
func appendFields(fields []string, outer reflect.Type, path string, v reflect.Value) []string {
	for f, field := range v.Fields() {
		switch {
		case f.Name == "_" || f.Tag.Get("show") == "-":
		case f.Anonymous && f.Type.Kind() == reflect.Struct && !f.Type.Implements(stringer):
			fields = appendFields(fields, outer, path+f.Name+".", field)
		default:
			name := f.Name
			if promoted, ok := outer.FieldByName(name); !ok || len(promoted.Index) != strings.Count(path, ".")+1 {
				name = path + name
			}
			fields = append(fields, name+": "+TextOf(field))
		}
	}
	return fields
}

// Escape replaces bytes that are not valid UTF-8, which JSON cannot represent.
func Escape(s string) string { return strings.ToValidUTF8(s, "\uFFFD") }

// Collection is a kind of collection of package model.
type Collection uint8

// The kinds of collections.
const (
	NoCollection Collection = iota
	Set
	Bag
	Seq
)

// CollectionOf returns which collection of package model t is. This package cannot import model,
// so it goes by the name of the type.
func CollectionOf(t reflect.Type) Collection {
	if t.PkgPath() != modelPath {
		return NoCollection
	}
	name, _, _ := strings.Cut(t.Name(), "[")
	switch name {
	case "Set":
		return Set
	case "Bag":
		return Bag
	case "Seq":
		return Seq
	}
	return NoCollection
}

// Elements returns the elements of an addressable collection of package model, and nil for other values.
func Elements(v reflect.Value) (elements []any) {
	if CollectionOf(v.Type()) == NoCollection {
		return nil
	}
	// The method All of each collection returns an iter.Seq.
	all := v.Addr().MethodByName("All").Call(nil)[0]
	for e := range all.Seq() {
		elements = append(elements, e.Interface())
	}
	return elements
}

// IsOptional reports whether t is an Optional of package model.
func IsOptional(t reflect.Type) bool {
	return t.PkgPath() == modelPath && strings.HasPrefix(t.Name(), "Optional[")
}

// IsInteger reports whether t is a signed or unsigned integer type.
func IsInteger(t reflect.Type) bool { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 }
