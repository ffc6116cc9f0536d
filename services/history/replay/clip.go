package replay

import (
	"encoding/binary"
	"fmt"

	"github.com/klauspost/compress/s2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// clip has all that is needed to draw a block at any time of one segment.
// Playing it is many times faster than reading the segment's commits.
// A clip shows what really happened, so no job changes it. It does not say who placed a tile.
//
// Its bytes are, with integers in little-endian order:
//
//	uint32  the length of the next field
//	bytes   the checkpoint before the segment, compressed with S2
//
// Then follows each placement, in the order of the journal:
//
//	varint  its time, minus that of the placement before it; the first one has its full time
//	uint16  its blockTile
//	byte    its colour
type clip struct {
	bytes []byte

	// Only addTile sets the fields below, so a clip from a file lacks them.
	count    int        // of the placements
	lastMs   int64      // the time of the last placement
	latestMs int64      // the latest time of all placements
	marks    []clipMark // one after every markEvery placements
}

const (
	lengthBytes        = 4 // of the clip's first field
	tileAndColourBytes = 3 // of a placement, after its time

	// markEvery is the number of placements between two marks.
	// upTo begins at a mark, so it decodes about that many, unless some placements were late.
	markEvery = 64
)

// clipMark is a place from which a clip's placements can be decoded.
type clipMark struct {
	offset   int   // in the encoded placements
	lastMs   int64 // the time of the placement before it
	latestMs int64 // the latest time of all placements before it
}

// newClip returns a clip that starts from a checkpoint, and has no placements yet.
func newClip(start *store.Checkpoint) clip {
	//lint:ignore SA1019 The stored files of past boards hold S2.
	compressed := s2.Encode(nil, start.AppendTo(nil))
	length := binary.LittleEndian.AppendUint32(nil, uint32(len(compressed)))
	return clip{bytes: append(length, compressed...)}
}

// add appends the next placement of the journal.
func (c *clip) add(p *board.Placement) { c.addTile(p.AtMs, blockTileOf(p.Point()), p.Colour) }

func (c *clip) addTile(atMs int64, tile blockTile, colour board.Colour) {
	c.bytes = binary.AppendVarint(c.bytes, atMs-c.lastMs)
	c.bytes = binary.LittleEndian.AppendUint16(c.bytes, uint16(tile))
	c.bytes = append(c.bytes, byte(colour))
	c.lastMs = atMs
	c.latestMs = max(c.latestMs, atMs)
	c.count++
	if c.count%markEvery == 0 {
		_, placements := c.parts()
		c.marks = append(c.marks, clipMark{offset: len(placements), lastMs: c.lastMs, latestMs: c.latestMs})
	}
}

// parts returns the compressed checkpoint and the encoded placements.
func (c *clip) parts() (checkpoint, placements []byte) {
	end := lengthBytes + binary.LittleEndian.Uint32(c.bytes)
	return c.bytes[lengthBytes:end], c.bytes[end:]
}

// clipDecoder decodes the placements of a clip, one by one.
type clipDecoder struct {
	rest []byte // not decoded yet

	// The placement that was decoded last.
	atMs   int64
	tile   blockTile
	colour board.Colour
}

func (c *clip) decoder() clipDecoder {
	_, placements := c.parts()
	return clipDecoder{rest: placements}
}

// next decodes the next placement. There must be one.
func (d *clipDecoder) next() {
	sinceLastMs, timeBytes := binary.Varint(d.rest)
	tileAndColour := d.rest[timeBytes:]
	d.atMs += sinceLastMs
	d.tile = blockTile(binary.LittleEndian.Uint16(tileAndColour))
	d.colour = board.Colour(tileAndColour[2])
	d.rest = tileAndColour[tileAndColourBytes:]
}

// mayHaveMoreUpTo reports whether a placement of atMs or earlier may still follow. s is the clip's segment.
// The placements are only roughly in time order: each is at most s.MaxDelayMs earlier than those before it.
func (d *clipDecoder) mayHaveMoreUpTo(atMs int64, s store.Segment) bool {
	return len(d.rest) > 0 && d.atMs-s.MaxDelayMs <= atMs
}

// upTo returns the encoded placements, up to and including the last one of atMs or earlier. s is the clip's segment.
func (c *clip) upTo(s store.Segment, atMs int64) []byte {
	var from clipMark
	for _, mark := range c.marks {
		if mark.latestMs <= atMs {
			from = mark
		}
	}
	_, placements := c.parts()
	end := from.offset
	d := clipDecoder{rest: placements[from.offset:], atMs: from.lastMs}
	for d.mayHaveMoreUpTo(atMs, s) {
		d.next()
		if d.atMs <= atMs {
			end = len(placements) - len(d.rest)
		}
	}
	return placements[:end]
}

// tiles yields the tile of each placement, in the order of the journal.
func (c *clip) tiles(yield func(blockTile) bool) {
	d := c.decoder()
	for len(d.rest) > 0 {
		d.next()
		if !yield(d.tile) {
			return
		}
	}
}

// start returns the block's tiles before the clip's first placement.
func (c *clip) start(id board.BlockID) (*blockChunks, error) {
	compressed, _ := c.parts()
	encoded, err := s2.Decode(nil, compressed)
	if err != nil {
		return nil, fmt.Errorf("unpack a clip: %w", err)
	}
	checkpoint, err := store.DecodeCheckpoint(id, encoded)
	return &checkpoint.Chunks, err
}

// play returns the clip's checkpoint with the placements up to and including atMs on it. s is the clip's segment.
func (c *clip) play(id board.BlockID, s store.Segment, atMs int64) (*blockChunks, error) {
	chunks, err := c.start(id)
	if err != nil {
		return nil, err
	}
	c.paint(chunks, sequencesOf(chunks), id, s, atMs)
	return chunks, nil
}

// playOnto is like play, but paints onto the result of an earlier clip.
func (c *clip) playOnto(chunks *blockChunks, id board.BlockID, s store.Segment, atMs int64) error {
	start, err := c.start(id)
	if err != nil {
		return err
	}
	c.paint(chunks, sequencesOf(start), id, s, atMs)
	return nil
}

// chunkSequences has the sequence number of each chunk of a block.
type chunkSequences [board.BlockChunks]uint64

func sequencesOf(chunks *blockChunks) chunkSequences {
	var sequences chunkSequences
	for i, chunk := range chunks {
		if chunk != nil {
			sequences[i] = chunk.Sequence
		}
	}
	return sequences
}

// paint paints the placements up to and including atMs onto chunks. sequences are those of the clip's checkpoint.
// Sequence numbers have no gaps (I4). So paint counts on from these, and the clip need not store any.
func (c *clip) paint(chunks *blockChunks, sequences chunkSequences, id board.BlockID, s store.Segment, atMs int64) {
	d := c.decoder()
	for d.mayHaveMoreUpTo(atMs, s) {
		d.next()
		i := d.tile.chunk()
		sequences[i]++
		if d.atMs > atMs {
			continue
		}
		if chunks[i] == nil {
			chunks[i] = &board.PastChunk{Chunk: id.Chunk(i), Tiles: new(board.Tiles)}
		}
		chunks[i].Sequence = sequences[i]
		chunks[i].Tiles[d.tile.inChunk()] = d.colour
	}
}
