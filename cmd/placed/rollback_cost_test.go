package main

import (
	"context"
	"fmt"
	"iter"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/apptest"
)

// countingStore counts the journal entries, snapshots and single rows that are read.
type countingStore struct {
	store.Store
	reads atomic.Int64
}

func (c *countingStore) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for entry, err := range c.Store.Journal(ctx, p, from) {
			if c.reads.Add(1); !yield(entry, err) {
				return
			}
		}
	}
}

func (c *countingStore) Snapshot(ctx context.Context, b board.BlockID, most uint64) (store.Snapshot, error) {
	c.reads.Add(1)
	return c.Store.Snapshot(ctx, b, most)
}

func (c *countingStore) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	c.reads.Add(1)
	return c.Store.Row(ctx, p, key)
}

// A moderator must not wait longer for a rollback because other people have placed more.
func TestRollbackJobReadsInProportion(t *testing.T) {
	const readsPerJob, readsPerPlacement = 4, 6
	for _, others := range []int{2000, 40_000} {
		for _, own := range []int{0, 4, 40} {
			reads := rollbackReads(t, own, others)
			t.Logf("%d placements among %d of others: %d reads", own, others, reads)
			if most := readsPerJob + readsPerPlacement*own; reads > most || reads < own {
				t.Errorf("got %d reads, want %d to %d", reads, own, most)
			}
		}
	}
}

// rollbackReads imports a history in which own placements are eve's. It rolls them back, and counts the job's reads.
func rollbackReads(t *testing.T, own, others int) int {
	const firstMs = 1_490_991_480_000
	history := []byte(archive.Header2017 + "\n")
	for i := range others {
		history = fmt.Appendf(history, "%d,user%d,%d,%d,2\n", firstMs+i, i%7, i*37%200, 1+i%199)
	}
	for i := range own {
		history = fmt.Appendf(history, "%d,eve,%d,0,5\n", firstMs+i*others/own, i*53%200)
	}
	path := tempFile(t, "history.csv", string(history))
	st := &countingStore{Store: mem.New()}
	if _, err := archive.Import(t.Context(), st, archive.ImportConfig{Paths: []string{path}, Settings: board.DefaultSettings(), By: "test", NowMs: firstMs + 1e6}); err != nil {
		t.Fatal(err)
	}
	system := apptest.StartActors(t, st, prometheus.NewRegistry(), nil)

	st.reads.Store(0)
	job, err := system.Operator.Rollback(t.Context(), board.Job{User: "eve", SinceMs: 1, Rect: board.Rect{Width: 200, Height: 200}, By: "test"})
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the job to finish", func() bool {
		if jobs, _ := system.Operator.Jobs(t.Context()); len(jobs) == 1 {
			job = jobs[0]
		}
		return job.Done
	})
	if job.Placed != own {
		t.Errorf("the job wrote %d tiles, want %d", job.Placed, own)
	}
	return int(st.reads.Load())
}
