// Package pagetoken encodes a position in a history as the token of its next page.
package pagetoken

import (
	"encoding/base64"
	"encoding/binary"
	"hash/crc32"

	"github.com/placed-board/placed/board"
)

// A page token is a cursor plus a checksum of the cursor, the epoch, and the tile or user. It needs no key, so any node can read it.
// The checksum cheaply rejects mistyped tokens and those of other histories.
// Forging one is harmless, because the cursor is checked against the journal.
const (
	pageVersion       = 1
	pageChecksumBytes = 4
)

var pageTable = crc32.MakeTable(crc32.Castagnoli)

func pageChecksum(cursor []byte, epoch uint64, subject string) uint32 {
	b := binary.LittleEndian.AppendUint64(nil, epoch)
	return crc32.Checksum(append(append(b, cursor...), subject...), pageTable)
}

func Encode(c board.HistoryCursor, epoch uint64, subject string) string {
	b := binary.AppendUvarint([]byte{pageVersion}, uint64(c.Block))
	b = binary.AppendUvarint(b, c.Version)
	b = binary.AppendUvarint(b, uint64(c.Index))
	b = binary.LittleEndian.AppendUint32(b, pageChecksum(b, epoch, subject))
	return base64.RawURLEncoding.EncodeToString(b)
}

// Decode decodes a token; ok is false unless it is exactly what Encode makes.
func Decode(text string, epoch uint64, subject string) (c board.HistoryCursor, ok bool) {
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(b) < 1+pageChecksumBytes || b[0] != pageVersion {
		return c, false
	}
	rest := b[1 : len(b)-pageChecksumBytes]
	var numbers [3]uint64
	for i := range numbers {
		n, size := binary.Uvarint(rest)
		if size <= 0 {
			return c, false
		}
		numbers[i], rest = n, rest[size:]
	}
	if numbers[0] > 1<<16-1 || !board.BlockID(numbers[0]).Valid() || numbers[2] > 1<<16-1 {
		return c, false
	}
	c = board.HistoryCursor{Entry: board.CommitRef{Block: board.BlockID(numbers[0]), Version: numbers[1]}, Index: uint16(numbers[2])}
	return c, !c.End() && Encode(c, epoch, subject) == text
}
