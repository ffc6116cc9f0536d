package feed

// Every client that reconnects asks for repairs, and asks again if the answer is slow. In a crowd, these requests could
// keep the feed from making frames, so that more clients fall behind. So a subscriber with a crowd passes on one
// request at a time. A session's waiting requests merge, and a repeated request adds no work.

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/wire"
)

// repairQueue holds the clients' requests for repairs that the feed has not got yet.
type repairQueue struct {
	sessions []*session // those with wantedRepairs, oldest first, each at most once
	running  bool       // the feed has not answered the last request
	sentMs   int64      // when that request was sent
}

// queueRepair adds a client's request to those that its session waits for. For each chunk, the lowest sequence counts.
func (s *Subscriber) queueRepair(wallMs int64, sess *session, chunks []wire.ChunkAt) {
	if len(sess.wantedRepairs) == 0 && len(chunks) > 0 {
		s.repairs.sessions = append(s.repairs.sessions, sess)
	}
	wanted := append(sess.wantedRepairs, chunks...)
	slices.SortFunc(wanted, func(a, b wire.ChunkAt) int {
		return cmp.Or(cmp.Compare(a.Chunk, b.Chunk), cmp.Compare(a.Sequence, b.Sequence))
	})
	sess.wantedRepairs = slices.CompactFunc(wanted, func(a, b wire.ChunkAt) bool { return a.Chunk == b.Chunk })
	s.requestQueuedRepairs(wallMs)
}

// requestQueuedRepairs passes the waiting requests to the feed: all of them or, in a crowd, the next one.
func (s *Subscriber) requestQueuedRepairs(wallMs int64) {
	q := &s.repairs
	for len(q.sessions) > 0 {
		if s.crowded() && q.running && !partition.Elapsed(wallMs, q.sentMs, feedTimeoutMs) {
			return
		}
		sess := q.sessions[0]
		q.sessions = q.sessions[1:]
		// The subscription may have changed during the wait.
		chunks := slices.DeleteFunc(sess.wantedRepairs, func(c wire.ChunkAt) bool { return !sess.follows(c.Chunk) })
		sess.wantedRepairs = nil
		if s.isOpen(sess) {
			q.running, q.sentMs = true, wallMs
			s.emit(ToFeed{GetRepair{Subscriber: s.index, Session: sess.id, Chunks: chunks}})
		}
	}
}

// lagRepairTimeoutMs returns how long a lagging session waits for the feed before it asks again. Asking again discards
// the first answer, so a crowd that asks too early would never catch up.
func (s *Subscriber) lagRepairTimeoutMs() int64 {
	if s.crowded() {
		return HeartbeatMs
	}
	return feedTimeoutMs
}
