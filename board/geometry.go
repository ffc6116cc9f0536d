package board

import (
	"cmp"
	"fmt"
)

// Sizes of the fixed grids. They are part of the wire protocol and of the stored data and never change.
const (
	// ChunkSize is the side of a chunk in tiles. Clients subscribe to chunks, and each chunk numbers its own placements.
	ChunkSize = 50
	// ChunkTiles is the number of tiles in a chunk.
	ChunkTiles = ChunkSize * ChunkSize
	// BlockSize is the side of a block in tiles. Each block has its own journal in the store.
	BlockSize = 100
	// BlockChunks is the number of chunks in a block.
	BlockChunks = (BlockSize / ChunkSize) * (BlockSize / ChunkSize)
	// SideMax is the largest width and height of a board in tiles.
	SideMax = 10_000
	// chunksPerBlockSide is how many chunks lie along one side of a block.
	chunksPerBlockSide = BlockSize / ChunkSize
)

// Point is the position of a tile: X grows to the right, Y downwards, from (0,0).
type Point struct{ X, Y int }

// String returns "(x,y)".
func (p Point) String() string { return fmt.Sprintf("(%d,%d)", p.X, p.Y) }

// ChunkID identifies a chunk: row*256 + column, in chunks. It does not depend on the board's size.
type ChunkID uint16

// BlockID identifies a block: row*256 + column, in blocks. It does not depend on the board's size or the size of regions.
type BlockID uint16

// NewChunkID returns the ID of the chunk at a column and row, both 0..199.
func NewChunkID(col, row int) ChunkID { return ChunkID(row<<8 | col) }

// NewBlockID returns the ID of the block at a column and row, both 0..99.
func NewBlockID(col, row int) BlockID { return BlockID(row<<8 | col) }

// Col returns the chunk's column.
func (c ChunkID) Col() int { return int(c & 0xff) }

// Row returns the chunk's row.
func (c ChunkID) Row() int { return int(c >> 8) }

// Valid reports whether the chunk lies on the largest possible board.
func (c ChunkID) Valid() bool { return c.Col() < SideMax/ChunkSize && c.Row() < SideMax/ChunkSize }

// Origin returns the chunk's upper left tile.
func (c ChunkID) Origin() Point { return Point{c.Col() * ChunkSize, c.Row() * ChunkSize} }

// Block returns the block that holds the chunk.
func (c ChunkID) Block() BlockID {
	return NewBlockID(c.Col()/chunksPerBlockSide, c.Row()/chunksPerBlockSide)
}

// IndexInBlock returns the chunk's index in its block, 0..3, row by row.
func (c ChunkID) IndexInBlock() int {
	return (c.Row()%chunksPerBlockSide)*chunksPerBlockSide + c.Col()%chunksPerBlockSide
}

// Point returns the board position of one of the chunk's tiles. tile is its index, 0..2499, row by row.
func (c ChunkID) Point(tile int) Point {
	o := c.Origin()
	return Point{o.X + tile%ChunkSize, o.Y + tile/ChunkSize}
}

// Col returns the block's column.
func (b BlockID) Col() int { return int(b & 0xff) }

// Row returns the block's row.
func (b BlockID) Row() int { return int(b >> 8) }

// Valid reports whether the block lies on the largest possible board.
func (b BlockID) Valid() bool { return b.Col() < SideMax/BlockSize && b.Row() < SideMax/BlockSize }

// Origin returns the block's upper left tile.
func (b BlockID) Origin() Point { return Point{b.Col() * BlockSize, b.Row() * BlockSize} }

// Chunks returns the block's chunks row by row.
func (b BlockID) Chunks() [BlockChunks]ChunkID {
	var out [BlockChunks]ChunkID
	for slot := range out {
		out[slot] = b.Chunk(slot)
	}
	return out
}

// Chunk returns the chunk of the block whose IndexInBlock is slot.
func (b BlockID) Chunk(slot int) ChunkID {
	return NewChunkID(b.Col()*chunksPerBlockSide+slot%chunksPerBlockSide, b.Row()*chunksPerBlockSide+slot/chunksPerBlockSide)
}

// Chunk returns the chunk that holds the tile. The point must lie within 0..9999.
func (p Point) Chunk() ChunkID { return NewChunkID(p.X/ChunkSize, p.Y/ChunkSize) }

// Tile returns the tile's index in its chunk, 0..2499, row by row.
func (p Point) Tile() int { return (p.Y%ChunkSize)*ChunkSize + p.X%ChunkSize }

// Block returns the block that holds the tile. The point must lie within 0..9999.
func (p Point) Block() BlockID { return NewBlockID(p.X/BlockSize, p.Y/BlockSize) }

// Rect is a rectangle of tiles; X and Y are its upper left tile, Width and Height its extent in tiles.
type Rect struct {
	X      int `json:"x"`
	Y      int `json:"y"`
	Width  int `json:"width"`
	Height int `json:"height"`
}

// Valid reports whether the rectangle is not empty and fits on the largest possible board. It subtracts, because adding could overflow.
func (r Rect) Valid() bool {
	return r.X >= 0 && r.Y >= 0 && r.X < SideMax && r.Y < SideMax &&
		r.Width >= 1 && r.Height >= 1 && r.Width <= SideMax-r.X && r.Height <= SideMax-r.Y
}

// Contains reports whether the tile lies in the rectangle.
func (r Rect) Contains(p Point) bool {
	return p.X >= r.X && p.Y >= r.Y && p.X < r.X+r.Width && p.Y < r.Y+r.Height
}

// Overlaps reports whether the rectangles have a tile in common.
func (r Rect) Overlaps(o Rect) bool {
	return max(r.X, o.X) < min(r.X+r.Width, o.X+o.Width) && max(r.Y, o.Y) < min(r.Y+r.Height, o.Y+o.Height)
}

// Union returns the smallest rectangle that contains both. The zero Rect adds nothing.
func (r Rect) Union(o Rect) Rect {
	if r == (Rect{}) || o == (Rect{}) {
		return cmp.Or(r, o)
	}
	x, y := min(r.X, o.X), min(r.Y, o.Y)
	return Rect{X: x, Y: y, Width: max(r.X+r.Width, o.X+o.Width) - x, Height: max(r.Y+r.Height, o.Y+o.Height) - y}
}

// Intersect returns the intersection of two rectangles, which must overlap.
func (r Rect) Intersect(o Rect) Rect {
	x, y := max(r.X, o.X), max(r.Y, o.Y)
	return Rect{x, y, min(r.X+r.Width, o.X+o.Width) - x, min(r.Y+r.Height, o.Y+o.Height) - y}
}

// Rect returns the area that the chunk covers.
func (c ChunkID) Rect() Rect {
	o := c.Origin()
	return Rect{o.X, o.Y, ChunkSize, ChunkSize}
}

// Rect returns the area that the block covers.
func (b BlockID) Rect() Rect {
	o := b.Origin()
	return Rect{o.X, o.Y, BlockSize, BlockSize}
}

// ChunkGrid returns how many columns and rows of chunks cover a board of the given width and height in tiles.
func ChunkGrid(width, height int) (cols, rows int) {
	return (width + ChunkSize - 1) / ChunkSize, (height + ChunkSize - 1) / ChunkSize
}

// Everywhere returns the rectangle that contains every board. In a rollback or a removal, it selects the whole board with its hidden tiles.
func Everywhere() Rect { return Rect{Width: SideMax, Height: SideMax} }
