package plain

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"unicode"
	"unicode/utf16"
)

// JSON returns v as compact JSON. Nil slices and maps are written as empty ones, since readers can
// loop over these, but not over null.
func JSON(v any) ([]byte, error) {
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(withoutNilLists(reflect.ValueOf(v)).Interface())
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), err
}

// withoutNilLists returns a deep copy of v with empty slices and maps instead of nil ones. It does not
// descend into fields that JSON omits.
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
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice {
			copied.Set(reflect.MakeSlice(v.Type(), v.Len(), v.Len()))
		}
		for i := range v.Len() {
			copied.Index(i).Set(withoutNilLists(v.Index(i)))
		}
	case reflect.Map:
		copied.Set(reflect.MakeMap(v.Type()))
		for key, value := range v.Seq2() {
			copied.SetMapIndex(key, withoutNilLists(value))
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

// EscapeJSON replaces the unprintable characters of a JSON text, except line breaks, by \u sequences.
// The result has the same value, and is safe to print.
func EscapeJSON(text string) string {
	var b strings.Builder
	for _, r := range text {
		if r == '\n' || unicode.IsPrint(r) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}
