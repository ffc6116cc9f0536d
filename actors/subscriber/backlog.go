package subscriber

// The backlog holds the frames and settings that a subscriber has not written to all sessions yet. A subscriber with
// few viewers writes its backlog at once. In a crowd, the subscriber waits for a write permit (see Fanout), and then
// gives each session all its updates in one write.
//
// Repairs, heartbeats and replies refer to the newest frame. So a session must get the backlog before any such message.

import (
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/wire"
)

// backlogMax is how many updates can wait for a write permit. A subscriber with more writes them without a permit.
const backlogMax = 64

// update is an entry of the backlog: a frame, or new settings.
type update struct {
	frame    feed.FramePublished
	settings *feed.SettingsPublished // nil if the update is a frame
	added    []feed.ChunkVersion     // chunks that the settings add to the board
}

// span describes one write: the updates backlog[from:to], which may be none, and optionally a heartbeat after them.
type span struct {
	from, to  int
	heartbeat bool
}

func (sp span) isEmpty() bool { return sp.from == sp.to && !sp.heartbeat }

// Values for the heartbeat parameter of writeToAll and writeBacklogTo.
const (
	withHeartbeat    = true
	withoutHeartbeat = false
)

func (s *Subscriber) crowded() bool { return s.viewers > s.paceAboveViewers }

// addToBacklog queues an update. It then writes the backlog or, in a crowd, asks for a permit to do so.
func (s *Subscriber) addToBacklog(wallMs int64, u update) {
	s.backlog = append(s.backlog, u)
	if s.crowded() && len(s.backlog) < backlogMax {
		s.emit(RequestWritePermit{})
		return
	}
	s.writeBacklog(wallMs)
}

// writeBacklog writes the backlog to all sessions. In a crowd, it adds a heartbeat up to half an interval early, which
// saves a separate write.
func (s *Subscriber) writeBacklog(wallMs int64) {
	earlyHeartbeat := s.crowded() && partition.Elapsed(wallMs, s.heartbeatAtMs, HeartbeatMs/2)
	s.writeToAll(wallMs, earlyHeartbeat)
}

// writeToAll writes the backlog, and optionally a heartbeat, to all sessions. Then it empties the backlog.
func (s *Subscriber) writeToAll(wallMs int64, heartbeat bool) {
	if heartbeat {
		s.heartbeatAtMs = wallMs
	}
	for _, sess := range s.order {
		s.writeBacklogTo(wallMs, sess, heartbeat)
		sess.backlogPosition = 0 // the backlog is emptied below
	}
	s.backlog = nil
	clear(s.joined)
}

// findAndWriteBacklog returns the session with the given ID, after writing the backlog to it. It returns nil if the
// session has ended.
func (s *Subscriber) findAndWriteBacklog(wallMs int64, id wire.SessionID) *session {
	sess := s.sessions[id]
	if sess != nil {
		s.writeBacklogTo(wallMs, sess, withoutHeartbeat)
	}
	return sess
}

// writeBacklogTo writes the updates that one session has not had yet, and optionally a heartbeat. A lagging session
// skips the updates, and tries to catch up instead.
func (s *Subscriber) writeBacklogTo(wallMs int64, sess *session, heartbeat bool) {
	if sess.lagging && sess.skippedNothing() {
		// The session lags only because its last message did not fit into the socket, so it needs no repair.
		status := sess.conn.Flush()
		if status == wire.WriteDone {
			s.markRecovered(sess)
		}
	}
	mustCatchUp := sess.lagging && sess.backlogPosition < len(s.backlog)
	// Each pass is one write. There is a second pass only if the board has grown.
	for {
		from := sess.backlogPosition
		to, grown := s.endOfWrite(from)
		atEnd := grown == nil
		sess.backlogPosition = to
		s.writeUpdates(wallMs, sess, span{from: from, to: to, heartbeat: heartbeat && atEnd})
		if atEnd {
			break
		}
		s.markAddedChunksMissed(sess, grown)
		if len(sess.missed) > 0 {
			mustCatchUp = true
		}
	}
	if mustCatchUp {
		s.catchUp(wallMs, sess)
	}
}

// endOfWrite returns where a write that begins at backlog[from] ends. That is the backlog's end, unless settings add
// chunks to the board: later frames must then wait for the repair of those chunks. grown is that update, or nil.
func (s *Subscriber) endOfWrite(from int) (to int, grown *update) {
	for i := from; i < len(s.backlog); i++ {
		if len(s.backlog[i].added) > 0 {
			return i + 1, &s.backlog[i]
		}
	}
	return len(s.backlog), nil
}

// writeUpdates sends updates in one write. If the socket is full, it notes what the session misses.
func (s *Subscriber) writeUpdates(wallMs int64, sess *session, updates span) {
	if updates.isEmpty() {
		return
	}
	if !sess.lagging {
		prepared := s.join(wallMs, sess, updates)
		if prepared == nil {
			return // none of the updates concerns the session
		}
		sent := s.write(sess, prepared)
		if sent {
			return
		}
	}
	for _, u := range s.backlog[updates.from:updates.to] {
		if u.settings != nil {
			sess.settingsUnsent = true
		} else if sess.state == sessionLive {
			sess.markFrameMissed(u.frame.Versions)
		}
	}
}

// join returns the bytes of one write: the session's part of each update, and any heartbeat. The result is cached for
// viewers of the whole board, because they all get the same bytes.
func (s *Subscriber) join(wallMs int64, sess *session, updates span) wire.Prepared {
	shared := sess.whole && sess.state == sessionLive
	if prepared, ok := s.joined[updates]; ok && shared {
		return prepared
	}
	if updates.to == updates.from+1 && !updates.heartbeat { // a single update needs no copy
		return s.backlog[updates.from].partFor(sess)
	}
	var prepared wire.Prepared
	for i := updates.from; i < updates.to; i++ {
		prepared = append(prepared, s.backlog[i].partFor(sess)...)
	}
	if updates.heartbeat && sess.state == sessionLive {
		prepared = append(prepared, s.heartbeat(wallMs, sess)...)
	}
	if shared {
		s.joined[updates] = prepared
	}
	return prepared
}

// partFor returns what a session gets of an update, or nil. Every session gets settings, but only viewers get frames.
func (u *update) partFor(sess *session) wire.Prepared {
	switch {
	case u.settings != nil:
		return u.settings.Prepared
	case sess.state == sessionLive:
		return sess.partOf(u.frame)
	}
	return nil
}

// markAddedChunksMissed makes the session's next repair contain the chunks that new settings have added.
func (s *Subscriber) markAddedChunksMissed(sess *session, u *update) {
	// If the board has become too large to follow whole, the client must subscribe again, and then gets a new base.
	boardIsTooLarge := !u.settings.Rules.Settings().Whole()
	mustResubscribe := sess.whole && boardIsTooLarge
	if sess.state != sessionLive || mustResubscribe {
		return
	}
	for _, version := range u.added {
		if sess.follows(version.Chunk) {
			sess.markChunksMissed([]wire.ChunkAt{{Chunk: version.Chunk, Sequence: 0}})
			s.markLagging(sess)
		}
	}
}
