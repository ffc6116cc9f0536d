package backup

import (
	"context"
	"iter"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// timedStore takes readTime for each entry of a journal, and to begin a scan of rows.
type timedStore struct {
	store.Store
	reads atomic.Int64
}

const readTime = 100 * time.Microsecond

func (s *timedStore) read() {
	s.reads.Add(1)
	time.Sleep(readTime)
}

func (s *timedStore) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for entry, err := range s.Store.Journal(ctx, p, from) {
			if s.read(); !yield(entry, err) {
				return
			}
		}
	}
}

func (s *timedStore) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	s.read()
	return s.Store.Rows(ctx, p, after)
}

// copyInWorker copies a board as a node does. It returns the virtual time that took, and the sum of all reads' times.
func copyInWorker(t *testing.T, frameNumber func() uint64) (took, reading time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		board, to := mem.New(), emptyLoader(t)
		fillEachClass(board.Data())
		from, done := &timedStore{Store: board}, make(chan error, 1)
		round := func(ctx context.Context) error {
			done <- copyBoard(ctx, from, to, nil)
			return nil
		}
		began, workers := time.Now(), worker.NewGroup(discardLog, nil)
		workers.Start(worker.Worker{Round: round, Every: time.Hour, YieldsTo: frameNumber})
		defer workers.Stop()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		took, reading = time.Since(began), time.Duration(from.reads.Load())*readTime
	})
	return took, reading
}

// A backup must leave the store to placements half of the time, and must not be slower on an idle board.
func TestCopyYieldsOnlyWhilePeoplePlace(t *testing.T) {
	fullSpeed, _ := copyInWorker(t, nil)
	if idle, _ := copyInWorker(t, func() uint64 { return 7 }); idle != fullSpeed {
		t.Errorf("on an idle board, the copy took %v of virtual time, want %v", idle, fullSpeed)
	}
	var frames atomic.Uint64
	busy, reading := copyInWorker(t, func() uint64 { return frames.Add(1) })
	if share := float64(reading) / float64(busy); share < 0.5 || share > 0.6 {
		t.Errorf("while people place, the copy read for %v of %v, want about half", reading, busy)
	}
}
