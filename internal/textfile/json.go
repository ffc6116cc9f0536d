package textfile

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
)

// ExplainJSON rewords an error from decoding text, for the person who wrote it. It names the line or the field, and
// the common mistakes. It returns other errors unchanged.
func ExplainJSON(text []byte, err error) error {
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if wrong.Field == "" {
			return fmt.Errorf("the JSON must have %s here", describeType(wrong.Type))
		}
		field := fieldInText(wrong.Field, text)
		return fmt.Errorf("field %q needs %s (found: %s)", field, describeType(wrong.Type), wrong.Value)
	}
	syntax, ok := errors.AsType[*json.SyntaxError](err)
	ended := ok && syntax.Error() == "unexpected end of JSON input" // json.Unmarshal says that where a Decoder says EOF
	switch {
	case errors.Is(err, io.EOF), ended && len(bytes.TrimSpace(text)) == 0:
		return errors.New("the JSON is empty")
	case errors.Is(err, io.ErrUnexpectedEOF), ended:
		return errors.New("the JSON ends too early: close every quote and bracket")
	}
	if !ok || syntax.Offset < 1 || syntax.Offset > int64(len(text)) {
		return err
	}
	before, rest := text[:syntax.Offset-1], text[syntax.Offset-1:]
	switch found := bytes.Runes(rest)[0]; found {
	case ']', '}':
		if bytes.HasSuffix(bytes.TrimSpace(before), []byte(",")) {
			err = fmt.Errorf("JSON allows no comma before %c: remove it", found)
		}
	case '/', '#':
		err = errors.New("JSON allows no comments, and text needs double quotes")
	case '`':
		err = errors.New("this is a Markdown code block: remove the lines with ```")
	case '\'', '“', '”', '„':
		err = fmt.Errorf(`JSON needs straight double quotes: replace %c with "`, found)
	}
	return fmt.Errorf("line %d: %w", 1+bytes.Count(before, []byte("\n")), err)
}

// fieldInText returns the path of a field as the text has it, such as "patch.width".
// The decoder's path also has the names of embedded Go structs, which the writer of the text has never seen.
func fieldInText(path string, text []byte) string {
	lowerText := strings.ToLower(string(text)) // the decoder ignores the case of keys
	names := strings.Split(path, ".")
	parents, field := names[:len(names)-1], names[len(names)-1]
	parents = slices.DeleteFunc(parents, func(name string) bool {
		return !strings.Contains(lowerText, `"`+strings.ToLower(name)+`"`)
	})
	return strings.Join(append(parents, field), ".")
}

// describeType says in JSON's terms what a Go type accepts.
func describeType(t reflect.Type) string {
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return describeType(t.Elem())
	case kind == reflect.String, reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		return "text in double quotes"
	case kind == reflect.Bool:
		return "true or false"
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return "base64 in double quotes"
	case kind == reflect.Slice, kind == reflect.Array:
		return "a list in [ ]"
	case kind == reflect.Struct, kind == reflect.Map:
		return "an object in { }"
	case reflect.Int <= kind && kind <= reflect.Int64:
		return fmt.Sprintf("a whole number of at most %d bits", t.Bits())
	case reflect.Uint <= kind && kind <= reflect.Uint64:
		return fmt.Sprintf("a whole number from 0 to %d", ^uint64(0)>>(64-t.Bits()))
	}
	return "a number"
}
