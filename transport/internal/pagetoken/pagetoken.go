// Package pagetoken turns a position in a history into the token with which a client asks for the next page.
// A token is the cursor, plus a checksum of the cursor, the board's epoch, and the tile or user.
//
// A token needs no key, so any node can read it. The checksum rejects mistyped tokens and those of other histories.
// Forging one is harmless, because the cursor is checked against the journal.
//
// Begin with Encode.
package pagetoken

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"

	"github.com/placed-board/placed/board"
)

const (
	version       = 1 // the first byte of a token
	checksumBytes = 4
)

var crcTable = crc32.MakeTable(crc32.Castagnoli)

// Encode returns the token of a cursor. subject names the history, as in "tile 3 4".
func Encode(cursor board.HistoryCursor, epoch uint64, subject string) string {
	token := []byte{version}
	token = binary.AppendUvarint(token, uint64(cursor.Block))
	token = binary.AppendUvarint(token, cursor.Version)
	token = binary.AppendUvarint(token, uint64(cursor.Index))
	token = binary.LittleEndian.AppendUint32(token, checksum(token, epoch, subject))
	return base64.RawURLEncoding.EncodeToString(token)
}

func checksum(encodedCursor []byte, epoch uint64, subject string) uint32 {
	data := binary.LittleEndian.AppendUint64(nil, epoch)
	data = append(data, encodedCursor...)
	data = append(data, subject...)
	return crc32.Checksum(data, crcTable)
}

// Decode returns the cursor in a token. ok is false unless text is exactly what Encode makes for this history.
func Decode(text string, epoch uint64, subject string) (cursor board.HistoryCursor, ok bool) {
	token, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(token) < 1+checksumBytes || token[0] != version {
		return board.HistoryCursor{}, false
	}
	numbers := bytes.NewReader(token[1 : len(token)-checksumBytes])
	block, blockErr := binary.ReadUvarint(numbers)
	commit, commitErr := binary.ReadUvarint(numbers)
	index, indexErr := binary.ReadUvarint(numbers)
	if errors.Join(blockErr, commitErr, indexErr) != nil {
		return board.HistoryCursor{}, false
	}
	if block > math.MaxUint16 || !board.BlockID(block).Valid() || index > math.MaxUint16 {
		return board.HistoryCursor{}, false
	}
	cursor = board.HistoryCursor{
		CommitRef: board.CommitRef{Block: board.BlockID(block), Version: commit},
		Index:     uint16(index),
	}
	// Encoding it again checks the checksum, and that nothing else is in the token.
	return cursor, !cursor.End() && Encode(cursor, epoch, subject) == text
}
