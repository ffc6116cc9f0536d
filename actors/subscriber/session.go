package subscriber

// This file keeps the state of one session: its subscription, and the chunks that it misses while it lags.
// It also sends the repair that brings the session up to date.

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// session is one websocket connection.
type session struct {
	id              wire.SessionID
	conn            wire.Conn
	openedAtMs      int64
	user            board.UserID
	nextTurn        uint64         // the number of the user's next placement, from the answers so far
	orderIndex      int            // index in Subscriber.order
	chunks          wire.ChunkRect // the subscribed chunks, unless whole is set
	state           sessionState
	shard           uint8                    // of the user
	whole           bool                     // the session subscribes to the whole board
	lagging         bool                     // the session cannot take the next frame; see catchUp
	inUnsettled     bool                     // the session is in Subscriber.unsettled
	settingsUnsent  bool                     // the settings changed while the session lagged
	wantsOutage     bool                     // the client has asked for wire.Outage
	outageUnsent    bool                     // an outage began or ended while the socket was full
	basesUnsent     int8                     // how many wire.Subscribe messages still need a wire.Base
	missed          map[board.ChunkID]uint64 // for each outdated chunk, the last sequence that the client has
	wantedRepairs   []wire.ChunkAt           // the client's requests in the repairQueue, sorted by chunk
	repairID        uint64                   // identifies the unanswered GetRepair; 0 if there is none
	requestedAtMs   int64                    // when the last GetRepair or GetResume was sent
	replies         []wire.Prepared          // replies that wait for the socket, oldest first
	backlogPosition int                      // index of the session's next update in Subscriber.backlog

	registration registration
	newcomer     *newcomer // nil unless the newcomers' wait may affect the session's user
}

type sessionState uint8

const (
	sessionIdle     sessionState = iota // has not subscribed
	sessionResuming                     // waits for ResumeReply
	sessionLive                         // gets frames
)

// follows reports whether the session's subscription includes a chunk.
func (sess *session) follows(c board.ChunkID) bool {
	return sess.whole || containsChunk(sess.chunks, c)
}

func containsChunk(r wire.ChunkRect, c board.ChunkID) bool {
	inCols := r.Col <= c.Col() && c.Col() < r.Col+r.Cols
	inRows := r.Row <= c.Row() && c.Row() < r.Row+r.Rows
	return inCols && inRows
}

// cancelRepair forgets the missed chunks, and makes sendRepair ignore a repair that is on its way.
func (sess *session) cancelRepair() {
	sess.missed = nil
	sess.repairID = 0
}

func (s *Subscriber) isOpen(sess *session) bool { return s.sessions[sess.id] == sess }

// skippedNothing reports whether the session needs no repair, and has no unsent message.
func (sess *session) skippedNothing() bool {
	needsRepair := len(sess.missed) > 0 || sess.repairID != 0
	hasUnsent := len(sess.replies) > 0 || sess.basesUnsent > 0 || sess.settingsUnsent || sess.outageUnsent
	return !needsRepair && !hasUnsent
}

// partOf returns a frame with only the chunks that the session follows, or nil if m has none of those chunks.
func (sess *session) partOf(m feed.FramePublished) wire.Prepared {
	if sess.whole {
		return m.Whole
	}
	var sections []wire.Section
	for i := range m.Sections {
		if sess.follows(m.Sections[i].Chunk) {
			sections = append(sections, m.Sections[i])
		}
	}
	if len(sections) == 0 {
		return nil
	}
	return wire.Prepare(&wire.Frame{Tick: m.Tick, Sections: sections})
}

// prepareBase encodes the sequences of a session's chunks. The base for the whole board is cached, because thousands of
// sessions may subscribe between two frames.
func (s *Subscriber) prepareBase(sess *session) wire.Prepared {
	if sess.whole && s.wholeBase != nil {
		return s.wholeBase
	}
	prepared := s.table.Base(s.frameNumber, sess.follows)
	if sess.whole {
		s.wholeBase = prepared
	}
	return prepared
}

// markFrameMissed records the chunks of a skipped frame, with the sequences that the client has.
func (sess *session) markFrameMissed(versions []feed.ChunkVersion) {
	for _, version := range versions {
		if !sess.follows(version.Chunk) {
			continue
		}
		if sess.missed == nil {
			sess.missed = map[board.ChunkID]uint64{}
		}
		if _, ok := sess.missed[version.Chunk]; !ok {
			sess.missed[version.Chunk] = version.Before
		}
	}
}

// markChunksMissed adds chunks to sess.missed, so that the next repair contains them. If a chunk is there already, the
// lower sequence is kept.
func (sess *session) markChunksMissed(chunks []wire.ChunkAt) {
	for _, c := range chunks {
		if sess.missed == nil {
			sess.missed = map[board.ChunkID]uint64{}
		}
		if held, ok := sess.missed[c.Chunk]; !ok || c.Sequence < held {
			sess.missed[c.Chunk] = c.Sequence
		}
	}
}

// write sends and counts a message, and marks the session as lagging if the socket is full. sent is false only if the
// connection has rejected the message for lack of room. A closed connection counts as sent, since no retry can help.
func (s *Subscriber) write(sess *session, m wire.Prepared) (sent bool) {
	status := sess.conn.Send(m)
	switch status {
	case wire.WriteDone:
		s.counters.Sends++
		s.counters.SendBytes += int64(len(m))
	case wire.WriteKept: // the connection keeps the part that did not fit into the socket
		s.counters.Sends++
		s.counters.SendBytes += int64(len(m))
		s.markLagging(sess)
	case wire.WriteBusy:
		s.markLagging(sess)
	case wire.WriteClosed: // transport will send SessionClosed
	}
	return status != wire.WriteBusy
}

