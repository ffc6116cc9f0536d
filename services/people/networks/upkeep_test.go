package networks

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// watchedStore notes for each commit whether it changes the board.
type watchedStore struct {
	store.Store
	mu      sync.Mutex
	changes []bool
}

func (w *watchedStore) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	w.mu.Lock()
	w.changes = append(w.changes, c.ChangesBoard())
	w.mu.Unlock()
	return w.Store.Commit(ctx, c)
}

// If the end of a closure counted as a change, a trial restore would begin to send copies by itself.
func TestOnlyClosingChangesTheBoard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := &watchedStore{Store: mem.New()}
		closeFor(t, open(t, st), "0123456789abcdef", time.Minute)
		time.Sleep(time.Hour)
		st.mu.Lock()
		defer st.mu.Unlock()
		if want := []bool{true, false}; !slices.Equal(st.changes, want) {
			t.Errorf("the commits change the board: %v, want %v", st.changes, want)
		}
	})
}
