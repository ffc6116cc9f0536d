package past

import (
	"encoding/binary"
	"fmt"

	"github.com/klauspost/compress/s2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// blockChunks are the chunks of a block by index in the block.
type blockChunks = [board.BlockChunks]*board.PastChunk

// blockTile numbers the tiles of a block, chunk by chunk.
type blockTile uint16

func blockTileOf(at board.Point) blockTile {
	return blockTile(at.Chunk().IndexInBlock()*board.ChunkTiles + at.Tile())
}

func (t blockTile) chunk() int { return int(t) / board.ChunkTiles }
func (t blockTile) tile() int  { return int(t) % board.ChunkTiles }

func (t blockTile) point(b board.BlockID) board.Point { return b.Chunk(t.chunk()).Point(t.tile()) }

// clip has all that is needed to draw a block at any time of one segment: the checkpoint before the segment,
// and the time, tile and colour of each placement. Playing a clip is many times faster than reading its commits.
// A clip shows what really happened, so no job changes it. It has no users.
type clip struct {
	bytes []byte // the length of the compressed checkpoint, that checkpoint, and about 5 bytes for each placement

	// Only add sets the fields below, so a clip from a file lacks them.
	count            int
	lastMs, latestMs int64      // the time of the last placement, and the highest of all
	marks            []clipMark // after every markEvery placements
}

// markEvery is how many placements upTo has to decode, unless some were late.
const markEvery = 64

// clipMark is a place from which a clip's placements can be decoded.
type clipMark struct {
	offset           int // in the placements
	lastMs, latestMs int64
}

// newClip returns a clip that starts from a checkpoint, and has no placements yet.
func newClip(start *store.Checkpoint) clip {
	//lint:ignore SA1019 The files of past boards hold S2, and 0.4.0 reads them too.
	compressed := s2.Encode(nil, start.AppendTo(nil))
	return clip{bytes: append(binary.LittleEndian.AppendUint32(nil, uint32(len(compressed))), compressed...)}
}

// add appends the next placement of the journal.
func (c *clip) add(p *board.Placement) {
	c.bytes = binary.AppendVarint(c.bytes, p.AtMs-c.lastMs)
	c.bytes = binary.LittleEndian.AppendUint16(c.bytes, uint16(blockTileOf(p.Point())))
	c.bytes = append(c.bytes, byte(p.Colour))
	c.lastMs, c.latestMs = p.AtMs, max(c.latestMs, p.AtMs)
	c.count++
	if c.count%markEvery == 0 {
		_, placements := c.parts()
		c.marks = append(c.marks, clipMark{len(placements), c.lastMs, c.latestMs})
	}
}

func (c *clip) parts() (start, placements []byte) {
	end := 4 + binary.LittleEndian.Uint32(c.bytes)
	return c.bytes[4:end], c.bytes[end:]
}

// upTo returns the encoded placements through the last one of atMs or earlier. s is the clip's segment.
func (c *clip) upTo(s store.Segment, atMs int64) []byte {
	var from clipMark
	for _, mark := range c.marks {
		if mark.latestMs <= atMs {
			from = mark
		}
	}
	_, all := c.parts()
	read, end := from.offset, from.offset
	for placedMs := from.lastMs; read < len(all) && placedMs-s.MaxDelayMs <= atMs; {
		sinceLastMs, n := binary.Varint(all[read:])
		placedMs, read = placedMs+sinceLastMs, read+n+3
		if placedMs <= atMs {
			end = read
		}
	}
	return all[:end]
}

// tiles yields the tile of each placement, in the order of the journal.
func (c *clip) tiles(yield func(blockTile) bool) {
	for _, rest := c.parts(); len(rest) > 0; {
		_, n := binary.Varint(rest)
		if !yield(blockTile(binary.LittleEndian.Uint16(rest[n:]))) {
			return
		}
		rest = rest[n+3:]
	}
}

// start returns the block's tiles before the clip's first placement.
func (c *clip) start(b board.BlockID) (blockChunks, error) {
	compressed, _ := c.parts()
	encoded, err := s2.Decode(nil, compressed)
	if err != nil {
		return blockChunks{}, fmt.Errorf("unpack a clip: %w", err)
	}
	checkpoint, err := store.DecodeCheckpoint(b, encoded)
	return checkpoint.Chunks, err
}

// play paints the placements up to and including atMs onto chunks, and returns those.
// If chunks is nil, it begins with the clip's checkpoint. s is the clip's segment.
func (c *clip) play(b board.BlockID, s store.Segment, chunks *blockChunks, atMs int64) (*blockChunks, error) {
	start, err := c.start(b)
	if err != nil {
		return nil, err
	}
	var sequences [board.BlockChunks]uint64 // they have no gaps (I4), so the clip need not store them
	for i, chunk := range start {
		if chunk != nil {
			sequences[i] = chunk.Sequence
		}
	}
	if chunks == nil {
		chunks = &start
	}
	_, rest := c.parts()
	for placedMs := int64(0); len(rest) > 0 && placedMs-s.MaxDelayMs <= atMs; {
		sinceLastMs, n := binary.Varint(rest)
		tile, colour := blockTile(binary.LittleEndian.Uint16(rest[n:])), board.Colour(rest[n+2])
		placedMs, rest = placedMs+sinceLastMs, rest[n+3:]
		i := tile.chunk()
		sequences[i]++
		if placedMs > atMs {
			continue
		}
		if chunks[i] == nil {
			chunks[i] = &board.PastChunk{Chunk: b.Chunk(i), Tiles: new(board.Tiles)}
		}
		chunks[i].Sequence, chunks[i].Tiles[tile.tile()] = sequences[i], colour
	}
	return chunks, nil
}
