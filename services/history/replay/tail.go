package replay

import (
	"context"
	"slices"

	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// savesPerTail is how often the index file is saved while the tail fills up. A start reads only later commits.
const savesPerTail = 16

// savedTail is the tail as the index file holds it.
type savedTail struct {
	Segment    store.Segment
	Placements []byte   // encoded as in a clip
	Commits    []uint32 // as block.tailCommits
}

// startTail begins a new tail after the checkpoint that ends the last segment.
func (b *block) startTail(last *store.Checkpoint) {
	b.tail = store.Segment{Version: last.Version, EarliestMs: history.Never, LatestMs: last.LatestMs}
	b.tailClip = newClip(last)
	b.tailCommits = nil
	b.tailOrigin = 0
	if count := len(b.segments); count > 0 {
		b.tailOrigin = b.segments[count-1].Origin
	}
}

func (b *block) addToTail(commit *store.JournalCommit) {
	numberInTail := uint32(commit.Version - b.checkpointVersion(len(b.segments)))
	saveEvery := max(b.step/savesPerTail, 1)
	for i := range commit.Placements {
		p := &commit.Placements[i]
		b.tail.EarliestMs = min(b.tail.EarliestMs, p.AtMs)
		b.tail.LatestMs = max(b.tail.LatestMs, p.AtMs)
		b.tail.MaxDelayMs = max(b.tail.MaxDelayMs, b.tail.LatestMs-p.AtMs)
		b.tailClip.add(p)
		b.tailCommits = append(b.tailCommits, numberInTail)
		if b.tailClip.count%saveEvery == 0 {
			b.indexOutdated = true
		}
	}
	b.tail.Version = commit.Version
	b.tailOrigin = history.EntryOrigin(store.JournalEntry{Version: commit.Version, Value: commit.Encoded})
}

// saveTail returns the tail for the index file. It does not copy it.
func (b *block) saveTail() *savedTail {
	_, placements := b.tailClip.parts()
	return &savedTail{Segment: b.tail, Placements: placements, Commits: b.tailCommits}
}

// restoreTail fills the tail that startTail has just begun.
func (b *block) restoreTail(saved *savedTail, origin history.Origin) {
	b.tailOrigin = origin
	b.tail = saved.Segment
	b.tailCommits = saved.Commits
	d := clipDecoder{rest: saved.Placements}
	for len(d.rest) > 0 {
		d.next()
		b.tailClip.addTile(d.atMs, d.tile, d.colour)
	}
}

// tailPlacement is what the tail knows of a placement.
type tailPlacement struct {
	tile    blockTile
	atMs    int64
	version uint64 // of its commit
}

// tailPlacements yields the placements of the tail, in the order of the journal. It does not read the store.
func (b *block) tailPlacements(yield func(tailPlacement) bool) {
	beforeTail := b.checkpointVersion(len(b.segments))
	d := b.tailClip.decoder()
	for _, commit := range b.tailCommits {
		d.next()
		if !yield(tailPlacement{tile: d.tile, atMs: d.atMs, version: beforeTail + uint64(commit)}) {
			return
		}
	}
}

// versionBefore returns a version of the journal up to which all placements are earlier than a time, or 0.
// It is the newest one that the tail or a checkpoint knows of.
func (b *block) versionBefore(atMs int64) uint64 {
	if checkpoint := b.checkpointBefore(atMs); checkpoint < len(b.segments) {
		return b.checkpointVersion(checkpoint)
	}
	for p := range b.tailPlacements {
		if p.atMs >= atMs {
			return p.version - 1
		}
	}
	return b.tail.Version
}

// newestVersions returns the version of the commit that painted each of some tiles last, or 0 for an unpainted tile.
// Commits after the tail may or may not count.
// It reads the store only if a tile may have been painted last before the tail.
func (b *block) newestVersions(ctx context.Context, tiles []blockTile) (map[blockTile]uint64, error) {
	versions := make(map[blockTile]uint64, len(tiles))
	for _, tile := range tiles {
		versions[tile] = 0
	}
	for p := range b.tailPlacements {
		if _, wanted := versions[p.tile]; wanted {
			versions[p.tile] = p.version
		}
	}
	notInTail := func(tile blockTile) bool { return versions[tile] == 0 }
	if len(b.segments) == 0 || !slices.ContainsFunc(tiles, notInTail) {
		return versions, nil
	}
	state, err := b.replay(ctx)
	if err != nil {
		return nil, err
	}
	for _, tile := range tiles {
		if notInTail(tile) {
			versions[tile] = tile.newestVersionIn(state)
		}
	}
	return versions, nil
}
