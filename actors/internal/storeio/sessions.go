package storeio

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Each new session needs its user's row. A node limits its concurrent requests for these rows, so that a crowd that
// reconnects leaves the store to the placements. The reads that wait for the same shard then share one request.

// sessionBatchMax is how many rows one request reads. Further reads wait for the next request.
const sessionBatchMax = 100

// On a node with a large crowd, a pause follows each request to Cassandra, so that more reads share the next request.
// The pause lasts crowdPauseFactor times as long as the request, which is slow only under load.
const (
	crowdPauseFactor = 10
	crowdPauseMsMax  = 400
)

// sessionRead is a call of ReadRowForSession.
type sessionRead struct {
	to         *actor.PID
	generation uint64
	user       board.UserID
	wrap       func(shard.RowRead) any
}

// sessionQueue holds the reads that have not started. It is safe for concurrent use.
type sessionQueue struct {
	mu      sync.Mutex                  // guards the fields below
	byShard [board.Shards][]sessionRead // oldest first
	total   int
}

// add queues a read, and reports whether the read begins a new batch. The caller must then call takeBatch later.
func (q *sessionQueue) add(shard int, read sessionRead) (beginsBatch bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	beginsBatch = len(q.byShard[shard])%sessionBatchMax == 0
	q.byShard[shard] = append(q.byShard[shard], read)
	q.total++
	return beginsBatch
}

// takeBatch removes and returns a shard's oldest reads.
func (q *sessionQueue) takeBatch(shard int) []sessionRead {
	q.mu.Lock()
	defer q.mu.Unlock()
	waiting := q.byShard[shard]
	batch := slices.Clone(waiting[:min(len(waiting), sessionBatchMax)])
	q.byShard[shard] = slices.Delete(waiting, 0, len(batch))
	q.total -= len(batch)
	return batch
}

// ReadRowForSession reads a user's row for a new session, and sends wrap(result) to a shard. On a shared store, this
// read may miss a commit that is under way. That is safe, because the row only gives the session its status, and
// decides no placement.
func (s *Calls) ReadRowForSession(to *actor.PID, generation uint64, userID board.UserID, wrap func(shard.RowRead) any) {
	shard := userID.Shard()
	beginsBatch := s.sessionQueue.add(shard, sessionRead{to, generation, userID, wrap})
	if beginsBatch {
		s.sessionReads.take(func() {
			s.node.Env.Go(func() { s.readSessionBatch(shard) })
		})
	}
}

// readSessionBatch answers a shard's oldest reads. The caller has taken a slot of s.sessionReads.
func (s *Calls) readSessionBatch(shard int) {
	batch := s.sessionQueue.takeBatch(shard)
	var keys []string
	for _, read := range batch {
		keys = append(keys, string(read.user))
	}
	ctx, cancel := context.WithTimeout(s.node.Ctx, readTimeout)
	defer cancel()
	startMs := s.node.MonoMs()
	rows := store.Prefetch(ctx, s.node.Store, store.Shard(shard), keys)
	for _, read := range batch {
		s.node.Env.Send(read.to, read.wrap(s.readRow(rows, read.generation, read.user)))
	}
	if s.node.Self.Shared && s.node.Online.Sessions() > feed.SmallCrowd {
		pauseMs := min(crowdPauseFactor*(s.node.MonoMs()-startMs), crowdPauseMsMax)
		s.node.Env.Sleep(time.Duration(pauseMs) * time.Millisecond)
	}
	s.sessionReads.release()
}

// QueuedSessionReads returns how many calls of ReadRowForSession wait to start.
func (s *Calls) QueuedSessionReads() int {
	s.sessionQueue.mu.Lock()
	defer s.sessionQueue.mu.Unlock()
	return s.sessionQueue.total
}
