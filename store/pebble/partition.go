package pebble

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"iter"

	engine "github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// Commit makes one conditional write. If ctx ends before the sync, the write continues in the background and Commit
// returns store.ErrUnknown.
func (s *Store) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if err := c.Validate(); err != nil {
		return store.Result{}, err
	}
	if err := s.begin(ctx); err != nil {
		return store.Result{}, err
	}
	defer s.calls.Done()
	if err := s.guard.shortageError(); err != nil {
		return store.Result{}, fmt.Errorf("store/pebble: commit %d of %s: %w", c.Head.Version, c.Partition, err)
	}
	p, err := s.acquire(ctx, c.Partition)
	if err != nil {
		return store.Result{}, err
	}
	if applies, head, err := s.applies(c, p); !applies {
		p.release()
		return store.Result{Head: head}, err
	}
	batch, err := s.batch(c)
	if err != nil {
		p.release()
		return store.Result{}, err
	}
	p.named.add(c.Partition, c.Rows)
	return s.write(ctx, c, p, batch)
}

// applies checks a commit's condition. If that fails, it returns the current head. The caller holds p.
func (s *Store) applies(c *store.Commit, p *partition) (bool, store.Head, error) {
	if c.Partition.Class == store.ClassClaims {
		value, err := s.get(rowKey(c.Partition, c.Rows[0].Key))
		return err == nil && bytes.Equal(value, c.Expected), store.Head{}, err
	}
	if *p.synced.Load() == c.Head.Version-1 {
		return true, store.Head{}, nil
	}
	head, err := s.readHead(c.Partition)
	return false, head, err
}

// write applies the batch and releases p. It does so in a separate goroutine, which goes on if ctx ends first.
func (s *Store) write(ctx context.Context, c *store.Commit, p *partition, batch *engine.Batch) (store.Result, error) {
	version := c.Head.Version
	addsBlock := c.Partition.Class == store.ClassBlock && version == 1
	if !c.Partition.IsJournal() {
		keys := make([]string, len(c.Rows))
		for i := range c.Rows {
			keys[i] = c.Rows[i].Key
		}
		p.writing.Store(&keys)
	}
	isFirstChange := s.isFirstChange(c)
	watcher := s.watcherOf(c)
	done := make(chan error, 1)
	s.syncDelay.writes.Add(1)
	s.calls.Add(1)
	s.writers.run(func() {
		defer s.calls.Done()
		err := s.apply(batch, engine.Sync)
		if addsBlock {
			s.blocks.changes.Add(1)
		}
		if isFirstChange && err == nil {
			s.unchanged.Store(false)
		}
		if watcher != nil && err == nil {
			worker.Wake(watcher)
		}
		if err == nil {
			p.synced.Store(&version)
		} else {
			p.synced.Store(nil)
		}
		p.writing.Store(nil)
		p.release()
		done <- err
	})
	var err error
	select {
	case err = <-done:
	case <-ctx.Done():
		err = fmt.Errorf("%w: %w", ctx.Err(), store.ErrUnknown)
	}
	if err != nil {
		return store.Result{}, fmt.Errorf("store/pebble: commit %d of %s: %w", version, c.Partition, err)
	}
	return store.Result{Applied: true}, nil
}

// batch encodes a commit.
func (s *Store) batch(c *store.Commit) (*engine.Batch, error) {
	size := encodedHeadMax + len(c.Head.State) + 64
	for i := range c.Rows {
		size += len(c.Rows[i].Key) + len(c.Rows[i].Value) + 32
	}
	b := s.db.NewBatchWithSize(size)
	var err error
	if c.Partition.Class != store.ClassClaims {
		err = b.Set(headKey(c.Partition), appendHead(make([]byte, 0, encodedHeadMax+len(c.Head.State)), &c.Head), nil)
	}
	for i := 0; i < len(c.Rows) && err == nil; i++ {
		key := journalKey(c.Partition, c.Head.Version)
		if !c.Partition.IsJournal() {
			key = rowKey(c.Partition, c.Rows[i].Key)
		}
		err = b.Set(key, c.Rows[i].Value, nil)
	}
	if err == nil && s.isFirstChange(c) {
		err = b.Set([]byte{keyUnchanged}, encodeFlag(false), nil)
	}
	if err != nil {
		return nil, fmt.Errorf("store/pebble: commit %d of %s: %w", c.Head.Version, c.Partition, err)
	}
	return b, nil
}

