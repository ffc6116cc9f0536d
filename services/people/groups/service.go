package groups

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"iter"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/idempotency"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// queueMax is how many changes may wait in each of the two queues. More are refused with board.ErrRegistryBusy.
const queueMax = 128

// requestsMax is how many requests with an idempotency key a node remembers.
// A repeat of an older one counts as a new request.
const requestsMax = 16_384

// Erasures knows the erased users (package people).
type Erasures interface {
	// Erased returns all erased users. Later calls return longer lists with the same beginning.
	Erased() []board.UserID
	// ErasedAtMs returns when a user was erased.
	ErasedAtMs(board.UserID) int64
}

// Moderation says what removals and undos hide. bans.Hiding describes the methods, which read only memory.
type Moderation interface {
	Removed(user board.UserID, madeAtMs int64) bool
	RemovedSince(user board.UserID, sinceMs int64) bool
	Reversed(by string, decidedAtMs int64) bool
	Changes(authors []board.UserID) uint64
	Revision() uint64
}

// Config is what a Service needs.
type Config struct {
	Store store.Store
	Owner store.Owner // of this node's commits
	Log   *slog.Logger

	Erasures   Erasures
	Moderation Moderation
	// Event is optional. Without it, the board has one event, which never closes.
	Event CurrentEvent
	// Reserve calls Reservations.Reserve on the one node that keeps the reservations.
	Reserve func(context.Context, board.ReserveRequest) (board.Reservation, error)
	// Workers runs the background work. If it is nil, the service uses a group of its own.
	Workers *worker.Group
	// If Restoring is set, Open starts no background work, and the caller has to call Poll.
	// An erasure could otherwise dissolve a group before CarryDecisions has handed it over.
	Restoring bool
}

// Service keeps the groups for one node. Its methods are safe for concurrent use.
// The journal's goroutine makes all changes, in order.
//
// A change can fail with board.ErrNoGroup, with board.ErrRegistryBusy, or with an error that wraps
// board.ErrNotAllowed, board.ErrRefused or board.ErrUnknown.
type Service struct {
	cfg          Config
	journal      *journal.Journal[event.Event]
	stopWorkers  func()
	follows      chan waitingFollow
	pictures     *lru.Cache[string, *cachedPicture] // by ID
	byRequest    *lru.Cache[string, board.GroupID]  // the group that each of the latest requests has changed
	erasuresDone int                                // how many of Erasures.Erased have left their groups. Only Poll uses it
	renewedAt    time.Time                          // when the journal's goroutine has last renewed the quotas

	mu                sync.RWMutex // guards state
	state             *state
	moderationApplied atomic.Uint64 // the Moderation.Revision that state has applied
}

// Open starts the service. It reads the journal in the background, so that the node need not wait for it.
// Calls wait until then.
func Open(cfg Config) *Service {
	pictures, _ := lru.New[string, *cachedPicture](cachedPicturesMax) // only a size below 1 fails
	byRequest, _ := lru.New[string, board.GroupID](requestsMax)
	s := &Service{
		cfg:       cfg,
		pictures:  pictures,
		byRequest: byRequest,
		state:     newState(cfg.Moderation),
		follows:   make(chan waitingFollow, followsQueuedMax),
	}
	s.journal = journal.New(journal.Config[event.Event]{
		Name:        "groups",
		Store:       cfg.Store,
		Partition:   store.Groups(),
		Owner:       cfg.Owner,
		UrgentMax:   queueMax,
		OrdinaryMax: queueMax,
		Encode:      encode,
		Apply:       s.apply,
	})
	s.journal.Start()
	if cfg.Restoring {
		s.stopWorkers = func() {}
		return s
	}
	poller := worker.Worker{
		Name:   "groups",
		Round:  s.Poll,
		Every:  journal.PollEvery,
		Outage: "cannot bring the groups up to date",
	}
	batcher := worker.Worker{
		Name: "follows", Round: s.batchFollows, Outage: "players cannot follow groups", StoresRequests: true,
	}
	workers := cmp.Or(cfg.Workers, worker.NewGroup(cfg.Log, nil))
	s.stopWorkers = workers.StartAll(poller, batcher)
	return s
}

// Close stops the service. Pending changes end with an unknown outcome.
func (s *Service) Close() {
	s.stopWorkers()
	s.journal.Close()
}

// Reserve asks the node that keeps the reservations.
func (s *Service) Reserve(ctx context.Context, request board.ReserveRequest) (board.Reservation, error) {
	return s.cfg.Reserve(ctx, request)
}

