package replay

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// blockChunks are the chunks of a block, by their index in it. A chunk without placements is nil.
type blockChunks = [board.BlockChunks]*board.PastChunk

// blockTile numbers the tiles of a block, chunk by chunk.
type blockTile uint16

// tilesInBlock is the number of tiles in a block.
const tilesInBlock blockTile = board.BlockChunks * board.ChunkTiles

func blockTileOf(at board.Point) blockTile {
	return blockTile(at.Chunk().IndexInBlock()*board.ChunkTiles + at.Tile())
}

// chunk returns the index of the tile's chunk in its block.
func (t blockTile) chunk() int { return int(t) / board.ChunkTiles }

// inChunk returns the index of the tile in its chunk.
func (t blockTile) inChunk() int { return int(t) % board.ChunkTiles }

// point returns where the tile of a block lies on the board.
func (t blockTile) point(id board.BlockID) board.Point { return id.Chunk(t.chunk()).Point(t.inChunk()) }

// colourIn returns the tile's colour in a picture of its block.
func (t blockTile) colourIn(chunks *blockChunks) board.Colour {
	if chunk := chunks[t.chunk()]; chunk != nil {
		return chunk.Tiles[t.inChunk()]
	}
	return 0
}

// newestVersionIn returns the version of the commit that placed the tile last, or 0 if none has.
func (t blockTile) newestVersionIn(state *store.BlockState) uint64 {
	if chunk := state.Chunks[t.chunk()]; chunk != nil {
		return chunk.Versions.At(t.inChunk())
	}
	return 0
}
