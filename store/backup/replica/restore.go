package replica

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/pebble"
)

// exactTime is the layout of a copy's time in messages. It has milliseconds, so that --at selects exactly that copy.
const exactTime = "2006-01-02T15:04:05.000Z"

// ErrNoCopy means that a location has no copy of the wanted board and time.
var ErrNoCopy = errors.New("no complete copy of a board")

// RestoreOptions say which copy to restore, and where.
type RestoreOptions struct {
	At       time.Time // selects the newest copy up to this time; zero selects the newest copy of all
	Board    string    // a Board.ID, or an earlier ID of that board; needed only if the bucket has several boards
	Dir      string    // an empty directory; made if it is missing
	Patience Patience
	Progress func(done, total int64)      // gets the downloaded bytes; may be nil
	Confirm  func(*backup.Manifest) error // is called before the download, and can abort it; may be nil
}

// Restored describes a restored copy.
type Restored struct {
	Board     string            // the board's ID
	CurrentAt time.Time         // the last time at which the copy is known to have had every change
	Keys      map[string][]byte // the node's secrets, by file name
	Manifest  backup.Manifest   // lists the downloaded files and logs
	Avoided   []error           // the damage that the restore has found and worked around

	NewerBoards int // how many other boards in the backup have a newer copy

	catalog *catalog
	newer   []object // the last object of each newer copy of the board, oldest first
}

// Restore downloads a copy, and builds its store in a directory. The store still has the copy's epoch.
// If the copy is damaged, Restore does not fall back to an older copy. Its error names the damaged object, and the time
// of the newest copy that does not need that object.
func Restore(ctx context.Context, b bucket.Bucket, opts RestoreOptions) (Restored, error) {
	return restoreInto(ctx, b, opts, directory(opts.Dir))
}

func restoreInto(ctx context.Context, b bucket.Bucket, opts RestoreOptions, to target) (Restored, error) {
	c, err := readCatalog(ctx, b, opts.Patience)
	if err != nil {
		return Restored{}, err
	}
	branches, err := c.branches(ctx)
	if err != nil {
		return Restored{}, err
	}
	chosen, err := c.chooseBranch(ctx, opts.Board, branches)
	if err != nil {
		return Restored{}, err
	}
	all := c.copies(chosen)
	isTooNew := func(last object) bool { return !opts.At.IsZero() && last.endsAt().After(opts.At) }
	copies := slices.DeleteFunc(slices.Clone(all), isTooNew)
	if len(copies) == 0 {
		return Restored{}, fmt.Errorf("%s has %w from that time or earlier", b, ErrNoCopy)
	}
	last := copies[len(copies)-1]
	parts, err := c.downloadCopy(ctx, last, opts, to)
	if isDamage(err) {
		err = c.explainDamage(ctx, err, copies)
	}
	if err != nil {
		return Restored{}, err
	}
	result := Restored{Board: chosen.id, Keys: parts.Keys, Manifest: parts.backupManifest(last), catalog: c}
	result.newer = all[slices.Index(all, last)+1:]
	for _, other := range branches {
		if other != chosen && other.tip.newestAt.After(last.at) {
			result.NewerBoards++
		}
	}
	result.Avoided = slices.Collect(maps.Values(c.damaged))
	result.CurrentAt, err = c.currentAt(ctx, last)
	if err != nil {
		return Restored{}, err
	}
	return result, to.replay(ctx, parts.logs, c.restoredLineage(chosen))
}

// restoredLineage returns the lineage for a store that is restored from a branch.
// No store continues a cluster's run, because this may be a trial restore (ADR 0046). The lineage then only names
// that run, so that the store's Sender is held.
func (c *catalog) restoredLineage(b *branch) []pebble.Ancestor {
	if isPeriodic(b.tip.id) {
		return []pebble.Ancestor{{Run: b.tip.id, End: lowestEnd}}
	}
	return c.successorLineage(b)
}

