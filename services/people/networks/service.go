package networks

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/upkeep"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// pollEvery is how often a node reads the state, and deletes what has expired in it.
	pollEvery = time.Second
	// trustedFor is how long a node keeps using its copy of the state while reads fail.
	// After that, it lets all newcomers in.
	trustedFor = 10 * time.Second
	// storeTimeout limits one poll or the writing of one record. Both are tried again later.
	storeTimeout = 5 * time.Second
)

// Config is what a Service needs.
type Config struct {
	Store      store.Store
	SessionKey []byte
	Log        *slog.Logger
	// CachedPlayers is the size of the cache of users who have a record; 0 means the default.
	// The next placement of an evicted user costs a read in the background, but no write.
	CachedPlayers int
	// Workers runs the background work. If it is nil, the service uses a group of its own.
	Workers *worker.Group
}

// Service keeps the networks for one node. Its methods are safe for concurrent use.
type Service struct {
	cfg         Config
	stopWorkers func()
	known       atomic.Pointer[knownState]
	changing    chan struct{} // capacity 1: a lock, so that a slow poll cannot replace a newer copy

	newcomers  chan arrival                     // the queue of users who have just arrived
	returning  chan arrival                     // that of all others
	overflowed atomic.Bool                      // a queue has been full in this round
	signIns    *lru.Cache[board.UserID, Origin] // from where each user first signed in at this node
	dueMs      *lru.Cache[board.UserID, int64]  // the Unix milliseconds until which a user needs no record
}

// knownState is a node's copy of the state. It never changes.
type knownState struct {
	state
	readAt time.Time
}

// Open reads the state and starts the service. ctx bounds the reading.
// If the store fails, the service starts with all networks open.
func Open(ctx context.Context, cfg Config) *Service {
	s := &Service{
		cfg:       cfg,
		changing:  make(chan struct{}, 1),
		newcomers: make(chan arrival, queueMax),
		returning: make(chan arrival, queueMax),
		signIns:   newCache[Origin](signInsMax),
		dueMs:     newCache[int64](cmp.Or(cfg.CachedPlayers, cachedPlayersDefault)),
	}
	s.known.Store(&knownState{})
	_ = s.poll(ctx) // if the failure lasts, the worker reports it
	s.stopWorkers = cmp.Or(cfg.Workers, worker.NewGroup(cfg.Log, nil)).StartAll(
		worker.Worker{
			Name: "closed-networks", Round: s.poll, Delay: pollEvery, Every: pollEvery,
			Outage: "cannot read which networks are closed, so newcomers from all networks may get in",
		},
		worker.Worker{
			Name: "network-records", Round: s.writeRecords,
			Outage: "cannot record the networks of some players, " +
				"so groups of painters lack them until they place again",
		},
	)
	return s
}

// Close stops the service, and writes the records that still wait.
func (s *Service) Close() {
	s.stopWorkers()
	if err := s.flush(); err != nil {
		s.cfg.Log.Warn("stopped before the networks of some players were recorded: their next placement does that",
			"error", err)
	}
}

// poll reads the state, and deletes what has expired in it.
func (s *Service) poll(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	_, err := s.changeState(upkeep.Mark(ctx), store.Confirmed(s.cfg.Store), func(st *state, nowMs int64) error {
		st.expire(nowMs)
		return nil
	})
	return err
}

// changeState changes the state in the store, and then the node's copy. first makes the first read.
func (s *Service) changeState(
	ctx context.Context, first store.RowReader, change func(st *state, nowMs int64) error,
) (*state, error) {
	select {
	case s.changing <- struct{}{}:
		defer func() { <-s.changing }()
	case <-ctx.Done():
		return nil, fmt.Errorf("networks: wait for the store: %w", ctx.Err())
	}
	st, err := stateRow.updateAfter(ctx, first, s.cfg.Store, func(st *state) error {
		return change(st, time.Now().UnixMilli())
	})
	if err != nil {
		return nil, err
	}
	s.known.Store(&knownState{state: st, readAt: time.Now()})
	return &st, nil
}

// CloseNetwork refuses newcomers from a network until a time in Unix milliseconds. 0 opens it again.
// Other nodes follow within pollEvery.
// The error wraps board.ErrRefused if the ID is invalid, or if too many networks are closed.
func (s *Service) CloseNetwork(ctx context.Context, network string, untilMs int64) error {
	if !isID(network) {
		return fmt.Errorf("%w: %.40q is not the ID of a network. Take it from the list of painters",
			board.ErrRefused, network)
	}
	_, err := s.changeState(ctx, s.cfg.Store, func(st *state, nowMs int64) error {
		return st.setClosed(network, untilMs, nowMs)
	})
	return err
}

// CheckClose returns an error that wraps board.ErrRefused if too many other networks are closed. It changes nothing.
func (s *Service) CheckClose(ctx context.Context, network string) error {
	st, _, err := stateRow.read(ctx, s.cfg.Store)
	if err != nil {
		return err
	}
	return st.setClosed(network, board.BannedForever, time.Now().UnixMilli())
}

// ClosedUntil returns the end of a network's closure, or 0 if it is open. It reads the store.
func (s *Service) ClosedUntil(ctx context.Context, network string) (int64, error) {
	st, _, err := stateRow.read(ctx, s.cfg.Store)
	st.expire(time.Now().UnixMilli())
	return st.Closed[network], err
}

// RefusedUntil is like ClosedUntil, but takes a newcomer's address prefix instead of an ID. It reads only memory.
func (s *Service) RefusedUntil(network netip.Prefix) (untilMs int64) {
	known := s.known.Load()
	now := time.Now()
	if len(known.Closed) == 0 || now.Sub(known.readAt) > trustedFor {
		return 0
	}
	for _, salt := range known.Salts {
		untilMs = max(untilMs, known.Closed[salt.id(s.cfg.SessionKey, network)])
	}
	if untilMs <= now.UnixMilli() {
		return 0
	}
	return untilMs
}
