package sequencer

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
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// Bounds of a follower. When it reaches one, the stream lags. Placements never wait for the follower.
const (
	followEvery        = 500 * time.Millisecond // between two rounds, unless the follower is behind
	followTimeout      = time.Minute            // of one round; the next round continues from what was written
	parallelReads      = 8                      // blocks that it reads at once
	batchBlocksMax     = 128                    // blocks whose new commits it holds in memory at once
	roundPlacementsMax = 1024                   // that it copies of one block in one round, rounded up to whole commits
)

// unknownCount stands for the number of new placements in a block that the feed does not see.
const unknownCount = math.MaxUint64

// Feed is what a Follower needs to know from its node.
type Feed interface {
	// RunsJobs reports whether this node owns the ops shard.
	RunsJobs() bool
	// FrameNumber grows when the board changes.
	FrameNumber() uint64
	// BlockCounts returns how many placements the node has seen in each block. They are all in the block's journal.
	BlockCounts(ctx context.Context) (map[board.BlockID]uint64, error)
	// Settings returns the newest settings. BlockCounts and FrameNumber cover only the blocks within their bounds.
	Settings() board.SettingsRecord
}

// Follower copies new commits from the blocks' journals into the event journal.
// Each row is a conditional write that also says how far the blocks are copied.
// So a commit is copied once, even if two followers run.
type Follower struct {
	store   history.Store
	writer  rowWriter
	outside outsideBlocks

	copied   map[board.BlockID]uint64 // how many placements of each block need no copying any more, at least
	frame    uint64                   // the feed's frame number before the last round
	caughtUp bool                     // that round left nothing to copy
}

// NewFollower returns a follower of the board in a store.
func NewFollower(st history.Store) *Follower {
	return &Follower{store: st, writer: rowWriter{store: st}, copied: map[board.BlockID]uint64{}}
}

// Worker returns the work of following the journals while this node runs the jobs.
// It does not use the store while the board does not change, unless there are outside blocks.
func (f *Follower) Worker(feed Feed) worker.Worker {
	return worker.Worker{
		Name:   "event-stream",
		Outage: "the event stream pauses, and will continue without a gap",
		Every:  followEvery,
		Round:  func(ctx context.Context) error { return f.catchUp(ctx, feed) },
		Reset:  func() { *f = *NewFollower(f.store) },
	}
}

// catchUp does rounds until the event journal has all commits that the node has seen.
func (f *Follower) catchUp(ctx context.Context, feed Feed) error {
	for ctx.Err() == nil && feed.RunsJobs() {
		settings := feed.Settings()
		frame := feed.FrameNumber()
		if err := f.outside.update(ctx, f.store, settings.Bounds()); err != nil {
			return err
		}
		nothingNew := frame == f.frame && len(f.outside.toRead) == 0
		if f.caughtUp && nothingNew {
			return nil
		}
		behind, err := f.round(ctx, feed)
		f.frame = frame
		f.caughtUp = err == nil && !behind
		if errors.Is(err, errOvertaken) {
			return nil
		}
		if err != nil {
			return err
		}
		if f.caughtUp {
			f.outside.toRead = nil
			return nil
		}
	}
	return nil
}

// round copies the new commits of the outside blocks, and of those whose counts have changed.
// behind reports whether a block has more.
func (f *Follower) round(ctx context.Context, feed Feed) (behind bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	if f.store.Health(ctx).LowSpace {
		return false, store.ErrFull // accepted placements need the space that is left
	}
	if !f.writer.loaded {
		if err := f.writer.load(ctx); err != nil {
			return false, err
		}
	}
	// If the feed or a block cannot be read, the round still copies the other blocks.
	feedCounts, firstErr := feed.BlockCounts(ctx)
	wanted := f.newPlacements(feedCounts)
	changed := slices.Sorted(maps.Keys(wanted))
	for blocks := range slices.Chunk(changed, batchBlocksMax) {
		reads := make([]blockRead, len(blocks))
		errs := forBlocks(blocks, func(i int, block board.BlockID) (err error) {
			reads[i], err = f.readNew(ctx, block, min(wanted[block], roundPlacementsMax))
			return err
		})
		var commits []newCommit
		for _, read := range reads {
			commits = append(commits, read.commits...)
		}
		if err := f.writer.appendCommits(ctx, commits); err != nil {
			return false, err
		}
		for i, block := range blocks {
			f.copied[block] += reads[i].placements
			switch {
			case errs[i] != nil:
				firstErr = cmp.Or(firstErr, errs[i])
			case reads[i].reachedEnd: // the feed also counts the placements from before this follower started
				f.copied[block] = max(f.copied[block], feedCounts[block])
			case reads[i].placements < wanted[block]:
				behind = true
			}
		}
	}
	return behind, firstErr
}

// newPlacements returns how many placements the event journal may lack of each block. It leaves out those with none.
func (f *Follower) newPlacements(feedCounts map[board.BlockID]uint64) map[board.BlockID]uint64 {
	counts := map[board.BlockID]uint64{}
	for block, count := range feedCounts {
		if count > f.copied[block] {
			counts[block] = count - f.copied[block]
		}
	}
	for _, block := range f.outside.toRead {
		counts[block] = unknownCount
	}
	return counts
}

// blockRead is what one round has read of a block.
type blockRead struct {
	commits    []newCommit
	placements uint64 // how many the commits have
	reachedEnd bool   // the journal has no further commit
}

// readNew reads the next commits of a block, until it has the wanted number of placements or the journal ends.
// It looks no further, because on Cassandra finding the end of a journal takes a slow (serial) read.
// After an error, it returns what it has read so far.
func (f *Follower) readNew(ctx context.Context, block board.BlockID, wanted uint64) (blockRead, error) {
	lastCopied := f.writer.versions[block]
	lastNeeded := lastCopied + wanted // each commit has at least one placement
	journals := store.UpTo(f.store, lastNeeded)
	if f.copied[block] == 0 { // wanted includes what earlier followers have copied, so the read will reach the end
		journals = f.store
	}
	var read blockRead
	var orderMs int64
	for commit, err := range store.Commits(ctx, journals, block, lastCopied+1) {
		if err != nil {
			return read, fmt.Errorf("%v: %w", store.Block(block), err)
		}
		for i := range commit.Placements {
			orderMs = max(orderMs, commit.Placements[i].AtMs)
		}
		read.commits = append(read.commits, newCommit{
			CommitRef:  board.CommitRef{Block: block, Version: commit.Version},
			placements: commit.Placements,
			orderMs:    orderMs,
		})
		read.placements += uint64(len(commit.Placements))
		if read.placements >= wanted || commit.Version == lastNeeded {
			return read, nil
		}
	}
	read.reachedEnd = true
	return read, nil
}

// forBlocks calls read for each block, parallelReads at a time, and returns the error of each.
func forBlocks(blocks []board.BlockID, read func(i int, block board.BlockID) error) []error {
	errs := make([]error, len(blocks))
	_ = worker.InParallel(parallelReads, len(blocks), func(i int) error {
		errs[i] = worker.Catch(func() error { return read(i, blocks[i]) })
		return nil // so that the other blocks are read too
	})
	return errs
}
