//go:build integration

package cassandra

import (
	"context"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/verify"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/cassandratest"
)

// TestReleasedKeyspaceOpens: the keyspace of each release opens without a schema change, holds every placement,
// and takes new commits. TestReleasedBoardsOpen in test/system/ serves boards from the same keyspaces.
func TestReleasedKeyspaceOpens(t *testing.T) {
	for _, release := range []releasedKeyspace{
		{version: "0.1.0", placements: 108, users: 6},
		{version: "0.2.0", placements: 509, users: 6},
		{version: "0.3.0", placements: 211, users: 7},
		{version: "0.4.0", placements: 2490, users: 7},
		{version: "0.5.0", placements: 2418, users: 8},
		{version: "0.6.0", placements: 38, users: 7},
		{version: "0.7.0", placements: 38, users: 7},
	} {
		t.Run(release.version, release.check)
	}
}

// releasedKeyspace is what a dump in testdata holds.
type releasedKeyspace struct {
	version    string
	placements uint64
	users      int
}

func (want releasedKeyspace) check(t *testing.T) {
	cfg := testConfig(t)
	cfg.Keyspace = cassandratest.LoadKeyspace(t, "testdata/keyspace-"+want.version+".cql.gz")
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
	if err != nil || report.Count != 0 || report.Placements != want.placements || report.Users != want.users {
		t.Fatalf("got %+v, %v, want %+v and no violation", report, err, want)
	}
	b := board.NewBlockID(0, 0)
	head, err := s.Head(t.Context(), store.Block(b))
	if err != nil || head.Version == 0 {
		t.Fatalf("head %+v, %v", head, err)
	}
	wantNotApplied(t, s, blockCommit(b, head.Version, 1), head.Version, head.Attempt)
	mustApply(t, s, blockCommit(b, head.Version+1, 2))
}
