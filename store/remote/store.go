package remote

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

const (
	// callTimeout is how long a request waits for its reply. After that, the outcome of a commit is unknown.
	callTimeout = 10 * time.Second
	// Most readers of a journal want one entry, and some want all. So the first page is short, and each further one is longer.
	firstPageEntries = 4
	pageGrowth       = 8
	pageEntriesMax   = 2048
	// rowReadsMax is how many calls of Row are under way at once. Further ones wait. Each viewer with a name costs such
	// a call, so a crowd that connects queues on its edges, and not in front of the placements on their owner.
	rowReadsMax = 8
)

// Call delivers a request to Server.Handle and returns the reply. Its error wraps store.ErrClosed if it has certainly sent nothing.
type Call func(ctx context.Context, request []byte) (reply []byte, err error)

// Store is the store of another process. It implements store.Store.
type Store struct {
	// CheckRestart gets the store of a server that has restarted. Until it returns nil, all calls fail with
	// store.ErrClosed and its error. It is optional. Set it before the first call.
	CheckRestart func(ctx context.Context, restarted store.Store) error

	board    string
	send     Call
	rowReads chan struct{} // has an element for each call of Row that is under way

	server   atomic.Uint64 // the ID of the accepted Server; 0 before its first reply
	checking sync.Mutex    // guards check
	check    *restartCheck // the one that is running, or nil

	mu     sync.RWMutex // read-locked during calls, so that Close waits for them
	closed bool
}

// New returns a Store that talks to the Server with the same boardID.
func New(boardID string, send Call) *Store {
	return &Store{board: boardID, send: send, rowReads: make(chan struct{}, rowReadsMax)}
}

// call sends one request. It returns the error of the connection or that of the real store.
func (s *Store) call(ctx context.Context, q request) (r reply, err error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.closed {
		return r, store.ErrClosed
	}
	if err := ctx.Err(); err != nil {
		return r, err
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	q.Board = s.board
	r, err = s.exchange(ctx, q)
	switch {
	case err != nil && q.Method == methodCommit && !errors.Is(err, store.ErrClosed):
		return reply{}, fmt.Errorf("remote: %w: %w", store.ErrUnknown, err)
	case err != nil && ctx.Err() != nil:
		return reply{}, fmt.Errorf("remote: %w: %w", ctx.Err(), err)
	case err != nil:
		return reply{}, fmt.Errorf("remote: %w", err)
	case r.Err != nil:
		return r, r.Err
	}
	return r, nil
}

// Meta implements store.Store.
func (s *Store) Meta(ctx context.Context) (store.Meta, error) {
	r, err := s.call(ctx, request{Method: methodMeta})
	return r.Meta, err
}

// Create implements store.Store.
func (s *Store) Create(ctx context.Context, m store.Meta) error {
	_, err := s.call(ctx, request{Method: methodCreate, Meta: m})
	return err
}

// Commit implements store.Store.
func (s *Store) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	r, err := s.call(ctx, request{Method: methodCommit, Commit: *c})
	return store.Result{Applied: r.Applied, Head: r.Head}, err
}

// Head implements store.Store.
func (s *Store) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	r, err := s.call(ctx, request{Method: methodHead, Partition: p})
	return r.Head, err
}

// Row implements store.Store.
func (s *Store) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout) // includes the wait
	defer cancel()
	select {
	case s.rowReads <- struct{}{}:
		defer func() { <-s.rowReads }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	r, err := s.call(ctx, request{Method: methodRow, Partition: p, Key: key})
	return r.Value, err
}

// Rows implements store.Store.
func (s *Store) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	return func(yield func(store.Row, error) bool) {
		next := request{Method: methodRows, Partition: p, Key: after}
		for {
			page, err := s.call(ctx, next)
			for _, row := range page.Rows {
				if !yield(row, nil) {
					return
				}
				next.Key = row.Key
			}
			if err != nil {
				yield(store.Row{}, err)
			}
			if err != nil || !page.More {
				return
			}
		}
	}
}

// Journal implements store.Store.
func (s *Store) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		next := request{Method: methodJournal, Partition: p, Version: from, Entries: firstPageEntries}
		last := uint64(math.MaxUint64) // set by the first page, so that a growing journal has an end
		for {
			page, err := s.call(ctx, next)
			for _, entry := range page.Entries {
				if !yield(entry, nil) || entry.Version == last {
					return
				}
				next.Version = entry.Version + 1
			}
			if err != nil {
				yield(store.JournalEntry{}, err)
			}
			if err != nil || !page.More {
				return
			}
			last, next.Entries = min(last, page.Head.Version), min(next.Entries*pageGrowth, pageEntriesMax)
		}
	}
}

// Blocks implements store.Store.
func (s *Store) Blocks(ctx context.Context) ([]board.BlockID, error) {
	r, err := s.call(ctx, request{Method: methodBlocks})
	return r.Blocks, err
}

// PutSnapshot implements store.Store.
func (s *Store) PutSnapshot(ctx context.Context, b board.BlockID, snapshot store.Snapshot) error {
	_, err := s.call(ctx, request{Method: methodPutSnapshot, Block: b, Snapshot: snapshot})
	return err
}

// Snapshot implements store.Store.
func (s *Store) Snapshot(ctx context.Context, b board.BlockID, maxVersion uint64) (store.Snapshot, error) {
	r, err := s.call(ctx, request{Method: methodSnapshot, Block: b, Version: maxVersion})
	return r.Snapshot, err
}

// Health implements store.Store.
func (s *Store) Health(ctx context.Context) store.Health {
	r, err := s.call(ctx, request{Method: methodHealth})
	return store.Health{FreeBytes: r.FreeBytes, LowSpace: r.Tight, Err: err}
}

// Capabilities implements store.Store.
func (s *Store) Capabilities() store.Capabilities {
	return store.Capabilities{Name: "remote", Slots: 1, Shared: true}
}

// Close implements store.Store. The connection and the real store stay open.
func (s *Store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	return nil
}
