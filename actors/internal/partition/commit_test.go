package partition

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
		want   Outcome
	}{
		{"applied", func(uint64) store.Result { return store.Result{Applied: true} }, OutcomeCommitted},
		{"applied before, the answer was lost", func(own uint64) store.Result { return store.Result{Head: store.Head{Version: 5, Attempt: own}} }, OutcomeCommitted},
		{"somebody else made this version", func(uint64) store.Result { return store.Result{Head: store.Head{Version: 5, Attempt: 1}} }, OutcomeConflict},
		{"somebody else made later versions", func(uint64) store.Result { return store.Result{Head: store.Head{Version: 9, Attempt: 1}} }, OutcomeConflict},
		{"nobody has made this version", func(uint64) store.Result { return store.Result{Head: store.Head{Version: 4, Attempt: 1}} }, OutcomeNone},
	} {
		t.Run(c.name, func(t *testing.T) {
			k := Committer{partition: store.Shard(3), random: rand.Uint64, Version: 4}
			if !k.TryRequestSlot() || k.TryRequestSlot() {
				t.Fatal("TryRequestSlot must return true exactly once")
			}
			k.WantsSlot = false
			sealed := k.Seal(7, nil, nil)
			if sealed.Head.Version != 5 || sealed.Head.Owner.SettingsVersion != 7 || sealed.Head.Attempt == 0 || k.TryRequestSlot() {
				t.Fatalf("sealed %+v, want version 5 under settings 7", sealed)
			}
			if got := k.Result(sealed.Head.Attempt+1, store.Result{Applied: true}); got != OutcomeNone {
				t.Fatalf("an answer to another commit: got %v, want OutcomeNone", got)
			}
			if got := k.Result(sealed.Head.Attempt, c.result(sealed.Head.Attempt)); got != c.want {
				t.Fatalf("outcome %v, want %v", got, c.want)
			}
			wantVersion := uint64(4)
			if c.want == OutcomeCommitted {
				wantVersion = 5
			}
			if k.Version != wantVersion || (k.InFlight != nil) != (c.want == OutcomeNone) {
				t.Errorf("version %d, in flight %v; want version %d", k.Version, k.InFlight, wantVersion)
			}
			if c.want != OutcomeNone && k.Result(sealed.Head.Attempt, store.Result{Applied: true}) != OutcomeNone {
				t.Error("the same answer counts twice")
			}
		})
	}
}
