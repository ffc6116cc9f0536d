package past

import (
	"context"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
)

// The tiles of a stamp become public when their area opens, which no job records. So they get no patches,
// and each request puts back what those tiles showed before the stamp.

// visibleAt is like publicAt, without what stamps have put on tiles that never opened.
func (b *block) visibleAt(
	ctx context.Context, affected *affectedCache, v *history.Visibility, atMs int64,
) (*blockChunks, error) {
	chunks, err := b.publicAt(ctx, affected, atMs)
	if err != nil {
		return nil, err
	}
	for _, stamp := range slices.Backward(v.UnopenedStamps(b.id.Rect(), atMs)) {
		before, err := b.publicAt(ctx, affected, stamp.AtMs-1)
		if err != nil {
			return nil, err
		}
		b.putBack(chunks, before, &stamp, v.Rule().Within(b.id.Rect()), atMs)
	}
	return chunks, nil
}

// putBack gives a stamp's unopened tiles the colours that they would have at a time without it.
func (b *block) putBack(chunks, before *blockChunks, stamp *history.UnopenedStamp, rule *history.Rule, atMs int64) {
	for tile := range blockTile(board.BlockChunks * board.ChunkTiles) {
		at, chunk := tile.point(b.id), chunks[tile.chunk()]
		if chunk == nil || !stamp.Rect.Contains(at) || stamp.Opened(at) {
			continue
		}
		chunk.Tiles[tile.tile()] = 0
		old := before[tile.chunk()]
		if old != nil && !stamp.WasBlank(at) && rule.NextClearMs(at, stamp.AtMs) > atMs {
			chunk.Tiles[tile.tile()] = old.Tiles[tile.tile()]
		}
	}
}

// visibleFingerprint is like fingerprint, for the picture of visibleAt.
func (b *block) visibleFingerprint(v *history.Visibility, atMs int64) uint64 {
	fingerprint := b.fingerprint(atMs)
	if fingerprint == 0 {
		return 0
	}
	for _, stamp := range v.UnopenedStamps(b.id.Rect(), atMs) {
		jobs := v.Rule().Origin(len(v.Rule().Jobs()))
		sources := fmt.Appendln(nil, fingerprint, stamp, b.fingerprint(stamp.AtMs-1), jobs)
		fingerprint = xxhash.Sum64(sources)
	}
	return fingerprint
}
