package pastcache

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/flate"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// A stored board is one gzip stream (RFC 1952) that consists of parts.
// Each part is compressed by itself and ends on a byte boundary, so it can be replaced without touching the others.
// A body lists its chunks row by row, and a block has two rows of chunks. So a block needs two parts, its halves.

// part describes a compressed piece of a body.
type part struct {
	Offset, Bytes        uint32 // in the gzip stream
	PlainBytes, PlainCRC uint32 // of the uncompressed bytes, for the end of the gzip stream
	PlainHash            uint64 // of the uncompressed bytes, to recognise a part that has not changed
}

// compressed is a part with its bytes.
type compressed struct {
	part
	bytes []byte
}

// compressor compresses parts.
type compressor struct {
	searching   *flate.Writer // looks for repeated bytes
	huffmanOnly *flate.Writer // only gives frequent bytes short codes, which takes about half the time
	buffer      bytes.Buffer
}

func newCompressor() *compressor {
	searching, _ := flate.NewWriter(nil, flate.BestSpeed) // only an unknown level fails
	huffmanOnly, _ := flate.NewWriter(nil, flate.HuffmanOnly)
	return &compressor{searching: searching, huffmanOnly: huffmanOnly}
}

// hasRepeats estimates whether a search for repeated bytes is worth its time. Scattered tiles and very detailed
// pictures gain little from it. But without it, most pixel art is a quarter to a half larger, and plain areas far more.
func hasRepeats(plain []byte) bool {
	const (
		sampleBytes      = 8
		distance         = board.ChunkSize // in bytes: to the same column, one or two rows higher
		samplesPerRepeat = 32              // with rarer repeats, the search is left out
	)
	samples, repeats := 0, 0
	for i := distance; i+sampleBytes <= len(plain); i += sampleBytes {
		samples++
		if [sampleBytes]byte(plain[i:]) == [sampleBytes]byte(plain[i-distance:]) {
			repeats++
		}
	}
	return repeats*samplesPerRepeat >= samples
}

func (c *compressor) compress(plain []byte) compressed {
	if len(plain) == 0 {
		return compressed{}
	}
	writer := c.huffmanOnly
	if hasRepeats(plain) {
		writer = c.searching
	}
	c.buffer.Reset()
	writer.Reset(&c.buffer)
	_, _ = writer.Write(plain) // a bytes.Buffer never fails
	_ = writer.Flush()
	p := part{
		Bytes:      uint32(c.buffer.Len()),
		PlainBytes: uint32(len(plain)),
		PlainCRC:   crc32.ChecksumIEEE(plain),
		PlainHash:  xxhash.Sum64(plain),
	}
	return compressed{part: p, bytes: bytes.Clone(c.buffer.Bytes())}
}

// The bytes around the parts of a gzip stream.
var (
	gzipHeader = []byte{0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff} // deflate, without a name, a time or an operating system
	deflateEnd = []byte{1, 0, 0, 0xff, 0xff}                   // an empty block that ends the deflate stream
)

// joinParts returns the gzip stream of some parts, and sets their offsets.
func joinParts(parts []*compressed) []byte {
	const trailerBytes = 8 // the CRC and the length of the uncompressed bytes
	size := len(gzipHeader) + len(deflateEnd) + trailerBytes
	for _, p := range parts {
		size += len(p.bytes)
	}
	stream := append(make([]byte, 0, size), gzipHeader...)
	var crc, plainBytes uint32
	for _, p := range parts {
		p.Offset = uint32(len(stream))
		stream = append(stream, p.bytes...)
		crc = joinCRCs(crc, p.PlainCRC, p.PlainBytes)
		plainBytes += p.PlainBytes
	}
	stream = append(stream, deflateEnd...)
	stream = binary.LittleEndian.AppendUint32(stream, crc)
	return binary.LittleEndian.AppendUint32(stream, plainBytes)
}

var zeros [1 << 13]byte

// joinCRCs returns the checksum of two texts in a row, from the checksum of each.
// A CRC is linear, so crc(a+b) = crc(a+z) ^ crc(z) ^ crc(b), where z is as many zero bytes as b has bytes.
func joinCRCs(first, second, secondBytes uint32) uint32 {
	var ofZeros uint32
	for secondBytes > 0 {
		n := min(secondBytes, uint32(len(zeros)))
		first = crc32.Update(first, crc32.IEEETable, zeros[:n])
		ofZeros = crc32.Update(ofZeros, crc32.IEEETable, zeros[:n])
		secondBytes -= n
	}
	return first ^ ofZeros ^ second
}

// The rows of chunks in a block.
const (
	upperRow     = 0
	lowerRow     = 1
	chunksPerRow = 2
)

// half is the part with one row of a block's chunks.
type half struct {
	block board.BlockID
	row   int
	compressed
}

func (h *half) firstChunk() board.ChunkID { return h.block.Chunk(chunksPerRow * h.row) }

// packer makes the parts of a packed board that is not scaled down.
type packer struct {
	*compressor
	area         board.Rect
	header       wire.BoardBody
	image, plain []byte // reused
}

func newPacker(r *request) *packer {
	return &packer{compressor: newCompressor(), area: r.view.Rect, header: bodyHeader(&r.settings, fullSize, r.epoch)}
}

// pack returns the half that replaces old, from the chunks of its block, which are in order.
// It returns old itself if the picture is the same.
func (p *packer) pack(old half, chunks []board.PastChunk) half {
	p.plain = p.plain[:0]
	for _, c := range chunks {
		inRow := c.Chunk.IndexInBlock()/chunksPerRow == old.row
		if inRow && c.Chunk.Rect().Overlaps(p.area) {
			p.image = c.Tiles.AppendImage(p.image[:0], p.header.ColourWidth)
			chunk := wire.BodyChunk{Chunk: c.Chunk, Sequence: c.Sequence, Image: p.image}
			p.plain = wire.AppendBoardChunk(p.plain, chunk)
		}
	}
	if xxhash.Sum64(p.plain) == old.PlainHash {
		return old
	}
	return half{block: old.block, row: old.row, compressed: p.compress(p.plain)}
}

// join returns the gzipped body with these halves, which are in order. It sets their offsets.
func (p *packer) join(halves []half) []byte {
	bytesPerChunk := wire.BoardBytes(1, p.header.ColourWidth) - wire.BoardBytes(0, p.header.ColourWidth)
	chunkCount := 0
	for _, h := range halves {
		chunkCount += int(h.PlainBytes) / bytesPerChunk
	}
	header := p.compress(wire.AppendBoardHeader(nil, &p.header, chunkCount))
	parts := []*compressed{&header}
	for i := range halves {
		parts = append(parts, &halves[i].compressed)
	}
	return joinParts(parts)
}
