package store

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

// EventRow is one row of the event journal (ADR 0027).
type EventRow struct {
	// Reached says up to which commit the event journal has a block's placements, this row included.
	Reached []board.CommitRef
	// Placements have only chunk, sequence, tile, colour, kind, user and time. The writes of jobs also have their JobNumber.
	Placements []board.Placement
}

// Upper bounds of the encoded parts of an EventRow, in bytes.
const (
	EventRowHeaderBytesMax = 1 + 3 + 3
	EventReachedBytesMax   = 10 + 3
	EventBytesMax          = 6 + 10 + 1 + 10 + 10 // a placement, without the bytes of its user
)

// AppendTo appends the encoded row. It stores each time as the difference to the one before.
func (r *EventRow) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(append(b, recordVersion), uint64(len(r.Reached)))
	for _, commit := range r.Reached {
		b = appendCommitRef(b, commit)
	}
	b = binary.AppendUvarint(b, uint64(len(r.Placements)))
	previousMs := int64(0)
	for i := range r.Placements {
		p := &r.Placements[i]
		b = appendPoint(append(b, byte(p.Kind), byte(p.Colour)), p.Point())
		b = appendUser(binary.AppendUvarint(b, p.Sequence), p.User)
		b = binary.AppendVarint(b, p.AtMs-previousMs)
		if p.Kind != board.KindUser {
			b = binary.AppendUvarint(b, p.Nonce)
		}
		previousMs = p.AtMs
	}
	return b
}

// DecodeEventRow decodes a row; an error wraps ErrCorrupt or ErrFormat.
func DecodeEventRow(b []byte) (EventRow, error) {
	d := decoder{b: b}
	d.version("event row")
	var r EventRow
	for n := d.upTo(math.MaxUint16); n > 0 && d.err == nil; n-- {
		r.Reached = append(r.Reached, d.commitRef())
	}
	previousMs := int64(0)
	count := int(d.upTo(math.MaxUint16))
	r.Placements = slices.Grow(r.Placements, min(count, len(b))) // a damaged count must not allocate much
	for n := count; n > 0 && d.err == nil; n-- {
		p := board.Placement{Kind: board.Kind(d.byte()), Colour: board.Colour(d.byte())}
		at := d.point()
		p.Chunk, p.Tile = at.Chunk(), uint16(at.Tile())
		p.Sequence, p.User, p.AtMs = d.uvarint(), d.user(), previousMs+d.varint()
		if p.Kind != board.KindUser {
			p.Nonce = d.uvarint()
		}
		r.Placements, previousMs = append(r.Placements, p), p.AtMs
	}
	return r, d.end()
}
