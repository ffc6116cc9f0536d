// Package restore replaces a board by a backup (a restore) or by an empty board (a reset), without undoing a decision
// that protects people (ADR 0041). Package backup moves the bytes; this package decides what the board keeps.
//
// For example, a backup is made at 12:00. A host bans Eve at 13:00, and an operator restores the backup at 14:00.
// The tiles go back to 12:00, but Eve stays banned, because the restore copies her ban from the board that it replaces.
//
// The package uses these terms:
//   - A protection is a decision such as a ban, an erasure, or making the board private. protections.go lists them.
//   - The bucket is where a running board continuously stores copies of itself.
//   - The backup is what is being restored: a backup file, or a copy from the bucket.
//   - If the backup comes from a bucket, the newest copy is that bucket's newest readable copy of the board.
//   - The target is the board that a restore or a reset builds. It begins with the backup's content, or empty.
//   - The replaced board is the board whose place the target takes.
//   - A newer board is a board that may have protections that the target lacks. There are at most two: the newest copy
//     and the replaced board.
//   - To keep a protection is to copy it from a newer board to the target.
//   - A plan is a change of the settings that is scheduled for a later time (board.PlannedChange).
//   - A trial restore only tests the backup. It must leave the real board's copies alone.
//   - The unchanged mark says that no person has changed a board since its restore, so that may have been a trial
//     restore. A marked board sends nothing to the bucket, until a person's first change clears the mark.
//
// These terms come from other packages:
//   - A job changes many tiles. A clear empties an area, a stamp paints a picture, a rollback reverts selected
//     placements, and an undo reverts another job.
//   - A removal bans users and rolls back their placements.
//   - An event is one round of painting. A board hosts one event after another, and is cleared between them.
//   - A board is open, paused or closed. Players can place tiles only while it is open. A pause is temporary.
//   - A group is a team of players.
//   - The store is divided into partitions. A commit is an atomic write to one partition.
//   - A journal is a partition that only grows, such as the history of the settings.
//   - A shard is a partition with the rows of some users. One extra shard, the ops shard, has the jobs.
//   - A shard's outbox has the placements that are recorded, until they are on the board.
//   - A claim is a row of the store that is written only if it still has an expected value.
//   - A manifest describes a backup, for example when it was made.
//   - An epoch is a random number that a board gets anew in each restore and reset.
//
// Begin with Protection, and then read IntoDataDir and keepProtections.
package restore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/upkeep"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/migrate"
	"github.com/placed-board/placed/store/pebble"
)

// A restore or a reset records itself as a new version in the history of the settings. Every version gives its reason
// in the field Why, and these words begin that reason. If settings are kept, a second version follows (see keptWhy).
const (
	restoredWord = store.RestoredWhy
	resetWord    = "reset"
)

// WhyBytesMax is the maximum length of Request.Why.
const WhyBytesMax = board.WhyBytesMax - len(restoredWord+": ")

// Request says what to restore.
type Request struct {
	Dir  backup.DataDir
	From backup.Unpacker // unpacks the backup to restore
	// NewestCopy unpacks the newest copy. It returns backup.ErrNoNewerCopy if no copy is newer than the backup.
	// NewestCopy is called after From, and may be nil.
	NewestCopy backup.Unpacker
	// Replaced finds and opens the replaced board, or returns nil if there is none. The restore closes the result. Only
	// IntoStore calls Replaced, and the field may be nil.
	// The argument newest describes the newest copy if that was opened, and otherwise the backup.
	// The argument createdAtMs is when the board in the backup was created.
	Replaced func(ctx context.Context, newest backup.Manifest, createdAtMs int64) store.Store
	// Exact restores the backup as it is, without any newer protection. This is called an exact restore.
	Exact bool
	// Confirm gets the manifest before any file is written, and can abort with an error. It may be nil.
	Confirm func(*backup.Manifest) error

	By, Why string // who restores the board, and why; recorded in the history of the settings
	Log     *slog.Logger
}

// Result says what a restore or a reset has done.
type Result struct {
	Manifest     backup.Manifest
	NewestCopyMs int64 // the time of the newest copy if its protections were read, and otherwise 0
	backup.Replacement
	Report
}

