package feed

// This file keeps the recent frames for clients that reconnect. Such a client gets the frames that it has missed, as
// they were encoded for everybody. So the viewers of a dead node seldom need repairs.

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Bounds of the recent frames.
const (
	// RingAgeMsMax and ringBytesMax limit the ring. The oldest frames are dropped first. The age must cover the
	// return of a whole crowd, because the repairs for all later viewers would overload the node.
	RingAgeMsMax = 300_000
	ringBytesMax = 4 << 20
	// RewindMarginMs is how much earlier a rewind begins than the client asks for. The client's last node may have been
	// behind this node, and a busy node notices a new session late.
	RewindMarginMs = 3000
	// RewindBytesMax limits a rewind. A client that has missed more gets the newest base, and asks for repairs.
	RewindBytesMax = 256 << 10
)

// ring holds the recent frames since the last change of the board's size.
type ring struct {
	entries []ringEntry // oldest first, without gaps
	bytes   int
	rewinds map[int]wire.Prepared // caches the results of rewind by their first entry, until entries changes
}

type ringEntry struct {
	atMs  int64
	frame wire.Prepared
	base  wire.Prepared // the whole board's sequences after the frame; only the first entry of each second has it
}

func (e ringEntry) size() int { return len(e.frame) + len(e.base) }

// add appends the newest frame. It calls base if that frame is the first of its second.
func (r *ring) add(wallMs int64, frame wire.Prepared, base func() wire.Prepared) {
	entry := ringEntry{atMs: wallMs, frame: frame}
	if n := len(r.entries); n == 0 || r.entries[n-1].atMs/1000 != wallMs/1000 {
		entry.base = base()
	}
	r.entries = append(r.entries, entry)
	r.bytes += entry.size()
	r.rewinds = nil
}

// trim drops the entries beyond the ring's limits.
func (r *ring) trim(wallMs int64) {
	for len(r.entries) > 0 && (r.bytes > ringBytesMax || wallMs-r.entries[0].atMs > RingAgeMsMax) {
		r.bytes -= r.entries[0].size()
		r.entries[0] = ringEntry{} // frees the frame
		r.entries = r.entries[1:]
		r.rewinds = nil
	}
}

// rewind returns the newest base that is not later than sinceMs, followed by all later frames. It returns nil if the
// ring has no such base, or if the result would exceed RewindBytesMax.
func (r *ring) rewind(sinceMs int64) wire.Prepared {
	frameBytes := 0
	for i, entry := range slices.Backward(r.entries) {
		if frameBytes+len(entry.base) > RewindBytesMax {
			break
		}
		if entry.base != nil && entry.atMs <= sinceMs {
			return r.joinFrom(i, frameBytes)
		}
		frameBytes += len(entry.frame)
	}
	return nil
}

// joinFrom joins the base of an entry and the later frames, which have frameBytes in all.
func (r *ring) joinFrom(first, frameBytes int) wire.Prepared {
	if joined, ok := r.rewinds[first]; ok {
		return joined
	}
	base := r.entries[first].base
	joined := append(make(wire.Prepared, 0, len(base)+frameBytes), base...)
	for _, entry := range r.entries[first+1:] {
		joined = append(joined, entry.frame...)
	}
	if r.rewinds == nil {
		r.rewinds = map[int]wire.Prepared{}
	}
	r.rewinds[first] = joined
	return joined
}

// wholeBase encodes the sequences of all chunks. It returns nil if the board is too large to be followed whole.
func (f *Feed) wholeBase() wire.Prepared {
	if !f.rules.Settings().Whole() {
		return nil
	}
	return f.table.Base(f.frameNumber, func(board.ChunkID) bool { return true })
}

// resume returns the messages that answer a returning client's subscription, or nil if the client needs the newest
// base.
func (f *Feed) resume(from wire.Resume, openedAtMs int64) []wire.Prepared {
	if f.nextRules != nil {
		// A subscriber that has just started may already have sent nextRules to the client, in wire.Hello. If those
		// settings shrink the board, the client has dropped chunks. Only a new base gives it their sequences again.
		return nil
	}
	if missedMs, ok := from.MissedMs(); ok {
		rewound := f.ring.rewind(openedAtMs - int64(min(missedMs, RingAgeMsMax)) - RewindMarginMs)
		if rewound == nil {
			return nil
		}
		return []wire.Prepared{rewound}
	}
	missed, entries := f.frameNumber-from.Tick, f.ring.entries
	if from.Tick > f.frameNumber || from.Tick < f.oldestResumable || missed > uint64(len(entries)) {
		return nil
	}
	var messages []wire.Prepared
	for _, entry := range entries[len(entries)-int(missed):] {
		messages = append(messages, entry.frame)
	}
	// A base without chunks tells the client that it has resumed.
	return append(messages, wire.Prepare(&wire.Base{Tick: f.frameNumber, Resumed: true}))
}
