package wire

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
)

// Lists of chunks are strictly ascending on the wire, and decoders reject any other order. Encoders sort a copy if
// necessary, and panic on a duplicate chunk.

// sortedByChunk returns a copy of list sorted by chunk, or list itself if it is already sorted.
func sortedByChunk[T any](list []T, chunk func(*T) board.ChunkID) []T {
	sorted := true
	for i := 1; i < len(list); i++ {
		sorted = sorted && chunk(&list[i-1]) < chunk(&list[i])
	}
	if sorted {
		return list
	}
	list = slices.Clone(list)
	slices.SortFunc(list, func(a, b T) int { return cmp.Compare(chunk(&a), chunk(&b)) })
	for i := 1; i < len(list); i++ {
		if chunk(&list[i-1]) == chunk(&list[i]) {
			panic(fmt.Sprintf("wire: chunk %d is named twice in one message", chunk(&list[i])))
		}
	}
	return list
}

// chunkDelta returns a chunk's distance from the previous one in its list. The first is relative to chunk 0.
func chunkDelta(previous, chunk board.ChunkID) uint64 { return uint64(chunk - previous) }

func appendChunksAt(dst []byte, list []ChunkAt) []byte {
	list = sortedByChunk(list, func(c *ChunkAt) board.ChunkID { return c.Chunk })
	dst = binary.AppendUvarint(dst, uint64(len(list)))
	previous := board.ChunkID(0)
	for _, c := range list {
		dst = binary.AppendUvarint(dst, chunkDelta(previous, c.Chunk))
		dst = binary.AppendUvarint(dst, c.Sequence)
		previous = c.Chunk
	}
	return dst
}

func decodeChunksAt(r *reader, chunksMax int) []ChunkAt {
	n := r.count(2) // two varints
	if n > chunksMax {
		r.fail("too many chunks")
	}
	if n == 0 || r.err != nil {
		return nil
	}
	list := make([]ChunkAt, n)
	previous := board.ChunkID(0)
	for i := range list {
		c := r.chunkAfter(previous, i == 0, r.uvarint())
		list[i] = ChunkAt{Chunk: c, Sequence: r.uvarint()}
		previous = c
	}
	return list
}

func appendChunkHashes(dst []byte, list []ChunkHash) []byte {
	list = sortedByChunk(list, func(c *ChunkHash) board.ChunkID { return c.Chunk })
	dst = binary.AppendUvarint(dst, uint64(len(list)))
	previous := board.ChunkID(0)
	for _, c := range list {
		dst = binary.AppendUvarint(dst, chunkDelta(previous, c.Chunk))
		dst = binary.AppendUvarint(dst, c.Sequence)
		dst = binary.LittleEndian.AppendUint64(dst, c.Tiles)
		previous = c.Chunk
	}
	return dst
}

func decodeChunkHashes(r *reader) []ChunkHash {
	n := r.count(10) // two varints and a hash
	if n == 0 || r.err != nil {
		return nil
	}
	list := make([]ChunkHash, n)
	previous := board.ChunkID(0)
	for i := range list {
		c := r.chunkAfter(previous, i == 0, r.uvarint())
		list[i] = ChunkHash{Chunk: c, Sequence: r.uvarint(), Tiles: r.u64()}
		previous = c
	}
	return list
}
