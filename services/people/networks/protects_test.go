package networks

import (
	"testing"

	"github.com/placed-board/placed/store"
)

// Players cause new salts and records. If those counted, ordinary play would cause early copies.
func TestOnlyClosingProtects(t *testing.T) {
	before := state{Closed: map[string]int64{"a": 100}}
	for name, c := range map[string]struct {
		after state
		want  bool
	}{
		"another closure":  {state{Closed: map[string]int64{"a": 100, "b": 50}}, true},
		"a longer closure": {state{Closed: map[string]int64{"a": 200}}, true},
		"its end":          {state{}, false},
		"a new salt":       {state{Closed: before.Closed, Salts: []salt{{Random: "x"}}}, false},
	} {
		commit := &store.Commit{Expected: encode(before), Rows: []store.Row{{Key: stateRow.Key, Value: encode(c.after)}}}
		if got := Protects(commit); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
