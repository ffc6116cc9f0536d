// Package storeio calls the store for the actors. The calls run in the background and send their results as messages,
// so no actor waits for I/O. Semaphores limit the concurrent calls, so that a node cannot overload the store. Begin
// with [Calls.Commit].
//
// Reads take the generation of the shard or block that asks, and copy it into their result. The generation changes with
// each reload, so the actor can recognise outdated results.
package storeio

import (
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/crashpoint"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/store"
)

// Bounds of the store calls.
const (
	// A commit whose outcome is unknown is sent again after commitRetryMs. The wait doubles with each retry, up to
	// CommitRetryMsMax. Jitter adds up to 50%.
	commitRetryMs    = 20
	CommitRetryMsMax = 1000
	// readTimeout limits one read from the store, such as the load of a shard or block.
	readTimeout = 30 * time.Second
	// rowReadsMax is how many rows are read at once for user actors. More wait.
	rowReadsMax = 256
	// sessionReadsMax is how many requests read rows for new sessions at once (see sessions.go). More wait.
	// sessionBatchesMax replaces it if one request can read many rows.
	sessionReadsMax   = 64
	sessionBatchesMax = 2
	// blockCallsMax is how many loads, head checks and snapshot writes of blocks run at once. More wait.
	blockCallsMax = 16
)

// Calls makes the store calls of a node's actors.
type Calls struct {
	node         *node.State
	crash        func(point string)
	slots        *semaphore // limits concurrent commits
	blockCalls   *semaphore // limits concurrent reads and snapshots of blocks
	rowReads     *semaphore // limits concurrent reads of rows for user actors
	sessionReads *semaphore // limits concurrent reads of rows for new sessions
	scans        *semaphore // lets one shard at a time read a page of its rows
	sessionQueue sessionQueue
	planning     plannerCache
}

// New returns the Calls of a node. crash is called before and after each commit, with a name from package crashpoint,
// so that a test can kill the node there.
func New(n *node.State, crash func(point string)) *Calls {
	sessionReads := sessionReadsMax
	if _, batches := n.Store.(store.BatchReader); batches {
		sessionReads = sessionBatchesMax
	}
	return &Calls{
		node:         n,
		crash:        crash,
		slots:        newSemaphore(n.Store.Capabilities().Slots),
		blockCalls:   newSemaphore(blockCallsMax),
		rowReads:     newSemaphore(rowReadsMax),
		sessionReads: newSemaphore(sessionReads),
		scans:        newSemaphore(1),
	}
}

// TakeSlot asks for a slot: permission to make one commit. It calls grant, which must not block, when a slot is free.
// The caller must use the slot with Commit, or return it with ReleaseSlot.
//
// An idle node grants the slot at once. Under load, placements collect during the wait, and share one commit.
func (s *Calls) TakeSlot(grant func()) { s.slots.take(grant) }

// ReleaseSlot returns a slot that was not used.
func (s *Calls) ReleaseSlot() { s.slots.release() }

// ShareSlots limits this node to its share of the commit slots in a cluster of the given size.
func (s *Calls) ShareSlots(nodes int) {
	s.slots.resize(slotsPerNode(s.node.Store.Capabilities().Slots, nodes))
}

// Slots returns how many slots are in use, and how many callers wait for one.
func (s *Calls) Slots() Usage { return s.slots.usage() }

// Commit sends a sealed commit to the store, and retries the same bytes until the outcome is known. Then it releases
// the slot and calls done. If the node stops first, it never calls done.
//
// The caller must hold a slot, except for a commit of the settings, which needs none.
func (s *Calls) Commit(c *store.Commit, done func(store.Result)) {
	s.node.Env.Go(func() {
		result, ok := s.commitUntilKnown(c)
		if c.Partition.Class != store.ClassSettings { // settings take no slot
			s.slots.release()
		}
		if ok {
			done(result)
		}
	})
}

// commitUntilKnown sends a commit until the store reports success or a conflict. It returns false if the node stops
// first.
func (s *Calls) commitUntilKnown(c *store.Commit) (store.Result, bool) {
	wait := uint64(commitRetryMs) // in milliseconds
	before, after := crashpoint.Around(c.Partition.Class)
	for {
		s.crash(before)
		start := time.Now()
		result, err := s.node.Store.Commit(s.node.Ctx, c)
		s.node.Metrics.CountCommit(c, time.Since(start), result, err)
		if err == nil && result.Applied {
			s.node.Versions.Found(c.Partition, c.Head.Version)
		} else if err == nil {
			s.node.Versions.Expect(c.Partition, c.Head.Version-1)
			s.node.Versions.Found(c.Partition, result.Head.Version)
		}
		// A rejection proves a conflict only if some commit has taken this version. Otherwise the store lacks earlier
		// commits. The retry succeeds if a repair of the store brings them back.
		decided := result.Applied || result.Head.Version >= c.Head.Version
		switch {
		case err == nil && decided:
			s.crash(after)
			return result, true
		case errors.Is(err, store.ErrInvalid):
			panic(err) // a bug: the commit exceeds the store's limits
		}
		jitter := s.node.Env.Random() % (wait/2 + 1)
		running := s.node.Env.Sleep(time.Duration(wait+jitter) * time.Millisecond)
		if !running {
			return store.Result{}, false
		}
		wait = min(2*wait, CommitRetryMsMax)
		s.node.Metrics.CountRetry(c)
	}
}

// noteHead records the version in a head that was read, and the version of the settings that the head refers to.
func (s *Calls) noteHead(p store.Partition, head store.Head) {
	s.node.Versions.Found(p, head.Version)
	if head.Owner.SettingsVersion > s.node.Settings().Version {
		s.node.Versions.Expect(store.Settings(), head.Owner.SettingsVersion)
	}
}

// call runs a store call in the background once the semaphore limit has room for another call. It sends the result to
// the actor replyTo.
func (s *Calls) call(limit *semaphore, replyTo *actor.PID, do func() any) {
	limit.take(func() {
		s.node.Env.Go(func() {
			result := do()
			limit.release()
			s.node.Env.Send(replyTo, result)
		})
	})
}
