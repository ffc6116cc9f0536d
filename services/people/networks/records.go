package networks

import (
	"cmp"
	"context"
	"math"
	"net/netip"
	"slices"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

const (
	// queueMax is how many records may wait in each of the two queues. Further users get theirs at a later placement.
	queueMax = 1 << 14
	// signInsMax is how many sign-ins a node remembers.
	// An evicted user is recorded with the network from which they place.
	signInsMax = 1 << 16
	// cachedPlayersDefault is the default of Config.CachedPlayers.
	cachedPlayersDefault = 1 << 17
	// AddNetworks makes up to readsAtOnce reads at once, each of up to recordsPerRead records.
	readsAtOnce    = 32
	recordsPerRead = 64
	// newcomerMs is how long after their arrival a user is expected to have no record.
	// It is then inserted without a read.
	newcomerMs = 10 * 60 * 1000
	// A crash can lose a record. So a node looks for it in a user's first checkedTurns turns,
	// and then once in recheckEvery turns.
	checkedTurns = 3
	recheckEvery = 32
)

// Origin is where a request comes from.
type Origin struct {
	Network netip.Prefix
	Proxy   string // set if the network is really a proxy: the name of a CDN, or board.UnknownProxy
}

// record says where a user has come from.
type record struct {
	Network   string `json:"network,omitempty"`
	Proxy     string `json:"proxy,omitempty"`   // as in Origin
	SaltMs    int64  `json:"salt_ms,omitempty"` // when the salt of that ID was made
	ArrivedMs int64  `json:"arrived_ms,omitempty"`
	// Erased is the only field that is set for an erased user. It stops a queued write from recreating the record.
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

func newCache[V any](size int) *lru.Cache[board.UserID, V] {
	cache, err := lru.New[board.UserID, V](size)
	if err != nil {
		panic(err) // only a size below 1 fails
	}
	return cache
}

// SignedIn notes in memory from where a user has signed in. If they go on to place at this node, their record gets this
// network. So a troll's names stay in one group, even if they place from different networks.
func (s *Service) SignedIn(user board.UserID, from Origin) {
	s.signIns.ContainsOrAdd(user, from)
}

// needsRecord reports whether Record might do anything. It costs one lookup in memory.
func (s *Service) needsRecord(user board.UserID) bool {
	dueMs, known := s.dueMs.Get(user)
	return !known || time.Now().UnixMilli() >= dueMs
}

// Record queues the record of a user who places a tile from a network. It never blocks.
// arrivedMs is when the identity was made, or 0 for now.
//
// A user's record changes only after a change of the salt. It then gets a new ID, so that the network of an active
// player can always be closed.
//
// Call Record before submitting the placement. The record needs one write and the placement two, so the record is
// normally stored first. A crash can still lose it. The node then does not know the user, so a newcomer's retry or
// their next placement queues it again.
//
// Most returning players have a record, and looking for it would cost a read. So Record queues nothing for a returning
// player whom the node does not know. It returns onTurn instead, which queues the record if it may be missing.
// Call onTurn with the placement's turn and the time of the player's previous placement, or with zeros if these are
// unknown. For all other players, onTurn is nil.
func (s *Service) Record(user board.UserID, from Origin, arrivedMs int64) (onTurn func(turn uint64, previousMs int64)) {
	if !s.needsRecord(user) {
		return nil
	}
	first, signedInHere := s.signIns.Peek(user)
	if signedInHere {
		from = first
	}
	nowMs := time.Now().UnixMilli()
	isNew := signedInHere || nowMs-arrivedMs < newcomerMs
	a := arrival{user: user, from: from, atMs: cmp.Or(arrivedMs, nowMs), isNew: isNew}
	isDue := s.dueMs.Contains(user) // the node knows the user, and needsRecord was true
	if isDue || isNew {
		s.enqueue(a)
		return nil
	}
	return func(turn uint64, previousMs int64) {
		if !s.recordedEarlier(turn, previousMs) && s.needsRecord(user) {
			s.enqueue(a)
		}
	}
}

// recordedEarlier reports whether a player's earlier placements can be trusted to have left a record with the current
// salt. They cannot while an old salt is kept: all records are being renewed then, and a crash may have lost some.
func (s *Service) recordedEarlier(turn uint64, previousMs int64) bool {
	known := s.known.Load()
	salt, inUse := known.saltInUse(time.Now().UnixMilli())
	placedUnderOnlySalt := inUse && len(known.Salts) == 1 && previousMs > salt.MadeMs
	checkIsDue := turn <= checkedTurns || turn%recheckEvery == 0
	return placedUnderOnlySalt && !checkIsDue
}

// enqueue queues a record. If the queue is full, the user's next placement tries again.
func (s *Service) enqueue(a arrival) {
	s.dueMs.Add(a.user, math.MaxInt64) // not due again until the write has ended
	queue := s.returning
	if a.isNew {
		queue = s.newcomers
	}
	select {
	case queue <- a:
	default:
		s.dueMs.Add(a.user, 0) // due at once
		s.overflowed.Store(true)
	}
}

// Erase removes a user's record for good.
func Erase(ctx context.Context, st store.Store, user board.UserID) error {
	_, err := recordRow(user).update(ctx, st, func(r *record) error {
		*r = record{Erased: true}
		return nil
	})
	return err
}

// AddNetworks sets Network, Proxy and ArrivedMs of the painters who have a record. It finds them by their ID.
// After an error, some are still unset.
func (s *Service) AddNetworks(ctx context.Context, painters []*board.Painter) error {
	byPartition := map[store.Partition][]*board.Painter{}
	for _, painter := range painters {
		partition := recordRow(painter.ID).Partition
		byPartition[partition] = append(byPartition[partition], painter)
	}
	readers, ctx := errgroup.WithContext(ctx)
	readers.SetLimit(readsAtOnce)
	for partition, all := range byPartition {
		for batch := range slices.Chunk(all, recordsPerRead) {
			readers.Go(func() error { return s.addNetworksOf(ctx, partition, batch) })
		}
	}
	return readers.Wait()
}

// addNetworksOf is AddNetworks for painters whose records share a partition. That takes Cassandra one request.
func (s *Service) addNetworksOf(ctx context.Context, partition store.Partition, painters []*board.Painter) error {
	if err := ctx.Err(); err != nil { // spare a store that has just failed
		return err
	}
	var keys []string
	for _, painter := range painters {
		keys = append(keys, recordRow(painter.ID).Key)
	}
	rows := store.Prefetch(ctx, s.cfg.Store, partition, keys)
	for _, painter := range painters {
		r, _, err := recordRow(painter.ID).read(ctx, rows)
		if err != nil {
			return err
		}
		painter.Network = r.Network
		painter.Proxy = r.Proxy
		painter.ArrivedMs = r.ArrivedMs
	}
	return nil
}
