package membership

import (
	"encoding/json"
	"testing"

	"github.com/placed-board/placed/actors/internal/fitness"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/store"
)

type steppedClock struct{ nowMs int64 }

func (c *steppedClock) Read() (wallMs, monoMs int64) { return c.nowMs, c.nowMs }

// A spare node that overlooked a serving node of 0.6.0 would raise the board's level, and so stop that node.
func TestRosterShowsOlderNodes(t *testing.T) {
	clock := &steppedClock{}
	h := NewHealth(&node.State{Clock: node.NewGuardedClock(clock), Roster: struct{ store.Roster }{}}, nil, nil)
	read := func(entry rosterEntry) {
		value, _ := json.Marshal(entry)
		h.contact.record(clock.nowMs, map[string][]byte{"b:1": value}, 0)
	}
	want := func(when string, want bool) {
		t.Helper()
		if got := h.OlderNodeMayRun(); got != want {
			t.Errorf("%s: got %t, want %t", when, got, want)
		}
	}
	want("before the first read", true)
	read(rosterEntry{Beat: 1, Condition: fitness.ReportedV2})
	want("beside this release", false)
	read(rosterEntry{Beat: 2})
	want("beside 0.6.0", true)
	clock.nowMs += 2 * rosterStaleMs
	want("while the store is silent", true)
	read(rosterEntry{Beat: 2})
	want("after 0.6.0 has died", false)
}
