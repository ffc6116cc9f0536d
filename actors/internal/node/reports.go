package node

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/board"
)

// LoadingBlocks holds the blocks that have placements, but that the feed has not received yet.
type LoadingBlocks struct {
	mu       sync.Mutex // guards the fields below
	blocks   map[board.BlockID]bool
	restarts int  // of the feed
	unlisted bool // the feed has restarted, and the store has not listed the blocks since
}

// Restart records that the feed has lost all blocks.
func (l *LoadingBlocks) Restart() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.restarts++
	l.unlisted = true
}

// Restarts returns how often Restart has been called.
func (l *LoadingBlocks) Restarts() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.restarts
}

// Set replaces the blocks, unless the feed has restarted since Restarts returned the given number.
func (l *LoadingBlocks) Set(restarts int, blocks []board.BlockID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if restarts != l.restarts {
		return
	}
	l.unlisted = false
	l.blocks = map[board.BlockID]bool{}
	for _, b := range blocks {
		l.blocks[b] = true
	}
}

// Done records that the feed has received a block.
func (l *LoadingBlocks) Done(b board.BlockID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.blocks, b)
}

// Count returns how many blocks are loading, or 1 between Restart and Set.
func (l *LoadingBlocks) Count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.unlisted {
		return 1
	}
	return len(l.blocks)
}

// List returns the blocks that are loading, in order. listed is false between Restart and Set.
func (l *LoadingBlocks) List() (blocks []board.BlockID, listed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Sorted(maps.Keys(l.blocks)), !l.unlisted
}

// ShardStatuses holds the status of each shard, whichever node owns the shard. A status has the shard's settings
// version, and the number of placements that are pending from earlier settings. The version is 0 while the shard loads.
type ShardStatuses struct {
	mu     sync.Mutex // guards shards
	shards [board.Shards]envelope.ShardStatus
}

// Set records the status of a shard.
func (s *ShardStatuses) Set(status envelope.ShardStatus) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shards[status.Shard] = status
}

// SetUnlessOwned records a status that another node has sent, unless this node owns the shard. It calls owns under the
// lock. So if this node is just taking the shard over, the old owner's status cannot overwrite this node's report.
func (s *ShardStatuses) SetUnlessOwned(status envelope.ShardStatus, owns func(shard int) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !owns(status.Shard) {
		s.shards[status.Shard] = status
	}
}

// Get returns the status of a shard.
func (s *ShardStatuses) Get(shard int) envelope.ShardStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	status := s.shards[shard]
	status.Shard = shard
	return status
}

// Settled reports whether every user shard has reached the given settings version, and has no pending placement from
// earlier settings.
func (s *ShardStatuses) Settled(version uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !slices.ContainsFunc(s.shards[:board.UserShards], func(shard envelope.ShardStatus) bool {
		return shard.Version < version || shard.PendingWithOldSettings > 0
	})
}

// SubscriberCounters holds the newest counters of each subscriber.
type SubscriberCounters []atomic.Pointer[subscriber.Counters]

// Total returns the sum of all subscribers' counters.
func (s SubscriberCounters) Total() subscriber.Counters {
	var total subscriber.Counters
	for i := range s {
		if c := s[i].Load(); c != nil {
			total.Add(c)
		}
	}
	return total
}

// Observers holds the functions that want to hear of every placement.
type Observers struct {
	mu  sync.RWMutex // guards all
	all []func(placed []board.PlacedTile, lost bool)
}

// Add adds an observer. The slice placed is valid only until notify returns. If lost is true, placed is incomplete, and
// the observer must read the whole board again.
func (o *Observers) Add(notify func(placed []board.PlacedTile, lost bool)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.all = append(o.all, notify)
}

// Any reports whether there is an observer.
func (o *Observers) Any() bool {
	o.mu.RLock()
	defer o.mu.RUnlock()
	return len(o.all) > 0
}

// Tell passes the placements of a frame to every observer.
func (o *Observers) Tell(e feed.TellObservers) {
	o.mu.RLock()
	defer o.mu.RUnlock()
	for _, notify := range o.all {
		notify(e.Placed, e.Lost)
	}
}
