package pebble

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	engine "github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"

	"github.com/placed-board/placed/store"
)

// feedSuffix is appended to the store's directory to name that of a feed's checkpoint.
// It begins with checkpointSuffix, so the guard leaves it alone.
const feedSuffix = checkpointSuffix + "-feed"

// ErrOverflow means that a Feed has dropped changes, because nobody took them in time. The feed is of no more use.
var ErrOverflow = errors.New("too many changes were waiting")

// Feed collects the writes to a store, for a continuous backup. Writers never wait for its reader.
//
// A position is a sequence number of the engine. It counts the keys that were written, and continues after a restart.
type Feed struct {
	store    *Store
	bytesMax int
	added    chan struct{} // signals a new batch

	mu      sync.Mutex // guards what follows
	batches []fedBatch // in the order in which their writers returned
	bytes   int        // of all batches; above bytesMax, they were dropped
	taken   uint64     // Take has returned everything before this position
	synced  uint64     // everything before this position is on the disk
}

// fedBatch is a batch in the engine's encoding, and the positions before and after it.
type fedBatch struct {
	from, to uint64
	data     []byte
}

// Changes are all writes between two positions, except snapshots.
type Changes struct {
	From, To uint64
	Data     []byte // for Store.Replay: the directory's format number (1), then a batch. nil if nothing has changed
}

// Follow starts a feed that holds up to bytesMax. It ends an earlier feed.
func (s *Store) Follow(ctx context.Context, bytesMax int) (*Feed, error) {
	f := &Feed{store: s, bytesMax: bytesMax, added: make(chan struct{}, 1)}
	s.feed.Store(f)
	position, err := s.Position(ctx)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.taken = position
	return f, err
}

// Position syncs all earlier writes, and returns the position after them.
func (s *Store) Position(ctx context.Context) (uint64, error) {
	if err := s.begin(ctx); err != nil {
		return 0, err
	}
	defer s.calls.Done()
	if err := s.guard.shortageError(); err != nil {
		return 0, fmt.Errorf("store/pebble: %w", err)
	}
	var position uint64
	done := make(chan error, 1)
	s.calls.Go(func() { // a full disk must not block the caller
		b := s.db.NewBatch()
		err := b.LogData(nil, nil)
		if err == nil {
			position, err = s.applyAt(b, engine.Sync)
		}
		done <- err
	})
	select {
	case err := <-done:
		return position, err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

// add records a batch that was written. A sync also covers all earlier batches.
func (f *Feed) add(b fedBatch, synced bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if synced {
		f.synced = max(f.synced, b.to)
	}
	records := batchrepr.Read(b.data)
	if _, key, _, _, _ := records.Next(); len(key) > 0 && key[0] == keySnapshot {
		b.data = nil // snapshots are most of a node's writes, and the journals can replace them
	}
	if b.to > b.from && f.bytes <= f.bytesMax {
		b.data = bytes.Clone(b.data)
		f.batches = append(f.batches, b)
		if f.bytes += len(b.data); f.bytes > f.bytesMax {
			f.batches = nil
		}
	}
	select {
	case f.added <- struct{}{}:
	default:
	}
}

// Pending reports whether there are synced writes that Take has not returned.
func (f *Feed) Pending() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.synced > f.taken
}

// Take returns the synced writes since the last call, which include every acknowledged commit.
// It keeps only the last value of each key. Only one goroutine may call it.
func (f *Feed) Take(ctx context.Context) (Changes, error) {
	f.mu.Lock()
	c := Changes{From: f.taken, To: f.synced}
	f.mu.Unlock()
	if c.To <= c.From {
		return c, nil
	}
	// The format changes before the commit that needs it, so it is read after c.To.
	found, err := readFormat(f.store.config.FS, f.store.config.Dir)
	if err != nil {
		return c, err
	}
	for {
		batches, err := f.remove(c.From, c.To)
		if err != nil {
			return c, err
		}
		if batches != nil {
			merged, err := mergeBatches(batches)
			c.Data = append([]byte{byte(found.Format)}, merged...)
			return c, err
		}
		select {
		case <-f.added:
		case <-ctx.Done():
			return c, ctx.Err()
		}
	}
}

// remove takes out the batches between two positions. It returns nil while a writer has yet to add one of them.
func (f *Feed) remove(from, to uint64) (batches []fedBatch, _ error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.bytes > f.bytesMax {
		return nil, ErrOverflow
	}
	var later []fedBatch
	keys, laterBytes := uint64(0), 0
	for _, b := range f.batches {
		if b.from >= to {
			later, laterBytes = append(later, b), laterBytes+len(b.data)
		} else if b.from >= from {
			batches, keys = append(batches, b), keys+b.to-b.from
		}
	}
	if keys < to-from {
		return nil, nil
	}
	f.batches, f.bytes, f.taken = later, laterBytes, to
	return batches, nil
}

// mergeBatches returns one batch with the last value of each key. Sorted keys compress better and replay faster.
func mergeBatches(batches []fedBatch) ([]byte, error) {
	slices.SortFunc(batches, func(a, b fedBatch) int { return cmp.Compare(a.from, b.from) })
	values := map[string][]byte{}
	for _, b := range batches {
		for r := batchrepr.Read(b.data); len(r) > 0; {
			kind, key, value, _, err := r.Next()
			if err != nil || kind != engine.InternalKeyKindSet {
				return nil, errors.Join(err, fmt.Errorf("store/pebble: cannot copy a write of kind %v", kind))
			}
			values[string(key)] = value
		}
	}
	var merged engine.Batch
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if err := merged.Set([]byte(key), values[key], nil); err != nil {
			return nil, err
		}
	}
	return merged.Repr(), nil
}

