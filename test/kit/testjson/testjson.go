// Package testjson encodes and decodes JSON for tests. Each function stops the test if it fails.
package testjson

import (
	"encoding/json"
	"testing"
)

// Encode returns the JSON of a value.
func Encode(t testing.TB, value any) []byte {
	t.Helper()
	data, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// Decode stores JSON in the value that into points to.
func Decode[D string | []byte](t testing.TB, data D, into any) {
	t.Helper()
	if err := json.Unmarshal([]byte(data), into); err != nil {
		t.Fatalf("%v in %.600s", err, data)
	}
}
