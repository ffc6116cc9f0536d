package pastcache

import (
	"cmp"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/wire"
)

// Format is an encoding of a past board.
type Format string

// The formats.
const (
	Packed Format = "packed" // a wire.BoardBody
	PNG    Format = "png"
)

// fullSize is the shrink of a board that is not scaled down: one pixel for each tile.
const fullSize = 1

// MediaType returns the Content-Type.
func (f Format) MediaType() string {
	if f == PNG {
		return "image/png"
	}
	return wire.BoardType
}

// Gzipped reports whether a Cache returns this format as a gzip stream.
func (f Format) Gzipped() bool { return f == Packed }

// ViewWithin cuts a view to a board with these settings, and chooses its shrink if that is not set.
// A packed board is scaled down only on request, because programs expect its coordinates to be the real ones.
func (f Format) ViewWithin(view picture.View, settings *board.Settings) (picture.View, error) {
	if f == Packed {
		view.Shrink = cmp.Or(view.Shrink, fullSize)
	}
	return view.Within(settings.Bounds())
}

// Encode returns a canvas in this format, without gzip.
func (f Format) Encode(c *picture.Canvas, settings *board.Settings, epoch uint64) ([]byte, error) {
	if f == PNG {
		return c.PNG(settings.Palette)
	}
	body := bodyHeader(settings, c.Shrink, epoch)
	body.Chunks = make([]wire.BodyChunk, 0, len(c.Chunks()))
	for id, chunk := range c.Chunks() {
		image := chunk.Tiles.AppendImage(nil, body.ColourWidth)
		body.Chunks = append(body.Chunks, wire.BodyChunk{Chunk: id, Sequence: chunk.Sequence, Image: image})
	}
	buffer := make([]byte, 0, wire.BoardBytes(len(body.Chunks), body.ColourWidth))
	return wire.AppendBoard(buffer, &body), nil
}

// bodyHeader returns a body without chunks, with the size that the board has at a shrink.
// Its Tick and Incarnation are zero, because no frames follow a past board.
func bodyHeader(settings *board.Settings, shrink int, epoch uint64) wire.BoardBody {
	size := picture.View{Rect: settings.Bounds(), Shrink: shrink}.Pixels()
	return wire.BoardBody{Epoch: epoch, Width: size.Dx(), Height: size.Dy(), ColourWidth: settings.ColourWidth()}
}
