package networks

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net/netip"
	"time"

	lru "github.com/hashicorp/golang-lru"
	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// queueMax is how many records may wait in each of the two queues. Further users get theirs at a later placement.
	queueMax = 1 << 14
	// writesAtOnce is how many records a node writes at once. Each is a conditional write of its own, so that it cannot undo an erasure.
	// The embedded store batches them: one sync serves all that are in flight.
	writesAtOnce = 64
	// sharedWritesAtOnce is the same for a store that several nodes use. Its other commit slots stay free for placements.
	sharedWritesAtOnce = 16
	// flushTimeout is how long Close writes the records that still wait. The remaining users get theirs at a later placement.
	flushTimeout = time.Second
	// retryAfter is how long after a failed write a user's placement queues the record again.
	retryAfter = 10 * time.Second
	// roundLength is how long one round writes records. Operators learn of a failure at the end of its round.
	roundLength = 10 * time.Second
	// signInsMax is how many sign-ins a node remembers. An evicted user is recorded with the network from which they place.
	signInsMax = 1 << 16
	// cachedPlayersDefault is the default of Config.CachedPlayers.
	cachedPlayersDefault = 1 << 17
	// readsAtOnce is how many records one request reads at once.
	readsAtOnce = 32
	// newcomerMs is how long after their arrival a user is expected to have no record. It is then inserted without a read.
	newcomerMs = 10 * 60 * 1000
	// A crash can lose a record. So a node looks for it in a user's first checkedTurns turns, and then once in recheckEvery turns.
	checkedTurns = 3
	recheckEvery = 32
)

var errQueueFull = errors.New("new players come faster than the store can save their networks")

// Origin is where a request comes from.
type Origin struct {
	Network netip.Prefix
	Proxy   string // as in board.PainterGroup
}

// record says where a user has come from.
type record struct {
	Network   string `json:"network,omitempty"`
	Proxy     string `json:"proxy,omitempty"`   // as in board.PainterGroup
	SaltMs    int64  `json:"salt_ms,omitempty"` // when the salt of that ID was made
	ArrivedMs int64  `json:"arrived_ms,omitempty"`
	// Erased is the only field of an erased user. It stops a queued write from recreating the record.
	Erased bool `json:"erased,omitempty"`
}

func recordRow(user board.UserID) row[record] {
	return row[record]{Partition: store.ClaimsOf(string(user)), Key: store.NetworkPrefix + "of/" + string(user)}
}

// arrival is a record that waits in a queue.
type arrival struct {
	user  board.UserID
	from  Origin
	atMs  int64
	isNew bool // the user has just arrived, and so has no record yet
}

func newCache(size int) *lru.Cache {
	cache, err := lru.New(size)
	if err != nil {
		panic(err) // only a size below 1 fails
	}
	return cache
}

// SignedIn notes in memory from where a user has signed in. If they go on to place at this node, their record gets this network.
// So a troll's names stay in one group, even if they place from different networks.
func (s *Service) SignedIn(user board.UserID, from Origin) {
	s.signIns.ContainsOrAdd(user, from)
}

// NeedsRecord reports whether Record might do anything. It costs one lookup in memory.
func (s *Service) NeedsRecord(user board.UserID) bool {
	dueMs, known := s.dueMs.Get(user)
	return !known || time.Now().UnixMilli() >= dueMs.(int64)
}

// Record queues the record of a user who places a tile from a network. It never blocks. arrivedMs is when the identity was made, or 0 for now.
// A user's record changes only after a change of the salt. It then gets a new ID, so that the network of an active player can always be closed.
//
// Call Record before submitting the placement. The record needs one write and the placement two, so the record is normally stored first.
// A crash can still lose it. The node then does not know the user, so a newcomer's retry or their next placement queues it again.
//
// Most returning players have a record, and looking for it would cost a read. So for a player whom the node does not know, Record only returns
// a function. Call that with the placement's turn and the time of the player's previous placement, or with zeros if these are unknown.
func (s *Service) Record(user board.UserID, from Origin, arrivedMs int64) (onTurn func(turn uint64, previousMs int64)) {
	if !s.NeedsRecord(user) {
		return nil
	}
	first, signedInHere := s.signIns.Peek(user)
	if signedInHere {
		from = first.(Origin)
	}
	nowMs := time.Now().UnixMilli()
	a := arrival{user: user, from: from, atMs: cmp.Or(arrivedMs, nowMs), isNew: signedInHere || nowMs-arrivedMs < newcomerMs}
	if isDue := s.dueMs.Contains(user); isDue || a.isNew {
		s.enqueue(a)
		return nil
	}
	return func(turn uint64, previousMs int64) {
		if !s.recordedEarlier(turn, previousMs) && s.NeedsRecord(user) {
			s.enqueue(a)
		}
	}
}

// recordedEarlier reports whether a player's earlier placements can be trusted to have left a record with the current salt.
// They cannot while an old salt is kept: all records are being renewed then, and a crash may have lost some.
func (s *Service) recordedEarlier(turn uint64, previousMs int64) bool {
	known := s.known.Load()
	salt, inUse := known.saltInUse(time.Now().UnixMilli())
	return inUse && len(known.Salts) == 1 && previousMs > salt.MadeMs && turn > checkedTurns && turn%recheckEvery != 0
}

