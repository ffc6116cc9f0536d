package replay

import (
	"context"
	"fmt"
	"sort"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

const (
	// checkpointStep is the number of placements between two checkpoints of a block.
	// A checkpoint takes 10 KB of the store, 32 bytes of memory, and about 16 KB of the cache folder for its clip.
	checkpointStep = 2048
	// originReaders is how many origins of segments a block reads at once. Each is a round trip to the store.
	originReaders = 8
)

// block holds what is needed to draw one block of the board at any time.
//
// Checkpoint 0 is the empty block. Segment n lies between the checkpoints n and n+1.
// Any node may write the next checkpoint. The store accepts one, and the other nodes read it.
type block struct {
	store history.Store
	files *files
	id    board.BlockID
	step  int // placements between two checkpoints

	mu            sync.Mutex    // guards the fields below. The callers of the methods hold it
	loaded        bool          // load has succeeded
	segments      []segment     // one for each stored checkpoint, in order
	tail          store.Segment // the commits after the last checkpoint
	tailClip      clip
	tailCommits   []uint32       // for each placement of tailClip: the number of its commit in the tail, from 1
	tailOrigin    history.Origin // of the journal up to the tail's last commit
	readUpTo      watermark      // the block has read all placements that this watermark includes
	patches       blockPatches
	indexOutdated bool // the block's index file lacks a segment, a job, a patch or much of the tail
	clipsChecked  int  // the segments before this one are known to have a clip file
}

// segment describes the commits between two checkpoints. Its fields are exported for the index file.
type segment struct {
	store.Segment
	Origin history.Origin // of the block's journal up to the last of those commits
}

// update reads the block's new commits from journals, and stores the checkpoints that are due.
// If the store does not take a checkpoint, the tail grows. Answers then stay correct, but take longer.
func (b *block) update(ctx context.Context, journals store.Journals) error {
	b.readUpTo = nothingSettled // an error may leave the tail shorter than it was
	if !b.loaded {
		if err := b.load(ctx); err != nil {
			return err
		}
	}
	for {
		restarted, err := b.readTail(ctx, journals)
		if err != nil || !restarted {
			return err
		}
	}
}

// readTail adds the new commits to the tail. Whenever the tail is full, it stores a checkpoint.
// If another process has done that already, it restarts the tail from that checkpoint, and returns early.
func (b *block) readTail(ctx context.Context, journals store.Journals) (restarted bool, err error) {
	storeRefused := false
	for commit, err := range store.ScanCommits(ctx, journals, b.id, b.tail.Version+1) {
		if err != nil {
			return false, fmt.Errorf("%v: %w", store.Block(b.id), err)
		}
		b.addToTail(commit)
		if storeRefused || b.tailClip.count < b.step {
			continue
		}
		n, full, fullClip := len(b.segments), segment{Segment: b.tail, Origin: b.tailOrigin}, b.tailClip.bytes
		found, err := b.readNewCheckpoints(ctx)
		if err != nil {
			return false, err
		}
		if !found {
			storeRefused = !b.storeCheckpoint(ctx, full)
		}
		if n < len(b.segments) && b.segments[n] == full { // another process may have ended the segment elsewhere
			_ = b.files.write(ctx, b.clipFile(n, full), fullClip) // if this fails, writeMissingClip tries again
		}
		if found {
			return true, nil
		}
	}
	return false, nil
}

// storeCheckpoint stores the next checkpoint, and reports whether the store took it. The tail then becomes a segment.
func (b *block) storeCheckpoint(ctx context.Context, full segment) (stored bool) {
	if b.store.Health(ctx).LowSpace {
		return false // accepted placements need the space that is left
	}
	chunks, err := b.tailClip.play(b.id, b.tail, history.Never)
	if err != nil {
		return false
	}
	next := store.Checkpoint{Segment: b.tail, Chunks: *chunks}
	number := uint64(len(b.segments) + 1)
	applied, err := store.Append(ctx, b.store, store.Checkpoints(b.id), number, next.AppendTo(nil))
	if err != nil || !applied {
		return false
	}
	b.segments = append(b.segments, full)
	b.indexOutdated = true
	b.startTail(&next)
	return true
}

// readNewCheckpoints reads the checkpoints that other processes have stored, and restarts the tail from the newest.
func (b *block) readNewCheckpoints(ctx context.Context) (found bool, err error) {
	added, err := b.readSegmentsFrom(ctx, len(b.segments))
	if err != nil {
		return false, fmt.Errorf("%v: %w", store.Checkpoints(b.id), err)
	}
	if len(added) == 0 {
		return false, nil
	}
	newest, err := b.readCheckpoint(ctx, len(b.segments)+len(added))
	if err != nil {
		return false, err
	}
	b.segments = append(b.segments, added...)
	b.indexOutdated = true
	b.startTail(&newest)
	return true, nil
}

// readSegmentsFrom reads the stored segments from segment n on. Each is described in the checkpoint that ends it.
func (b *block) readSegmentsFrom(ctx context.Context, n int) ([]segment, error) {
	var segments []segment
	for entry, err := range b.store.Journal(ctx, store.Checkpoints(b.id), uint64(n+1)) {
		if err != nil {
			return nil, err
		}
		decoded, err := store.DecodeSegment(entry.Value)
		if err != nil {
			return nil, err
		}
		segments = append(segments, segment{Segment: decoded})
	}
	err := worker.InParallel(originReaders, len(segments), func(i int) (err error) {
		segments[i].Origin, err = b.originOf(ctx, segments[i].Version)
		return err
	})
	return segments, err
}

// readCheckpoint reads checkpoint n. The error wraps store.ErrNotFound if the store lacks it.
func (b *block) readCheckpoint(ctx context.Context, n int) (store.Checkpoint, error) {
	if n == 0 {
		return store.Checkpoint{}, nil
	}
	partition := store.Checkpoints(b.id)
	for entry, err := range store.UpTo(b.store, uint64(n)).Journal(ctx, partition, uint64(n)) {
		if err != nil {
			return store.Checkpoint{}, fmt.Errorf("%v: %w", partition, err)
		}
		checkpoint, err := store.DecodeCheckpoint(b.id, entry.Value)
		if err != nil {
			return store.Checkpoint{}, fmt.Errorf("%v: %w", partition, err)
		}
		return checkpoint, nil
	}
	return store.Checkpoint{}, fmt.Errorf("%v: %w", partition, store.ErrNotFound)
}

// checkpointBefore returns the number of the last checkpoint whose placements are all earlier than a time.
func (b *block) checkpointBefore(atMs int64) int {
	return sort.Search(len(b.segments), func(n int) bool { return b.segments[n].LatestMs >= atMs })
}

// checkpointVersion returns the last commit that checkpoint n includes, or 0 for checkpoint 0.
func (b *block) checkpointVersion(n int) uint64 {
	if n == 0 {
		return 0
	}
	return b.segments[n-1].Version
}

// originOf returns the origin of the block's journal up to a version.
func (b *block) originOf(ctx context.Context, version uint64) (history.Origin, error) {
	return history.JournalOrigin(ctx, b.store, store.Block(b.id), version)
}

// replay returns a state of the block that includes at least the tail.
func (b *block) replay(ctx context.Context) (*store.BlockState, error) {
	state, _, err := store.ReplayBlockTo(ctx, b.store, b.id, b.tail.Version)
	return state, err
}

// eachPlacement visits the placements of the commits after one version, up to and including another.
func (b *block) eachPlacement(ctx context.Context, after, last uint64, visit func(*board.Placement)) error {
	if after >= last {
		return nil
	}
	for commit, err := range store.ScanCommits(ctx, store.UpTo(b.store, last), b.id, after+1) {
		if err != nil {
			return fmt.Errorf("%v: %w", store.Block(b.id), err)
		}
		for i := range commit.Placements {
			visit(&commit.Placements[i])
		}
		if commit.Version == last {
			return nil
		}
	}
	return fmt.Errorf("%v ends before commit %d: %w", store.Block(b.id), last, store.ErrCorrupt)
}
