package node

import (
	"testing"

	"github.com/placed-board/placed/store"
)

// A missed suspect leaves a dead region unnamed. A lasting one costs a read of the store in every round.
func TestVersionsSuspects(t *testing.T) {
	var v Versions
	p := store.Block(0)
	steps := []struct {
		name    string
		record  func(store.Partition, uint64)
		version uint64
		want    uint64 // 0 for no suspicion
	}{
		{"a first head", v.Found, 5, 0},
		{"a reference to a known version", v.Expect, 5, 0},
		{"a reference to a newer version", v.Expect, 7, 7},
		{"a head that confirms it", v.Found, 7, 0},
		{"a head that has gone back", v.Found, 3, 7},
		{"a head after the repair", v.Found, 8, 0},
	}
	for _, step := range steps {
		step.record(p, step.version)
		if got := v.Suspects()[p]; got != step.want {
			t.Errorf("%s: got %d, want %d", step.name, got, step.want)
		}
	}
}
