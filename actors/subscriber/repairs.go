package subscriber

// Clients ask for repairs, and ask again if the answer is slow. Many such requests could keep the feed from making
// frames, so that more clients fall behind. So a subscriber passes on a few requests at a time. A session's waiting
// requests merge, and a repeated request adds no work.

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// runningRepairsMax is how many clients' repairs a subscriber awaits at once. Further requests wait.
// On full processors, the feed answers slowly, so a lower limit would make the clients time out.
const runningRepairsMax = 8

// repairQueue holds the clients' requests for repairs that the feed has not got yet.
type repairQueue struct {
	sessions []*session // those with wantedRepairs, oldest first, each at most once
	running  int        // how many requests the feed has not answered
	sentMs   int64      // when the last request was sent
}

// queueRepair adds a client's request to those that its session waits for. For each chunk, the lowest sequence counts.
func (s *Subscriber) queueRepair(wallMs int64, sess *session, chunks []wire.ChunkAt) {
	if len(sess.wantedRepairs) == 0 && len(chunks) > 0 {
		s.repairs.sessions = append(s.repairs.sessions, sess)
	}
	for _, c := range chunks {
		i, found := slices.BinarySearchFunc(sess.wantedRepairs, c.Chunk, compareChunk)
		if found {
			sess.wantedRepairs[i].Sequence = min(sess.wantedRepairs[i].Sequence, c.Sequence)
		} else {
			sess.wantedRepairs = slices.Insert(sess.wantedRepairs, i, c)
		}
	}
	s.requestQueuedRepairs(wallMs)
}

func compareChunk(c wire.ChunkAt, id board.ChunkID) int { return cmp.Compare(c.Chunk, id) }

// requestQueuedRepairs passes the waiting requests to the feed, as far as runningRepairsMax allows.
func (s *Subscriber) requestQueuedRepairs(wallMs int64) {
	q := &s.repairs
	for len(q.sessions) > 0 {
		if partition.Elapsed(wallMs, q.sentMs, s.repairTimeoutMs()) {
			q.running = 0 // the answers are lost
		}
		if q.running >= runningRepairsMax {
			return
		}
		sess := q.sessions[0]
		q.sessions = q.sessions[1:]
		// The subscription may have changed during the wait.
		chunks := slices.DeleteFunc(sess.wantedRepairs, func(c wire.ChunkAt) bool { return !sess.follows(c.Chunk) })
		sess.wantedRepairs = nil
		if s.isOpen(sess) {
			q.running++
			q.sentMs = wallMs
			s.emit(ToFeed{feed.GetRepair{Subscriber: s.index, Session: sess.id, Chunks: chunks}})
		}
	}
}

// repairTimeoutMs returns after how long a repair counts as lost. A lagging session then asks again, and discards the
// first answer. So a crowd that asks too early would never catch up.
func (s *Subscriber) repairTimeoutMs() int64 {
	if s.crowded() {
		return HeartbeatMs
	}
	return feedTimeoutMs
}
