package transfer

import (
	"context"
	"iter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// watchedStore calls onError for each read that fails, before the reader sees the error.
type watchedStore struct {
	store.Store
	onError func(error)
}

func (s watchedStore) watch(err error) error {
	if err != nil {
		s.onError(err)
	}
	return err
}

// Meta implements store.Store.
func (s watchedStore) Meta(ctx context.Context) (store.Meta, error) {
	meta, err := s.Store.Meta(ctx)
	return meta, s.watch(err)
}

// Head implements store.Store.
func (s watchedStore) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	head, err := s.Store.Head(ctx, p)
	return head, s.watch(err)
}

// Row implements store.Store.
func (s watchedStore) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	row, err := s.Store.Row(ctx, p, key)
	return row, s.watch(err)
}

// Blocks implements store.Store.
func (s watchedStore) Blocks(ctx context.Context) ([]board.BlockID, error) {
	blocks, err := s.Store.Blocks(ctx)
	return blocks, s.watch(err)
}

// Snapshot implements store.Store.
func (s watchedStore) Snapshot(ctx context.Context, b board.BlockID, maxVersion uint64) (store.Snapshot, error) {
	snapshot, err := s.Store.Snapshot(ctx, b, maxVersion)
	return snapshot, s.watch(err)
}

// Rows implements store.Store.
func (s watchedStore) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	return watchEach(s, s.Store.Rows(ctx, p, after))
}

// Journal implements store.Store.
func (s watchedStore) Journal(
	ctx context.Context, p store.Partition, from uint64,
) iter.Seq2[store.JournalEntry, error] {
	return watchEach(s, s.Store.Journal(ctx, p, from))
}

func watchEach[T any](s watchedStore, values iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for value, err := range values {
			if !yield(value, s.watch(err)) {
				return
			}
		}
	}
}
