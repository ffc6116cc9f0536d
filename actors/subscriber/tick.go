package subscriber

// This file handles Tick, which drives retries and heartbeats. Most sessions need no retry. So a tick visits
// only the unsettled sessions: those that wait for their socket, the feed or their user's shard.

import (
	"slices"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Timing of heartbeats. A heartbeat carries hashes, with which a client checks its copy of the board. All sessions of a
// subscriber get their heartbeats together. Websocket pings are separate: package transport sends them.
const (
	// HeartbeatMs is the time between heartbeats of a session.
	HeartbeatMs = 10_000
	// If the last heartbeat is heartbeatMsMax old, a subscriber sends the next heartbeat without a write permit. Pages
	// reconnect after 25 s of silence, and on full processors the writes may take the remaining time.
	heartbeatMsMax = feed.RoundMsMax + 1000
)

// retriesPerTickMax is how many sessions one tick retries. If more are waiting, they take turns. Each retry of a full
// socket costs a system call, so a whole crowd with full sockets could otherwise fill the processors.
const retriesPerTickMax = 32

// isUnsettled reports whether the session waits for its socket, the feed or its user's shard.
func (sess *session) isUnsettled() bool {
	return sess.lagging || sess.state == sessionResuming || sess.registration.due || sess.registration.sentMs != 0
}

// markUnsettled makes ticks visit a session for as long as it is unsettled.
func (s *Subscriber) markUnsettled(sess *session) {
	if !sess.inUnsettled {
		sess.inUnsettled = true
		s.unsettled = append(s.unsettled, sess)
	}
}

func (s *Subscriber) onTick(wallMs int64) {
	if !s.hasTable && partition.Elapsed(wallMs, s.tableRequestedMs, feedTimeoutMs) {
		s.tableRequestedMs = wallMs
		s.emit(ToFeed{feed.GetSequences{Subscriber: s.index}})
	}
	s.pruneUnsettled()
	s.registerDue(wallMs)
	s.requestQueuedRepairs(wallMs)
	s.retrySome(wallMs)
	s.sendHeartbeatIfDue(wallMs)
}

// retrySome retries the sessions that wait for their socket or the feed. It continues where the last tick stopped.
func (s *Subscriber) retrySome(wallMs int64) {
	retries := 0
	for visited := 0; visited < len(s.unsettled) && retries < retriesPerTickMax; visited++ {
		s.lastRetried = (s.lastRetried + 1) % len(s.unsettled)
		if sess := s.unsettled[s.lastRetried]; sess.lagging || sess.state == sessionResuming {
			retries++
			s.retry(wallMs, sess)
		}
	}
}

// pruneUnsettled removes the sessions that have closed or settled from s.unsettled.
func (s *Subscriber) pruneUnsettled() {
	for _, sess := range s.unsettled {
		sess.inUnsettled = s.isOpen(sess) && sess.isUnsettled()
	}
	s.unsettled = slices.DeleteFunc(s.unsettled, func(sess *session) bool { return !sess.inUnsettled })
}

// sendHeartbeatIfDue sends a due heartbeat to all sessions. In a crowd, it first asks for a write permit.
func (s *Subscriber) sendHeartbeatIfDue(wallMs int64) {
	if !partition.Elapsed(wallMs, s.heartbeatAtMs, HeartbeatMs) {
		return
	}
	switch {
	case s.crowded() && !partition.Elapsed(wallMs, s.heartbeatAtMs, heartbeatMsMax):
		s.emit(RequestWritePermit{})
	default:
		s.writeToAll(wallMs, withHeartbeat)
	}
}

// retry lets a lagging session try to catch up. If the feed has not answered a GetResume in time, the session gets a
// base instead.
func (s *Subscriber) retry(wallMs int64, sess *session) {
	s.writeBacklogTo(wallMs, sess, withoutHeartbeat)
	if sess.lagging {
		s.catchUp(wallMs, sess)
	}
	if sess.state == sessionResuming && partition.Elapsed(wallMs, sess.requestedAtMs, feedTimeoutMs) {
		s.sendBase(sess)
	}
}

// heartbeat encodes a heartbeat with the hashes of the session's chunks.
func (s *Subscriber) heartbeat(wallMs int64, sess *session) wire.Prepared {
	hashes := s.hashes
	if !sess.whole {
		hashes = s.hashesOf(sess.chunks)
	}
	return wire.Prepare(&wire.Heartbeat{
		Tick: s.frameNumber, ServerTimeMs: wallMs, Online: uint64(s.online), Hashes: hashes,
	})
}

func (s *Subscriber) hashesOf(r wire.ChunkRect) (h board.Hashes) {
	for row := r.Row; row < r.Row+r.Rows; row++ {
		for col := r.Col; col < r.Col+r.Cols; col++ {
			version := s.table.At(board.NewChunkID(col, row)) // a chunk without placements adds nothing
			h.Tiles ^= version.TilesHash
			h.Sequences ^= board.SequenceHash(version.Chunk, version.Sequence)
		}
	}
	return h
}
