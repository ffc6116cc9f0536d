package backup

import (
	"context"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// restoringTarget is unhealthy, as a keyspace is until its restore has finished.
type restoringTarget struct{ store.Loader }

func (restoringTarget) BeginRestore(context.Context, uint64, int64) error       { return nil }
func (restoringTarget) FinishRestore(context.Context, uint64, store.Meta) error { return nil }

func (restoringTarget) Health(context.Context) store.Health {
	return store.Health{Err: store.ErrRestoring}
}

// The actors that apply the newer protections need a healthy store.
func TestTargetIsHealthyForItsOwnRestore(t *testing.T) {
	ctx, from := t.Context(), emptyLoader(t)
	meta := store.Meta{Format: store.FormatVersion, Epoch: 1, Shards: board.UserShards}
	if err := from.Create(ctx, meta); err != nil {
		t.Fatal(err)
	}
	load := Load{To: restoringTarget{emptyLoader(t)}}
	load.Complete = func(loaded store.Store) error { return loaded.Health(ctx).Err }
	if err := load.Run(ctx, from); err != nil {
		t.Error(err)
	}
}
