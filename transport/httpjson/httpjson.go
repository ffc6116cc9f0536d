// Package httpjson reads and writes the JSON bodies of HTTP routes.
package httpjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"unicode"

	"github.com/placed-board/placed/transport/problem"
)

// CacheNone is the Cache-Control of everything that depends on who asks, or on the moment.
// Some shared caches ignore "no-store" and obey "private".
const CacheNone = "private, no-store"

// Write answers with v, which no cache may keep.
func Write(w http.ResponseWriter, status int, v any) error {
	return WriteCached(w, status, CacheNone, v)
}

// WriteCached answers with v, which caches may keep as cacheControl says.
func WriteCached(w http.ResponseWriter, status int, cacheControl string, v any) error {
	body, err := json.Marshal(v)
	if err != nil {
		return problem.Bug(err)
	}
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", cacheControl)
	h.Set("Content-Length", strconv.Itoa(len(body)+1))
	w.WriteHeader(status)
	w.Write(append(body, '\n'))
	return nil
}

// Read decodes the whole request body into v: JSON only, at most bytesMax bytes, no unknown field, nothing after it.
func Read(w http.ResponseWriter, r *http.Request, bytesMax int64, v any) error {
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || kind != "application/json" {
		return problem.New(problem.MediaType, "")
	}
	if r.Header.Get("Content-Encoding") != "" {
		return problem.New(problem.MediaType, "an encoded body")
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, bytesMax))
	if err != nil {
		if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
			return problem.New(problem.TooLarge, fmt.Sprintf("more than %d bytes", bytesMax))
		}
		return problem.New(problem.BadRequest, "the body ended early")
	}
	return DecodeStrict(body, v)
}

// DecodeStrict decodes all of body into v.
// It also refuses duplicate and upper-case field names, which encoding/json accepts.
func DecodeStrict(body []byte, v any) error {
	if name, why := faultyName(json.NewDecoder(bytes.NewReader(body))); why != "" {
		return problem.New(problem.BadRequest, fmt.Sprintf("field %q %s", name, why))
	}
	dec := json.NewDecoder(bytes.NewReader(body))
	dec.DisallowUnknownFields()
	if err := dec.Decode(v); err != nil {
		return problem.New(problem.BadRequest, detailOf(err))
	}
	if _, err := dec.Token(); err != io.EOF {
		return problem.New(problem.BadRequest, "something follows the JSON value")
	}
	return nil
}

// detailOf words a decoder's error for a client, which knows nothing of our Go types.
func detailOf(err error) string {
	wrong, isWrongType := errors.AsType[*json.UnmarshalTypeError](err)
	switch {
	case isWrongType && wrong.Field == "":
		return "the body has the wrong type (found: " + wrong.Value + ")"
	case isWrongType:
		field := wrong.Field[strings.LastIndex(wrong.Field, ".")+1:] // the whole path also names embedded structs
		return fmt.Sprintf("field %q has the wrong type (found: %s)", field, wrong.Value)
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return "the JSON ends too early"
	}
	return strings.TrimPrefix(err.Error(), "json: ")
}

// faultyName finds a field name that is duplicated or not in lower case. It leaves syntax errors to the decoder.
func faultyName(dec *json.Decoder) (name, why string) {
	type level struct {
		names map[string]bool // nil in an array
		value bool            // the next token is the value of a name
	}
	var levels []level
	for {
		token, err := dec.Token()
		if err != nil {
			return "", ""
		}
		top := len(levels) - 1
		if name, ok := token.(string); ok && top >= 0 && levels[top].names != nil && !levels[top].value {
			switch {
			case levels[top].names[name]:
				return name, "appears twice"
			case strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII || unicode.IsUpper(r) }):
				return name, "is unknown: names are in lower case"
			}
			levels[top].names[name], levels[top].value = true, true
			continue
		}
		if top >= 0 {
			levels[top].value = false
		}
		switch token {
		case json.Delim('{'):
			levels = append(levels, level{names: map[string]bool{}})
		case json.Delim('['):
			levels = append(levels, level{})
		case json.Delim('}'), json.Delim(']'):
			levels = levels[:top]
		}
	}
}
