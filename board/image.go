package board

import (
	"fmt"
)

// Width is the number of bits that encode a colour: 4 for palettes of up to 16 colours, otherwise 8.
type Width uint8

// The two widths.
const (
	Width4 Width = 4
	Width8 Width = 8
)

// WidthFor returns the width that a palette of the given number of colours needs.
func WidthFor(colours int) Width {
	if colours <= 16 {
		return Width4
	}
	return Width8
}

// ImageBytes returns the size of a packed chunk image in bytes: 1,250 or 2,500.
func (w Width) ImageBytes() int { return ChunkTiles * int(w) / 8 }

// Tiles are the colours of one chunk, row by row.
type Tiles [ChunkTiles]Colour

// AppendImage appends the chunk's packed image to dst. Width4 packs two tiles into a byte, the left one in the high bits.
// It truncates colours above 15, so callers must choose a sufficient width (see WidthFor and Max).
func (t *Tiles) AppendImage(dst []byte, w Width) []byte {
	start := len(dst)
	if w == Width8 {
		dst = append(dst, make([]byte, ChunkTiles)...)
		image := (*[ChunkTiles]byte)(dst[start:]) // an array needs no bounds checks
		for i, c := range t {
			image[i] = byte(c)
		}
		return dst
	}
	dst = append(dst, make([]byte, ChunkTiles/2)...)
	image := (*[ChunkTiles / 2]byte)(dst[start:])
	for i := range image {
		image[i] = byte(t[2*i])<<4 | byte(t[2*i+1])&0x0f
	}
	return dst
}

// Max returns the highest colour on the chunk.
func (t *Tiles) Max() Colour {
	var highest Colour
	for _, c := range t {
		highest = max(highest, c)
	}
	return highest
}

// SetImage fills the chunk from a packed image.
func (t *Tiles) SetImage(image []byte, w Width) error {
	if w != Width4 && w != Width8 {
		return fmt.Errorf("board: chunk image of width %d", w)
	}
	if len(image) != w.ImageBytes() {
		return fmt.Errorf("board: chunk image of %d bytes, want %d", len(image), w.ImageBytes())
	}
	if w == Width8 {
		for i, b := range image {
			t[i] = Colour(b)
		}
		return nil
	}
	for i, b := range image {
		t[2*i] = Colour(b >> 4)
		t[2*i+1] = Colour(b & 0x0f)
	}
	return nil
}

// Hash returns the XOR of the hashes of the chunk's tiles.
func (t *Tiles) Hash(c ChunkID) uint64 {
	var h uint64
	for i, colour := range t {
		if colour != 0 {
			h ^= TileHash(c.Point(i), colour)
		}
	}
	return h
}
