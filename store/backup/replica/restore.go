package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/pebble"
)

const (
	attemptsMax  = 3         // for each object; after that, it counts as damaged
	downloadsMax = 8         // requests at once
	logsDir      = "changes" // inside the restored directory; has the logs until they are replayed
	exactTime    = "2006-01-02T15:04:05.000Z"
	// A replay of fewer bytes leaves its compactions to the node. After a longer one, they would stall the node's first commits.
	briefReplayBytes = 128 << 20
)

// ErrNoCopy means that a location has no copy of the wanted board and time.
var ErrNoCopy = errors.New("no complete copy of a board")

// ErrSeveralBoards means that a location has copies of boards that do not continue each other. Set RestoreOptions.Board.
var ErrSeveralBoards = errors.New("copies of several boards")

// Copy is a state of a board that can be restored.
type Copy struct {
	Board string // for RestoreOptions.Board; it changes when the board's node restarts
	Epoch string // hexadecimal
	At    time.Time
}

// List returns the copies in a bucket, board by board and oldest first. It does not check them.
func List(ctx context.Context, b bucket.Bucket) (copies []Copy, _ error) {
	c, err := readCatalog(ctx, b)
	if err != nil {
		return nil, err
	}
	for _, board := range c.boards(ctx) {
		for _, o := range c.copies(board) {
			copies = append(copies, Copy{path.Base(board.id), epochOf(o.run), o.at})
		}
	}
	return copies, ctx.Err()
}

// RestoreOptions say which copy to restore, and where.
type RestoreOptions struct {
	At       time.Time                    // the newest copy that is not after this time; zero for the newest of all
	Board    string                       // a Copy.Board; needed only if there are several
	Dir      string                       // an empty directory; made if it is missing
	Progress func(done, total int64)      // gets the downloaded bytes; may be nil
	Confirm  func(*backup.Manifest) error // is called before the download, and can abort it; may be nil
}

// Restored describes a restored copy.
type Restored struct {
	Keys     map[string][]byte // by file name
	Manifest backup.Manifest   // its files are the downloaded ones
	Avoided  []error           // unreadable objects that the copy could do without
}

// Restore fills a directory with the store of a copy, still under its old epoch. It never settles for an older copy.
// If an object is missing or damaged, the error names it, and the newest time that does not need it.
func Restore(ctx context.Context, b bucket.Bucket, o RestoreOptions) (Restored, error) {
	c, err := readCatalog(ctx, b)
	if err != nil {
		return Restored{}, err
	}
	board, err := c.chooseBoard(ctx, o.Board)
	if err != nil {
		return Restored{}, err
	}
	copies := slices.DeleteFunc(c.copies(board), func(last object) bool { return !o.At.IsZero() && last.at.After(o.At) })
	if len(copies) == 0 {
		return Restored{}, fmt.Errorf("%s has %w from that time or earlier", b, ErrNoCopy)
	}
	last := copies[len(copies)-1]
	var result Restored
	for {
		p, err := c.plan(ctx, last)
		if err != nil {
			return result, cmp.Or(ctx.Err(), c.explainDamage(ctx, err, copies))
		}
		result.Keys, result.Manifest = p.Keys, p.describe(last)
		if o.Confirm != nil {
			if err := o.Confirm(&result.Manifest); err != nil {
				return result, err
			}
			o.Confirm = nil
		}
		err = c.download(ctx, p, o, result.Manifest.Bytes())
		if bad, ok := errors.AsType[*unreadableError](err); ok {
			c.unreadable[bad.name] = bad // an earlier base may lead to the same copy
			continue
		}
		if err != nil {
			return result, err
		}
		result.Avoided = slices.Collect(maps.Values(c.unreadable))
		return result, replay(ctx, o.Dir, p.logs, c.lineageAfter(board))
	}
}

func (c *catalog) chooseBoard(ctx context.Context, id string) (*run, error) {
	boards := c.boards(ctx)
	var list strings.Builder
	for _, r := range boards {
		if id == path.Base(r.id) || id == "" && len(boards) == 1 {
			return r, nil
		}
		fmt.Fprintf(&list, "\n  board %s: epoch %s, started %s, newest copy %s",
			path.Base(r.id), epochOf(r.id), r.first.Format(time.RFC3339), r.last.Format(time.RFC3339))
	}
	switch {
	case len(boards) == 0:
		return nil, fmt.Errorf("%s has %w", c.bucket, ErrNoCopy)
	case id != "":
		return nil, fmt.Errorf("%s has %w with the ID %q. It has these:%s", c.bucket, ErrNoCopy, id, &list)
	}
	return nil, fmt.Errorf("%s has %w. Choose one:%s", c.bucket, ErrSeveralBoards, &list)
}

