package past

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/board"
)

// Fingerprints returns a number for each block that overlaps a valid rectangle and had been painted by a time. The number changes if the
// block's public picture of that time changes, and rarely otherwise. settled is as in BoardAt.
//
// Cost: like BoardAt, but it plays no clip.
func (p *Past) Fingerprints(ctx context.Context, atMs int64, area board.Rect) (_ map[board.BlockID]uint64, settled bool, _ error) {
	ids, w, err := p.publicBlocks(ctx, atMs, area)
	if err != nil {
		return nil, false, err
	}
	fingerprints := make(map[board.BlockID]uint64, len(ids))
	read := func(b *block) (blockPicture, error) {
		v, err := p.rules.Visibility(ctx)
		if err != nil {
			return blockPicture{}, err
		}
		err = b.updatePatches(ctx, p.affected)
		return blockPicture{fingerprint: b.visibleFingerprint(v, atMs)}, err
	}
	err = p.eachBlock(ctx, p.readers, ids, w, atMs, read, func(id board.BlockID, picture blockPicture) {
		if picture.fingerprint != 0 {
			fingerprints[id] = picture.fingerprint
		}
	})
	return fingerprints, err == nil && atMs < w.settledBeforeMs, err
}

// BlocksAt is like BoardAt for some blocks that Fingerprints has just returned. visit gets each block's painted chunks in order,
// with the fingerprint of exactly that picture.
func (p *Past) BlocksAt(ctx context.Context, atMs int64, ids []board.BlockID, visit func(board.BlockID, uint64, []board.PastChunk)) error {
	read := func(b *block) (blockPicture, error) {
		v, err := p.rules.Visibility(ctx)
		if err != nil {
			return blockPicture{}, err
		}
		chunks, err := b.visibleAt(ctx, p.affected, v, atMs)
		return blockPicture{chunks, b.visibleFingerprint(v, atMs)}, err
	}
	w := *cmp.Or(p.watermark.Load(), &watermark{})
	readers := 1 // so that a caller who rests between blocks stops all of the work
	if p.store.Capabilities().Shared {
		readers = p.readers // they mostly wait for the network
	}
	return p.eachBlock(ctx, readers, ids, w, atMs, read, func(id board.BlockID, picture blockPicture) {
		visit(id, picture.fingerprint, picture.painted())
	})
}

// fingerprint returns a hash of the placements and the patches that make the block's public picture at a time. It is 0 before the first placement.
func (b *block) fingerprint(atMs int64) uint64 {
	var sources []byte
	for _, s := range slices.Backward(b.segments) {
		if s.EarliestMs <= atMs { // the last segment that counts stands for all before it
			sources = binary.LittleEndian.AppendUint64(sources, uint64(s.Origin))
			break
		}
	}
	if b.tail.EarliestMs <= atMs {
		sources = binary.LittleEndian.AppendUint64(sources, xxhash.Sum64(b.tailClip.upTo(b.tail, atMs)))
	}
	if sources == nil {
		return 0
	}
	for _, p := range b.patches.List {
		if p.includes(atMs) {
			sources = append(binary.LittleEndian.AppendUint16(sources, uint16(p.Tile)), byte(p.Colour))
		}
	}
	return xxhash.Sum64(sources)
}
