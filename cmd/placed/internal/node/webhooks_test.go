package node

import (
	"context"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// lostAnswer is a store that applies a commit, and then reports an unknown outcome.
type lostAnswer struct{ store.Store }

func (s lostAnswer) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	s.Store.Commit(ctx, c)
	return store.Result{}, store.ErrUnknown
}

// Otherwise no node would send a message whose claim timed out.
func TestClaimWithUnknownOutcome(t *testing.T) {
	st := mem.New()
	if mine, err := claimMessage(t.Context(), lostAnswer{st}, "key", "a"); mine || err == nil {
		t.Errorf("got %v, %v; want an error", mine, err)
	}
	for claimant, want := range map[string]bool{"a": true, "b": false} {
		if mine, err := claimMessage(t.Context(), st, "key", claimant); mine != want || err != nil {
			t.Errorf("%s: got %v, %v", claimant, mine, err)
		}
	}
}
