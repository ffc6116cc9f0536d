package replay

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
)

// unpainted is the fingerprint of a block before its first placement.
const unpainted = 0

// Fingerprints returns a fingerprint for each block that overlaps a valid rectangle, and had been painted by a time.
// It changes if the block's public picture of that time changes, and rarely otherwise. settled is as in BoardAt.
// In a cluster, a time that is not settled may lack the placements of the last moment, like Span.
//
// Cost: like BoardAt, but it plays no clip.
func (p *Past) Fingerprints(
	ctx context.Context, atMs int64, area board.Rect,
) (fingerprints map[board.BlockID]uint64, settled bool, err error) {
	if err := p.checkRule(ctx, atMs); err != nil {
		return nil, false, err
	}
	q, err := p.newQuickQuery(ctx, atMs, area)
	if err != nil {
		return nil, false, err
	}
	read := func(b *block) (blockResult, error) {
		visibility, err := p.rules.Visibility(ctx)
		if err != nil {
			return blockResult{}, err
		}
		if err := b.updatePatches(ctx, p.affected); err != nil {
			return blockResult{}, err
		}
		return blockResult{fingerprint: b.visibleFingerprint(visibility, atMs)}, nil
	}
	fingerprints = make(map[board.BlockID]uint64, len(q.blocks))
	err = p.run(ctx, q, read, func(id board.BlockID, result blockResult) {
		if result.fingerprint != unpainted {
			fingerprints[id] = result.fingerprint
		}
	})
	settled = err == nil && q.settled()
	return fingerprints, settled, err
}

// BlocksAt is like BoardAt, for some blocks that Fingerprints has just returned.
// visit gets each block's painted chunks in order, with the fingerprint of exactly that picture.
func (p *Past) BlocksAt(
	ctx context.Context, atMs int64, ids []board.BlockID,
	visit func(id board.BlockID, fingerprint uint64, chunks []board.PastChunk),
) error {
	q := &query{atMs: atMs, blocks: ids, onlySeen: true, readers: p.readers}
	if !p.store.Capabilities().Shared {
		q.readers = 1 // so a caller that pauses in visit pauses all of the work
	}
	read := func(b *block) (blockResult, error) {
		visibility, err := p.rules.Visibility(ctx)
		if err != nil {
			return blockResult{}, err
		}
		chunks, err := b.visibleAt(ctx, p.affected, visibility, atMs)
		if err != nil {
			return blockResult{}, err
		}
		return blockResult{chunks: chunks, fingerprint: b.visibleFingerprint(visibility, atMs)}, nil
	}
	return p.run(ctx, q, read, func(id board.BlockID, result blockResult) {
		visit(id, result.fingerprint, result.paintedChunks())
	})
}

// publicFingerprint returns a hash of the placements and the patches from which publicAt draws the block at a time.
func (b *block) publicFingerprint(atMs int64) uint64 {
	var sources []byte
	for _, s := range slices.Backward(b.segments) {
		if s.EarliestMs <= atMs { // the origin of the last segment that matters stands for all before it
			sources = binary.LittleEndian.AppendUint64(sources, uint64(s.Origin))
			break
		}
	}
	if b.tail.EarliestMs <= atMs {
		tailHash := xxhash.Sum64(b.tailClip.upTo(b.tail, atMs))
		sources = binary.LittleEndian.AppendUint64(sources, tailHash)
	}
	if len(sources) == 0 {
		return unpainted
	}
	for _, p := range b.patches.List {
		if p.includes(atMs) {
			sources = binary.LittleEndian.AppendUint16(sources, uint16(p.Tile))
			sources = append(sources, byte(p.Colour))
		}
	}
	return xxhash.Sum64(sources)
}

// visibleFingerprint is like publicFingerprint, for the picture of visibleAt.
func (b *block) visibleFingerprint(visibility *history.Visibility, atMs int64) uint64 {
	fingerprint := b.publicFingerprint(atMs)
	if fingerprint == unpainted {
		return unpainted
	}
	rule := visibility.Rule()
	for _, stamp := range visibility.UnopenedStamps(b.id.Rect(), atMs) {
		beforeStamp := b.publicFingerprint(stamp.AtMs - 1)
		allJobs := rule.Origin(len(rule.Jobs()))
		fingerprint = xxhash.Sum64(fmt.Appendln(nil, fingerprint, stamp, beforeStamp, allJobs))
	}
	return fingerprint
}