// Poll reads the events of other nodes, and then takes erased users out of their groups.
// It checks all erased users after each start. Call it only if Config.Restoring is set; otherwise a worker does.
func (s *Service) Poll(ctx context.Context) error {
	if err := s.journal.Poll(ctx); err != nil {
		return err
	}
	// Service.apply renews the quotas, but it runs only after a commit, and a used-up quota may prevent those.
	if len(s.Warnings()) > 0 {
		s.renewQuotas(ctx)
	}
	for _, user := range s.cfg.Erasures.Erased()[s.erasuresDone:] {
		if err := s.erase(ctx, user); err != nil {
			return err
		}
		s.erasuresDone++
	}
	return nil
}

func (s *Service) erase(ctx context.Context, user board.UserID) error {
	ctx, cancel := context.WithTimeout(ctx, journal.CommitTimeout)
	defer cancel()
	return s.journal.Submit(ctx, journal.Urgent, func() (*event.Event, error) {
		s.state.erased[user] = true // only the journal's goroutine uses the map
		if !read(s, func(st *state) bool { return st.mentions(user) }) {
			return nil, nil
		}
		// This gets the time of the erasure. The board may have closed since then,
		// and its result must not have the user's groups.
		erasedMs := s.cfg.Erasures.ErasedAtMs(user)
		return &event.Event{Body: event.Erased{User: user}, Attempt: rand.Text(), AtMs: erasedMs}, nil
	})
}

// decideFunc returns the event for a change, or nil if nothing would change.
type decideFunc func(*state) (*event.Event, error)

// submit queues a change and waits for its outcome.
// The staff's decisions and follows are urgent, so a flood of edits cannot keep them out.
// The change first reads other nodes' events. Without that, a refusal could be based on an outdated state.
// If the context's request has made its change before, submit succeeds without calling decide.
func (s *Service) submit(ctx context.Context, queue journal.Queue, decide decideFunc) error {
	refresh := sync.OnceValue(s.journal.Refresh) // after a conflict, the journal has caught up already
	return s.journal.Submit(ctx, queue, func() (*event.Event, error) {
		if err := refresh(); err != nil {
			return nil, err
		}
		if s.byRequest.Contains(idempotency.ID(ctx)) {
			return nil, nil
		}
		s.lockForReading()
		defer s.mu.RUnlock()
		e, err := decide(s.state)
		if e != nil && completesRequest(e) {
			e.RequestID = idempotency.ID(ctx)
		}
		return e, err
	})
}

// completesRequest is false for the event that only prepares a template's change.
func completesRequest(e *event.Event) bool {
	_, prepares := e.Body.(event.Uploaded)
	return !prepares
}

// lockForReading applies new removals and undos, and takes the read lock.
// So they show as soon as this node knows them.
func (s *Service) lockForReading() {
	if revision := s.cfg.Moderation.Revision(); revision > s.moderationApplied.Load() {
		s.mu.Lock()
		if revision > s.moderationApplied.Load() {
			s.state.applyModeration(time.Now().UnixMilli())
			s.moderationApplied.Store(revision)
		}
		s.mu.Unlock()
	}
	s.mu.RLock()
}

// encode completes and encodes a new event. An erasure, and an event that a restore copies, are complete already.
func encode(e *event.Event) ([]byte, error) {
	if e.Attempt == "" {
		e.Attempt = idempotency.Attempt(e.RequestID, rand.Text())
		e.AtMs = time.Now().UnixMilli()
	}
	return event.Encode(e)
}

// apply applies a stored event to the state.
func (s *Service) apply(ctx context.Context, stored store.JournalEntry) error {
	s.renewQuotasIfDue(ctx)
	e, err := event.Decode(stored.Value)
	if err != nil {
		return fmt.Errorf("groups: record %d: %w", stored.Version, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.state.apply(e); err != nil {
		return fmt.Errorf("groups: record %d: %w", stored.Version, err)
	}
	if id, ok := idempotency.OfAttempt(e.Attempt); ok {
		s.byRequest.Add(id, e.Group)
	}
	return nil
}

// readEvents reads a board's journal of groups from a version on. It ends after the first error.
func readEvents(ctx context.Context, st store.Journals, from uint64) iter.Seq2[storedEvent, error] {
	return func(yield func(storedEvent, error) bool) {
		for stored, err := range st.Journal(ctx, store.Groups(), from) {
			var e *event.Event
			if err == nil {
				e, err = event.Decode(stored.Value)
			}
			if !yield(storedEvent{Event: e, version: stored.Version}, err) || err != nil {
				return
			}
		}
	}
}

// storedEvent is an event with its position in the journal.
type storedEvent struct {
	*event.Event
	version uint64
}
