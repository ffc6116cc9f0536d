// Package node has what all parts of a node share: its identity, clock and metrics, and the environment that runs its
// actors. It also holds what the actors report about themselves. It sends no messages of its own. Begin with State.
//
// Times come from two clocks. Wall time (wallMs) is in Unix milliseconds, and may jump. Monotonic time (monoMs) is in
// milliseconds from an arbitrary start, and never jumps.
//
// A node "serves" while it may own shards and regions. An "edge" is a node that never serves. It forwards placements to
// its "owner", the one node that has the store.
package node

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/blockcache"
)

// State is what the parts of a node share. It is safe for concurrent use.
type State struct {
	// These fields do not change once the actors run.
	Self     partition.Node // this node's identity
	Role     Role
	Version  string     // the program's version
	Commit   string     // the git commit that the program was built from; empty if unknown
	Meta     store.Meta // the board's identity
	OtherKey bool       // see actors.Config
	Store    store.Store
	Roster   store.Roster // nil if the store has no roster
	Format   int          // see actors.Config
	Network  Network      // nil if the node is not part of a cluster
	Env      Environment
	Clock    *GuardedClock
	Log      *slog.Logger
	Metrics  *Metrics
	Panics   *Panics
	Ctx      context.Context // ends when the node stops

	// BlockCache keeps the blocks' commits and snapshots. It is nil unless the store is Cassandra: the embedded store,
	// which edges read too, has a cache of its own. See Cached.
	BlockCache *blockcache.Cache

	// Actors and sessions keep these fields up to date, so that other code can read them without sending a message.
	Users               atomic.Int64  // user actors alive
	Blocks              atomic.Int64  // blocks of the running regions
	FrameNumber         atomic.Uint64 // the number of the newest frame
	FeedSettingsVersion atomic.Uint64 // the settings version that the feed uses; it can change without a frame
	Seconds             Seconds
	Loading             LoadingBlocks
	Shards              ShardStatuses
	Subscribers         SubscriberCounters
	Online              Online
	Observers           Observers
	Delays              RecentDelays
	Answers             Answers
	Versions            Versions

	Draining      atomic.Bool // the node is about to stop
	DiskFull      atomic.Bool // see query.Reader.SetDiskFull
	StoreOutage   atomic.Bool // the store fails, or has just recovered. Package membership logs that
	StoreLogLimit LogLimiter  // limits the log lines about failures of the store

	rules atomic.Pointer[partition.Rules]

	CheckAccess atomic.Pointer[func()]             // see query.Reader.SetAccessCheck; may be nil
	Demand      atomic.Pointer[func() duty.Demand] // see query.Reader.SetDemand; may be nil
}

// Rules returns the newest settings that this node has read, in the form that the cores use.
func (s *State) Rules() *partition.Rules { return s.rules.Load() }

// SetRules replaces the settings. It tells no actor.
func (s *State) SetRules(rules *partition.Rules) { s.rules.Store(rules) }

// Settings returns the newest settings that this node has read. Callers must not change them.
func (s *State) Settings() *board.Settings { return s.Rules().Settings() }

// MonoMs returns the monotonic clock in milliseconds.
func (s *State) MonoMs() int64 {
	_, monoMs := s.Clock.Read()
	return monoMs
}

// StoreFailed counts a failure to read the store or to write a snapshot, and logs it at a limited rate, unless it is
// part of an outage. operation is one of opLabels. subject names the data, such as a partition.
func (s *State) StoreFailed(operation, subject string, err error) {
	s.Metrics.storeErrors.WithLabelValues(operation).Inc()
	if s.Ctx.Err() == nil && !s.StoreOutage.Load() && s.StoreLogLimit.Allow() {
		s.Log.Warn("the store failed", "operation", operation, "of", subject, "error", err)
	}
}

// FailureLogMs is the least time between two log lines about the same kind of failure. Without this limit, an outage
// would flood the log.
const FailureLogMs = 1000

// LogLimiter allows one log line every FailureLogMs.
type LogLimiter struct{ loggedMs atomic.Int64 }

// Allow reports whether the caller may log a line now. If so, the next line must wait for FailureLogMs.
func (l *LogLimiter) Allow() bool {
	nowMs, loggedMs := time.Now().UnixMilli(), l.loggedMs.Load()
	return partition.Elapsed(nowMs, loggedMs, FailureLogMs) && l.loggedMs.CompareAndSwap(loggedMs, nowMs)
}

// Cached returns a view of st that reads through s.BlockCache, or st itself if the node has no such cache.
func (s *State) Cached(st store.Store) store.Store {
	if s.BlockCache == nil {
		return st
	}
	return s.BlockCache.View(st)
}
