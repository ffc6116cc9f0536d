package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

func connect(st store.Store) (*Store, *Server) {
	server := NewServer("board", st)
	return New("board", server.Handle), server
}

type opener struct{ storetest.Memory }

func (o opener) Open(testing.TB) store.Store {
	s, _ := connect(mem.NewShared(o.Data))
	return s
}

func TestConformance(t *testing.T) {
	storetest.Run(t, func(*testing.T) storetest.Opener { return opener{storetest.Memory{Data: mem.NewData()}} })
}

// largeCommit returns a commit with one row of the largest size.
func largeCommit(p store.Partition, version int, key string) *store.Commit {
	return &store.Commit{
		Partition: p, Head: store.Head{Version: uint64(version), Attempt: 1},
		Rows: []store.Row{{Key: key, Value: make([]byte, store.CommitRowBytesMax)}},
	}
}

// TestRowsOfSeveralPages: paging must neither skip nor repeat rows, or a large board's ban list would be wrong.
func TestRowsOfSeveralPages(t *testing.T) {
	const rows = 3 * rowsPageBytes / store.CommitRowBytesMax
	core := mem.NewData()
	for i := range rows {
		core.Commit(largeCommit(store.Shard(0), i+1, fmt.Sprintf("%04d", i)))
	}
	s, _ := connect(mem.NewShared(core))
	read := 0
	for row, err := range s.Rows(t.Context(), store.Shard(0), "") {
		if err != nil || row.Key != fmt.Sprintf("%04d", read) {
			t.Fatalf("row %d: %q, %v", read, row.Key, err)
		}
		read++
	}
	if read != rows {
		t.Errorf("read %d of %d rows", read, rows)
	}
}

// TestGrowingJournalEnds: a scan ignores later commits. Otherwise an export would never finish while people place.
func TestGrowingJournalEnds(t *testing.T) {
	const entries = 9
	core := mem.NewData()
	for i := range entries {
		core.Commit(largeCommit(store.Block(0), i+1, ""))
	}
	s, _ := connect(mem.NewShared(core))
	read := 0
	for entry, err := range s.Journal(t.Context(), store.Block(0), 1) {
		if read++; err != nil || entry.Version != uint64(read) || read > entries {
			t.Fatalf("entry %d: version %d, %v", read, entry.Version, err)
		}
		core.Commit(largeCommit(store.Block(0), entries+read, ""))
	}
	if read != entries {
		t.Errorf("read %d of %d entries", read, entries)
	}
}

// TestCommitWithoutReply: a commit that may have arrived must not look as if it had failed (I8).
func TestCommitWithoutReply(t *testing.T) {
	for _, c := range []struct {
		name    string
		err     error
		unknown bool
	}{
		{"the connection breaks", io.ErrUnexpectedEOF, true},
		{"the reply does not decode", nil, true},
		{"nothing was sent", store.ErrClosed, false},
	} {
		s := New("board", func(context.Context, []byte) ([]byte, error) { return []byte("garbage"), c.err })
		if _, err := s.Commit(t.Context(), largeCommit(store.Settings(), 1, "")); err == nil || errors.Is(err, store.ErrUnknown) != c.unknown {
			t.Errorf("%s: got %v, want an error (ErrUnknown: %t)", c.name, err, c.unknown)
		}
	}
}

// TestReplacedBoard: a change that was meant for the board before a reset must not reach the new one.
func TestReplacedBoard(t *testing.T) {
	core := mem.NewData()
	_, server := connect(mem.NewShared(core))
	_, err := New("old board", server.Handle).Commit(t.Context(), largeCommit(store.Settings(), 1, ""))
	if version := core.Head(store.Settings()).Version; !errors.Is(err, store.ErrClosed) || version != 0 {
		t.Errorf("got %v and version %d, want ErrClosed and 0", err, version)
	}
}

// TestScansAreLimited: scans wait for each other up to a limit, and short reads do not wait for them (I7).
func TestScansAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, server := connect(mem.New())
		scan := func() error {
			for _, err := range s.Rows(t.Context(), store.Shard(0), "") {
				return err
			}
			return nil
		}
		server.scanning <- struct{}{}
		var waiting sync.WaitGroup
		for range scansMax {
			waiting.Go(func() {
				if err := scan(); err != nil {
					t.Errorf("a scan within the limit: %v", err)
				}
			})
		}
		synctest.Wait()
		if err := scan(); !errors.Is(err, store.ErrBusy) {
			t.Errorf("a scan over the limit: got %v, want ErrBusy", err)
		}
		for _, err := range s.Journal(t.Context(), store.Block(0), 1) {
			t.Errorf("a short read: %v", err)
		}
		<-server.scanning
		waiting.Wait()
	})
}

// TestRowReadsAreLimited: a crowd's reads wait on their edge, up to a timeout, and other calls do not wait for them.
func TestRowReadsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sent atomic.Int64
		answer, server := make(chan struct{}), NewServer("board", mem.New())
		s := New("board", func(ctx context.Context, request []byte) ([]byte, error) {
			sent.Add(1)
			<-answer
			return server.Handle(ctx, request)
		})
		var calls sync.WaitGroup
		for range 3 * rowReadsMax {
			calls.Go(func() {
				if _, err := s.Row(t.Context(), store.Shard(0), "ann"); !errors.Is(err, store.ErrNotFound) {
					t.Errorf("a read that has waited: got %v, want ErrNotFound", err)
				}
			})
		}
		calls.Go(func() { _, _ = s.Head(t.Context(), store.Settings()) })
		synctest.Wait()
		if got := sent.Load(); got != rowReadsMax+1 {
			t.Errorf("the server got %d calls, want %d reads of rows and the read of a head", got, rowReadsMax)
		}

		hurried, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := s.Row(hurried, store.Shard(0), "bob"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a read that cannot wait: got %v, want a timeout", err)
		}
		close(answer)
		calls.Wait()
	})
}
