package event

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/idempotency"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// Queue is where a decision waits for the journal's goroutine.
type Queue int

// Requests that need no role have their own queue, so that a crowd cannot delay a revocation.
const (
	StaffQueue  Queue = iota // for moderators, hosts and operators
	PublicQueue              // for sign-ins, lookups and reports
)

// These say how many decisions may wait in each queue. More are refused with board.ErrRegistryBusy.
const (
	StaffQueueMax  = 64
	PublicQueueMax = 1024
)

// Decision returns the event to append, or nil if nothing has to change. It must not change any state itself.
// It is called again if an event of another node came first.
type Decision func(nowMs int64) (*Event, error)

// Config is what a Journal needs.
type Config struct {
	Store  store.Store
	Owner  store.Owner // of this node's commits
	SignIn string      // the node's sign-in mode

	// Validate returns an error if an event contradicts the state.
	Validate func(*Event) error
	// Apply applies the next event to the state.
	Apply func(*Event)
}

// Journal appends the events that decisions return, and applies the events of all nodes in one order.
// Decisions, Validate and Apply all run on one goroutine, the journal's.
type Journal struct {
	// The lock guards all state that comes from the events. Only the journal's goroutine changes that state,
	// so decisions read it without the lock.
	sync.RWMutex

	cfg     Config
	records *journal.Journal[Event]
	version uint64 // of the last event that was applied

	byRequest *lru.Cache[string, *Event] // the latest events that have a request ID
}

// NewJournal returns a journal that has read nothing. It takes decisions after Start.
func NewJournal(cfg Config) *Journal {
	byRequest, _ := lru.New[string, *Event](requestsMax) // only a size below 1 fails
	j := &Journal{cfg: cfg, byRequest: byRequest}
	j.records = journal.New(journal.Config[Event]{
		Name:        "people",
		Store:       cfg.Store,
		Partition:   store.People(),
		Owner:       cfg.Owner,
		UrgentMax:   StaffQueueMax,
		OrdinaryMax: PublicQueueMax,
		Encode:      j.encode,
		Apply:       j.apply,
	})
	return j
}

// Load applies all stored events. Call it before Start.
func (j *Journal) Load(ctx context.Context) error { return j.records.CatchUp(ctx) }

// Start starts the journal's goroutine.
func (j *Journal) Start() { j.records.Start() }

// Close stops the goroutine. Pending decisions end with an unknown outcome.
func (j *Journal) Close() { j.records.Close() }

// Poll applies the events of other nodes. It is a round for a worker.
func (j *Journal) Poll(ctx context.Context) error { return j.records.Poll(ctx) }

// Submit queues a decision, and waits until its event is stored and applied.
// A decision in the public queue is skipped if ctx ends while it waits.
func (j *Journal) Submit(ctx context.Context, queue Queue, decide Decision) error {
	if queue == StaffQueue {
		return j.records.Submit(ctx, journal.Urgent, func() (*Event, error) {
			return decide(time.Now().UnixMilli())
		})
	}
	return j.records.Submit(ctx, journal.Ordinary, func() (*Event, error) {
		if ctx.Err() != nil {
			return nil, board.ErrRegistryBusy
		}
		return decide(time.Now().UnixMilli())
	})
}

// SubmitCaughtUp is like Submit, but applies the events of other nodes before the decision.
// Without that, a decision that appends nothing could be based on an outdated state.
func (j *Journal) SubmitCaughtUp(ctx context.Context, queue Queue, decide Decision) error {
	return j.Submit(ctx, queue, func(nowMs int64) (*Event, error) {
		if err := j.records.CatchUp(j.records.Context()); err != nil {
			return nil, err
		}
		return decide(nowMs)
	})
}

// Refresh applies the events of other nodes now.
func (j *Journal) Refresh(ctx context.Context, queue Queue) error {
	if !j.cfg.Store.Capabilities().Shared {
		return nil
	}
	return j.SubmitCaughtUp(ctx, queue, func(int64) (*Event, error) { return nil, nil })
}

// DryRun returns what a decision would return now. It appends nothing, and runs on the caller's goroutine.
func (j *Journal) DryRun(decide Decision) (*Event, error) {
	j.RLock()
	defer j.RUnlock()
	return decide(time.Now().UnixMilli())
}

// PublicQueueLen returns how many decisions wait in the public queue.
func (j *Journal) PublicQueueLen() int { return j.records.Waiting(journal.Ordinary) }

// encode completes and encodes a new event. It refuses an invalid one, because no node could read past that.
func (j *Journal) encode(e *Event) ([]byte, error) {
	if err := e.Body.validate(); err != nil {
		return nil, fmt.Errorf("people: invalid record: %w", err)
	}
	if err := j.cfg.Validate(e); err != nil {
		return nil, fmt.Errorf("people: invalid record: %w", err)
	}
	e.Attempt = idempotency.Attempt(e.RequestID, NewID())
	e.SignIn = j.cfg.SignIn
	return Encode(e)
}

// apply checks and applies the next stored event.
func (j *Journal) apply(_ context.Context, stored store.JournalEntry) error {
	e, err := Decode(stored.Value)
	if errors.Is(err, store.ErrCorrupt) {
		return fmt.Errorf("%w (event %d)", err, stored.Version)
	}
	if err != nil {
		return err
	}
	if stored.Version != j.version+1 {
		return fmt.Errorf("people: event %d after %d: %w", stored.Version, j.version, store.ErrCorrupt)
	}
	if err := j.cfg.Validate(e); err != nil {
		return fmt.Errorf("people: event %d: %w: %w", stored.Version, store.ErrCorrupt, err)
	}
	j.cfg.Apply(e)
	j.rememberRequest(e)
	j.version = stored.Version
	return nil
}
