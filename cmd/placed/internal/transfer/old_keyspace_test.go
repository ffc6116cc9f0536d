package transfer

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"log/slog"
	"strings"
	"testing"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/cassandra"
	"github.com/placed-board/placed/store/pebble"
)

// failingRows is an old keyspace whose rows cannot be listed, unless err is nil.
type failingRows struct {
	store.Store
	err error
}

func (s failingRows) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	if s.err == nil {
		return s.Store.Rows(ctx, p, after)
	}
	return func(yield func(store.Row, error) bool) { yield(store.Row{}, s.err) }
}

// newKeyspace stands for the keyspace that a restore fills.
type newKeyspace struct {
	*pebble.Store
	isFinished bool
}

func (*newKeyspace) BeginRestore(context.Context, uint64, int64) error { return nil }

func (k *newKeyspace) FinishRestore(context.Context, uint64, store.Meta) error {
	k.isFinished = true
	return nil
}

// A short outage must not cost the newest bans, and damage must not block the restore.
func TestOldKeyspaceFailsWhileItIsRead(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	log := slog.New(slog.DiscardHandler)
	for failure, advice := range map[error]string{nil: "Drop", store.ErrCorrupt: "Keep", gocql.ErrNoConnections: ""} {
		ctx, abort := context.WithCancelCause(t.Context())
		dir := backup.DataDir{Dir: t.TempDir()}
		must(restore.PrepareReset(ctx, dir, board.DefaultSettings(), "op", "", log))
		_, err := restore.Finish(ctx, dir, log)
		must(err)
		st, err := backup.OpenBoard(dir.Board(), log)
		must(err)
		var archive bytes.Buffer
		must(backup.Source{Store: st, Version: "test"}.Write(ctx, &archive))
		var to newKeyspace
		to.Store, err = backup.OpenBoard(t.TempDir(), log)
		must(err)

		old := oldKeyspace{from: &source{}, abort: abort, name: "old"}
		open := func(context.Context, backup.Manifest, int64) store.Store { return old.watch(failingRows{st, failure}) }
		request := restore.Request{Dir: dir, From: backup.Archive(&archive), Replaced: open, By: "op", Log: log}
		result, err := restore.IntoStore(ctx, request, &to, nil)
		must(to.Close())
		wantStop := advice == ""
		if to.isFinished == wantStop || errors.Is(context.Cause(ctx), errOldKeyspaceAway) != wantStop {
			t.Errorf("%v: got finished = %t and %v", failure, to.isFinished, err)
		}
		if got := old.describe(&result.Report); !strings.Contains(got, advice) {
			t.Errorf("%v: got %q with %q, want %q", failure, got, result.Lost, advice)
		}
	}
}

func TestUnreachableKeyspaceStopsTheRestoreOnlyIfItMayBeTheOldOne(t *testing.T) {
	boards := []cassandra.OtherBoard{{Keyspace: "away", Err: gocql.ErrTimeoutNoResponse}, {Keyspace: "old", Epoch: 1}}
	for epoch, wantStop := range map[string]bool{"0000000000000001": false, "0000000000000002": true} {
		var cause error
		old := oldKeyspace{from: &source{}, abort: func(err error) { cause = err }}
		old.choose(boards, backup.Manifest{Epoch: epoch}, 7)
		if (cause != nil) != wantStop {
			t.Errorf("epoch %s: got %v", epoch, cause)
		}
	}
}

// A trial restore has sent the newest copy, so only the warning leads to the protections in the real keyspace.
func TestRestoreNamesEveryKeyspaceOfTheBoard(t *testing.T) {
	old := oldKeyspace{from: &source{}}
	name := old.choose([]cassandra.OtherBoard{
		{Keyspace: "real", Epoch: 1, CreatedAtMs: 7},
		{Keyspace: "trial", Epoch: 2, CreatedAtMs: 7},
		{Keyspace: "unrelated", Epoch: 3, CreatedAtMs: 8},
	}, backup.Manifest{Epoch: "0000000000000002"}, 7)
	if got := old.from.unread; name != "trial" || len(got) != 1 || !strings.Contains(got[0], "Keyspace real") {
		t.Errorf("got %s and the warnings %q", name, got)
	}
}
