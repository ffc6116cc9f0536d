package event

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testfile"
)

// A restore decodes the staff's decisions and stores them again, so they have to come back with all their fields.
func TestDecodingLosesNothing(t *testing.T) {
	paths, _ := filepath.Glob("../../testdata/released/*.jsonl")
	for _, path := range append(paths, "../../testdata/written.jsonl") {
		for line := range strings.Lines(testfile.Text(t, path)) {
			e, err := Decode([]byte(line))
			if err != nil {
				t.Fatalf("%s: %v", line, err)
			}
			if again, err := Encode(e); string(again)+"\n" != line {
				t.Errorf("%s:\n got %s\nwant %s%v", path, again, line, err)
			}
		}
	}
}

// Operators must learn whether to repair the board or to start a newer release.
func TestUnreadableEvents(t *testing.T) {
	for value, want := range map[string]error{
		`x`:                  store.ErrCorrupt,
		`{"kind":"editors"}`: store.ErrCorrupt,
		`{"kind":"merged"}`:  store.ErrFormat,
	} {
		if _, err := Decode([]byte(value)); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", value, err, want)
		}
	}
}
