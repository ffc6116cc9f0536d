package datadir

import (
	"context"
	"errors"
	"log/slog"
	"os"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
)

// Move marks an embedded board whose data directory is used with another store. A real move and a trial move
// begin alike, so the mark has two stages. After Begin, a node warns about the embedded board. After Finish, a node
// refuses to serve that board.
//
// A Move does not mark a board that is in use. That happens during a trial move, and when an edge shares Dir with its
// owner. Move's methods log their failures.
type Move struct {
	Dir   string
	Flags string // the flags with which placed serves the other store
	Log   *slog.Logger
}

// Begin records that the embedded board may be out of date. A final mark stays as it is.
// Begin returns false if there is no embedded board, or if that board is in use.
func (m Move) Begin() bool {
	return m.withLock(func() error {
		if old, _ := readMark(m.Dir); old.Final {
			return nil
		}
		return mark{Flags: m.Flags}.write(m.Dir)
	})
}

// IsOfBoard reports whether the embedded board was created at this time, which identifies a board in every store.
func (m Move) IsOfBoard(ctx context.Context, createdAtMs int64) (isSame bool) {
	m.withLock(func() error {
		config := pebble.DefaultConfig(backup.DataDir{Dir: m.Dir}.Board())
		config.Logger, config.ReadOnly, config.NoUpkeep = m.Log, true, true
		config.Exit = func(int) {} // damage to the old board must not end the node
		st, err := pebble.Open(config)
		if err != nil {
			return err
		}
		meta, err := st.Meta(ctx)
		isSame = err == nil && meta.CreatedAtMs == createdAtMs
		return errors.Join(err, st.Close())
	})
	return isSame
}

// Finish makes the mark final, unless somebody has served the embedded board or deleted the mark since Begin.
// It returns false if there is no embedded board, or if that board is in use.
func (m Move) Finish() bool {
	return m.withLock(func() error {
		if old, found := readMark(m.Dir); !found || old.Served {
			return nil
		}
		return mark{Flags: m.Flags, Final: true}.write(m.Dir)
	})
}

// withLock calls use if there is an embedded board that is not in use. It reports whether it has called use.
func (m Move) withLock(use func() error) (called bool) {
	dataDir := backup.DataDir{Dir: m.Dir}
	if _, err := os.Stat(dataDir.Board()); err != nil {
		return false
	}
	lock, err := Lock(dataDir, m.Log)
	if err == nil {
		called = true
		err = errors.Join(use(), lock.Close())
	}
	if err != nil && !errors.Is(err, store.ErrLocked) {
		m.Log.Warn("cannot mark the embedded board as old, so placed may still serve it or back it up: move it away",
			"dir", dataDir.Board(), "error", err)
	}
	return called
}
