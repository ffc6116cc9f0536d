//go:build integration

package main

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/cassandra"
)

// dyingKeyspace is the target of a restore that dies just before its first commit to a partition.
type dyingKeyspace struct {
	*cassandra.Store
	at    store.Partition
	alive context.Context
	kill  func()
}

func (k dyingKeyspace) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if c.Partition == k.at && len(c.Rows) > 0 {
		k.kill()
	}
	if err := k.alive.Err(); err != nil {
		return store.Result{}, err
	}
	return k.Store.Commit(ctx, c)
}

func (k dyingKeyspace) FinishRestore(context.Context, uint64, store.Meta) error { return k.alive.Err() }

func openKeyspace(t *testing.T, flags []string) *cassandra.Store {
	t.Helper()
	command, err := parseServe(t.Context(), terminal.NewStreams(t.Output(), t.Output()), flags...)
	if err != nil {
		t.Fatal(err)
	}
	st, err := command.OpenCassandra(t.Context(), slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	return st
}

// The restore dies twice while it ends a hidden event: before it stores the end job, and while that job clears tiles.
func TestAResumedRestoreIntoCassandraKeepsThePauseAndTheAreas(t *testing.T) {
	archive, old := filepath.Join(t.TempDir(), "backup.tar"), append(newKeyspace(t), "--create-schema")
	s := startServe(t, append(old, "--width=20", "--height=20")...)
	s.paint("Ann", 0, 5)
	mustRun(t, "backup", archive, "--admin", s.admin, "--data-dir", s.dir)
	s.mustCtl("event", "next", "--yes", "--wait")
	s.mustCtl("event", "hide", "1")
	s.settings("set", "--paused", "--protect", "0,0,2,2")
	s.stop()

	next := append(newKeyspace(t), "--create-schema")
	for _, at := range []store.Partition{store.Shard(board.OpsShard), store.Block(0)} {
		request := restore.Request{
			Dir: backup.DataDir{Dir: s.dir}, From: backup.Archive(strings.NewReader(readText(t, archive))),
			Replaced: func(context.Context, backup.Manifest, int64) store.Store { return openKeyspace(t, old) },
			Log:      slog.New(slog.DiscardHandler),
		}
		alive, kill := context.WithCancel(t.Context())
		_, err := restore.IntoStore(alive, request, dyingKeyspace{openKeyspace(t, next), at, alive, kill}, nil)
		if alive.Err() == nil {
			t.Fatalf("the restore has not reached %v: %v", at, err)
		}
	}

	next = slices.Concat(next, []string{"--data-dir", s.dir})
	output := restoreOutput(t, append(next, archive)...)
	wantContains(t, output, "ended it again", "nodetool clearsnapshot --all -- "+keyspaceIn(old))
	s = startServe(t, next...)
	if got := s.settings("get"); !got.Paused || len(got.Protected) != 1 || s.colours(1)[0] != 0 {
		t.Errorf("got %+v, want an empty board with a pause and a protected area", got)
	}
	wantLacks(t, s.publicBody("/api/v1/users/Ann/history"), `"x"`)
	s.verify()
}