func (s *Service) enqueue(a arrival) {
	s.dueMs.Add(a.user, int64(math.MaxInt64)) // until the write has ended
	queue := s.returning
	if a.isNew {
		queue = s.newcomers
	}
	select {
	case queue <- a:
	default:
		s.dueMs.Add(a.user, int64(0))
		s.overflowed.Store(true)
	}
}

// writeRecords writes queued records for one round. It fails if a record was lost meanwhile.
func (s *Service) writeRecords(ctx context.Context) error {
	round, cancel := context.WithTimeout(ctx, roundLength)
	defer cancel()
	err := s.writeUntil(ctx, func() (arrival, bool) { return s.awaitArrival(round) })
	if s.overflowed.Swap(false) {
		return cmp.Or(err, errQueueFull)
	}
	return err
}

// flush writes the records that still wait when the service stops.
func (s *Service) flush() error {
	ctx, cancel := context.WithTimeout(context.Background(), flushTimeout)
	defer cancel()
	return s.writeUntil(ctx, s.dequeue)
}

// awaitArrival is like dequeue, but waits for a record until ctx ends.
func (s *Service) awaitArrival(ctx context.Context) (a arrival, ok bool) {
	if ctx.Err() != nil {
		return a, false
	}
	if a, ok = s.dequeue(); ok {
		return a, true
	}
	select {
	case <-ctx.Done():
		return a, false
	case a = <-s.newcomers:
	case a = <-s.returning:
	}
	return a, true
}

// dequeue returns a waiting record, if there is one. Newcomers go first, because most other users have a record already.
func (s *Service) dequeue() (a arrival, ok bool) {
	for _, queue := range []chan arrival{s.newcomers, s.returning} {
		select {
		case a = <-queue:
			return a, true
		default:
		}
	}
	return a, false
}

// writeUntil writes records in parallel until next has no more or ctx ends. It returns one of the failures.
func (s *Service) writeUntil(ctx context.Context, next func() (arrival, bool)) error {
	writeSome := func() (failure error) {
		for ctx.Err() == nil {
			a, ok := next()
			if !ok {
				break
			}
			failure = cmp.Or(s.writeAndRemember(ctx, a), failure)
		}
		return failure
	}
	count := writesAtOnce
	if s.cfg.Store.Capabilities().Shared {
		count = sharedWritesAtOnce
	}
	var writers errgroup.Group
	for range count {
		writers.Go(func() error { return worker.Catch(writeSome) })
	}
	return writers.Wait()
}

// writeAndRemember writes a record, and notes when the user needs one again.
func (s *Service) writeAndRemember(ctx context.Context, a arrival) error {
	dueMs, err := s.write(ctx, a)
	switch {
	case err == nil:
		s.signIns.Remove(a.user)
		s.dueMs.Add(a.user, dueMs)
	case ctx.Err() != nil:
		s.enqueue(a) // for flush
	default:
		s.dueMs.Add(a.user, time.Now().Add(retryAfter).UnixMilli())
	}
	return err
}

// write stores a record, unless the user already has one with the current salt. It returns when that salt will be replaced.
func (s *Service) write(ctx context.Context, a arrival) (dueMs int64, _ error) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	salt, ok := s.known.Load().saltInUse(time.Now().UnixMilli())
	if !ok {
		st, err := s.changeState(ctx, func(st *state, nowMs int64) error {
			st.renewSalt(nowMs)
			return nil
		})
		if err != nil {
			return 0, err
		}
		salt = st.Salts[len(st.Salts)-1]
	}
	next := record{Network: salt.id(s.cfg.SessionKey, a.from.Network), Proxy: a.from.Proxy, SaltMs: salt.MadeMs, ArrivedMs: a.atMs}
	if s.signIns.Contains(a.user) && time.Now().UnixMilli()-a.atMs < newcomerMs {
		value := encode(next)
		stored, err := store.ClaimKey(recordRow(a.user)).Update(ctx, s.cfg.Store, nil, store.Insert(value))
		if err != nil || string(stored) == string(value) {
			return salt.MadeMs + saltUsedMs, err
		}
	}
	_, err := recordRow(a.user).update(ctx, s.cfg.Store, func(r *record) error {
		if !r.Erased && r.SaltMs != salt.MadeMs {
			next.ArrivedMs = cmp.Or(r.ArrivedMs, a.atMs)
			*r = next
		}
		return nil
	})
	return salt.MadeMs + saltUsedMs, err
}

// Erase removes a user's record for good.
func Erase(ctx context.Context, st store.Store, user board.UserID) error {
	_, err := recordRow(user).update(ctx, st, func(r *record) error {
		*r = record{Erased: true}
		return nil
	})
	return err
}

// AddNetworks sets Network, Proxy and ArrivedMs of the painters who have a record. It finds them by their ID. After an error, some are still unset.
func (s *Service) AddNetworks(ctx context.Context, painters []*board.Painter) error {
	readers, ctx := errgroup.WithContext(ctx)
	readers.SetLimit(readsAtOnce)
	for _, painter := range painters {
		readers.Go(func() error {
			if err := ctx.Err(); err != nil { // spare a store that has just failed
				return err
			}
			r, _, err := recordRow(painter.ID).read(ctx, s.cfg.Store)
			painter.Network, painter.Proxy, painter.ArrivedMs = r.Network, r.Proxy, r.ArrivedMs
			return err
		})
	}
	return readers.Wait()
}