// IntoDataDir replaces the board of a data directory, which the caller has locked.
// After a crash or an error, the directory has either the old board or the complete target.
//
// If Request.From downloads the backup from the bucket, the download marks the target as unchanged
// (see pebble.Store.Unchanged). The target loses the mark, and so sends copies at once, in two cases:
//   - The data directory has sent copies before, so this is no trial restore. DataDir.Stage clears the mark.
//   - The restore reads a replaced board without the mark. That board may have protections that the bucket lacks.
//     completeTargetIn clears the mark.
func IntoDataDir(ctx context.Context, req Request) (r Result, err error) {
	earlier, err := finishOrCancel(ctx, req.Dir, req.Log) // an earlier restore or reset may have been interrupted
	if err != nil {
		return r, err
	}
	// Finish may have completed a reset that failed to keep some protections, for example from a damaged board.
	// This restore then lacks those protections too, so it repeats the reset's warnings.
	r.Lost = earlier.Lost
	// Stage provides a directory for the target. Once that directory is filled, Stage makes the target ready for
	// Finish. The current board stays untouched.
	err = req.Dir.Stage(ctx, req.Log, func(dir string) error { return req.fillDataDir(ctx, dir, &r) })
	if err != nil {
		return r, fmt.Errorf("restore: %w", err)
	}
	finished, err := Finish(ctx, req.Dir, req.Log) // puts the target in the board's place
	r.Replacement = finished.Replacement
	return r, err
}

// fillDataDir builds the target in dir: it unpacks the backup, and keeps the newer protections.
func (req *Request) fillDataDir(ctx context.Context, dir string, r *Result) (err error) {
	if err := req.unpackAndRecord(ctx, dir, r); err != nil || req.Exact {
		return err
	}
	var newer newerBoards
	defer func() { err = errors.Join(err, newer.close()) }()
	copyErr := newer.addNewestCopy(req, dir, r)
	newer.addReplacedDir(ctx, req.Dir, &r.Report, req.Log)
	if copyErr != nil {
		if !newer.hasReplaced() || ctx.Err() != nil {
			return copyErr
		}
		// Go on with the replaced board alone. If this returned copyErr, the operator's only way forward would be
		// Exact, which keeps nothing.
		r.addLossf("The restore has skipped the newest copy: %v.", copyErr)
	}
	return newer.completeTargetIn(ctx, dir, &r.Report, req.Log)
}

// IntoStore restores into an empty store such as a Cassandra keyspace. It unpacks the backup in the data directory,
// and loads the store from there. After an interruption, call IntoStore again with the same backup.
// The target always gets the unchanged mark. The error wraps store.ErrExists if the store has a board.
func IntoStore(ctx context.Context, req Request, to backup.Target, progress backup.Progress) (r Result, err error) {
	if _, err := to.Meta(ctx); err == nil { // fail early: load.Run notices a board only after the unpacking
		return r, fmt.Errorf("restore: %w", store.ErrExists)
	}
	// Make an empty temporary directory on the local disk, to unpack the backup into. Calling release deletes it.
	tempDir, release, err := req.Dir.ReserveTempDir()
	if err != nil {
		return r, fmt.Errorf("restore: %w", err)
	}
	defer func() { err = errors.Join(err, release()) }()
	if err := req.unpackAndRecord(ctx, tempDir, &r); err != nil {
		return r, fmt.Errorf("restore: %w", err)
	}
	var newer newerBoards // stays empty in an exact restore
	defer newer.close()   // if close cannot delete the newest copy, release deletes it with tempDir
	if err := newer.addNewestCopy(&req, tempDir, &r); err != nil {
		return r, fmt.Errorf("restore: %w", err)
	}
	// A load writes the unpacked backup into the empty store.
	load := backup.Load{To: to, Manifest: r.Manifest, Progress: progress}
	if req.Exact {
		// An exact restore must not resume an interrupted normal restore, which may have stored protections.
		// A load resumes only an earlier load with the same Variant.
		load.Variant = "exact"
	}
	// An interrupted load can resume only if tempDir has the same row keys in every attempt. keepProtections may add
	// different rows each time, so it must not write to tempDir. It writes to the store instead, after the load.
	load.Complete = func(loaded store.Store) error {
		if err := keepProtections(ctx, loaded, newer.boards, &r.Report, req.Log); err != nil {
			return err
		}
		return setUnchangedMark(ctx, loaded)
	}
	err = backup.WithBoard(tempDir, req.Log, func(unpacked *pebble.Store) error {
		if err := newer.addReplacedStore(ctx, &req, unpacked, r.Manifest); err != nil {
			return err
		}
		return load.Run(ctx, unpacked)
	})
	if err != nil {
		return r, fmt.Errorf("restore: %w", err)
	}
	return r, nil
}

// unpackAndRecord writes the backup's board to dir, and records the restore in that board.
func (req *Request) unpackAndRecord(ctx context.Context, dir string, r *Result) (err error) {
	r.Manifest, err = req.Dir.Unpack(ctx, req.From, dir, req.Log, req.Confirm)
	if err != nil {
		return err
	}
	return backup.WithBoard(dir, req.Log, func(st *pebble.Store) error {
		if _, err := migrate.Read(ctx, st); errors.Is(err, store.ErrFormat) {
			return err // this release could not serve the result. Damage is no reason to stop here
		}
		r.setAccessOfBackup(ctx, st)
		return req.recordRestore(ctx, st)
	})
}

