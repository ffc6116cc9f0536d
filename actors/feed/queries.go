package feed

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// This file answers requests from the feed's copy of the board.

// repair returns one frame that brings a client's chunks up to date, or nil if they are current. chunks holds the
// sequences that the client has.
func (f *Feed) repair(chunks []wire.ChunkAt) wire.Prepared {
	sections := f.repairSections(chunks)
	if len(sections) == 0 {
		return nil
	}
	// A buffer that grew step by step would be most of the garbage of a crowd that reconnects.
	const sectionHeaderBytes, tileBytes = 8, 3 // enough for nearly every repair
	size := wire.SealRoom
	for i := range sections {
		size += sectionHeaderBytes + tileBytes*len(sections[i].Tiles) + len(sections[i].Image)
	}
	frame := &wire.Frame{Tick: f.frameNumber, Repair: true, Sections: sections}
	return wire.Seal(wire.AppendServer(make([]byte, wire.SealRoom, size), frame))
}

// repairSections returns a section for each chunk whose sequence differs from the client's. The section is a run if the
// client is behind and the feed still has the missed placements. Otherwise it is an image. The result is valid until
// the next call or frame.
func (f *Feed) repairSections(chunks []wire.ChunkAt) []wire.Section {
	chunks = slices.Clone(chunks)
	slices.SortFunc(chunks, func(a, b wire.ChunkAt) int { return cmp.Compare(a.Chunk, b.Chunk) })
	chunks = slices.CompactFunc(chunks, func(a, b wire.ChunkAt) bool { return a.Chunk == b.Chunk })
	sections := f.sections[:0]
	for _, at := range chunks {
		c := f.chunks[at.Chunk]
		if c == nil || c.sequence == at.Sequence || !f.rules.Settings().HasChunk(at.Chunk) {
			continue
		}
		missed := c.sequence - at.Sequence
		if at.Sequence < c.sequence && missed <= uint64(len(c.recent)) {
			tiles := c.recent[len(c.recent)-int(missed):]
			sections = append(sections, wire.Section{
				Chunk: c.id, Kind: wire.SectionRun, Width: widthOf(tiles), Sequence: at.Sequence, Tiles: tiles,
			})
			continue
		}
		sections = append(sections, c.imageSection())
	}
	f.sections = sections
	return sections
}

// colour looks up the current colour of a refused tile.
func (f *Feed) colour(m GetColour) ColourReply {
	at := m.Refusal.At
	reply := ColourReply{Session: m.Session, Refusal: m.Refusal, Known: f.rules.Settings().Bounds().Contains(at)}
	if !reply.Known {
		return reply
	}
	if c := f.chunks[at.Chunk()]; c != nil { // a chunk without placements has colour 0
		reply.Colour = c.tiles[at.Tile()]
	}
	return reply
}

// latestImages returns the latestImage of each chunk with placements that overlaps an area.
func (f *Feed) latestImages(area board.Rect) (images []region.ChunkImage) {
	for row := area.Y / board.ChunkSize; row*board.ChunkSize < area.Y+area.Height; row++ {
		for col := area.X / board.ChunkSize; col*board.ChunkSize < area.X+area.Width; col++ {
			if image := f.latestImage(board.NewChunkID(col, row)); image.Tiles != nil {
				images = append(images, image)
			}
		}
	}
	return images
}

// latestImage returns a copy of a chunk, including the changes that wait for the next frame.
func (f *Feed) latestImage(id board.ChunkID) region.ChunkImage {
	c := f.chunks[id]
	if c == nil || c.received == 0 {
		return region.ChunkImage{Chunk: id}
	}
	tiles := c.latestTiles()
	return region.ChunkImage{Chunk: id, Sequence: c.received, Tiles: &tiles}
}
