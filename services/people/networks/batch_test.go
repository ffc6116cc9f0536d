package networks

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// batchCounter is a store.BatchReader that counts its batches.
type batchCounter struct {
	store.Store
	batches atomic.Int64
}

func (c *batchCounter) ConfirmedRows(ctx context.Context, p store.Partition, keys []string) (map[string][]byte, error) {
	c.batches.Add(1)
	return store.GuardCommits(c.Store, nil).(store.BatchReader).ConfirmedRows(ctx, p, keys) // reads them one by one
}

// The desk asks for thousands of painters at once. Cassandra must not get a request for each.
func TestPaintersAreReadInBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const partitions, count = 256, 2000
		st := &batchCounter{Store: mem.New()}
		s := open(t, store.GuardCommits(st, func() error { return nil })) // as in a cluster
		var painters []*board.Painter
		for i := range count {
			painters = append(painters, &board.Painter{ID: board.UserID(fmt.Sprint("player", i))})
			if i%100 == 0 {
				recordNow(s, painters[i].ID, Origin{Network: school}, int64(i+1))
			}
		}
		synctest.Wait()
		if err := s.AddNetworks(t.Context(), painters); err != nil {
			t.Fatal(err)
		}
		for i, p := range painters {
			if hasRecord := i%100 == 0; hasRecord != (p.ArrivedMs == int64(i+1)) || hasRecord != (p.Network != "") {
				t.Fatalf("painter %d: %+v", i, p)
			}
		}
		if got := st.batches.Load(); got == 0 || got > partitions {
			t.Errorf("%d batches, want at most one for each of the %d partitions", got, partitions)
		}
	})
}
