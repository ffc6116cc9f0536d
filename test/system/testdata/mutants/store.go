package serve

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/store"
)

// Each mutant breaks one rule of the whole process. PLACED_MUTANT names it. The fault campaign has to notice it. The tests add this file to
// cmd/placed when they build faultyBinary (mutated_test.go).
const (
	mutantNone  = ""
	mutantFence = "no-condition" // commits of shards are applied whatever the version is
	mutantEarly = "early-ack"    // commits are reported as applied before they are written
	mutantGap   = "gaps-ignored" // the feed ignores gaps in sequences
	mutantRoom  = "no-limits"    // shards accept more placements than their limits allow
	mutantStale = "stale-row"    // a user's row is read once, and answered from memory for as long as the process lives
)

func mutantStore(s store.Store) store.Store {
	name := os.Getenv("PLACED_MUTANT")
	switch name {
	case mutantNone, "no-avoiding", "all-leave", "early-plans", "stale-readers": // these need only their patches
		return s
	case mutantGap:
		feed.IgnoreGaps = true
		return s
	case mutantRoom:
		shard.IgnoreRoom = true
		return s
	case mutantFence:
		return &unfencedStore{s}
	case mutantStale:
		return &staleStore{Store: s, rows: map[string]staleRow{}}
	case mutantEarly:
		return &lateStore{Store: s, queues: map[store.Partition]chan *store.Commit{}}
	}
	panic(fmt.Sprintf("PLACED_MUTANT: no mutant %q", name))
}

// unfencedStore applies every commit of a shard, whatever version it expects. Commits of blocks stay conditional. Otherwise the board
// would soon fail to load, which is too easy to notice.
type unfencedStore struct{ store.Store }

func (s *unfencedStore) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	attempt := c
	for {
		result, err := s.Store.Commit(ctx, attempt)
		if err != nil || result.Applied || result.Head.Attempt == c.Head.Attempt || c.Partition.Class != store.ClassShard {
			return result, err
		}
		attempt = c.Clone()
		attempt.Head.Version = result.Head.Version + 1
	}
}

// staleStore caches each row at its first read, and never invalidates it.
type staleStore struct {
	store.Store
	mu   sync.Mutex // guards rows
	rows map[string]staleRow
}

type staleRow struct {
	value []byte
	err   error
}

func (s *staleStore) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r, ok := s.rows[key]; ok {
		return r.value, r.err
	}
	value, err := s.Store.Row(ctx, p, key)
	if err == nil || errors.Is(err, store.ErrNotFound) {
		s.rows[key] = staleRow{value, err}
	}
	return value, err
}

// lateStore reports commits as applied and writes them later, in order. Close waits until all are written: only a crash loses them.
type lateStore struct {
	store.Store
	mu      sync.Mutex // guards queues
	queues  map[store.Partition]chan *store.Commit
	writing sync.WaitGroup
}

func (s *lateStore) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if c.Partition.Class == store.ClassSettings {
		return s.Store.Commit(ctx, c)
	}
	s.mu.Lock()
	queue := s.queues[c.Partition]
	if queue == nil {
		queue = make(chan *store.Commit, 16) // further commits block
		s.queues[c.Partition] = queue
		s.writing.Go(func() { s.write(queue) })
	}
	s.mu.Unlock()
	queue <- c.Clone()
	return store.Result{Applied: true}, nil
}

// write applies the queued commits. After one loses a conflict, it drops those built on it, because a journal with a gap is unreadable.
func (s *lateStore) write(queue chan *store.Commit) {
	const delay, retryAfter = 300 * time.Millisecond, 100 * time.Millisecond
	dropped := uint64(0) // the last version that was dropped
	for c := range queue {
		time.Sleep(delay)
		if dropped != 0 && c.Head.Version == dropped+1 {
			dropped++
			continue
		}
		for dropped = 0; ; time.Sleep(retryAfter) {
			if result, err := s.Store.Commit(context.Background(), c); err == nil {
				if !result.Applied {
					dropped = c.Head.Version
				}
				break
			}
		}
	}
}

func (s *lateStore) Close() error {
	s.mu.Lock()
	for _, queue := range s.queues {
		close(queue)
	}
	s.mu.Unlock()
	s.writing.Wait()
	return s.Store.Close()
}
