package replay

import (
	"context"
	"slices"

	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// A block is drawn in three layers: actualAt plays a clip, publicAt adds the patches,
// and visibleAt removes what stamps have put on tiles that never opened.

// actualAt returns the block as the placements up to and including atMs left it. The caller may change the result.
func (b *block) actualAt(ctx context.Context, atMs int64) (*blockChunks, error) {
	first := b.checkpointBefore(atMs + 1)
	firstClip, firstSegment, err := b.clipAfter(ctx, first)
	if err != nil {
		return nil, err
	}
	chunks, err := firstClip.play(b.id, firstSegment, atMs)
	if err != nil {
		return nil, err
	}
	// A placement may have reached the journal late, in a later segment or in the tail. That is rare.
	for n := first + 1; n <= len(b.segments); n++ {
		if b.segmentAfter(n).EarliestMs > atMs {
			continue
		}
		lateClip, lateSegment, err := b.clipAfter(ctx, n)
		if err != nil {
			return nil, err
		}
		if err := lateClip.playOnto(chunks, b.id, lateSegment, atMs); err != nil {
			return nil, err
		}
	}
	return chunks, nil
}

// publicAt is like actualAt, without what the rule hides. The chunks' sequences stay those of the actual board.
func (b *block) publicAt(ctx context.Context, affected *affectedCache, atMs int64) (*blockChunks, error) {
	if err := b.updatePatches(ctx, affected); err != nil {
		return nil, err
	}
	chunks, err := b.actualAt(ctx, atMs)
	if err != nil {
		return nil, err
	}
	for _, p := range b.patches.List {
		chunk := chunks[p.Tile.chunk()]
		if chunk != nil && p.includes(atMs) {
			chunk.Tiles[p.Tile.inChunk()] = p.Colour
		}
	}
	return chunks, nil
}

// visibleAt is like publicAt, without what stamps have put on tiles that never opened (see history.Visibility).
//
// Such tiles become public when the open area grows, and no job records that. So they get no patches.
// Instead, each request puts back what they showed before the stamp.
func (b *block) visibleAt(
	ctx context.Context, affected *affectedCache, visibility *history.Visibility, atMs int64,
) (*blockChunks, error) {
	chunks, err := b.publicAt(ctx, affected, atMs)
	if err != nil {
		return nil, err
	}
	for _, stamp := range slices.Backward(visibility.UnopenedStamps(b.id.Rect(), atMs)) {
		beforeStamp, err := b.publicAt(ctx, affected, stamp.AtMs-1)
		if err != nil {
			return nil, err
		}
		rule := visibility.Rule().Within(b.id.Rect())
		for tile := range tilesInBlock {
			at := tile.point(b.id)
			chunk := chunks[tile.chunk()]
			if chunk == nil || !stamp.Rect.Contains(at) || stamp.Opened(at) {
				continue
			}
			clearedSince := rule.NextClearMs(at, stamp.AtMs) <= atMs
			if clearedSince || stamp.WasBlank(at) {
				chunk.Tiles[tile.inChunk()] = 0
			} else {
				chunk.Tiles[tile.inChunk()] = tile.colourIn(beforeStamp)
			}
		}
	}
	return chunks, nil
}

// segmentAfter returns the segment after checkpoint n. After the last checkpoint, that is the tail.
func (b *block) segmentAfter(n int) store.Segment {
	if n == len(b.segments) {
		return b.tail
	}
	return b.segments[n].Segment
}

// clipAfter returns the clip and the segment after checkpoint n.
// It writes the clip's file if that is missing or damaged.
func (b *block) clipAfter(ctx context.Context, n int) (*clip, store.Segment, error) {
	if n == len(b.segments) {
		return &b.tailClip, b.tail, nil
	}
	s := b.segments[n]
	file := b.clipFile(n, s)
	if content, ok := b.files.read(file); ok {
		return &clip{bytes: content}, s.Segment, nil
	}
	made, err := b.makeClip(ctx, n)
	if err != nil {
		return nil, store.Segment{}, err
	}
	_ = b.files.write(ctx, file, made.bytes) // if this fails, the next request reads the journal again
	return &made, s.Segment, nil
}

// makeClip makes the clip of segment n from the store.
func (b *block) makeClip(ctx context.Context, n int) (clip, error) {
	start, err := b.readCheckpoint(ctx, n)
	if err != nil {
		return clip{}, err
	}
	made := newClip(&start)
	err = b.eachPlacement(ctx, start.Version, b.segments[n].Version, made.add)
	return made, err
}
