package stream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// The event journal begins with a table that says how far each block's journal is copied, and repeats it regularly.
// So a new follower finds its position in the last tableEvery rows. A table has no placements.
const (
	tableRows  = 4   // a table of the largest board needs this many rows
	tableEvery = 256 // rows from one table to the next
)

// Bounds of a follower. When it reaches one, the stream lags. Placements never wait for the follower.
const (
	followEvery      = 500 * time.Millisecond // between two rounds, unless the follower is behind
	hiddenEvery      = 5 * time.Second        // between two reads of the blocks that a shrink has hidden
	followTimeout    = time.Minute            // of one round; the next round continues from what was written
	followReaders    = 8                      // blocks that it reads at once
	followBlocks     = 128                    // blocks whose new commits it holds in memory at once
	followPlacements = 1024                   // of one block in one round, rounded up to whole commits
)

// errOvertaken means that another follower has written the row.
var errOvertaken = errors.New("another node has written the event journal")

// Feed is what a Follower needs to know from its node.
type Feed interface {
	// RunsJobs reports whether this node owns the operators' shard.
	RunsJobs() bool
	// FrameNumber grows when the board changes.
	FrameNumber() uint64
	// BlockCounts returns how many placements the node has seen in each block. They are all in the block's journal.
	BlockCounts(ctx context.Context) (map[board.BlockID]uint64, error)
	// Settings returns the newest settings. BlockCounts and FrameNumber cover only the blocks within their bounds.
	Settings() board.SettingsRecord
}

// Follower copies new commits from the blocks' journals into the event journal, which gives them one order (ADR 0027).
// Each row is a conditional write that also stores the follower's position. So a commit is copied once, even if two followers run.
type Follower struct {
	store    history.Store
	next     uint64                   // the row to write; 0 if the position must be read from the store
	versions map[board.BlockID]uint64 // the last commit of each block that the rows before next contain
	copied   map[board.BlockID]uint64 // the rows before next contain at least so many placements of each block
	frame    uint64                   // the feed's frame number before the last round
	caughtUp bool                     // that round left nothing to copy

	bounds   board.Rect      // of the board, when the hidden blocks were last listed
	hidden   []board.BlockID // blocks outside these bounds that the next round must read
	hiddenAt time.Time       // when to list them again; zero if only a resize can hide one
}

// NewFollower returns a follower of the board in a store.
func NewFollower(st history.Store) *Follower {
	return &Follower{store: st, copied: map[board.BlockID]uint64{}}
}

// Worker returns the work of following the journals while this node runs the jobs.
// While the board does not change and has no hidden blocks, it does not use the store.
func (f *Follower) Worker(feed Feed) worker.Worker {
	return worker.Worker{
		Name: "event-stream", Outage: "the event stream pauses, and will continue without a gap", Every: followEvery,
		Round: func(ctx context.Context) error { return f.catchUp(ctx, feed) },
		Reset: func() { *f = *NewFollower(f.store) },
	}
}

// catchUp does rounds until the event journal has all commits that the node has seen.
func (f *Follower) catchUp(ctx context.Context, feed Feed) error {
	for ctx.Err() == nil && feed.RunsJobs() {
		settings, frame := feed.Settings(), feed.FrameNumber()
		if err := f.listHidden(ctx, settings.Bounds()); err != nil {
			return err
		}
		if f.caughtUp && frame == f.frame && len(f.hidden) == 0 {
			break
		}
		behind, err := f.round(ctx, feed)
		f.frame, f.caughtUp = frame, !behind && err == nil
		if f.caughtUp {
			f.hidden = nil
		}
		if err != nil && !errors.Is(err, errOvertaken) {
			return err
		}
		if err != nil || !behind {
			break
		}
	}
	return nil
}

