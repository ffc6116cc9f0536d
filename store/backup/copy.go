package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// copyWorkers is how many partitions are copied at once. It leaves most of a node's reads to the players.
	copyWorkers = 8
	// copyTries is how often a partition is tried while a store fails. Then the copy fails.
	copyTries = 5
	// copyPause is the time between two tries.
	copyPause = time.Second
)

// Progress says how far a phase of a copy has come.
type Progress func(phase string, done, total int64)

// copier copies a board from one store to another.
type copier struct {
	from     store.Store
	to       store.Loader
	progress Progress // may be nil

	mu          sync.Mutex                 // guards what follows
	cut         map[store.Partition]uint64 // the version up to which each journal belongs to the copy
	copied      map[store.Partition]uint64 // the version up to which each journal was loaded
	shards      [board.Shards]shardCut
	phase       string
	done, total int64
}

// copyBoard copies everything but the board's description, and the journals of events and of named users, which nodes
// start anew. Nodes may serve the source meanwhile.
// The copy then has all that was acknowledged before the call, and keeps the invariants. The order of the steps matters: ADR 0028 explains it.
//
// If the source does not change, each run loads the same parts. So a second run completes an interrupted one.
//
// Every step but takeCut yields to placements (worker.Pause). takeCut must be quick, or jobs would keep restarting it.
func copyBoard(ctx context.Context, from store.Store, to store.Loader, progress Progress) error {
	c := &copier{from: from, to: to, progress: progress, cut: map[store.Partition]uint64{}, copied: map[store.Partition]uint64{}}
	for _, step := range []func(context.Context) error{c.copyDerived, c.copyUsers, c.takeCut, c.copyJournals, c.finishShards, c.copyClaims} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return retry(ctx, func() error { return c.copyToEnd(ctx, store.BanIndex()) })
}

