package contract

import (
	"encoding"
	"reflect"
	"strings"
)

// JSONFields returns a line for each field that T has in JSON, with its type. Each line begins with what.
func JSONFields[T any](what string) []string {
	return jsonFields(what+": ", reflect.TypeFor[T]())
}

// jsonFields returns the lines of a value and of all that is in it. [] is each element of a list.
func jsonFields(path string, t reflect.Type) (lines []string) {
	switch {
	case t.Kind() == reflect.String || t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return []string{path + " text"}
	case t.Kind() == reflect.Bool:
		return []string{path + " bool"}
	case t.ConvertibleTo(reflect.TypeFor[float64]()):
		return []string{path + " number"}
	case t.Kind() == reflect.Slice:
		return jsonFields(path+"[]", t.Elem())
	case t.Kind() != reflect.Struct:
		panic("contract: JSONFields cannot describe " + t.String())
	}
	for field := range t.Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" && name != "-" {
			lines = append(lines, jsonFields(path+"."+name, field.Type)...)
		}
	}
	return lines
}
