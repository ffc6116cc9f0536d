package textfile

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestJSONErrorsSayWhatToWrite(t *testing.T) {
	for text, want := range map[string]string{
		``:               "the JSON is empty",
		`{"x": 1`:        "the JSON ends too early: close every quote and bracket",
		`[]`:             "the JSON must have an object in { } here",
		`{"x": 256}`:     `field "x" needs a whole number from 0 to 255 (found: number 256)`,
		`{"names": "a"}`: `field "names" needs a list in [ ] (found: string)`,
	} {
		var into struct {
			X     uint8    `json:"x"`
			Names []string `json:"names"`
		}
		for _, err := range []error{json.NewDecoder(strings.NewReader(text)).Decode(&into), json.Unmarshal([]byte(text), &into)} {
			if err = ExplainJSON([]byte(text), err); err == nil || err.Error() != want {
				t.Errorf("%q: %v, want %s", text, err, want)
			}
		}
	}
}

// People must find the field that an error names in their own text.
func TestExplainJSONOmitsEmbeddedStructs(t *testing.T) {
	type reason struct {
		Why string `json:"why"`
	}
	type request struct {
		reason
		Ban struct{ reason } `json:"ban"`
	}
	for text, field := range map[string]string{`{"why":5}`: "why", `{"Ban":{"why":5}}`: "ban.why"} {
		err := ExplainJSON([]byte(text), json.Unmarshal([]byte(text), new(request)))
		want := `field "` + field + `" needs text in double quotes (found: number)`
		if err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}
