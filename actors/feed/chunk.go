package feed

// This file keeps one chunk of the feed's copy of the board, and turns the chunk's changes into a section of a frame.

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// chunkCopy is the feed's copy of one chunk.
type chunkCopy struct {
	id board.ChunkID

	// The chunk as of the newest frame.
	sequence uint64
	tiles    board.Tiles
	hash     uint64      // the hash of tiles
	recent   []wire.Tile // the last placements up to sequence, oldest first
	packed   []byte      // tiles, encoded as an image; nil until pack is called, and after each change
	width    board.Width // bits per colour in packed

	// What has arrived since the newest frame.
	received    uint64                 // the sequence up to which waiting and replacement leave no gap
	highestSeen uint64                 // the highest sequence of a placement that came after a gap
	waiting     []region.PublishedTile // placements after sequence, in order; some may be missing
	isDirty     bool                   // the chunk is in Feed.dirty

	// An image with placements that waiting lacks.
	replacement         *board.Tiles // nil if there is none
	replacementSequence uint64       // the sequence of replacement
	overtakenAtMs       int64        // since when the chunk has had a replacement
}

// addPlacement keeps a placement, unless it is a duplicate or too far ahead.
func (c *chunkCopy) addPlacement(t region.PublishedTile) {
	if t.Sequence <= c.sequence || t.Sequence > c.received+earlyWindow {
		return
	}
	if i, found := c.search(t.Sequence); !found {
		c.waiting = slices.Insert(c.waiting, i, t)
		c.advance()
	}
}

// addImage keeps an image whose sequence is above c.received.
func (c *chunkCopy) addImage(wallMs int64, image region.ChunkImage) {
	if c.replacement == nil { // a further image must not prolong the wait
		c.overtakenAtMs = wallMs
	}
	c.replacement, c.replacementSequence = image.Tiles, image.Sequence
	c.received = image.Sequence
	c.advance()
}

// advance raises c.received to the next gap. It drops the replacement once all of its placements have arrived.
func (c *chunkCopy) advance() {
	i := c.countUpTo(c.received)
	for ; i < len(c.waiting) && c.waiting[i].Sequence == c.received+1; i++ {
		c.received++
	}
	if uint64(i) == c.received-c.sequence {
		c.replacement, c.replacementSequence = nil, 0
	}
}

// search returns the position of a sequence in c.waiting, and whether that placement is there.
func (c *chunkCopy) search(sequence uint64) (int, bool) {
	return slices.BinarySearchFunc(c.waiting, sequence, func(t region.PublishedTile, sequence uint64) int {
		return cmp.Compare(t.Sequence, sequence)
	})
}

// countUpTo returns how many waiting placements have at most the given sequence.
func (c *chunkCopy) countUpTo(sequence uint64) int {
	count, _ := c.search(sequence + 1)
	return count
}

// ready returns the waiting placements up to c.received: those that the replacement includes, and those after it.
func (c *chunkCopy) ready() (inImage, after []region.PublishedTile) {
	split := c.countUpTo(c.replacementSequence)
	return c.waiting[:split], c.waiting[split:c.countUpTo(c.received)]
}

// takeReady removes the waiting placements up to c.received, and returns those after any replacement.
func (c *chunkCopy) takeReady() []wire.Tile {
	inImage, after := c.ready()
	tiles := make([]wire.Tile, len(after))
	for i, t := range after {
		tiles[i] = wire.Tile{Index: t.Tile, Colour: t.Colour}
	}
	early := c.waiting[len(inImage)+len(after):]
	c.waiting = append([]region.PublishedTile(nil), early...) // a quiet chunk keeps no buffer
	return tiles
}

// Sizes that decide the form of a section.
const (
	width4ColourMax = 15                   // the highest colour that fits into four bits
	imageBytes      = board.ChunkTiles / 2 // an image with four bits for each tile
	listedTileBytes = 2                    // a tile in a run or a patch

	// sectionTilesMax is the most tiles in a run or a patch. With more tiles, an image is smaller.
	sectionTilesMax = imageBytes / listedTileBytes
	// patchOverheadTiles allows for the longer header of a patch. A patch must save more tiles than this.
	patchOverheadTiles = 2
)

// apply applies the waiting changes, and returns them as a section. It picks the form that is probably smallest: a run,
// a patch or an image.
func (c *chunkCopy) apply() wire.Section {
	tiles := c.takeReady()
	if c.replacement != nil {
		return c.applyReplacement(tiles)
	}
	c.applyTiles(tiles)
	section := wire.Section{Chunk: c.id, Kind: wire.SectionRun, Tiles: tiles, Width: widthOf(tiles)}
	if last := lastPlacementPerTile(tiles); len(last)+patchOverheadTiles < len(tiles) {
		section.Kind = wire.SectionPatch
		section.Tiles = last
		section.Advance = uint64(len(tiles)) // the chunk's sequence also counts the overwritten placements
	}
	if len(section.Tiles) > sectionTilesMax {
		return c.imageSection()
	}
	return section
}