// listHidden lists the stored blocks outside the board, after a resize and then every hiddenEvery while there are any.
// Jobs still write to them, but the feed does not see that.
func (f *Follower) listHidden(ctx context.Context, bounds board.Rect) error {
	if bounds == f.bounds && (f.hiddenAt.IsZero() || time.Now().Before(f.hiddenAt)) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	blocks, err := f.store.Blocks(ctx)
	if err != nil {
		return fmt.Errorf("list the blocks: %w", err)
	}
	f.hidden = slices.DeleteFunc(blocks, func(b board.BlockID) bool { return bounds.Overlaps(b.Rect()) })
	shrunk := f.bounds.Width > bounds.Width || f.bounds.Height > bounds.Height // a block's first commit may be under way
	f.bounds, f.hiddenAt = bounds, time.Time{}
	if shrunk || len(f.hidden) > 0 {
		f.hiddenAt = time.Now().Add(hiddenEvery)
	}
	return nil
}

// round copies the new commits of the hidden blocks, and of those whose counts have changed.
// behind reports whether a block has more.
func (f *Follower) round(ctx context.Context, feed Feed) (behind bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	if f.store.Health(ctx).LowSpace {
		return false, store.ErrFull // accepted placements need the space that is left
	}
	if f.next == 0 {
		if err := f.load(ctx); err != nil {
			f.next = 0
			return false, err
		}
	}
	counts, err := feed.BlockCounts(ctx)
	wanted := map[board.BlockID]uint64{} // how many placements may be new
	for b, count := range counts {
		if count > f.copied[b] {
			wanted[b] = count - f.copied[b]
		}
	}
	for _, b := range f.hidden {
		wanted[b] = math.MaxUint64
	}
	for blocks := range slices.Chunk(slices.Sorted(maps.Keys(wanted)), followBlocks) {
		commits, atEnd := make([][]newCommit, len(blocks)), make([]bool, len(blocks))
		errs := forBlocks(blocks, func(i int, b board.BlockID) (err error) {
			commits[i], atEnd[i], err = f.readNew(ctx, b, min(wanted[b], followPlacements))
			return err
		})
		if err := f.appendCommits(ctx, slices.Concat(commits...)); err != nil {
			return false, err
		}
		for i, b := range blocks {
			count := uint64(0)
			for _, c := range commits[i] {
				count += uint64(len(c.placements))
			}
			if f.copied[b] += count; atEnd[i] {
				f.copied[b] = max(f.copied[b], counts[b])
			}
			behind = behind || errs[i] == nil && !atEnd[i] && count < wanted[b]
			err = cmp.Or(err, errs[i]) // a block that cannot be read does not stop the others
		}
	}
	return behind, err
}

// load reads the follower's position. It starts an empty event journal at the blocks' newest commits.
func (f *Follower) load(ctx context.Context) error {
	head, err := f.store.Head(ctx, store.Events())
	if err != nil {
		return err
	}
	f.next, f.versions = max(head.Version, tableEvery)-tableEvery+1, map[board.BlockID]uint64{}
	for row, err := range eventRows(ctx, f.store, f.next) {
		if err != nil {
			return err
		}
		f.advance(&row)
	}
	if f.next > tableRows {
		return nil
	}
	blocks, err := f.store.Blocks(ctx)
	heads := make([]board.CommitRef, len(blocks))
	errs := forBlocks(blocks, func(i int, b board.BlockID) error {
		head, err := f.store.Head(ctx, store.Block(b))
		heads[i] = board.CommitRef{Block: b, Version: head.Version}
		return err
	})
	if err := cmp.Or(err, cmp.Or(errs...)); err != nil {
		return err
	}
	return f.appendTable(ctx, heads)
}

// newCommit is a block's commit that the event journal lacks.
type newCommit struct {
	board.CommitRef
	placements []board.Placement
	orderMs    int64 // never decreases within a block, so that sorting by it keeps the block's order
}