// recordRestore adds a version of the settings that changes no value, and says who has restored the board and why.
// It must add the same number of versions in every attempt, so that IntoStore can resume an interrupted load.
func (req *Request) recordRestore(ctx context.Context, st *pebble.Store) error {
	r, err := newestSettings(ctx, st)
	if err != nil || r.Version == 0 {
		return err
	}
	r.Version++
	r.By, r.Why = req.By, formatWhy(restoredWord, req.Why)
	r.AtMs = max(r.AtMs, time.Now().UnixMilli())
	// Upkeep is a write that does not count as a person's change, so this commit does not clear the unchanged mark.
	return commitSettings(upkeep.Mark(ctx), st, r)
}

func formatWhy(word, why string) string {
	if why == "" {
		return word
	}
	return word + ": " + why
}

// whyBeginsWith reports whether a version's Why begins with word, which is restoredWord or resetWord.
// A person can give the same reason, but not to version 1. For later versions, see store.RecordsRestore.
func whyBeginsWith(r board.SettingsRecord, word string) bool {
	first, _, _ := strings.Cut(r.Why, ":")
	return first == word
}

// LastRestoredAtMs returns when a board was last restored, or 0.
// history has all versions of its settings, oldest first.
func LastRestoredAtMs(history []board.SettingsRecord) int64 {
	if i := lastRestoreIn(history); i >= 0 {
		return history[i].AtMs
	}
	return 0
}

// lastRestoreIn returns the index of the version that records the last restore, or -1.
func lastRestoreIn(history []board.SettingsRecord) int {
	for i := len(history) - 1; i > 0; i-- {
		if store.RecordsRestore(history[i-1], history[i]) {
			return i
		}
	}
	return -1
}

// PrepareReset prepares an empty board with a new epoch and these settings. The caller holds the directory's lock, and
// may still be serving the current board. After closing the current board, the caller calls Finish.
func PrepareReset(
	ctx context.Context, dir backup.DataDir, settings board.Settings, by, why string, log *slog.Logger,
) error {
	now := time.Now().UnixMilli()
	meta := store.Meta{Format: store.FormatVersion, Epoch: rand.Uint64(), Shards: board.UserShards, CreatedAtMs: now}
	first := board.SettingsRecord{Settings: settings, By: by, Why: formatWhy(resetWord, why), AtMs: now}
	first.Version = 1
	create := func(st *pebble.Store) error {
		if err := st.Create(ctx, meta); err != nil {
			return err
		}
		return commitSettings(ctx, st, first)
	}
	err := dir.StageDraft(log, func(draft string) error { return backup.WithBoard(draft, log, create) })
	if err != nil {
		return fmt.Errorf("reset: %w", err)
	}
	return nil
}

// Finish puts a prepared target in the place of the directory's board. The caller holds the directory's lock.
// What Finish does depends on the target that it finds:
//   - A restore's target is complete, and goes in place as it is.
//   - A reset's target, called a draft, first gets the replaced board's protections, and then goes in place.
//   - A target whose preparation was interrupted is deleted, and the board stays.
//
// The replaced board stays on disk as a backup of its own, and Result.Replacement says where.
func Finish(ctx context.Context, dir backup.DataDir, log *slog.Logger) (r Result, err error) {
	r.Replacement, err = dir.Finish(ctx, log, func(draft string) (err error) {
		var newer newerBoards
		newer.addReplacedDir(ctx, dir, &r.Report, log)
		defer func() { err = errors.Join(err, newer.close()) }()
		if err := newer.completeTargetIn(ctx, draft, &r.Report, log); err != nil {
			return draftError{err}
		}
		return nil
	})
	return r, err
}

// draftError says why Finish cannot complete a draft. The directory's board is still in its place.
type draftError struct{ cause error }

func (e draftError) Error() string {
	return e.cause.Error() + ". If this error lasts, delete that folder to keep the old board, or restore a backup"
}

func (e draftError) Unwrap() error { return e.cause }

// finishOrCancel is like Finish, but deletes a draft that it cannot complete, because that draft would block every
// restore. No protection is lost: the directory's board still has them all.
func finishOrCancel(ctx context.Context, dir backup.DataDir, log *slog.Logger) (Result, error) {
	r, err := Finish(ctx, dir, log)
	failure, isOfDraft := errors.AsType[draftError](err)
	if !isOfDraft || ctx.Err() != nil {
		return r, err
	}
	log.Warn("an earlier reset cannot be finished, so the restore cancels it", "error", failure.cause)
	if err := dir.DiscardDraft(); err != nil {
		return Result{}, err
	}
	return Finish(ctx, dir, log)
}