// applyReplacement applies the replacement and the placements after it. It prefers a patch to an image. A node that has
// missed a few seconds replaces hundreds of chunks at once, and so many images would fill every socket.
func (c *chunkCopy) applyReplacement(after []wire.Tile) wire.Section {
	oldTiles, oldSequence := c.tiles, c.sequence
	c.tiles = *c.replacement
	c.hash = c.tiles.Hash(c.id)
	c.sequence = c.replacementSequence
	c.recent = c.recent[:0]
	c.replacement, c.replacementSequence = nil, 0
	c.applyTiles(after)

	placements := c.sequence - oldSequence
	if placements <= sectionTilesMax {
		changed := changedTiles(&oldTiles, &c.tiles)
		if isSafePatch(int(placements), len(changed)) {
			return wire.Section{
				Chunk: c.id, Kind: wire.SectionPatch, Tiles: changed, Width: widthOf(changed), Advance: placements,
			}
		}
	}
	section := c.imageSection()
	c.packed = nil // a start replaces every chunk, and would leave a second copy of the whole board
	return section
}

// isSafePatch reports whether the tiles that differ between two images can stand for the placements between them.
//
// The difference lacks any tile that changed and then changed back. A client may hold that tile's interim colour, from
// another node, and a patch would not correct it. Each differing tile accounts for one placement, and changing a tile
// back and forth takes two more. So the patch is safe if at most one placement is unaccounted for.
func isSafePatch(placements, differingTiles int) bool {
	unaccounted := placements - differingTiles
	return differingTiles > 0 && unaccounted >= 0 && unaccounted <= 1
}

// changedTiles returns the tiles of after that differ from before.
func changedTiles(before, after *board.Tiles) (changed []wire.Tile) {
	for i, colour := range after {
		if colour != before[i] {
			changed = append(changed, wire.Tile{Index: uint16(i), Colour: colour})
		}
	}
	return changed
}

func (c *chunkCopy) applyTiles(tiles []wire.Tile) {
	for _, t := range tiles {
		p := c.id.Point(int(t.Index))
		c.hash ^= board.TileHash(p, c.tiles[t.Index]) ^ board.TileHash(p, t.Colour)
		c.tiles[t.Index] = t.Colour
	}
	c.sequence += uint64(len(tiles))
	c.packed = nil
	c.recent = append(c.recent, tiles...)
	if n := len(c.recent) - chunkRecentMax; n > 0 {
		c.recent = slices.Delete(c.recent, 0, n)
	}
}

// imageSection returns the whole chunk as an image. The protocol calls this kind of section "set": it sets every tile.
func (c *chunkCopy) imageSection() wire.Section {
	c.pack()
	return wire.Section{Chunk: c.id, Kind: wire.SectionSet, Width: c.width, Sequence: c.sequence, Image: c.packed}
}

// pack fills c.packed and c.width, unless they are current. It allocates a new slice, because sections of earlier
// frames may still refer to the old slice.
func (c *chunkCopy) pack() {
	if c.packed != nil {
		return
	}
	c.width = board.Width4
	if c.tiles.Max() > width4ColourMax {
		c.width = board.Width8
	}
	c.packed = c.tiles.AppendImage(make([]byte, 0, c.width.ImageBytes()), c.width)
}

// latestTiles returns the chunk's tiles as of c.received.
func (c *chunkCopy) latestTiles() board.Tiles {
	_, after := c.ready()
	return paint(*cmp.Or(c.replacement, &c.tiles), after)
}

// paint returns the tiles as they are after the placements.
func paint(tiles board.Tiles, placements []region.PublishedTile) board.Tiles {
	for _, t := range placements {
		tiles[t.Tile] = t.Colour
	}
	return tiles
}

// widthOf returns how many bits per colour the tiles need.
func widthOf(tiles []wire.Tile) board.Width {
	for _, t := range tiles {
		if t.Colour > width4ColourMax {
			return board.Width8
		}
	}
	return board.Width4
}

// lastPlacementPerTile leaves out each placement that a later placement overwrites, and keeps the order. It returns a
// list unchanged if the list is too short to gain from a patch.
func lastPlacementPerTile(tiles []wire.Tile) []wire.Tile {
	if len(tiles) <= 1+patchOverheadTiles {
		return tiles
	}
	seen := make(map[uint16]bool, len(tiles))
	out := make([]wire.Tile, 0, len(tiles))
	for _, t := range slices.Backward(tiles) {
		if !seen[t.Index] {
			seen[t.Index] = true
			out = append(out, t)
		}
	}
	slices.Reverse(out)
	return out
}
