//go:build integration

package cassandra

import (
	"context"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history/verify"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/cassandra/cassandratest"
)

// TestReleasedKeyspaceOpens: a keyspace that commit ffb0388 wrote opens without a schema change, holds every placement, and takes new commits.
// TestSecondReleaseOpens in system_test/ serves a board from the same keyspace.
func TestReleasedKeyspaceOpens(t *testing.T) {
	cfg := testConfig(t)
	cfg.Keyspace = cassandratest.LoadKeyspace(t, "testdata/keyspace-0.2.0.cql.gz")
	s := mustOpen(t, cfg)
	var settings []board.SettingsRecord
	for entry, err := range s.Journal(t.Context(), store.Settings(), 1) {
		if err != nil {
			t.Fatal(err)
		}
		record, err := store.DecodeSettings(entry.Value)
		if err != nil {
			t.Fatal(err)
		}
		settings = append(settings, record)
	}
	report, err := verify.Board(t.Context(), s, verify.Options{
		Settings: func(context.Context) ([]board.SettingsRecord, error) { return settings, nil },
	})
	if err != nil || report.Count != 0 || report.Placements != 509 || report.Users != 6 {
		t.Fatalf("got %+v, %v, want 509 placements of 6 users and no violation", report, err)
	}
	b := board.NewBlockID(0, 0)
	head, err := s.Head(t.Context(), store.Block(b))
	if err != nil || head.Version == 0 {
		t.Fatalf("head %+v, %v", head, err)
	}
	wantNotApplied(t, s, blockCommit(b, head.Version, 1), head.Version, head.Attempt)
	mustApply(t, s, blockCommit(b, head.Version+1, 2))
}
