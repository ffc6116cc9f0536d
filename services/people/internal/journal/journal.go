// Package journal runs a journal that every node keeps in memory, and that any node may append to.
//
// A service owns the state, the encoding of the records, and the decisions. A Journal runs those decisions one at a
// time, commits their records, and applies the records of all nodes in one order.
//
// Begin with Journal.Submit.
package journal

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/upkeep"
	"github.com/placed-board/placed/store"
)

// PollEvery is how often a service calls Poll. A change of a role, a link or a group must reach every node within
// a second, also when gossip fails.
const PollEvery = 400 * time.Millisecond

// Queue is where a decision waits. Each queue has its own limit, so a flood of ordinary decisions cannot crowd out
// an urgent one. Urgent has no priority beyond that: if both queues have decisions, the journal picks one at random.
type Queue int

// The queues of a Journal.
const (
	Ordinary Queue = iota
	Urgent
)

// Decision returns the record to commit, or nil for none. It is called again if a record of another node came first.
type Decision[R any] func() (*R, error)

// Config describes a journal whose records have the type R.
type Config[R any] struct {
	Name      string // the prefix of its errors
	Store     store.Store
	Partition store.Partition
	Owner     store.Owner // of this node's commits
	// OrdinaryMax and UrgentMax are how many decisions may wait. More are refused with board.ErrRegistryBusy.
	OrdinaryMax, UrgentMax int

	// Encode returns the bytes of a new record. They must be unique, because a node recognises its record by them.
	Encode func(*R) ([]byte, error)
	// Apply applies the next stored record to the service's state. After an error, the state must be unchanged.
	Apply func(context.Context, store.JournalEntry) error
}

// Journal runs decisions, Encode and Apply on a single goroutine, so they can read the service's state without a lock.
// That goroutine does not recover: a panic in it ends the process, because the state may be half changed.
type Journal[R any] struct {
	cfg     Config[R]
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
	queues  map[Queue]chan request[R]
	polls   chan chan<- error // each poll sends the channel for its outcome
	loaded  chan struct{}     // see Loaded
	version uint64            // of the last record that was applied
}

// request is a decision that waits in a queue.
type request[R any] struct {
	decide   Decision[R]
	done     chan<- error
	isUpkeep bool
}

// New returns a journal that has read nothing. It takes decisions after Start.
func New[R any](cfg Config[R]) *Journal[R] {
	j := &Journal[R]{cfg: cfg, polls: make(chan chan<- error), loaded: make(chan struct{})}
	j.queues = map[Queue]chan request[R]{
		Ordinary: make(chan request[R], cfg.OrdinaryMax),
		Urgent:   make(chan request[R], cfg.UrgentMax),
	}
	j.ctx, j.cancel = context.WithCancel(context.Background())
	return j
}

// Start starts the journal's goroutine.
func (j *Journal[R]) Start() { j.running.Go(j.run) }

// Close stops the goroutine and waits for it. Pending decisions end with an unknown outcome.
func (j *Journal[R]) Close() {
	j.cancel()
	j.running.Wait()
}

// Context returns a context that ends at Close.
func (j *Journal[R]) Context() context.Context { return j.ctx }

func (j *Journal[R]) run() {
	for {
		select {
		case <-j.ctx.Done():
			return
		case r := <-j.queues[Urgent]:
			r.done <- j.execute(r)
		case r := <-j.queues[Ordinary]:
			r.done <- j.execute(r)
		case done := <-j.polls:
			done <- j.poll()
		}
	}
}

// Submit queues a decision, and waits until its record is committed and applied. It returns what Await returns.
func (j *Journal[R]) Submit(ctx context.Context, queue Queue, decide Decision[R]) error {
	done := make(chan error, 1)
	select {
	case j.queues[queue] <- request[R]{decide: decide, done: done, isUpkeep: upkeep.Is(ctx)}:
		return j.Await(ctx, done)
	default:
		return board.ErrRegistryBusy
	}
}

// Waiting returns how many decisions wait in a queue.
func (j *Journal[R]) Waiting(queue Queue) int { return len(j.queues[queue]) }

// Await waits for an outcome. If ctx ends or the journal closes first, the error wraps board.ErrUnknown.
func (j *Journal[R]) Await(ctx context.Context, done <-chan error) error {
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("%s: %w: the store did not answer in time (%w)", j.cfg.Name, board.ErrUnknown, ctx.Err())
	case <-j.ctx.Done():
		return fmt.Errorf("%s: %w: the node is stopping", j.cfg.Name, board.ErrUnknown)
	}
}

// Poll applies the confirmed records of other nodes, on the journal's goroutine. It is a round for a worker.
// It also fails while that goroutine is stuck, because the node then misses the records of other nodes.
func (j *Journal[R]) Poll(ctx context.Context) error {
	done := make(chan error, 1)
	select {
	case j.polls <- done:
		return j.Await(ctx, done)
	case <-time.After(CommitTimeout):
		return fmt.Errorf("%s: a change is still waiting for the store", j.cfg.Name)
	case <-ctx.Done():
		return ctx.Err()
	}
}
