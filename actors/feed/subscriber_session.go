package feed

// One session: what it subscribes to, which chunks it misses while its socket is full, and the repair that brings it up to date.

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// session is one websocket connection.
type session struct {
	id           wire.SessionID
	conn         wire.Conn
	user         board.UserID
	orderIndex   int // index in Subscriber.order
	state        sessionState
	chunks       wire.ChunkRect           // the subscribed chunks, unless whole is set
	whole        bool                     // the session subscribes to the whole board
	lagging      bool                     // a message is only partly sent, or frames were skipped
	missed       map[board.ChunkID]uint64 // sequence that the client holds of each chunk that it misses
	ask          uint64                   // identifies the unanswered GetRepair; 0 if there is none
	askMs        int64                    // when the feed was asked last
	settingsOwed bool                     // the settings changed while the socket was full
	basesOwed    int                      // wire.Base messages that the session still has to get: one for each wire.Subscribe, at most sessionRepliesMax
	replies      []wire.Sealed            // answers that wait for the socket
	beatMs       int64                    // when the last heartbeat was sent
	written      int                      // entries of the backlog that the session has got

	registration registration
}

type sessionState uint8

const (
	sessionIdle     sessionState = iota // has not subscribed
	sessionResuming                     // waits for ResumeMade
	sessionLive
)

func (x *session) sees(c board.ChunkID) bool {
	r := x.chunks
	return x.whole || c.Col() >= r.Col && c.Col() < r.Col+r.Cols && c.Row() >= r.Row && c.Row() < r.Row+r.Rows
}

// owedNothing reports whether the session has skipped no message.
func (x *session) owedNothing() bool {
	return len(x.missed) == 0 && len(x.replies) == 0 && x.basesOwed == 0 && x.ask == 0 && !x.settingsOwed
}

// part encodes the sections that the session subscribes to; nil when there are none.
func (x *session) part(m FrameMade) wire.Sealed {
	if x.whole {
		return m.Whole
	}
	var sections []wire.Section
	for i := range m.Sections {
		if x.sees(m.Sections[i].Chunk) {
			sections = append(sections, m.Sections[i])
		}
	}
	if len(sections) == 0 {
		return nil
	}
	return wire.SealServer(&wire.Frame{Tick: m.Tick, Sections: sections})
}

// sealBase encodes the sequences of a session's chunks. Sessions of the whole board share the bytes, because thousands may arrive in one tick.
func (s *Subscriber) sealBase(x *session) wire.Sealed {
	if x.whole && s.wholeBase != nil {
		return s.wholeBase
	}
	b := wire.Base{Tick: s.tick}
	for id, mark := range s.table {
		if x.sees(id) {
			b.Chunks = append(b.Chunks, wire.ChunkAt{Chunk: id, Sequence: mark.Sequence})
		}
	}
	slices.SortFunc(b.Chunks, func(p, q wire.ChunkAt) int { return cmp.Compare(p.Chunk, q.Chunk) })
	sealed := wire.SealServer(&b)
	if x.whole {
		s.wholeBase = sealed
	}
	return sealed
}

// miss records the chunks of a skipped frame, with the sequences that the client has.
func (x *session) miss(marks []ChunkMark) {
	for _, mark := range marks {
		if !x.sees(mark.Chunk) {
			continue
		}
		if x.missed == nil {
			x.missed = map[board.ChunkID]uint64{}
		}
		if _, ok := x.missed[mark.Chunk]; !ok {
			x.missed[mark.Chunk] = mark.Before
		}
	}
}

// want adds chunks that the client asks for to those that it misses. The next repair contains both.
func (x *session) want(chunks []wire.ChunkAt) {
	for _, c := range chunks {
		if x.missed == nil {
			x.missed = map[board.ChunkID]uint64{}
		}
		if held, ok := x.missed[c.Chunk]; !ok || c.Sequence < held {
			x.missed[c.Chunk] = c.Sequence
		}
	}
}

// write sends and counts a message. It marks the session as lagging when the socket is full.
func (s *Subscriber) write(x *session, m wire.Sealed) wire.WriteStatus {
	status := x.conn.Send(m)
	switch status {
	case wire.WriteDone:
		s.counters.Sends++
		s.counters.SendBytes += int64(len(m))
	case wire.WriteKept:
		s.counters.Sends++
		s.counters.SendBytes += int64(len(m))
		s.lag(x)
	case wire.WriteBusy:
		s.lag(x)
	case wire.WriteClosed: // transport will send SessionClosed
	}
	return status
}

func (s *Subscriber) lag(x *session) {
	if !x.lagging {
		x.lagging = true
		s.counters.Lags++
	}
}

// reply sends an answer, or keeps it until the socket accepts bytes.
func (s *Subscriber) reply(x *session, m wire.Sealed) {
	if len(x.replies) == 0 && s.write(x, m) != wire.WriteBusy {
		return
	}
	if len(x.replies) >= sessionRepliesMax {
		x.replies = slices.Delete(x.replies, 0, 1)
		s.counters.RepliesDropped++
	}
	x.replies = append(x.replies, m)
}

// catchUp brings a lagging session up to date. It sends the unsent rest of a message, waiting settings and answers, then one repair.
func (s *Subscriber) catchUp(wallMs int64, x *session) {
	if x.conn.Flush() != wire.WriteDone {
		return
	}
	if x.settingsOwed {
		if s.write(x, wire.SealServer(&wire.SettingsChanged{Tick: s.tick, Settings: s.rules.Record.Public()})) == wire.WriteBusy {
			return
		}
		x.settingsOwed = false
	}
	if x.basesOwed > 0 && x.state == sessionLive {
		s.sendBase(x)
		if x.basesOwed > 0 {
			return
		}
	}
	for len(x.replies) > 0 {
		if s.write(x, x.replies[0]) == wire.WriteBusy {
			return
		}
		x.replies = x.replies[1:]
	}
	x.replies = nil
	awaitsRepair := x.ask != 0 && !partition.Elapsed(wallMs, x.askMs, feedAnswerMs)
	if awaitsRepair || x.conn.Flush() != wire.WriteDone {
		return
	}
	if len(x.missed) == 0 {
		x.lagging = false
		s.counters.Recoveries++
		return
	}
	s.asks++
	x.ask, x.askMs = s.asks, wallMs
	ask := GetRepair{Subscriber: s.index, Session: x.id, Ask: x.ask}
	for id, sequence := range x.missed {
		ask.Chunks = append(ask.Chunks, wire.ChunkAt{Chunk: id, Sequence: sequence})
	}
	slices.SortFunc(ask.Chunks, func(p, q wire.ChunkAt) int { return cmp.Compare(p.Chunk, q.Chunk) })
	s.emit(ToFeed{ask})
}

// repaired sends a repair that the client asked for, or that ends a lag.
func (s *Subscriber) repaired(wallMs int64, m RepairMade) {
	x := s.flushSession(wallMs, m.Session)
	switch {
	case x == nil:
		return
	case m.Ask == 0: // the client asked for this repair
		if m.Sealed != nil && (x.lagging || s.write(x, m.Sealed) == wire.WriteBusy) {
			x.want(m.Chunks)
		}
		return
	case m.Ask != x.ask:
		return // it is late, or belongs to an earlier subscription; another answer is on its way
	}
	if m.Sealed == nil || s.write(x, m.Sealed) != wire.WriteBusy {
		for _, c := range m.Chunks {
			if x.missed[c.Chunk] == c.Sequence { // otherwise the client has asked for more since
				delete(x.missed, c.Chunk)
			}
		}
	}
	x.ask = 0
	s.catchUp(wallMs, x)
}
