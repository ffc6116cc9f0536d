package parse

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/textfile"
)

// PaletteFile reads the colours of a board from a file: JSON, the palette of a paint program, a table, or a plain list (docs/data.md).
// An entry without a colour is an error, since it would turn tiles black. So is a file without entries.
func PaletteFile(path string) ([]board.PaletteEntry, error) {
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("palette: %w", err)
	}
	palette, err := parsePalette(text)
	if err != nil {
		return nil, terminal.Usagef("palette %s: %w", path, err)
	}
	return palette, nil
}

// Palette is PaletteFile for the content of a file.
func Palette(file []byte) ([]board.PaletteEntry, error) {
	text, err := textfile.Decode(file)
	if err != nil {
		return nil, err
	}
	return parsePalette(text)
}

var errNoPalette = errors.New(`no colours in it: write a list like [{"name": "white", "rgb": "#FFFFFF"}]`)

func parsePalette(text []byte) (palette []board.PaletteEntry, err error) {
	// JSON behind a comment or a Markdown fence is refused, and not misread as a list of colours.
	if bytes.IndexAny(bytes.TrimSpace(text), "[{/`") == 0 {
		palette, err = paletteJSON(text)
	} else {
		palette, err = paletteText(string(text))
	}
	if err == nil && len(palette) == 0 {
		err = errNoPalette
	}
	return palette, err
}

// paletteJSON reads a list of entries, or a document that holds one: /api/v1/config, the /info of Pxls, or a palette of Lospec.
func paletteJSON(text []byte) ([]board.PaletteEntry, error) {
	var document any
	err := json.Unmarshal(text, &document)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		err = fmt.Errorf("line %d: %w", 1+bytes.Count(text[:syntax.Offset], []byte("\n")), err)
	}
	if err != nil {
		return nil, fmt.Errorf("invalid JSON: %w", err)
	}
	for _, key := range []string{"settings", "palette", "colors"} {
		if object, ok := document.(map[string]any); ok && object[key] != nil {
			document = object[key]
			var members map[string]json.RawMessage
			_ = json.Unmarshal(text, &members) // it is an object
			text = members[key]
		}
	}
	list, _ := document.([]any)
	if _, ok := document.(map[string]any); ok {
		list = namedColours(text)
	}
	palette := make([]board.PaletteEntry, len(list))
	for i, value := range list {
		var err error
		if palette[i], err = paletteEntry(value); err != nil {
			return nil, fmt.Errorf("colour %d: %w", i, err)
		}
	}
	if slices.ContainsFunc(list, hasChannels) && mayBeFractions(palette) {
		return nil, fmt.Errorf("no value is above 1, so [1, 1, 1] could be white or nearly black: %w", errChannels)
	}
	return palette, nil
}

// hasChannels reports whether an entry of a JSON list is a list itself, or holds one.
func hasChannels(value any) bool {
	if fields, ok := value.(map[string]any); ok {
		return slices.ContainsFunc(slices.Collect(maps.Values(fields)), hasChannels)
	}
	_, ok := value.([]any)
	return ok
}

// mayBeFractions reports whether the highest red, green or blue of a palette is 1. Some programs count from 0 to 1.
func mayBeFractions(palette []board.PaletteEntry) bool {
	var bits uint32
	for _, entry := range palette {
		bits |= entry.RGB
	}
	return bits != 0 && bits&^0x010101 == 0
}

// namedColours converts an object like {"red": "#FF0000"} to a list of entries, in the order of its text.
// It returns nil if no member is a colour in text or a list, because the object is then some other document.
func namedColours(text []byte) (list []any) {
	decoder, found := json.NewDecoder(bytes.NewReader(text)), false
	_, _ = decoder.Token() // the opening brace; text has been decoded before, so nothing fails
	for decoder.More() {
		var colour any
		name, _ := decoder.Token()
		_ = decoder.Decode(&colour)
		_, isNumber := colour.(float64)
		_, err := parseColour(colour)
		found = found || err == nil && !isNumber
		list = append(list, map[string]any{"name": name, "rgb": colour})
	}
	if !found {
		return nil
	}
	return list
}

