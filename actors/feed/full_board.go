package feed

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/wire"
)

// This file combines the regions' blocks into the full board. A region sends the images of a block's chunks when it
// has loaded the block's snapshot, and whenever the feed asks. Placements then keep the feed's copy current.

// blockImages keeps each image that is newer than the feed's chunk.
func (f *Feed) blockImages(wallMs int64, m BlockImages) {
	for _, image := range m.Chunks {
		c := f.ensureChunk(image.Chunk)
		if image.Sequence > c.received {
			c.addImage(wallMs, image)
			f.markDirty(c)
		}
	}
	if !f.hasGap(m.Block) {
		delete(f.gaps, m.Block)
	}
}

// body encodes the full board as of the newest frame.
func (f *Feed) body() PublishedBody {
	s := f.rules.Settings()
	b := wire.BoardBody{
		Epoch: f.epoch, Incarnation: f.incarnation, Tick: f.frameNumber,
		Width: s.Width, Height: s.Height, ColourWidth: s.ColourWidth(),
	}
	for id, c := range f.chunks {
		if c.sequence == 0 || !s.HasChunk(id) {
			continue
		}
		c.pack()
		image := c.packed
		if c.width != b.ColourWidth {
			image = c.tiles.AppendImage(nil, b.ColourWidth)
		}
		b.Chunks = append(b.Chunks, wire.BodyChunk{Chunk: id, Sequence: c.sequence, Image: image})
	}
	slices.SortFunc(b.Chunks, func(x, y wire.BodyChunk) int { return cmp.Compare(x.Chunk, y.Chunk) })
	buffer := make([]byte, 0, wire.BoardBytes(len(b.Chunks), b.ColourWidth))
	return PublishedBody{Tick: f.frameNumber, Body: wire.AppendBoard(buffer, &b)}
}
