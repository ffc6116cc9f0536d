package actors

import (
	"math/rand/v2"
	"testing"

	"github.com/placed-board/placed/store"
)

// The outcome of a commit follows from the store's answer alone (ADR 0001).
func TestCommitterResult(t *testing.T) {
	for _, c := range []struct {
		name   string
		result func(own uint64) store.Result
		want   outcome
	}{
		{"applied", func(uint64) store.Result { return store.Result{Applied: true} }, outcomeApplied},
		{"applied before, the answer was lost", func(own uint64) store.Result { return store.Result{Head: store.Head{Version: 5, Attempt: own}} }, outcomeApplied},
		{"somebody else made this version", func(uint64) store.Result { return store.Result{Head: store.Head{Version: 5, Attempt: 1}} }, outcomeConflict},
		{"somebody else went on", func(uint64) store.Result { return store.Result{Head: store.Head{Version: 9, Attempt: 1}} }, outcomeConflict},
		{"nobody has made this version", func(uint64) store.Result { return store.Result{Head: store.Head{Version: 4, Attempt: 1}} }, outcomeUnknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			k := committer{partition: store.Shard(3), random: rand.Uint64, version: 4}
			if !k.askSlot() || k.askSlot() {
				t.Fatal("a slot is asked for once")
			}
			k.wantsSlot = false
			sealed := k.seal(7, nil, nil)
			if sealed.Head.Version != 5 || sealed.Head.Owner.SettingsVersion != 7 || sealed.Head.Attempt == 0 || k.askSlot() {
				t.Fatalf("sealed %+v", sealed)
			}
			if got := k.result(sealed.Head.Attempt+1, store.Result{Applied: true}); got != outcomeStale {
				t.Fatalf("an answer to another commit: %v", got)
			}
			if got := k.result(sealed.Head.Attempt, c.result(sealed.Head.Attempt)); got != c.want {
				t.Fatalf("outcome %v, want %v", got, c.want)
			}
			wantVersion := uint64(4)
			if c.want == outcomeApplied {
				wantVersion = 5
			}
			if k.version != wantVersion || (k.inFlight != nil) != (c.want == outcomeUnknown) {
				t.Errorf("version %d, in flight %v", k.version, k.inFlight)
			}
			if c.want != outcomeUnknown && k.result(sealed.Head.Attempt, store.Result{Applied: true}) != outcomeStale {
				t.Error("the same answer counts twice")
			}
		})
	}
}
