//go:build integration

package cassandra

import (
	"errors"
	"fmt"
	"testing"

	"github.com/placed-board/placed/store"
)

// A restore that was interrupted is never served, and can be repeated. Once it has finished, commits follow it and no restore changes it.
func TestRestoreCanBeRepeated(t *testing.T) {
	cfg := freshSchema(t)
	const id, entries = 7, store.BucketCommits + 2
	var parts []*store.Part
	var attempts []uint64
	for version := uint64(1); version <= entries; version++ {
		if version%store.PartRowsMax == 1 {
			parts = append(parts, &store.Part{Partition: store.Block(3)})
		}
		c, part := blockCommit(3, version, 1), parts[len(parts)-1]
		part.Head, part.Rows, attempts = c.Head, append(part.Rows, c.Rows...), append(attempts, 1)
	}
	row := func(key, value string) []store.Row { return []store.Row{{Key: key, Value: []byte(value)}} }
	parts = append(parts,
		&store.Part{Partition: store.Claims(1), Rows: row("name", "loaded")},
		&store.Part{Partition: store.Shard(1), Rows: row("ann", "loaded")},
		&store.Part{Partition: store.Shard(1), Rows: row("bob", "loaded"), Head: shardCommit(1, 50, 1).Head})
	load := func(s *Store, parts []*store.Part) {
		t.Helper()
		for _, part := range parts {
			if err := s.Load(t.Context(), part); err != nil {
				t.Fatal(err)
			}
		}
	}
	want := func(what string, got, want error) {
		t.Helper()
		if !errors.Is(got, want) {
			t.Fatalf("%s: got %v, want %v", what, got, want)
		}
	}

	interrupted := mustOpen(t, cfg)
	want("begin", interrupted.BeginRestore(t.Context(), id, 1), nil)
	load(interrupted, parts[:2])
	s := mustOpen(t, cfg)
	_, err := s.Meta(t.Context())
	want("a node that starts", err, store.ErrRestoring)
	want("a node that creates a board", s.Create(t.Context(), store.Meta{Format: store.FormatVersion}), store.ErrExists)
	want("another backup", s.BeginRestore(t.Context(), id+1, 1), store.ErrRestoring)
	want("a part after a gap", s.Load(t.Context(), parts[3]), store.ErrCorrupt)
	want("the same backup", s.BeginRestore(t.Context(), id, 1), nil)
	load(s, parts)
	meta := store.Meta{Format: store.FormatVersion, Epoch: 9, Shards: 64, DataCentre: testDC, CreatedAtMs: 5}
	want("finish", s.FinishRestore(t.Context(), id, meta), nil)
	if got, err := s.Meta(t.Context()); err != nil || got != meta {
		t.Errorf("got %+v, %v; want %+v", got, err, meta)
	}

	mustApply(t, s, blockCommit(3, entries+1, 2))
	mustApply(t, s, shardCommit(1, 51, 2, append(row("ann", "new"), row("bob", "new")...)...))
	mustApply(t, s, &store.Commit{Partition: store.Claims(1), Rows: row("name", "new"), Expected: []byte("loaded")})
	load(interrupted, parts[3:]) // it was only paused
	want("a late finish", interrupted.FinishRestore(t.Context(), id, meta), store.ErrExists)
	want("a new restore", s.BeginRestore(t.Context(), id, 1), store.ErrExists)
	wantEntries(t, s, 3, append(attempts, 2)...)
	for _, part := range parts[len(parts)-3:] {
		if got, err := s.Row(t.Context(), part.Partition, part.Rows[0].Key); string(got) != "new" {
			t.Errorf("row %s: got %q, %v; want the newer commit", part.Rows[0].Key, got, err)
		}
	}
	if blocks, err := s.Blocks(t.Context()); fmt.Sprint(blocks) != "[3]" {
		t.Errorf("got blocks %v, %v", blocks, err)
	}
}
