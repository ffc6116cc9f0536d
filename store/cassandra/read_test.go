//go:build integration

package cassandra

import (
	"context"
	"errors"
	"math"
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testmetric"
)

// Histories, past boards and the event stream read entries that exist. They must need no head, also on a node that has not written them.
func TestRangesOfAJournal(t *testing.T) {
	t.Parallel()
	cfg, registry := freshSchema(t), prometheus.NewRegistry()
	writer := smallBuckets(t, cfg)
	cfg.Metrics = registry
	reader := smallBuckets(t, cfg)
	for v := uint64(1); v <= 7; v++ {
		mustApply(t, writer, blockCommit(0, v, v))
	}
	requests := func(op string) float64 {
		return testmetric.Value(t, registry, "placed_cassandra_requests_total", op+","+outcomeOK)
	}
	read := func(from, last uint64) (versions []uint64, _ error) {
		for e, err := range store.UpTo(reader, last).Journal(t.Context(), store.Block(0), from) {
			if err != nil {
				return versions, err
			}
			if want := blockCommit(0, e.Version, e.Version).Rows[0].Value; string(e.Value) != string(want) {
				t.Errorf("entry %d is %q, want %q", e.Version, e.Value, want)
			}
			versions = append(versions, e.Version)
		}
		return versions, nil
	}
	want := func(from, last uint64, versions ...uint64) {
		t.Helper()
		if got, err := read(from, last); !slices.Equal(got, versions) || err != nil {
			t.Errorf("from %d to %d: got %v, %v, want %v", from, last, got, err, versions)
		}
	}
	want(5, 5, 5)
	want(0, 5, 1, 2, 3, 4, 5)
	if pages, heads := requests(opJournal), requests(opHead); pages != 3 || heads != 0 {
		t.Errorf("%v pages and %v heads, want one page for each bucket and no head", pages, heads)
	}
	want(6, math.MaxUint64, 6, 7)
	want(8, 8)
	want(math.MaxUint64, math.MaxUint64) // a visitor can put any version into a cursor

	mustExec(t, rawSession(t, cfg), "DELETE FROM journals WHERE journal = ? AND bucket = 1 AND version = 5", store.Block(0).String())
	if got, err := read(4, 7); len(got) != 1 || !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("with a lost entry: got %v, %v, want entry 4 and ErrCorrupt", got, err)
	}
}

// Readers of history must not keep players from placing or from choosing a name.
func TestRowsAreReadWhileScansWait(t *testing.T) {
	t.Parallel()
	s := mustOpen(t, freshSchema(t))
	mustApply(t, s, shardCommit(1, 1, 1, store.Row{Key: "ada", Value: []byte("1")}))
	for _, limit := range []semaphore{s.scanLimit, s.otherLimit} {
		for range cap(limit) {
			limit <- struct{}{}
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	for _, read := range []func(context.Context, store.Partition, string) ([]byte, error){s.Row, s.ConfirmedRow} {
		if value, err := read(ctx, store.Shard(1), "ada"); string(value) != "1" || err != nil {
			t.Errorf("got %q, %v", value, err)
		}
	}
}

// A crowd that reconnects must not cost one request for each session.
func TestRowsAreReadInOneRequest(t *testing.T) {
	t.Parallel()
	cfg, registry := freshSchema(t), prometheus.NewRegistry()
	cfg.Metrics = registry
	s, p := mustOpen(t, cfg), store.Shard(1)
	ada, bob := store.Row{Key: "ada", Value: []byte("1")}, store.Row{Key: "bob", Value: []byte("2")}
	mustApply(t, s, shardCommit(1, 1, 1, ada, bob))
	rows := store.Prefetch(t.Context(), s, p, []string{"bob", "nobody", "ada", "bob"})
	for key, want := range map[string]string{"ada": "1", "bob": "2", "nobody": ""} {
		got, err := rows.Row(t.Context(), p, key)
		if string(got) != want || errors.Is(err, store.ErrNotFound) != (want == "") {
			t.Errorf("%s: got %q, %v, want %q", key, got, err, want)
		}
	}
	if n := testmetric.Value(t, registry, "placed_cassandra_requests_total", opRow+","+outcomeOK); n != 1 {
		t.Errorf("got %v requests, want 1", n)
	}
	s.Close()
	_, err := store.Prefetch(t.Context(), s, p, []string{"ada"}).Row(t.Context(), p, "ada")
	if !errors.Is(err, store.ErrClosed) {
		t.Errorf("a failed request gives %v, want its own error", err)
	}
}

// Every node polls journals several times a second. A poll must see all confirmed commits, also in new buckets.
// If there are none, it must cost one request.
func TestConfirmedJournal(t *testing.T) {
	t.Parallel()
	cfg, registry := freshSchema(t), prometheus.NewRegistry()
	writer := smallBuckets(t, cfg)
	cfg.Metrics = registry
	reader := smallBuckets(t, cfg)
	poll := func(from uint64) (versions []uint64) {
		for e, err := range reader.ConfirmedJournal(t.Context(), store.Block(0), from) {
			if err != nil {
				t.Fatal(err)
			}
			versions = append(versions, e.Version)
		}
		return versions
	}
	requests := func() (all float64) {
		for _, n := range testmetric.Series(t, registry, "placed_cassandra_requests_total") {
			all += n
		}
		return all
	}
	next := uint64(1)
	for _, versions := range [][]uint64{nil, {1}, {2, 3, 4, 5, 6, 7}} {
		for _, v := range versions {
			mustApply(t, writer, blockCommit(0, v, v))
		}
		if got := poll(next); !slices.Equal(got, versions) {
			t.Errorf("from %d: got %v, want %v", next, got, versions)
		}
		next += uint64(len(versions))
		before := requests()
		if got := poll(next); got != nil || requests() != before+1 {
			t.Errorf("from %d: got %v after %v requests, want nothing after one", next, got, requests()-before)
		}
	}
}