// RestoreNewest restores the newest whole copy of r's board into a directory. It ignores the options At, Board and
// Patience. If no whole copy is newer than r, it returns backup.ErrNoNewerCopy.
// It skips damaged copies. The result's Avoided then has the damage of the newest skipped copy.
// Avoided is set even if RestoreNewest fails.
func (r *Restored) RestoreNewest(ctx context.Context, opts RestoreOptions) (Restored, error) {
	result := Restored{Board: r.Board}
	to := directory(opts.Dir)
	for _, last := range slices.Backward(r.newer) {
		parts, err := r.catalog.downloadCopy(ctx, last, opts, to)
		if isDamage(err) {
			if result.Avoided == nil {
				result.Avoided = []error{err}
			}
			continue
		}
		if err != nil {
			return result, err
		}
		result.Keys, result.Manifest = parts.Keys, parts.backupManifest(last)
		return result, to.replay(ctx, parts.logs, nil)
	}
	return result, backup.ErrNoNewerCopy
}

// downloadCopy downloads the objects of a copy.
// If an object turns out to be damaged, it tries to reach the same copy from an earlier base.
func (c *catalog) downloadCopy(ctx context.Context, last object, opts RestoreOptions, to target) (copyParts, error) {
	for {
		parts, err := c.findParts(ctx, last)
		if err != nil {
			return parts, err
		}
		m := parts.backupManifest(last)
		if opts.Confirm != nil {
			if err := opts.Confirm(&m); err != nil {
				return parts, err
			}
			opts.Confirm = nil // ask only once
		}
		err = c.download(ctx, parts, to, func(done int64) {
			if opts.Progress != nil {
				opts.Progress(done, m.Bytes())
			}
		})
		damage, ok := errors.AsType[*damageError](err)
		if !ok {
			return parts, err
		}
		c.damaged[damage.name] = damage // findParts now avoids this object
	}
}

// currentAt returns the time in a copy's idle mark, or the copy's own time if the mark is missing or damaged.
func (c *catalog) currentAt(ctx context.Context, last object) (time.Time, error) {
	idle, ok := c.objects[nameIdleMark(last.run, last.at)]
	if !ok {
		return last.at, nil
	}
	content, err := c.read(ctx, idle)
	if isDamage(err) {
		return last.at, nil
	}
	if err != nil {
		return last.at, err
	}
	return time.Parse(timeFormat, string(content))
}

// explainDamage wraps cause with advice: the time of the newest copy that is not known to be damaged.
func (c *catalog) explainDamage(ctx context.Context, cause error, copies []object) error {
	for _, last := range slices.Backward(copies) {
		_, err := c.findParts(ctx, last)
		if err == nil {
			return fmt.Errorf("%s: %w. The newest copy without it can be restored with --at %s",
				c.bucket, cause, last.endsAt().Format(exactTime))
		}
		if !isDamage(err) {
			return fmt.Errorf("%s: %w. The search for an earlier copy failed: %w", c.bucket, cause, err)
		}
	}
	return fmt.Errorf("%s: %w. No earlier copy can be restored either", c.bucket, cause)
}

// successorLineage returns the lineage for a store that continues a branch. It has the tip's ancestors, the runs
// of the tip's epoch that have no copy, and finally the tip.
func (c *catalog) successorLineage(b *branch) []pebble.Ancestor {
	lineage := slices.Clone(b.lineage)
	for _, id := range slices.Sorted(maps.Keys(c.runs)) {
		isListed := slices.ContainsFunc(lineage, func(a pebble.Ancestor) bool { return a.Run == id })
		if !c.runs[id].hasCopy() && epochOf(id) == epochOf(b.tip.id) && !isListed {
			// Adopt a run that has no copy, so that the restored board cleans up its objects.
			// If the run's server completes a copy after all, that copy lies beyond lowestEnd. The restored board then
			// no longer continues the run, and deletes nothing of it.
			lineage = append(lineage, pebble.Ancestor{Run: id, End: lowestEnd})
		}
	}
	return append(lineage, pebble.Ancestor{Run: b.tip.id, End: b.tip.end})
}

// backupManifest describes the copy that ends with last, in the form that package backup uses for archives.
func (parts copyParts) backupManifest(last object) backup.Manifest {
	m := backup.Manifest{
		Format: backup.Format, Store: "pebble", StoreFormat: store.FormatVersion,
		Epoch: epochOf(last.run), AtMs: last.at.UnixMilli(),
	}
	for _, f := range parts.downloads() {
		m.Files = append(m.Files, backup.File{Name: f.Name, Size: f.Size})
	}
	return m
}