// writeUnlessLagging is like write, but sends nothing to a lagging session, which must get what it has missed first.
// Use it for frames and settings. Replies and bases may overtake what was missed.
func (s *Subscriber) writeUnlessLagging(sess *session, m wire.Prepared) (sent bool) {
	if sess.lagging {
		return false
	}
	return s.write(sess, m)
}

func (s *Subscriber) markRecovered(sess *session) {
	sess.lagging = false
	s.counters.Recoveries++
}

func (s *Subscriber) markLagging(sess *session) {
	if !sess.lagging {
		sess.lagging = true
		s.counters.Lags++
		s.markUnsettled(sess)
	}
}

// sendOrQueue sends a reply: a message that no repair can replace. If the socket is full, the reply is queued.
func (s *Subscriber) sendOrQueue(sess *session, m wire.Prepared) {
	if len(sess.replies) == 0 {
		sent := s.write(sess, m)
		if sent {
			return
		}
	}
	if len(sess.replies) >= sessionRepliesMax {
		sess.replies = slices.Delete(sess.replies, 0, 1)
		s.counters.RepliesDropped++
	}
	sess.replies = append(sess.replies, m)
}

// catchUp tries to end a session's lag. It sends the waiting messages, and then asks the feed to repair the missed
// chunks. It stops whenever the socket is full; the next tick calls it again.
func (s *Subscriber) catchUp(wallMs int64, sess *session) {
	sentAll := s.sendWaiting(sess)
	if !sentAll {
		return
	}
	awaitsRepair := sess.repairID != 0 && !partition.Elapsed(wallMs, sess.requestedAtMs, s.repairTimeoutMs())
	if awaitsRepair {
		return
	}
	status := sess.conn.Flush() // the last waiting message may be only partly sent
	if status != wire.WriteDone {
		return
	}
	if len(sess.missed) == 0 {
		s.markRecovered(sess)
		return
	}
	s.requestRepair(wallMs, sess)
}

// sendWaiting sends the rest of a partly sent message, and then all other messages that wait for the session.
func (s *Subscriber) sendWaiting(sess *session) (sentAll bool) {
	status := sess.conn.Flush()
	if status != wire.WriteDone {
		return false
	}
	if sess.settingsUnsent {
		settings := &wire.SettingsChanged{Tick: s.frameNumber, Settings: s.rules.Record.Public()}
		sent := s.write(sess, wire.Prepare(settings))
		if !sent {
			return false
		}
		sess.settingsUnsent = false
	}
	if sess.basesUnsent > 0 && sess.state == sessionLive {
		s.sendBase(sess)
		if sess.basesUnsent > 0 {
			return false
		}
	}
	for len(sess.replies) > 0 {
		sent := s.write(sess, sess.replies[0])
		if !sent {
			return false
		}
		sess.replies = sess.replies[1:]
	}
	sess.replies = nil
	return !sess.outageUnsent || s.sendOutage(sess)
}

// requestRepair asks the feed for a repair of all chunks that the session has missed.
func (s *Subscriber) requestRepair(wallMs int64, sess *session) {
	s.lastRepairID++
	sess.repairID = s.lastRepairID
	sess.requestedAtMs = wallMs
	request := feed.GetRepair{Subscriber: s.index, Session: sess.id, RepairID: sess.repairID}
	for id, sequence := range sess.missed {
		request.Chunks = append(request.Chunks, wire.ChunkAt{Chunk: id, Sequence: sequence})
	}
	slices.SortFunc(request.Chunks, func(p, q wire.ChunkAt) int { return cmp.Compare(p.Chunk, q.Chunk) })
	s.emit(ToFeed{request})
}

// sendRepair passes the feed's repair on to its session.
func (s *Subscriber) sendRepair(wallMs int64, m feed.RepairReply) {
	if m.RepairID == 0 {
		s.repairs.running = max(0, s.repairs.running-1)
		s.requestQueuedRepairs(wallMs)
	}
	sess := s.findAndWriteBacklog(wallMs, m.Session)
	if sess == nil {
		return
	}
	switch m.RepairID {
	case 0:
		s.sendClientRepair(sess, m)
	case sess.repairID:
		s.sendLagRepair(wallMs, sess, m)
	default:
		// The request has timed out or was cancelled. A newer repair or a base takes its place.
	}
}

// sendClientRepair sends a repair that the client asked for. If the session lags, catchUp repairs the chunks later.
func (s *Subscriber) sendClientRepair(sess *session, m feed.RepairReply) {
	if m.Prepared == nil {
		return
	}
	sent := s.writeUnlessLagging(sess, m.Prepared)
	if !sent {
		sess.markChunksMissed(m.Chunks)
	}
}

// sendLagRepair sends a repair that catchUp asked for, and continues to catch up.
func (s *Subscriber) sendLagRepair(wallMs int64, sess *session, m feed.RepairReply) {
	repaired := true // a reply without a frame says that the chunks are current
	if m.Prepared != nil {
		repaired = s.write(sess, m.Prepared)
	}
	if repaired {
		for _, c := range m.Chunks {
			// A chunk stays missed if the client has meanwhile asked for it from an earlier sequence.
			if sess.missed[c.Chunk] == c.Sequence {
				delete(sess.missed, c.Chunk)
			}
		}
	}
	sess.repairID = 0
	s.catchUp(wallMs, sess)
}
