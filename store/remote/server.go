package remote

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"

	"github.com/placed-board/placed/store"
)

const (
	// journalPageBytes ends a page of a journal. An export holds one page of every block in memory.
	journalPageBytes = 64 << 10
	// rowsPageBytes ends a page of rows.
	rowsPageBytes = 1 << 20
	// scansMax is how many pages of scans can be requested at once. One is read while the others wait. More get store.ErrBusy.
	scansMax = 64
)

// Server answers the requests of any number of Stores. It keeps no state between requests.
type Server struct {
	id       uint64 // random; see restart.go
	board    string
	store    store.Store
	scans    atomic.Int64  // pages of scans, running or waiting
	scanning chan struct{} // capacity 1: held while such a page is read
}

// NewServer returns a Server for a store. It refuses Stores with another boardID: they were opened before the board was replaced.
func NewServer(boardID string, st store.Store) *Server {
	return &Server{id: rand.Uint64() | 1, board: boardID, store: st, scanning: make(chan struct{}, 1)}
}

// Handle answers one request. It fails only if the request does not decode; errors of the store travel in the reply.
func (s *Server) Handle(ctx context.Context, encoded []byte) ([]byte, error) {
	var q request
	if err := requests.decode(encoded, &q); err != nil {
		return nil, err
	}
	r, err := s.admit(ctx, &q)
	if err != nil {
		r.Err = newStoreError(err)
	}
	r.Server = s.id
	return replies.encode(&r), nil
}

// admit runs a request or refuses it. Scans take turns page by page, so together they take at most one processor from placements.
func (s *Server) admit(ctx context.Context, q *request) (reply, error) {
	if q.Board != s.board {
		return reply{}, fmt.Errorf("remote: the board was replaced: %w", store.ErrClosed)
	}
	if q.Server != 0 && q.Server != s.id {
		return reply{Restarted: true}, nil
	}
	if !q.isScan() {
		return s.run(ctx, q)
	}
	defer s.scans.Add(-1)
	if s.scans.Add(1) > scansMax {
		return reply{}, fmt.Errorf("remote: %w: too many long reads at once: try again", store.ErrBusy)
	}
	select {
	case s.scanning <- struct{}{}:
		defer func() { <-s.scanning }()
		return s.run(ctx, q)
	case <-ctx.Done():
		return reply{}, ctx.Err()
	}
}

// isScan reports whether the request is part of a long read of users or placements.
func (q *request) isScan() bool {
	return q.Method == methodRows || q.Method == methodJournal && q.Partition.Class == store.ClassBlock && q.Entries > firstPageEntries
}

func (s *Server) run(ctx context.Context, q *request) (r reply, err error) {
	switch q.Method {
	case methodMeta:
		r.Meta, err = s.store.Meta(ctx)
	case methodCreate:
		err = s.store.Create(ctx, q.Meta)
	case methodCommit:
		var result store.Result
		result, err = s.store.Commit(ctx, &q.Commit)
		r.Applied, r.Head = result.Applied, result.Head
	case methodHead:
		r.Head, err = s.store.Head(ctx, q.Partition)
	case methodRow:
		r.Value, err = s.store.Row(ctx, q.Partition, q.Key)
	case methodRows:
		r, err = s.rowsPage(ctx, q)
	case methodJournal:
		if r, err = s.journalPage(ctx, q); r.More {
			r.Head, err = s.store.Head(ctx, q.Partition)
		}
	case methodBlocks:
		r.Blocks, err = s.store.Blocks(ctx)
	case methodPutSnapshot:
		err = s.store.PutSnapshot(ctx, q.Block, q.Snapshot)
	case methodSnapshot:
		r.Snapshot, err = s.store.Snapshot(ctx, q.Block, q.Version)
	case methodHealth:
		health := s.store.Health(ctx)
		r.FreeBytes, r.Tight, err = health.FreeBytes, health.LowSpace, health.Err
	default:
		err = fmt.Errorf("remote: unknown method %d: %w", q.Method, store.ErrInvalid)
	}
	return r, err
}

func (s *Server) rowsPage(ctx context.Context, q *request) (page reply, _ error) {
	size := 0
	for row, err := range s.store.Rows(ctx, q.Partition, q.Key) {
		if err != nil {
			return page, err
		}
		page.More = size >= rowsPageBytes
		if page.More {
			break
		}
		page.Rows = append(page.Rows, row)
		size += len(row.Key) + len(row.Value)
	}
	return page, nil
}

func (s *Server) journalPage(ctx context.Context, q *request) (page reply, _ error) {
	size := 0
	for entry, err := range s.store.Journal(ctx, q.Partition, q.Version) {
		if err != nil {
			return page, err
		}
		page.More = size >= journalPageBytes || len(page.Entries) >= q.Entries
		if page.More {
			break
		}
		page.Entries = append(page.Entries, entry)
		size += len(entry.Value)
	}
	return page, nil
}
