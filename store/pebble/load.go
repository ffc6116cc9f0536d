package pebble

import (
	"context"
	"errors"
	"fmt"

	engine "github.com/cockroachdb/pebble/v2"

	"github.com/placed-board/placed/store"
)

var _ store.Loader = (*Store)(nil)

// Load implements store.Loader. It does not sync: the part reaches the disk with the next commit, or at Close.
// Unlike a commit, it never waits for space, and it leaves Config.MinFreeBytes free.
func (s *Store) Load(ctx context.Context, part *store.Part) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	defer s.calls.Done()
	if err := s.guard.spaceError(); err != nil {
		return fmt.Errorf("store/pebble: %w", err)
	}
	p, err := s.acquire(ctx, part.Partition)
	if err != nil {
		return err
	}
	defer p.release()
	defer s.blocks.changes.Add(1)
	p.synced.Store(nil)
	p.named.add(part.Partition, part.Rows)
	b := s.db.NewBatch()
	if part.Head.Version != 0 {
		err = b.Set(headKey(part.Partition), appendHead(nil, &part.Head), nil)
	}
	for i, row := range part.Rows {
		key := rowKey(part.Partition, row.Key)
		if part.Partition.IsJournal() {
			key = journalKey(part.Partition, part.Head.Version-uint64(len(part.Rows)-1-i))
		}
		err = errors.Join(err, b.Set(key, row.Value, nil))
	}
	if err == nil {
		err = s.apply(b, engine.NoSync)
	}
	if err != nil {
		return fmt.Errorf("store/pebble: load %s: %w", part.Partition, err)
	}
	return nil
}
