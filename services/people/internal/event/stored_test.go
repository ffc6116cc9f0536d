package event

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testfile"
)

// If an event came back with other bytes, its type would lack a field that some release has stored.
func TestDecodingLosesNothing(t *testing.T) {
	paths, _ := filepath.Glob("../../testdata/released/*.jsonl")
	seen := map[kind]bool{}
	for _, path := range append(paths, "../../testdata/written.jsonl") {
		for line := range strings.Lines(testfile.Text(t, path)) {
			e, err := Decode([]byte(line))
			if err != nil {
				t.Fatalf("%s: %v", line, err)
			}
			var s stored
			if err := json.Unmarshal([]byte(line), &s); err != nil {
				t.Fatal(err)
			}
			seen[s.Kind] = true
			if s.Kind == kindClaimed || s.Kind == kindUpgraded {
				continue // these are only read. TestStoredEventsKeepTheirMeaning covers them
			}
			if again, err := Encode(e); string(again) != line {
				t.Errorf("%s:\n got %swant %s%v", path, again, line, err)
			}
		}
	}
	for kind := range shapes {
		if !seen[kind] {
			t.Errorf("no golden file has the kind %q: write one in TestEventsKeepTheirBytes", kind)
		}
	}
}

// A damaged event must stop the node with a message, and not with a panic.
func TestMalformedEventsAreCorrupt(t *testing.T) {
	values := []string{
		`{"kind":"claimed","ids":["a"]}`,
		`{"kind":"hosted","ids":["a"]}`,
		`{"kind":"relinked","ids":["a"]}`,
		`{"kind":"revoked","ids":["a","a"]}`,
		`{"kind":"revoked","ids":["a","b"],"modes":["open"]}`,
		`{"kind":"renamed","users":["a"]}`,
		`{"kind":"room","ids":["a"]}`,
		`{"kind":"room","ban":{}}`,
	}
	for kind, want := range shapes {
		if want != (shape{}) {
			values = append(values, `{"kind":"`+string(kind)+`"}`)
		}
	}
	for _, value := range values {
		if _, err := Decode([]byte(value)); !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("%s: got %v, want ErrCorrupt", value, err)
		}
	}
}
