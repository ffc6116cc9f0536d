package past

import (
	"context"
	"fmt"
	"math"
	"runtime"
	"sort"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// checkpointStep is the number of placements between two checkpoints of a block.
// A checkpoint takes 10 KB of the store, 32 bytes of memory, and about 16 KB of the cache folder for its clip.
const checkpointStep = 2048

// block finds past states of one block of the board. A segment is the commits between two checkpoints, and has a clip.
// Any node may write the next checkpoint: the store accepts one, and the other nodes read it.
type block struct {
	store history.Store
	files *files
	id    board.BlockID
	step  int // placements between two checkpoints

	mu       sync.Mutex    // the caller holds it; guards the fields below
	loaded   bool          // load has succeeded
	segments []segment     // of the stored checkpoints, in order
	tail     store.Segment // the commits after the last checkpoint
	tailClip clip
	complete watermark // all placements before it have been read
	patches  blockPatches
	unsaved  bool // the block's index file lacks a segment, a job or a patch
	prepared int  // the segments before this one are known to have a file
}

// segment describes the commits before a checkpoint.
type segment struct {
	store.Segment
	Origin history.Origin // of the block's journal up to the last of them
}

// startTail begins the segment after a checkpoint.
func (b *block) startTail(last *store.Checkpoint) {
	b.tail = store.Segment{Version: last.Version, EarliestMs: math.MaxInt64, LatestMs: last.LatestMs}
	b.tailClip = newClip(last)
}

// update reads the block's new commits and stores the checkpoints that are due.
// If the store does not take a checkpoint, the tail grows: answers stay correct, but take longer.
func (b *block) update(ctx context.Context) (err error) {
	b.complete = watermark{} // an error may leave the tail shorter than it was
	if !b.loaded {
		err = b.load(ctx)
	}
	for again := true; again && err == nil; {
		again, err = b.readTail(ctx)
	}
	return err
}

// readTail reads new commits. It stops, and reports that, if another process's checkpoint has replaced the tail.
func (b *block) readTail(ctx context.Context) (replaced bool, _ error) {
	writable := true
	for commit, err := range store.ScanCommits(ctx, b.store, b.id, b.tail.Version+1) {
		if err != nil {
			return false, fmt.Errorf("%v: %w", store.Block(b.id), err)
		}
		for i := range commit.Placements {
			p := &commit.Placements[i]
			b.tail.EarliestMs = min(b.tail.EarliestMs, p.AtMs)
			b.tail.LatestMs = max(b.tail.LatestMs, p.AtMs)
			b.tail.MaxDelayMs = max(b.tail.MaxDelayMs, b.tail.LatestMs-p.AtMs)
			b.tailClip.add(p)
		}
		b.tail.Version = commit.Version
		if !writable || b.tailClip.count < b.step {
			continue
		}
		origin, err := b.originOf(ctx, b.tail.Version)
		if err != nil {
			return false, err
		}
		full := segment{b.tail, origin}
		_ = b.files.write(ctx, b.clipFile(len(b.segments), full), b.tailClip.bytes) // prepare tries again
		if found, err := b.readSegments(ctx); found || err != nil {
			return found, err
		}
		writable = b.saveTail(ctx, full)
	}
	return false, nil
}

// saveTail stores the tail as the next checkpoint, and reports whether the store took it.
func (b *block) saveTail(ctx context.Context, full segment) bool {
	if b.store.Health(ctx).LowSpace {
		return false // accepted placements need the space that is left
	}
	chunks, err := b.tailClip.play(b.id, b.tail, nil, math.MaxInt64)
	if err != nil {
		return false
	}
	next := store.Checkpoint{Segment: b.tail, Chunks: *chunks}
	applied, err := store.Append(ctx, b.store, store.Checkpoints(b.id), uint64(len(b.segments)+1), next.AppendTo(nil))
	if err != nil || !applied {
		return false
	}
	b.segments, b.unsaved = append(b.segments, full), true
	b.startTail(&next)
	return true
}

// originReaders is how many origins of checkpoints a block reads at once. Each is a round trip to the store.
const originReaders = 8

// readSegments reads the checkpoints that other processes have stored, and restarts the tail from the newest one.
func (b *block) readSegments(ctx context.Context) (found bool, _ error) {
	segments := b.segments
	for entry, err := range b.store.Journal(ctx, store.Checkpoints(b.id), uint64(len(segments)+1)) {
		var s segment
		if err == nil {
			s.Segment, err = store.DecodeSegment(entry.Value)
		}
		if err != nil {
			return false, fmt.Errorf("%v: %w", store.Checkpoints(b.id), err)
		}
		segments = append(segments, s)
	}
	added := segments[len(b.segments):]
	if len(added) == 0 {
		return false, nil
	}
	err := worker.InParallel(originReaders, len(added), func(i int) (err error) {
		added[i].Origin, err = b.originOf(ctx, added[i].Version)
		return err
	})
	if err != nil {
		return false, fmt.Errorf("%v: %w", store.Checkpoints(b.id), err)
	}
	newest, err := b.checkpoint(ctx, len(segments))
	if err != nil {
		return false, err
	}
	b.segments, b.unsaved = segments, true
	b.startTail(&newest)
	return true, nil
}

// checkpoint reads checkpoint n. Checkpoint 0 is the empty block.
func (b *block) checkpoint(ctx context.Context, n int) (state store.Checkpoint, err error) {
	if n == 0 {
		return state, nil
	}
	err = store.ErrNotFound
	for entry, readErr := range store.UpTo(b.store, uint64(n)).Journal(ctx, store.Checkpoints(b.id), uint64(n)) {
		if err = readErr; err == nil {
			state, err = store.DecodeCheckpoint(b.id, entry.Value)
		}
		break
	}
	if err != nil {
		return state, fmt.Errorf("%v: %w", store.Checkpoints(b.id), err)
	}
	return state, nil
}

// checkpointBefore returns the number of the last checkpoint whose placements are all earlier than a time.
func (b *block) checkpointBefore(atMs int64) int {
	return sort.Search(len(b.segments), func(i int) bool { return b.segments[i].LatestMs >= atMs })
}

// versionBefore returns the last commit of that checkpoint, or 0.
func (b *block) versionBefore(atMs int64) uint64 {
	if n := b.checkpointBefore(atMs); n > 0 {
		return b.segments[n-1].Version
	}
	return 0
}

// at returns the block as the placements up to and including atMs left it. The caller may change the result.
func (b *block) at(ctx context.Context, atMs int64) (chunks *blockChunks, _ error) {
	for n := b.checkpointBefore(atMs + 1); n < len(b.segments); n++ {
		if chunks != nil && b.segments[n].EarliestMs > atMs {
			continue // as usual: only a late placement makes a second segment necessary
		}
		c, err := b.clip(ctx, n)
		if err == nil {
			chunks, err = c.play(b.id, b.segments[n].Segment, chunks, atMs)
		}
		if err != nil {
			return nil, err
		}
	}
	if chunks != nil && b.tail.EarliestMs > atMs {
		return chunks, nil
	}
	return b.tailClip.play(b.id, b.tail, chunks, atMs)
}

// clip returns the clip of the segment after checkpoint n. It writes the clip's file if that is missing or damaged.
func (b *block) clip(ctx context.Context, n int) (clip, error) {
	file := b.clipFile(n, b.segments[n])
	if content, ok := b.files.read(file); ok {
		return clip{bytes: content}, nil
	}
	c, err := b.readClip(ctx, n)
	if err == nil {
		_ = b.files.write(ctx, file, c.bytes) // the next request reads the journal again
	}
	return c, err
}

// readClip makes the clip of the segment after checkpoint n from the store.
func (b *block) readClip(ctx context.Context, n int) (clip, error) {
	start, err := b.checkpoint(ctx, n)
	if err != nil {
		return clip{}, err
	}
	c := newClip(&start)
	err = b.eachPlacement(ctx, start.Version, b.segments[n].Version, c.add)
	return c, err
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

// WriteCheckpoints stores the checkpoints that are due in all blocks, as after an import.
// It also writes the files of all checkpoints into a node's cache folder, unless cacheDir is empty.
func WriteCheckpoints(ctx context.Context, st store.Store, cacheDir string) error {
	meta, err := st.Meta(ctx)
	if err != nil {
		return fmt.Errorf("history: %w", err)
	}
	blocks, err := history.BlocksOf(ctx, st, board.Everywhere())
	if err != nil {
		return err
	}
	p := New(st, nil, cacheDir, meta.Epoch)
	return worker.InParallel(max(p.readers, runtime.GOMAXPROCS(0)), len(blocks), func(i int) error {
		b := p.newBlock(blocks[i])
		err := b.update(ctx)
		for more := true; more && err == nil; {
			more, err = b.prepare(ctx)
		}
		b.save(ctx)
		return err
	})
}
