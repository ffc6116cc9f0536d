// Package named keeps the set of users who may have a row with a name. Most players are anonymous, and have no such
// row. With the set, a node knows that without a request to the store.
//
// The set may also have users without a row, which only costs reads. It has two sources:
//
//   - A node announces each user in a journal of store.NamedUsers, before it inserts their row. The others follow
//     those journals. A crash between the two writes only leaves a user in the set who has no row.
//   - Each node scans the rows once after its start. That finds the rows which nobody has announced: those of older
//     boards, and those that a restore has copied. So backups need not have the journals.
//
// Begin with Set.MayHaveRow, then read Set.Update and Set.Announce.
package named

import (
	"context"
	"fmt"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// UpdateEvery is how often to call Set.Update. A new name usually takes that long at most to show on other nodes.
	UpdateEvery = 2 * time.Second
	// TrustedFor is how long a set stays valid after it has read the journals. Then MayHaveRow always returns true.
	TrustedFor = 5 * time.Second

	// Update pauses for pagePause after each pageItems rows or entries, which are one request to Cassandra.
	// So a starting node scans at most 100 pages a second, and reads each journal no faster.
	pageItems = 256
	pagePause = 10 * time.Millisecond
)

// Set is one node's set of the users who may have a row. It is safe for concurrent use, but calls of Update must not
// overlap.
type Set struct {
	store     store.Store
	announcer *announcer
	asked     atomic.Bool // MayHaveRow was called since the last Update

	// Only Update uses these two.
	scanned  int                              // how many partitions of rows are in the filter
	versions [store.NamedUsersJournals]uint64 // of each journal's last entry that is in the filter

	mu           sync.RWMutex // guards the fields below
	filter       *filter
	trustedUntil time.Time
}

// NewSet returns a set that has read nothing. It can announce users at once.
func NewSet(st store.Store) *Set {
	return &Set{store: st, announcer: newAnnouncer(st), filter: new(filter)}
}

// MayHaveRow returns false only if the user had no row TrustedFor ago, and has got none through this node since.
// It returns true for everybody while the set is loading or outdated.
func (s *Set) MayHaveRow(user board.UserID) bool {
	s.asked.Store(true)
	h := hashOf(user)
	s.mu.RLock()
	defer s.mu.RUnlock()
	isOutdated := !time.Now().Before(s.trustedUntil)
	return isOutdated || s.filter.mayHave(h)
}

// Announce adds a user to the sets of all nodes. Insert the user's row only after it has succeeded.
func (s *Set) Announce(ctx context.Context, user board.UserID) error {
	h := hashOf(user)
	s.add(h)
	if err := s.announcer.announce(ctx, h); err != nil {
		return fmt.Errorf("announce a new name: %w", err)
	}
	return nil
}

// Update adds the users that the set lacks. The first call scans all rows. After an error, the next call continues.
//
// If nobody has called MayHaveRow since the last call, the set expires. So an idle node makes no requests.
func (s *Set) Update(ctx context.Context) error {
	for ; s.scanned <= math.MaxUint8; s.scanned++ {
		if err := s.scanRows(ctx, store.Claims(uint8(s.scanned))); err != nil {
			return fmt.Errorf("people: list the users with a name: %w", err)
		}
	}
	if !s.asked.Swap(false) {
		s.trustUntil(time.Time{})
		return nil
	}
	began := time.Now()
	err := worker.InParallel(len(s.versions), len(s.versions), func(n int) error { return s.readJournal(ctx, n) })
	if err != nil {
		return fmt.Errorf("people: read the new names: %w", err)
	}
	s.trustUntil(began.Add(TrustedFor))
	return nil
}

// scanRows adds the users who have a row in a partition.
func (s *Set) scanRows(ctx context.Context, p store.Partition) error {
	if !worker.Sleep(ctx, pagePause) {
		return ctx.Err()
	}
	count := 0
	for row, err := range s.store.Rows(ctx, p, store.UserPrefix) { // users' keys sort last
		if err != nil {
			return err
		}
		s.add(hashOf(board.UserID(strings.TrimPrefix(row.Key, store.UserPrefix))))
		count++
		if count%pageItems == 0 && !worker.Sleep(ctx, pagePause) {
			return ctx.Err()
		}
	}
	return nil
}

// readJournal adds the users of a journal's new entries. A starting node reads all entries, because the row of any
// announced user may have been inserted after the scan. A row is inserted only after its announcement is confirmed, so
// it is enough to read the confirmed entries, which is cheaper than a linearizable read.
func (s *Set) readJournal(ctx context.Context, n int) error {
	for entry, err := range store.ConfirmedJournals(s.store).Journal(ctx, store.NamedUsers(n), s.versions[n]+1) {
		if err != nil {
			return err
		}
		hashes, err := decodeEntry(entry.Value)
		if err != nil {
			return fmt.Errorf("%v, entry %d: %w", store.NamedUsers(n), entry.Version, err)
		}
		s.add(hashes...)
		s.versions[n] = entry.Version
		if entry.Version%pageItems == 0 && !worker.Sleep(ctx, pagePause) {
			return ctx.Err()
		}
	}
	return nil
}

func (s *Set) add(hashes ...hash) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range hashes {
		s.filter.add(h)
	}
}

func (s *Set) trustUntil(t time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.trustedUntil = t
}