// explainDamage adds the newest copy that is not known to be damaged.
func (c *catalog) explainDamage(ctx context.Context, cause error, copies []object) error {
	for _, last := range slices.Backward(copies) {
		if _, err := c.plan(ctx, last); err == nil {
			return fmt.Errorf("%s: %w. The newest copy without it can be restored with --at %s", c.bucket, cause, last.at.Format(exactTime))
		}
	}
	return fmt.Errorf("%s: %w. No earlier copy can be restored either", c.bucket, cause)
}

// lineageAfter returns the lineage of a board that takes the place of this one.
// It includes the runs that never completed a copy, so that their objects are deleted too.
func (c *catalog) lineageAfter(board *run) []pebble.Ancestor {
	lineage := append(slices.Clone(board.lineage), pebble.Ancestor{Run: board.id, End: board.end})
	for _, r := range c.runs {
		if r.end == 0 && epochOf(r.id) == epochOf(board.id) {
			lineage = append(lineage, pebble.Ancestor{Run: r.id})
		}
	}
	return lineage
}

func (p plan) describe(last object) backup.Manifest {
	m := backup.Manifest{
		Format: backup.Format, Store: "pebble", StoreFormat: store.FormatVersion, Epoch: epochOf(last.run), AtMs: last.at.UnixMilli(),
	}
	for _, f := range p.downloads() {
		m.Files = append(m.Files, backup.File{Name: f.Name, Size: f.Size})
	}
	return m
}

// downloads returns the files of the base, and one for each log.
func (p plan) downloads() []file {
	files := slices.Clone(p.Files)
	for i, log := range p.logs {
		files = append(files, file{filepath.Join(logsDir, strconv.Itoa(i)), max(log.size-sumBytes, 0), log.name})
	}
	return files
}

// download writes a plan's objects into the directory. After a failure, it removes them.
func (c *catalog) download(ctx context.Context, p plan, o RestoreOptions, total int64) error {
	if err := os.MkdirAll(filepath.Join(o.Dir, logsDir), 0o700); err != nil {
		return err
	}
	var mu sync.Mutex // guards done
	var done int64
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(downloadsMax)
	for i, f := range p.downloads() {
		group.Go(func() error {
			var err error
			for range attemptsMax {
				if err = c.downloadFile(ctx, f, o.Dir, i < len(p.Files)); err == nil {
					break
				}
			}
			mu.Lock()
			defer mu.Unlock()
			if done += f.Size; err == nil && o.Progress != nil {
				o.Progress(done, total)
			}
			return err
		})
	}
	err := group.Wait()
	if err != nil {
		for _, f := range p.downloads() {
			_ = os.Remove(filepath.Join(o.Dir, f.Name)) // most do not exist
		}
	}
	return err
}

func (c *catalog) downloadFile(ctx context.Context, f file, dir string, durable bool) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	out, err := os.OpenFile(filepath.Join(dir, f.Name), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if f.Object != "" {
		err = get(ctx, c.bucket, c.objects[f.Object], out)
	}
	if err == nil && durable {
		err = out.Sync()
	}
	return errors.Join(err, out.Close())
}

// replay applies the downloaded logs to the store, and records what it descends from.
func replay(ctx context.Context, dir string, logs []object, lineage []pebble.Ancestor) (err error) {
	var logBytes int64
	for _, log := range logs {
		logBytes += log.size
	}
	config := pebble.DefaultConfig(dir)
	config.MinFreeBytes, config.NoUpkeep = 0, logBytes < briefReplayBytes
	st, err := pebble.Open(config)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close(), os.RemoveAll(filepath.Join(dir, logsDir))) }()
	decoder, err := zstd.NewReader(nil)
	if err != nil {
		return err
	}
	defer decoder.Close()
	for i := range logs {
		data, err := os.ReadFile(filepath.Join(dir, logsDir, strconv.Itoa(i)))
		if err == nil {
			data, err = decoder.DecodeAll(data, nil)
		}
		if err == nil {
			err = st.Replay(ctx, data)
		}
		if err != nil {
			return fmt.Errorf("replay the changes: %w", err)
		}
	}
	return st.SetLineage(ctx, lineage)
}
