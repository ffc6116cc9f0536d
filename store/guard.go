package store

import (
	"context"
	"iter"
)

// GuardCommits returns a view of a store whose commits fail, unsent, while check returns an error.
func GuardCommits(st Store, check func() error) Store { return guarded{st, check} }

type guarded struct {
	Store
	check func() error
}

// Commit implements Store.
func (g guarded) Commit(ctx context.Context, c *Commit) (Result, error) {
	if err := g.check(); err != nil {
		return Result{}, err
	}
	return g.Store.Commit(ctx, c)
}

// ConfirmedRow implements ConfirmedReader, so that the view keeps the store's faster reads.
func (g guarded) ConfirmedRow(ctx context.Context, p Partition, key string) ([]byte, error) {
	return Confirmed(g.Store).Row(ctx, p, key)
}

// ConfirmedRows implements BatchReader, for the same reason.
func (g guarded) ConfirmedRows(ctx context.Context, p Partition, keys []string) (map[string][]byte, error) {
	if reader, ok := g.Store.(BatchReader); ok {
		return reader.ConfirmedRows(ctx, p, keys)
	}
	values := map[string][]byte{}
	for _, key := range keys {
		value, err := ClaimKey{Partition: p, Key: key}.ReadConfirmed(ctx, g.Store)
		if err != nil {
			return nil, err
		}
		if value != nil {
			values[key] = value
		}
	}
	return values, nil
}

// ConfirmedJournal implements ConfirmedJournalReader, for the same reason.
func (g guarded) ConfirmedJournal(ctx context.Context, p Partition, from uint64) iter.Seq2[JournalEntry, error] {
	return ConfirmedJournals(g.Store).Journal(ctx, p, from)
}

// JournalRange implements RangeReader, for the same reason.
func (g guarded) JournalRange(ctx context.Context, p Partition, from, last uint64) iter.Seq2[JournalEntry, error] {
	return UpTo(g.Store, last).Journal(ctx, p, from)
}
