package sweep

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// values maps names to texts.
type values map[string]string

// placeholder matches the name of a value in braces. No JSON object looks like that.
var placeholder = regexp.MustCompile(`\{[a-z_0-9]+\}`)

// expand replaces the placeholders in a text. The values in own come first, and may have placeholders themselves.
func (v values) expand(text string, own values) (expanded string, err error) {
	expanded = placeholder.ReplaceAllStringFunc(text, func(match string) string {
		if value, ok := own[strings.Trim(match, "{}")]; ok {
			return value
		}
		return match
	})
	expanded = placeholder.ReplaceAllStringFunc(expanded, func(match string) string {
		value, ok := v[strings.Trim(match, "{}")]
		if !ok {
			err = fmt.Errorf("no earlier entry has kept %s", match)
		}
		return value
	})
	return expanded, err
}

// keep stores fields of a JSON answer. paths maps each name to its field, such as "templates.0.picture".
func (v values) keep(paths values, body []byte) error {
	for name, path := range paths {
		value, err := field(body, path)
		if err != nil {
			return err
		}
		v[name] = value
	}
	return nil
}

// field returns a field of a JSON document as text. The path has keys and indexes, separated by dots.
func field(body []byte, path string) (string, error) {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return "", fmt.Errorf("read the field %s: %w", path, err)
	}
	for step := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		list, _ := value.([]any)
		value = object[step]
		if index, err := strconv.Atoi(step); err == nil && index < len(list) {
			value = list[index]
		}
	}
	if value == nil {
		return "", fmt.Errorf("the answer lacks the field %s: %.300s", path, body)
	}
	return fmt.Sprint(value), nil
}
