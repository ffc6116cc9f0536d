package actors

import (
	"fmt"

	"github.com/placed-board/placed/store"
)

// outcome is what became of a sealed commit.
type outcome uint8

// The outcomes.
const (
	outcomeStale    outcome = iota // the answer belongs to an earlier commit
	outcomeApplied                 // the store holds it
	outcomeConflict                // another node made this version, so the core must reload
	outcomeUnknown                 // retry the same bytes
)

// committer makes the commits of one partition, one at a time. A sealed commit keeps its bytes and its attempt id, so it can be retried
// until its outcome is known. The cores of Shard, Block and SettingsWriter each have one.
type committer struct {
	partition store.Partition
	owner     store.Owner
	random    func() uint64 // attempt ids

	version   uint64        // the newest commit known to be applied
	inFlight  *store.Commit // sealed, outcome not known
	wantsSlot bool          // asked for a store slot, not granted yet
}

// newCommitter returns the committer of a partition that has no commits yet. random returns attempt IDs.
func newCommitter(p store.Partition, node Node, random func() uint64) committer {
	return committer{partition: p, owner: store.Owner{Address: node.Address, Incarnation: node.Incarnation}, random: random}
}

// askSlot reports whether the caller should ask for a store slot now, and records that it does.
func (c *committer) askSlot() bool {
	if c.wantsSlot || c.inFlight != nil {
		return false
	}
	c.wantsSlot = true
	return true
}

// seal fixes the next commit.
func (c *committer) seal(settingsVersion uint64, state []byte, rows []store.Row) *store.Commit {
	if c.inFlight != nil {
		panic(fmt.Sprintf("actors: %v sealed a commit while one is in flight", c.partition))
	}
	attempt := c.random()
	for attempt == 0 {
		attempt = c.random()
	}
	owner := c.owner
	owner.SettingsVersion = settingsVersion
	c.inFlight = &store.Commit{
		Partition: c.partition,
		Head:      store.Head{Version: c.version + 1, Attempt: attempt, Owner: owner, State: state},
		Rows:      rows,
	}
	return c.inFlight
}

// result interprets the answer to the commit with the given attempt ID.
func (c *committer) result(attempt uint64, r store.Result) outcome {
	sealed := c.inFlight
	if sealed == nil || sealed.Head.Attempt != attempt {
		return outcomeStale
	}
	switch {
	case r.Applied || r.Head.Attempt == attempt:
		c.inFlight = nil
		c.version = sealed.Head.Version
		return outcomeApplied
	case r.Head.Version < sealed.Head.Version:
		return outcomeUnknown // nothing has taken this version yet
	}
	c.inFlight = nil
	return outcomeConflict
}

// reset forgets everything, before the partition is loaded again.
func (c *committer) reset() {
	c.version, c.inFlight, c.wantsSlot = 0, nil, false
}