// readNew reads the next commits of a block, until it has the wanted number of placements or the journal ends (atEnd).
// It looks no further than that, because only finding the end of a journal costs Cassandra a serial read.
func (f *Follower) readNew(ctx context.Context, b board.BlockID, wanted uint64) (commits []newCommit, atEnd bool, _ error) {
	count, orderMs, last := uint64(0), int64(0), f.versions[b]+wanted
	for commit, err := range store.Commits(ctx, store.UpTo(f.store, last), b, f.versions[b]+1) {
		if err != nil {
			return commits, false, fmt.Errorf("%v: %w", store.Block(b), err)
		}
		for i := range commit.Placements {
			orderMs = max(orderMs, commit.Placements[i].AtMs)
		}
		commits = append(commits, newCommit{board.CommitRef{Block: b, Version: commit.Version}, commit.Placements, orderMs})
		if count += uint64(len(commit.Placements)); count >= wanted || commit.Version == last {
			return commits, false, nil
		}
	}
	return commits, true, nil
}

// appendCommits writes the commits in about the order of their times, in as few rows as possible.
func (f *Follower) appendCommits(ctx context.Context, commits []newCommit) error {
	slices.SortStableFunc(commits, func(a, b newCommit) int { return cmp.Compare(a.orderMs, b.orderMs) })
	for len(commits) > 0 {
		if f.tableIsDue() {
			if err := f.appendTable(ctx, commitRefs(f.versions)); err != nil {
				return err
			}
		}
		row, taken := fillRow(commits)
		if err := f.append(ctx, &row); err != nil {
			return err
		}
		commits = commits[taken:]
	}
	return nil
}

// fillRow returns a row with as many of the first commits as fit. One always fits, because its row in the block's journal is larger.
func fillRow(commits []newCommit) (row store.EventRow, taken int) {
	size, count, reached := store.EventRowHeaderBytesMax, 0, map[board.BlockID]uint64{}
	for _, c := range commits {
		size += store.EventReachedBytesMax
		for i := range c.placements {
			size += store.EventBytesMax + len(c.placements[i].User)
		}
		if size > store.CommitRowBytesMax && taken > 0 {
			break
		}
		count, reached[c.Block] = count+len(c.placements), c.Version
		taken++
	}
	row.Placements = make([]board.Placement, 0, count)
	for _, c := range commits[:taken] {
		row.Placements = append(row.Placements, c.placements...)
	}
	row.Reached = commitRefs(reached)
	return row, taken
}

// tableIsDue reports whether the next row belongs to a table.
func (f *Follower) tableIsDue() bool { return (f.next-1)%tableEvery < tableRows }

// appendTable writes the rows of a table that are due now, if any.
func (f *Follower) appendTable(ctx context.Context, table []board.CommitRef) error {
	for f.tableIsDue() {
		var row store.EventRow
		for _, commit := range table {
			if commit.Version > 0 && uint64(commit.Block)%tableRows == (f.next-1)%tableEvery {
				row.Reached = append(row.Reached, commit)
			}
		}
		if err := f.append(ctx, &row); err != nil {
			return err
		}
	}
	return nil
}

// append writes the next row. After a failure the follower reads its position again, because the row may be its own or another's.
func (f *Follower) append(ctx context.Context, row *store.EventRow) error {
	applied, err := store.Append(ctx, f.store, store.Events(), f.next, row.AppendTo(nil))
	if err != nil || !applied {
		f.next = 0
		return cmp.Or(err, errOvertaken)
	}
	f.advance(row)
	return nil
}

// advance moves the position past a row.
func (f *Follower) advance(row *store.EventRow) {
	for _, commit := range row.Reached {
		f.versions[commit.Block] = commit.Version
	}
	f.next++
}

func commitRefs(versions map[board.BlockID]uint64) []board.CommitRef {
	refs := make([]board.CommitRef, 0, len(versions))
	for b, version := range versions {
		refs = append(refs, board.CommitRef{Block: b, Version: version})
	}
	return refs
}

// forBlocks calls read for each block, followReaders at a time, and returns the error of each.
func forBlocks(blocks []board.BlockID, read func(i int, b board.BlockID) error) []error {
	errs := make([]error, len(blocks))
	_ = worker.InParallel(followReaders, len(blocks), func(i int) error {
		errs[i] = worker.Catch(func() error { return read(i, blocks[i]) })
		return nil
	})
	return errs
}
