package restore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
)

// This file opens the boards that may have newer protections.

// ErrNewestCopyUnreadable wraps a failure to unpack the newest copy. The cause may be temporary, such as a full disk
// or a bucket that does not answer.
var ErrNewestCopyUnreadable = errors.New("cannot read the protections in the newest copy")

// newerBoard is a board whose protections a restore keeps.
type newerBoard struct {
	store.Store
	isReplaced  bool // true for the replaced board, false for the newest copy
	isUnchanged bool // this is the replaced board, and it still has the unchanged mark from an earlier restore
}

// String names the board in messages.
func (b newerBoard) String() string {
	if b.isReplaced {
		return "the replaced board"
	}
	return "the newest copy"
}

// newerBoards has the newer boards that a restore has opened.
type newerBoards struct {
	boards       []newerBoard    // the newest copy comes before the replaced board
	copyDir      string          // where the newest copy is unpacked; "" if boards lacks that copy
	copyManifest backup.Manifest // describes the newest copy
}

// addNewestCopy unpacks and opens the newest copy, and records its time in r.NewestCopyMs. It adds no board if:
//   - the restore is exact, or no copy is newer than the backup. This is no error.
//   - the copy cannot be unpacked. The error is returned, because a retry may help.
//   - the unpacked copy does not open. The error only goes into the report.
//
// It unpacks into a folder inside the target's directory, so that discarding an unfinished target deletes the copy too.
func (n *newerBoards) addNewestCopy(req *Request, targetDir string, r *Result) error {
	if req.NewestCopy == nil || req.Exact {
		return nil
	}
	dir := filepath.Join(targetDir, "newer")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	m, err := req.NewestCopy(dir, req.Dir.CheckSpace)
	if errors.Is(err, backup.ErrNoNewerCopy) {
		return os.RemoveAll(dir)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("%w: %w", ErrNewestCopyUnreadable, err), os.RemoveAll(dir))
	}
	st, err := backup.OpenBoard(dir, req.Log)
	if err != nil {
		r.addUnreadable("the newest copy", err)
		return os.RemoveAll(dir)
	}
	r.NewestCopyMs = m.AtMs
	n.copyDir, n.copyManifest = dir, m
	n.boards = append(n.boards, newerBoard{Store: st})
	return nil
}

// addReplacedDir opens the data directory's current board, if any, as the replaced board.
// Damage only goes into the report, because the damage may be the reason for the restore.
func (n *newerBoards) addReplacedDir(ctx context.Context, dir backup.DataDir, report *Report, log *slog.Logger) {
	if _, err := os.Stat(dir.Board()); errors.Is(err, fs.ErrNotExist) {
		return
	}
	st, err := backup.OpenBoard(dir.Board(), log)
	if err != nil {
		report.addUnreadable("the replaced board", err)
		return
	}
	if hasNoBoard(ctx, st) { // a node has failed before it created a board
		_ = st.Close()
		return
	}
	n.boards = append(n.boards, newerBoard{Store: st, isReplaced: true, isUnchanged: st.Unchanged()})
}

// hasNoBoard reports whether a store has neither metadata nor settings. If it lacks only the metadata, it is damaged.
func hasNoBoard(ctx context.Context, st store.Store) bool {
	_, metaErr := st.Meta(ctx)
	settings, err := st.Head(ctx, store.Settings())
	return errors.Is(metaErr, store.ErrNotFound) && err == nil && settings.Version == 0
}

// addReplacedStore opens the board that Request.Replaced finds. It does nothing in an exact restore.
// unpacked is the backup, and m is its manifest.
func (n *newerBoards) addReplacedStore(
	ctx context.Context, req *Request, unpacked store.Store, m backup.Manifest,
) error {
	if req.Replaced == nil || req.Exact {
		return nil
	}
	meta, err := unpacked.Meta(ctx)
	if err != nil {
		return err
	}
	if n.copyDir != "" {
		m = n.copyManifest
	}
	if st := req.Replaced(ctx, m, meta.CreatedAtMs); st != nil {
		n.boards = append(n.boards, newerBoard{Store: st, isReplaced: true})
	}
	return ctx.Err()
}

func (n *newerBoards) hasReplaced() bool {
	return slices.ContainsFunc(n.boards, func(b newerBoard) bool { return b.isReplaced })
}

// close closes the boards, and deletes the unpacked newest copy.
func (n *newerBoards) close() error {
	for _, b := range n.boards {
		_ = b.Close() // it was only read, and may be damaged
	}
	if n.copyDir == "" {
		return nil
	}
	return os.RemoveAll(n.copyDir)
}

// completeTargetIn calls keepProtections for the target in dir. It clears the target's unchanged mark if there is
// a replaced board without that mark. It also sets report.ReplacedWasUnchanged.
func (n *newerBoards) completeTargetIn(
	ctx context.Context, dir string, report *Report, log *slog.Logger,
) (err error) {
	if len(n.boards) == 0 {
		return nil
	}
	// backup.OpenBoard suits only a few writes, because it turns compaction off. The kept jobs may write many tiles.
	config := pebble.DefaultConfig(dir)
	config.Logger = log
	st, err := pebble.Open(config)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	replacedIsMarked := slices.ContainsFunc(n.boards, func(b newerBoard) bool { return b.isUnchanged })
	report.ReplacedWasUnchanged = replacedIsMarked
	// A replaced board without the unchanged mark may have protections that the bucket lacks.
	bucketHasProtections := !n.hasReplaced() || replacedIsMarked
	targetIsMarked := st.Unchanged() // true if the backup was downloaded from the bucket
	// A marked target sends nothing, so it may stay marked only if the bucket already has the protections.
	targetStaysMarked := targetIsMarked && bucketHasProtections
	if err := keepProtections(ctx, st, n.boards, report, log); err != nil {
		return err
	}
	// The commits of keepProtections may have cleared the target's mark. A trial restore would then send copies.
	return st.SetUnchanged(ctx, targetStaysMarked)
}
