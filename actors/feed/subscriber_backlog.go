package feed

// The backlog holds the frames and settings that a subscriber has not written to all sessions yet. A subscriber with
// few viewers writes its backlog at once. In a crowd, the subscriber waits for a write permit (see Fanout), and then
// gives each session all its frames in one write.
//
// Repairs, heartbeats and replies refer to the newest frame. So a session must get the backlog before any such message.

import (
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/wire"
)

// backlogMax is how many updates can wait for a write permit. A subscriber with more writes them without a permit.
const backlogMax = 64

// update is an entry of the backlog: a frame, or new settings.
type update struct {
	frame    FramePublished
	settings *SettingsPublished // nil if the update is a frame
	added    []ChunkVersion     // chunks that the settings add to the board
}

// span describes one write: the frames backlog[from:to], which may be none, and optionally a heartbeat after them.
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
	s.eachSession(func(sess *session) {
		s.writeBacklogTo(wallMs, sess, heartbeat)
		sess.backlogPosition = 0 // the backlog is emptied below
	})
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
	// Each pass writes the frames up to the next change of settings, and then those settings.
	for {
		from := sess.backlogPosition
		to := s.endOfFrames(from)
		atEnd := to == len(s.backlog)
		sess.backlogPosition = to
		s.writeFrames(wallMs, sess, span{from: from, to: to, heartbeat: heartbeat && atEnd})
		if atEnd {
			break
		}
		s.writeSettings(sess, &s.backlog[to])
		sess.backlogPosition++
		if len(sess.missed) > 0 { // for example, the chunks that the settings have added
			mustCatchUp = true
		}
	}
	if mustCatchUp {
		s.catchUp(wallMs, sess)
	}
}

// endOfFrames returns the index of the backlog's first change of settings at or after from, or the backlog's length.
func (s *Subscriber) endOfFrames(from int) int {
	end := from
	for end < len(s.backlog) && s.backlog[end].settings == nil {
		end++
	}
	return end
}

// writeFrames sends frames in one write. If the socket is full, it notes which chunks the session misses.
func (s *Subscriber) writeFrames(wallMs int64, sess *session, frames span) {
	if sess.waitingSubscribe != nil && frames.heartbeat {
		s.writeUnlessLagging(sess, s.heartbeat(wallMs, sess)) // so that the client keeps waiting
	}
	if sess.state != sessionLive || frames.isEmpty() {
		return
	}
	if !sess.lagging {
		prepared := s.join(wallMs, sess, frames)
		if prepared == nil {
			return // none of the session's chunks has changed
		}
		sent := s.write(sess, prepared)
		if sent {
			return
		}
	}
	for _, u := range s.backlog[frames.from:frames.to] {
		sess.markFrameMissed(u.frame.Versions)
	}
}

// join returns the bytes of one write: the session's part of each frame, and any heartbeat. The result is cached for
// sessions that follow the whole board, because they all get the same bytes.
func (s *Subscriber) join(wallMs int64, sess *session, frames span) wire.Prepared {
	if prepared, ok := s.joined[frames]; ok && sess.whole {
		return prepared
	}
	if frames.to == frames.from+1 && !frames.heartbeat { // a single frame needs no copy
		return sess.partOf(s.backlog[frames.from].frame)
	}
	var prepared wire.Prepared
	for _, u := range s.backlog[frames.from:frames.to] {
		prepared = append(prepared, sess.partOf(u.frame)...)
	}
	if frames.heartbeat {
		prepared = append(prepared, s.heartbeat(wallMs, sess)...)
	}
	if sess.whole {
		s.joined[frames] = prepared
	}
	return prepared
}

// writeSettings sends new settings. If the board grew, it marks the added chunks as missed, so that the next repair
// contains them.
func (s *Subscriber) writeSettings(sess *session, u *update) {
	sent := s.writeUnlessLagging(sess, u.settings.Prepared)
	if !sent {
		sess.settingsUnsent = true
	}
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
