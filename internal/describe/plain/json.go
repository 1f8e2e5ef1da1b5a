package plain

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"unicode"
	"unicode/utf16"
)

// JSON returns v as compact JSON. Nil slices and maps are written as empty ones, since readers can
// loop over an empty list, but not over null. It panics if package encoding/json does not support
// v.
func JSON(v any) []byte {
	text, err := json.Marshal(withoutNilLists(reflect.ValueOf(v)).Interface())
	if err != nil {
		panic(err)
	}
	return text
}

// withoutNilLists returns a deep copy of v with empty slices and maps instead of nil ones. It does
// not descend into maps, or fields that JSON omits.
func withoutNilLists(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() && f.Tag.Get("json") != "-" {
				copied.Field(i).Set(withoutNilLists(v.Field(i)))
			}
		}
	case reflect.Slice:
		copied.Set(reflect.MakeSlice(v.Type(), v.Len(), v.Len()))
		for i := range v.Len() {
			copied.Index(i).Set(withoutNilLists(v.Index(i)))
		}
	case reflect.Map:
		if v.IsNil() {
			copied.Set(reflect.MakeMap(v.Type()))
		}
	case reflect.Pointer:
		if !v.IsNil() {
			copied.Set(withoutNilLists(v.Elem()).Addr())
		}
	case reflect.Interface:
		if !v.IsNil() {
			copied.Set(withoutNilLists(v.Elem()))
		}
	}
	return copied
}

// PrintableJSON is like [JSON], but indented and safe to print: unprintable characters become \u
// sequences.
func PrintableJSON(v any) string {
	var indented, b bytes.Buffer
	_ = json.Indent(&indented, JSON(v), "", "  ") // the text is valid
	for _, r := range indented.String() {
		if r == '\n' || unicode.IsPrint(r) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String() + "\n"
}