// Replay writes Changes.Data to a restored store on which no node runs. It reaches the disk at Close.
func (s *Store) Replay(ctx context.Context, data []byte) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	defer s.calls.Done()
	b := s.db.NewBatch()
	if len(data) == 0 || b.SetRepr(data[1:]) != nil {
		return fmt.Errorf("store/pebble: replay: %w", store.ErrCorrupt)
	}
	if err := s.guard.spaceError(); err != nil {
		return fmt.Errorf("store/pebble: replay: %w", err)
	}
	if data[0] == store.FormatUpgraded {
		if err := s.ExcludeOldReleases(ctx); err != nil {
			return err
		}
	}
	defer s.forgetNames()
	defer s.blocks.changes.Add(1)
	return s.apply(b, engine.NoSync)
}

// Checkpoint is a copy of a store. It shows one moment between two positions.
// Changes that begin at or before From and end at or after To bring it to exactly their end, apart from snapshots.
type Checkpoint struct {
	Files    []store.BackupFile
	From, To uint64
	Release  func() error // removes the copy
}

// Checkpoint is like Store.FilesForBackup, but the two never block each other.
// Only one can exist at a time. It calls begun at the moment that the copy shows.
func (f *Feed) Checkpoint(ctx context.Context, begun func()) (c Checkpoint, err error) {
	s := f.store
	if err := s.begin(ctx); err != nil {
		return c, err
	}
	defer s.calls.Done()
	mark := func() (err error) {
		begun()
		c.From, err = s.Position(ctx)
		return err
	}
	if !s.guard.lowSpace() {
		prepare := func() error { return cmp.Or(mark(), s.flush(ctx)) }
		c.Files, c.Release, err = s.filesFromCheckpoint(ctx, feedSuffix, prepare)
	} else if err = mark(); err == nil {
		c.Files, c.Release, err = s.filesFromMemory(ctx)
	}
	if err != nil {
		return c, err
	}
	if c.To, err = s.Position(ctx); err != nil {
		return c, errors.Join(err, c.Release())
	}
	return c, nil
}