// copyDerived copies each block's checkpoints and its newest snapshot. They come first, so they cannot be ahead of the cut.
func (c *copier) copyDerived(ctx context.Context) error {
	blocks, err := c.listBlocks(ctx)
	if err != nil {
		return err
	}
	c.beginPhase("blocks", int64(len(blocks)))
	return forEach(ctx, blocks, func(ctx context.Context, b board.BlockID) error {
		began := time.Now()
		snapshot, err := c.from.Snapshot(ctx, b, math.MaxUint64)
		if err == nil {
			err = c.to.PutSnapshot(ctx, b, snapshot)
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		worker.Pause(ctx, began)
		return c.count(c.copyToEnd(ctx, store.Checkpoints(b)))
	})
}

func (c *copier) listBlocks(ctx context.Context) (blocks []board.BlockID, _ error) {
	err := retry(ctx, func() (err error) { blocks, err = c.from.Blocks(ctx); return err })
	return blocks, err
}

// copyUsers copies the users' rows. finishShards corrects those that change before the cut.
func (c *copier) copyUsers(ctx context.Context) error {
	c.beginPhase("users", board.UserShards)
	return forEach(ctx, upTo(board.UserShards), func(ctx context.Context, shard int) error {
		return c.count(c.readShard(ctx, shard, func() error { return c.copyRows(ctx, store.Shard(shard), keyRange{"", lastKey}) }))
	})
}

// copyJournals copies the journals up to the cut. A placement can extend the cut of another block, so this can take several rounds.
func (c *copier) copyJournals(ctx context.Context) error {
	for {
		var behind []store.Partition
		commits := uint64(0)
		for p, version := range c.cut {
			if version > c.copied[p] {
				behind, commits = append(behind, p), commits+version-c.copied[p]
			}
		}
		if len(behind) == 0 {
			return nil
		}
		c.beginPhase("history", int64(commits))
		err := forEach(ctx, behind, func(ctx context.Context, p store.Partition) error {
			c.mu.Lock()
			last := c.cut[p]
			c.mu.Unlock()
			return c.copyJournal(ctx, p, last, c.advance)
		})
		if err != nil {
			return err
		}
	}
}

// copyToEnd copies a journal up to its newest entry.
func (c *copier) copyToEnd(ctx context.Context, p store.Partition) error {
	head, err := c.from.Head(ctx, p)
	if err != nil {
		return err
	}
	return c.copyJournal(ctx, p, head.Version, func(int) {})
}

// copyJournal continues the copy of a journal up to the version last. It calls loaded with the number of entries in each part.
func (c *copier) copyJournal(ctx context.Context, p store.Partition, last uint64, loaded func(entries int)) error {
	c.mu.Lock()
	next := c.copied[p] + 1
	c.mu.Unlock()
	if next > last {
		return nil
	}
	part := newPartBuilder(p)
	for entry, err := range c.from.Journal(ctx, p, next) {
		if err == nil && p.Class == store.ClassBlock {
			err = c.noteCommit(board.CommitRef{Block: board.BlockID(p.Index), Version: entry.Version}, entry.Value)
		}
		if err != nil {
			return fmt.Errorf("%v: %w", p, err)
		}
		if full := part.add(store.Row{Value: entry.Value}); !full && entry.Version%store.PartRowsMax != 0 && entry.Version != last {
			continue
		}
		entries := len(part.Rows)
		if err := part.load(ctx, c.to, copiedHead(entry.Version)); err != nil {
			return err
		}
		c.mu.Lock()
		c.copied[p] = entry.Version
		c.mu.Unlock()
		if loaded(entries); entry.Version == last {
			return nil
		}
	}
	return fmt.Errorf("%v: %w: it ends before version %d", p, store.ErrCorrupt, last)
}

// copiedHead returns a head for the copy. The source's own would name a node of another cluster, and maybe settings after the cut.
func copiedHead(version uint64) store.Head {
	return store.Head{Version: version, Attempt: 1, Owner: store.Owner{Address: "restore", SettingsVersion: 1}}
}

// keyRange is the keys that are greater than after, up to and including last.
type keyRange struct{ after, last string }

// lastKey sorts after every key, because keys are UTF-8.
const lastKey = "\xff"

// claimOrder divides all keys into ranges. A claim depends only on claims in later ranges, which are written before it and never deleted.
// So the copy has the user of each account, and the reservation of each user's name.
var claimOrder = []keyRange{
	{"", store.AccountPrefix + "\U0010FFFF"},
	{store.UserPrefix, lastKey},
	{store.AccountPrefix + "\U0010FFFF", store.UserPrefix},
}

// copyClaims copies the claims: names, networks and blobs. They come after all that refers to them.
func (c *copier) copyClaims(ctx context.Context) error {
	const partitions = math.MaxUint8 + 1
	c.beginPhase("names", int64(len(claimOrder)*partitions))
	for _, keys := range claimOrder {
		err := forEach(ctx, upTo(partitions), func(ctx context.Context, n int) error {
			return c.count(c.copyRows(ctx, store.Claims(uint8(n)), keys))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// copyRows copies a range of a partition's rows.
func (c *copier) copyRows(ctx context.Context, p store.Partition, keys keyRange) error {
	part := newPartBuilder(p)
	for row, err := range c.from.Rows(ctx, p, keys.after) {
		if err == nil && row.Key > keys.last {
			break
		}
		if err == nil && part.add(row) {
			err = part.load(ctx, c.to, store.Head{})
		}
		if err != nil {
			return err
		}
	}
	return part.load(ctx, c.to, store.Head{})
}

// partBuilder collects the rows of one part after the other.
type partBuilder struct {
	store.Part
	bytes int
	began time.Time // when the reading of this part began
}

func newPartBuilder(p store.Partition) *partBuilder {
	return &partBuilder{Part: store.Part{Partition: p}, began: time.Now()}
}

// add adds a row, and reports whether the part is full.
func (b *partBuilder) add(row store.Row) (full bool) {
	b.Rows, b.bytes = append(b.Rows, row), b.bytes+len(row.Value)
	return len(b.Rows) == store.PartRowsMax || b.bytes >= store.PartBytesMax
}

// load loads the part unless it is empty, and begins the next one. In between, it yields to placements.
func (b *partBuilder) load(ctx context.Context, to store.Loader, head store.Head) error {
	defer func() { b.began = worker.Pause(ctx, b.began) }()
	if len(b.Rows) == 0 && head.Version == 0 {
		return nil
	}
	b.Head = head
	err := to.Load(ctx, &b.Part)
	b.Rows, b.bytes = nil, 0
	return err
}

func (c *copier) beginPhase(phase string, total int64) {
	c.phase, c.done, c.total = phase, 0, total
	c.advance(0)
}

// count advances the phase by one step, unless that step has failed.
func (c *copier) count(err error) error {
	if err == nil {
		c.advance(1)
	}
	return err
}

func (c *copier) advance(steps int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.done += int64(steps); c.progress != nil {
		c.progress(c.phase, c.done, c.total)
	}
}

// forEach calls task for each item, with retries, on copyWorkers goroutines. It stops at the first error.
func forEach[T any](ctx context.Context, items []T, task func(context.Context, T) error) error {
	workers, running := errgroup.WithContext(ctx)
	workers.SetLimit(copyWorkers)
	for i := 0; i < len(items) && running.Err() == nil; i++ {
		workers.Go(func() error { return retry(running, func() error { return task(running, items[i]) }) })
	}
	return cmp.Or(workers.Wait(), context.Cause(ctx))
}

// permanentErrors are the errors that another try would not change.
var permanentErrors = []error{store.ErrCorrupt, store.ErrFormat, store.ErrFull, store.ErrClosed}

// retry calls task until it succeeds, at most copyTries times. One timeout of Cassandra must not end a long copy.
func retry(ctx context.Context, task func() error) error {
	for try := 1; ; try++ {
		err := task()
		if err == nil || try == copyTries || slices.ContainsFunc(permanentErrors, func(e error) bool { return errors.Is(err, e) }) {
			return err
		}
		select {
		case <-time.After(copyPause):
		case <-ctx.Done():
			return err
		}
	}
}

// upTo returns the numbers from 0 to n-1.
func upTo(n int) []int {
	numbers := make([]int, n)
	for i := range numbers {
		numbers[i] = i
	}
	return numbers
}
