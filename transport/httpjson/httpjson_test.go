package httpjson

import (
	"strings"
	"testing"
)

// The author of a client must find the field that an error names in their own request.
func TestErrorsNameNoGoTypes(t *testing.T) {
	type reason struct {
		Why string `json:"why"`
	}
	type request struct {
		reason
		X uint8 `json:"x"`
	}
	for body, want := range map[string]string{
		``:           "the JSON ends too early",
		`{"x": 1`:    "the JSON ends too early",
		`[]`:         "the body has the wrong type (found: array)",
		`{"x": 256}`: `field "x" has the wrong type (found: number 256)`,
		`{"why": 5}`: `field "why" has the wrong type (found: number)`,
		`{"y": 5}`:   `unknown field "y"`,
	} {
		err := DecodeStrict([]byte(body), new(request))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", body, err, want)
		}
	}
}