// apply writes the batch, and with engine.Sync returns after its sync. An error wraps store.ErrUnknown. The engine
// reports a failed sync only through its logger or by panicking. Both lead to s.fail, and nothing after that counts as
// written.
func (s *Store) apply(b *engine.Batch, options *engine.WriteOptions) error {
	_, err := s.applyAt(b, options)
	return err
}

// applyAt is like apply, and returns the batch's position. Every write passes through here, so a Feed misses none.
func (s *Store) applyAt(b *engine.Batch, options *engine.WriteOptions) (position uint64, err error) {
	defer func() {
		if r := recover(); r != nil {
			s.fail(fmt.Sprintf("panic while writing: %v", r))
		}
		if s.hasFailed() {
			err = fmt.Errorf("%w: %w", errFailed, store.ErrUnknown)
		}
	}()
	data, keys := b.Repr(), uint64(b.Count()) // the engine writes the position into data, and takes it from a large batch
	if err := s.db.Apply(b, options); err != nil {
		return 0, fmt.Errorf("%w: %w", err, store.ErrUnknown)
	}
	position = uint64(batchrepr.ReadSeqNum(data))
	if options.GetSync() && !s.hasFailed() {
		s.witness.record(position + keys)
	}
	if feed := s.feed.Load(); feed != nil && !s.hasFailed() {
		feed.add(fedBatch{from: position, to: position + keys, data: data}, options.Sync)
	}
	_ = b.Close() // only frees memory; the batch is already written
	return position, nil
}

// Head returns the newest head of a partition, after waiting for its commit in flight.
func (s *Store) Head(ctx context.Context, id store.Partition) (store.Head, error) {
	if err := s.begin(ctx); err != nil {
		return store.Head{}, err
	}
	defer s.calls.Done()
	p, err := s.acquire(ctx, id)
	if err != nil {
		return store.Head{}, err
	}
	defer p.release()
	return s.readHead(id)
}

// Row returns a shard's row. It waits only for a commit in flight that changes this row.
func (s *Store) Row(ctx context.Context, id store.Partition, key string) ([]byte, error) {
	if err := s.begin(ctx); err != nil {
		return nil, err
	}
	defer s.calls.Done()
	v, err := s.readRow(ctx, id, key)
	if v == nil && err == nil {
		err = fmt.Errorf("store/pebble: row %q of %s: %w", key, id, store.ErrNotFound)
	}
	return v, err
}

// readRow first tries without the partition's lock. On a large board, most reads go to the disk, and they must not take turns with commits.
func (s *Store) readRow(ctx context.Context, id store.Partition, key string) ([]byte, error) {
	if isNameRow(id, key) {
		if may, err := s.mayHaveName(ctx, id, key); !may {
			return nil, err
		}
	}
	if known, ok := s.partitions.Load(id); ok && known.(*partition).isSettled(key) {
		v, err := s.get(rowKey(id, key))
		if known.(*partition).isSettled(key) { // the engine shows a commit before it is synced
			return v, err
		}
	}
	p, err := s.acquire(ctx, id)
	if err != nil {
		return nil, err
	}
	defer p.release()
	return s.get(rowKey(id, key))
}

// Rows yields a shard's rows page by page; no lock is held while the caller looks at them.
func (s *Store) Rows(ctx context.Context, id store.Partition, after string) iter.Seq2[store.Row, error] {
	return func(yield func(store.Row, error) bool) {
		from := append(rowKey(id, after), 0)
		for {
			page, err := s.rowsPage(ctx, id, from)
			if err != nil {
				yield(store.Row{}, err)
				return
			}
			for _, r := range page {
				if !yield(r, nil) {
					return
				}
			}
			if len(page) < rowsPerPage {
				return
			}
			from = append(rowKey(id, page[len(page)-1].Key), 0)
		}
	}
}

