package wire

import (
	"encoding/binary"
	"math"

	"github.com/placed-board/placed/board"
)

// SecondVersion is the version of the layout of a Second.
const SecondVersion = 1

// SecondsKept is how many of the newest seconds a node serves.
const SecondsKept = 60

// Limits of a Second. Decoders reject longer lists.
const (
	// SecondChunksMax is the most chunks whose sequences one Second lists.
	SecondChunksMax = 400
	// SecondGroupsMax is the most groups that one Second names.
	SecondGroupsMax = 64
)

const secondPoll byte = 1 << 0

// Second is one second of the live feed: the answer to GET /api/v1/live/{epoch}/{second}. It is the same for all clients.
type Second struct {
	Second          int64 // Unix seconds
	Poll            bool  // the node asks pages to poll
	SettingsVersion uint64
	Online          uint64               // people with a websocket, over all nodes
	Watchers        uint64               // estimated number of pages that poll
	Report          uint64               // once a minute, one in this many pages reports that it polls; at least 1
	Groups          []board.GroupVersion // recently edited or removed

	// Chunks has the sequences, after Frame, of the chunks from First to Last that have placements. The range rotates over the board.
	// It shows a client that it has missed the last change of a chunk.
	First, Last board.ChunkID
	Chunks      []ChunkAt

	Frame *Frame // a repair frame with the changes; nil if there are none
}

// AppendSecond appends the encoded second to dst. It panics on a frame that cannot be encoded, as AppendServer does.
func AppendSecond(dst []byte, s *Second) []byte {
	dst = append(dst, SecondVersion, flagIf(s.Poll, secondPoll))
	for _, n := range []uint64{uint64(s.Second), s.SettingsVersion, s.Online, s.Watchers, s.Report, uint64(len(s.Groups))} {
		dst = binary.AppendUvarint(dst, n)
	}
	for _, g := range s.Groups {
		dst = appendGroupVersion(dst, g)
	}
	dst = binary.AppendUvarint(dst, uint64(s.First))
	dst = binary.AppendUvarint(dst, uint64(s.Last))
	dst = appendChunksAt(dst, s.Chunks)
	if s.Frame != nil {
		dst = appendFrame(dst, s.Frame)
	}
	return dst
}

// DecodeSecond decodes a second; it shares no memory with b. Every error wraps ErrMalformed.
func DecodeSecond(b []byte) (*Second, error) {
	r := &reader{b: b}
	if r.byte() != SecondVersion {
		r.fail("a second of an unknown version")
	}
	s := &Second{
		Poll: r.flags(secondPoll) != 0, Second: int64(r.uvarintUpTo(math.MaxInt64, "a time above 63 bits")),
		SettingsVersion: r.uvarint(), Online: r.uvarint(), Watchers: r.uvarint(), Report: r.uvarint(),
	}
	if s.Report == 0 {
		r.fail("a report of 0")
	}
	for range r.uvarintUpTo(SecondGroupsMax, "too many groups") {
		s.Groups = append(s.Groups, decodeGroupVersion(r))
	}
	s.First, s.Last = r.chunkAfter(0, true, r.uvarint()), r.chunkAfter(0, true, r.uvarint())
	if s.Last < s.First {
		r.fail("a range that ends before it begins")
	}
	s.Chunks = decodeChunksAt(r, SecondChunksMax)
	if n := len(s.Chunks); n > 0 && (s.Chunks[0].Chunk < s.First || s.Chunks[n-1].Chunk > s.Last) {
		r.fail("a chunk outside its range")
	}
	if len(r.b) > 0 && r.b[0] != typeRepairFrame {
		r.fail("not a repair frame")
	}
	if r.err == nil && len(r.b) > 0 {
		s.Frame, r.err = decodeFrame(r.b)
	}
	if r.err != nil {
		return nil, r.err
	}
	return s, nil
}
