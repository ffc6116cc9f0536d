package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// movedFile marks an embedded board that another store has replaced. It is empty, so it fits on a full disk.
// It lies in the board's folder, so a restore takes it away together with that board.
const movedFile = "MOVED"

func movedPath(dir string) string { return filepath.Join(backup.DataDir{Dir: dir}.Board(), movedFile) }

// MarkMoved records that the embedded board in dir is out of date. It does nothing if there is none, or if it is in
// use, as by an owner that shares dir with its edge. It logs a failure.
func MarkMoved(dir string, log *slog.Logger) {
	dataDir := backup.DataDir{Dir: dir}
	if _, err := os.Stat(dataDir.Board()); err != nil {
		return
	}
	lock, err := Lock(dataDir, log)
	if err == nil {
		err = errors.Join(os.WriteFile(movedPath(dir), nil, 0o600), lock.Close())
	}
	if err != nil && !errors.Is(err, store.ErrLocked) {
		log.Warn("cannot mark the embedded board as old, so placed backup and placed export may still read it: "+
			"move it away", "dir", dataDir.Board(), "error", err)
	}
}

// MarkCurrent undoes MarkMoved. It logs a failure.
func MarkCurrent(dir string, log *slog.Logger) {
	err := os.Remove(movedPath(dir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the embedded board is still marked as old, so placed backup may refuse it", "error", err)
	}
}

// CheckCurrent fails if the embedded board in dir is marked as out of date.
// The error recommends flags, with which the command reads the current board.
func CheckCurrent(dir, flags string) error {
	_, err := os.Stat(movedPath(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return fmt.Errorf("the embedded board in %s is old: the directory has since been used with Cassandra or by an "+
		"edge. For the current board, add %s. To read the old one anyway, delete %s", dir, flags, movedPath(dir))
}
