package feed

// This file keeps one chunk of the feed's copy of the board, and turns the chunk's changes into a section of a frame.

import (
	"slices"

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
	received            uint64       // the sequence that the chunk will have after the next frame
	highestSeen         uint64       // the highest sequence of a placement that was dropped because of a gap
	replacement         *board.Tiles // an image that replaces tiles in the next frame, or nil
	replacementSequence uint64       // the sequence of replacement
	waiting             []wire.Tile  // placements for the next frame, which come after any replacement
	isDirty             bool         // the chunk is in Feed.dirty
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
	if c.replacement != nil {
		return c.applyReplacement()
	}
	tiles := slices.Clone(c.waiting) // subscribers still read the section after c.waiting is reused
	c.waiting = c.waiting[:0]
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
func (c *chunkCopy) applyReplacement() wire.Section {
	oldTiles, oldSequence := c.tiles, c.sequence
	c.tiles = *c.replacement
	c.hash = c.tiles.Hash(c.id)
	c.sequence = c.replacementSequence
	c.recent = c.recent[:0]
	c.replacement = nil
	c.packed = nil
	c.applyTiles(c.waiting)
	c.waiting = c.waiting[:0]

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

// latestTiles returns the chunk's tiles, including those that wait for the next frame.
func (c *chunkCopy) latestTiles() board.Tiles {
	tiles := c.tiles
	if c.replacement != nil {
		tiles = *c.replacement
	}
	for _, t := range c.waiting {
		tiles[t.Index] = t.Colour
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