func (s *Store) rowsPage(ctx context.Context, id store.Partition, from []byte) ([]store.Row, error) {
	if err := s.begin(ctx); err != nil {
		return nil, err
	}
	defer s.calls.Done()
	p, err := s.acquire(ctx, id)
	if err != nil {
		return nil, err
	}
	it, err := s.db.NewIter(&engine.IterOptions{LowerBound: from, UpperBound: rowsEnd(id)})
	p.release() // the iterator has a consistent view
	if err != nil {
		return nil, readError(err)
	}
	var page []store.Row
	for ok := it.First(); ok && len(page) < rowsPerPage; ok = it.Next() {
		page = append(page, store.Row{Key: string(it.Key()[3:]), Value: append([]byte{}, it.Value()...)})
	}
	if err := it.Close(); err != nil {
		return nil, readError(err)
	}
	return page, nil
}

// Journal yields a journal's entries up to the newest version that was synced when it began. It does not wait for a
// commit in flight, so histories stay readable on a full disk. The first page has one entry, which is all that tile
// details and histories need. Later pages grow up to journalPageEntries.
func (s *Store) Journal(ctx context.Context, id store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		newest, err := s.journalEnd(ctx, id)
		if err != nil {
			yield(store.JournalEntry{}, err)
			return
		}
		entries := 1
		for next := max(from, 1); next <= newest; entries = min(entries*journalPageGrowth, journalPageEntries) {
			page, err := s.journalPage(ctx, id, next, min(newest, next+uint64(entries)-1))
			if err != nil {
				yield(store.JournalEntry{}, err)
				return
			}
			for _, e := range page {
				if !yield(e, nil) {
					return
				}
			}
			next += uint64(len(page))
		}
	}
}

// journalEnd returns the journal's newest synced version.
func (s *Store) journalEnd(ctx context.Context, id store.Partition) (uint64, error) {
	if err := s.begin(ctx); err != nil {
		return 0, err
	}
	defer s.calls.Done()
	return s.syncedVersion(ctx, id)
}

// journalPage returns at least one entry, and checks that none is missing.
func (s *Store) journalPage(ctx context.Context, id store.Partition, from, last uint64) ([]store.JournalEntry, error) {
	if err := s.begin(ctx); err != nil {
		return nil, err
	}
	defer s.calls.Done()
	if from == last { // a lookup stops at the first level that has the key, while an iterator seeks in all
		return s.journalEntry(id, from)
	}
	it, err := s.db.NewIter(&engine.IterOptions{LowerBound: journalKey(id, from), UpperBound: journalKey(id, last+1)})
	if err != nil {
		return nil, readError(err)
	}
	page := make([]store.JournalEntry, 0, last-from+1)
	var buffer []byte // unused space, which the next values share
	size := 0
	for ok := it.First(); ok && size < journalPageBytes; ok = it.Next() {
		version, value := binary.BigEndian.Uint64(it.Key()[4:]), it.Value()
		if version != from+uint64(len(page)) {
			break
		}
		n := len(value)
		if buffer == nil || len(buffer) < n {
			buffer = make([]byte, min(n*int(last-version+1), n+journalPageBytes-size))
		}
		copy(buffer, value)
		page = append(page, store.JournalEntry{Version: version, Value: buffer[:n:n]})
		buffer, size = buffer[n:], size+n
	}
	if err := it.Close(); err != nil {
		return nil, readError(err)
	}
	if len(page) == 0 {
		return nil, missingEntry(id, from)
	}
	return page, nil
}

// journalEntry returns a page with one entry.
func (s *Store) journalEntry(id store.Partition, version uint64) ([]store.JournalEntry, error) {
	value, err := s.get(journalKey(id, version))
	switch {
	case err != nil:
		return nil, err
	case value == nil:
		return nil, missingEntry(id, version)
	}
	return []store.JournalEntry{{Version: version, Value: value}}, nil
}

func missingEntry(id store.Partition, version uint64) error {
	return fmt.Errorf("store/pebble: journal of %s: entry %d is missing: %w", id, version, store.ErrCorrupt)
}