// newEntry returns an entry. An unnamed colour gets its hexadecimal value as its name.
func newEntry(name string, rgb uint32) board.PaletteEntry {
	if name == "" {
		name = fmt.Sprintf("#%06X", rgb)
	}
	return board.PaletteEntry{Name: name, RGB: rgb}
}

// paletteEntry reads an entry of a JSON list: an object, or the colour alone.
func paletteEntry(value any) (board.PaletteEntry, error) {
	switch value.(type) {
	case string, []any:
		rgb, err := parseColour(value)
		return newEntry("", rgb), err
	}
	fields, ok := value.(map[string]any)
	if !ok {
		return board.PaletteEntry{}, fmt.Errorf(`%v is not a palette entry: write it as {"name": "red", "rgb": "#FF0000"}`, value)
	}
	var name string
	var closed, found bool
	var rgb uint32
	for key, field := range fields {
		ok, err := true, error(nil)
		switch strings.ToLower(key) {
		case "name":
			name, ok = field.(string)
			name = strings.TrimSpace(name)
		case "closed":
			closed, ok = field.(bool)
		case "rgb", "hex", "color", "colour":
			var other uint32
			if other, err = parseColour(field); err == nil && found && other != rgb {
				err = fmt.Errorf("it has two colours, #%06X and #%06X: leave one", min(rgb, other), max(rgb, other))
			}
			rgb, found = other, true
		}
		if err == nil && !ok {
			encoded, _ := json.Marshal(field)
			err = fmt.Errorf("%s cannot be %s", key, encoded)
		}
		if err != nil {
			return board.PaletteEntry{}, fmt.Errorf("%s%w", errorPrefix(fields), err)
		}
	}
	if value, ok := fields["value"].(string); ok && !found { // Pxls has the colour here; other files have its brightness
		return paletteEntry(map[string]any{"name": name, "hex": value, "closed": closed})
	}
	if !found {
		return board.PaletteEntry{}, fmt.Errorf(`%sit has no colour: add one, like "rgb": "#FF0000"`, errorPrefix(fields))
	}
	entry := newEntry(name, rgb)
	entry.Closed = closed
	return entry, nil
}

// errorPrefix returns an entry's name as a prefix for errors, or "" if it has none.
func errorPrefix(fields map[string]any) string {
	if name, ok := fields["name"].(string); ok {
		return strconv.Quote(name) + ": "
	}
	return ""
}

// parseColour reads a number below 0x1000000, a hexadecimal colour as "#F00", "#FF0000" or "FF0000", or a list of red, green and blue.
func parseColour(value any) (uint32, error) {
	encoded, _ := json.Marshal(value) // cannot fail for a string or a decoded JSON value
	errInvalid := fmt.Errorf(`%s is not a colour: write it like "#FF0000"`, encoded)
	switch v := value.(type) {
	case float64:
		if v >= 0 && v <= 0xffffff && v == math.Trunc(v) {
			return uint32(v), nil
		}
	case string:
		digits := strings.TrimPrefix(strings.TrimPrefix(strings.ToLower(strings.TrimSpace(v)), "#"), "0x")
		if len(digits) == 3 && strings.Contains(v, "#") { // without #, "234" could be a decimal number
			digits = string([]byte{digits[0], digits[0], digits[1], digits[1], digits[2], digits[2]})
		}
		if rgb, err := strconv.ParseUint(digits, 16, 24); err == nil && len(digits) == 6 {
			return uint32(rgb), nil
		}
	case []any:
		if rgb, ok := joinChannels(v); ok {
			return rgb, nil
		}
		return 0, fmt.Errorf("%s is not a colour: write it like [255, 0, 0], with three whole numbers from 0 to 255",
			encoded)
	}
	return 0, errInvalid
}

// joinChannels returns the colour of a JSON list of red, green and blue.
func joinChannels(list []any) (rgb uint32, ok bool) {
	for _, part := range list {
		channel, ok := part.(float64)
		if !ok || channel < 0 || channel > 255 || channel != math.Trunc(channel) {
			return 0, false
		}
		rgb = rgb<<8 | uint32(channel)
	}
	return rgb, len(list) == 3
}
