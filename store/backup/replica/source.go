package replica

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// Source is the store that a Sender copies. pebble.Store describes the methods. The simulation has its own store.
type Source interface {
	Blocks(ctx context.Context) ([]board.BlockID, error)
	Unchanged() bool
	Lineage(ctx context.Context) ([]pebble.Ancestor, error)
	SetLineage(ctx context.Context, lineage []pebble.Ancestor) error
	Position(ctx context.Context) (uint64, error)
	Follow(ctx context.Context, bytesMax int) (Feed, error)
	Watch(matches func(*store.Commit) bool) <-chan struct{}
}

// Feed collects the writes to a Source, like pebble.Feed.
type Feed interface {
	Pending() bool
	Take(ctx context.Context) (pebble.Changes, error)
	Checkpoint(ctx context.Context, begun func()) (pebble.Checkpoint, error)
}

// Embedded is the embedded store as a Source.
type Embedded struct{ *pebble.Store }

// Follow implements Source.
func (e Embedded) Follow(ctx context.Context, bytesMax int) (Feed, error) {
	return e.Store.Follow(ctx, bytesMax)
}
