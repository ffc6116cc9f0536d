package query

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// refreshTimeout is how long RefreshSettings may take. After that, it fails.
	refreshTimeout = 5 * time.Second
	// refreshCheckEvery is how often RefreshSettings checks whether the settings actor has read the newest version.
	refreshCheckEvery = 5 * time.Millisecond
)

// RefreshSettings waits until this node has the newest settings in the store.
func (r *Reader) RefreshSettings(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, refreshTimeout)
	defer cancel()
	head, err := r.node.Store.Head(ctx, store.Settings())
	if err != nil {
		return fmt.Errorf("actors: refresh settings: %w", err)
	}
	for r.node.Rules().Version() < head.Version {
		r.router.NeedSettings(head.Version) // a busy actor ignores the message, so the loop repeats it
		if !worker.Sleep(ctx, refreshCheckEvery) {
			return fmt.Errorf("actors: refresh settings: %w", ctx.Err())
		}
	}
	return nil
}
