package site

import (
	"context"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// banList knows which players the totals leave out. It is safe for concurrent use.
type banList struct {
	ctx      context.Context // ends the reads
	store    store.Store
	lock     chan struct{} // capacity 1; guards follower
	follower store.BanFollower
}

func newBanList(ctx context.Context, st store.Store) *banList {
	return &banList{ctx: ctx, store: st, lock: make(chan struct{}, 1)}
}

// banned returns the players whose bans lasted beyond an event's closing, and were imposed before its end.
// The first call reads all bans. That can take longer than a request may wait, so it continues if ctx ends.
func (b *banList) banned(ctx context.Context, closedMs, endMs int64) (map[playerHash]bool, error) {
	select {
	case b.lock <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	players := map[playerHash]bool{}
	read := func() error {
		err := b.follower.Update(b.ctx, b.store, time.Now())
		for _, user := range b.follower.BannedAt(closedMs) {
			if b.follower.ImposedMs(user) <= endMs {
				players[hashOf(user)] = true
			}
		}
		return err
	}
	done := make(chan error, 1)
	go func() {
		done <- worker.Catch(read)
		<-b.lock
	}()
	select {
	case err := <-done:
		return players, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// wait returns when no read is running.
func (b *banList) wait() {
	b.lock <- struct{}{}
	<-b.lock
}
