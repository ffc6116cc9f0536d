package remote

import (
	"context"
	"errors"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// When this fails, an edge writes into another history what it has derived from the lost one.
func TestARestartedServerIsCheckedFirst(t *testing.T) {
	data, errSetBack := mem.NewData(), errors.New("set back")
	server := NewServer("board", mem.NewShared(data))
	s := New("board", func(ctx context.Context, request []byte) ([]byte, error) { return server.Handle(ctx, request) })
	checks, verdict := 0, errSetBack
	s.CheckRestart = func(ctx context.Context, restarted store.Store) error {
		checks++
		_, err := restarted.Head(ctx, store.Settings())
		return errors.Join(err, verdict)
	}
	commit := func(version int) error {
		_, err := s.Commit(t.Context(), largeCommit(store.Settings(), version, ""))
		return err
	}
	if err := errors.Join(commit(1), commit(2)); err != nil || checks != 0 {
		t.Fatalf("without a restart: %d checks, %v", checks, err)
	}

	server = NewServer("board", mem.NewShared(data))
	err := commit(3)
	if !errors.Is(err, errSetBack) || errors.Is(err, store.ErrUnknown) || data.Head(store.Settings()).Version != 2 {
		t.Fatalf("after a failed check, the store has version %d: %v", data.Head(store.Settings()).Version, err)
	}

	verdict = nil
	if err := errors.Join(commit(3), commit(4)); err != nil || checks != 2 || data.Head(store.Settings()).Version != 4 {
		t.Errorf("after a good check: %d checks, %v", checks, err)
	}
}
