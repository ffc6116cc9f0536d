package partition

import (
	"fmt"

	"github.com/placed-board/placed/store"
)

// Outcome is the result of a commit.
type Outcome uint8

// The outcomes.
const (
	OutcomeNone      Outcome = iota // the answer decides nothing: it belongs to an earlier commit, or no commit has taken our version yet
	OutcomeCommitted                // the store holds the commit
	OutcomeConflict                 // another commit is the head, so the core must reload
)

// Committer makes the commits of one partition, one at a time. To seal a commit is to fix its bytes and give it a random attempt ID.
// It can then be retried until its outcome is known. The cores of Shard, Block and settings.Writer each have a Committer.
type Committer struct {
	partition store.Partition
	owner     store.Owner
	random    func() uint64 // returns attempt IDs

	Version   uint64        // the newest commit known to be applied
	InFlight  *store.Commit // sealed, outcome not known
	WantsSlot bool          // asked for a store slot, not granted yet
}

// NewCommitter returns the committer of a partition that has no commits yet. random returns attempt IDs.
func NewCommitter(p store.Partition, node Node, random func() uint64) Committer {
	return Committer{partition: p, owner: store.Owner{Address: node.Address, Incarnation: node.Incarnation}, random: random}
}

// TryRequestSlot reports whether the caller should ask for a store slot now, and sets WantsSlot if so.
func (c *Committer) TryRequestSlot() bool {
	if c.WantsSlot || c.InFlight != nil {
		return false
	}
	c.WantsSlot = true
	return true
}

// Seal builds the next commit and marks it as in flight. Its bytes do not change afterwards.
func (c *Committer) Seal(settingsVersion uint64, state []byte, rows []store.Row) *store.Commit {
	if c.InFlight != nil {
		panic(fmt.Sprintf("actors: %v sealed a commit while one is in flight", c.partition))
	}
	attempt := c.random()
	for attempt == 0 {
		attempt = c.random()
	}
	owner := c.owner
	owner.SettingsVersion = settingsVersion
	c.InFlight = &store.Commit{
		Partition: c.partition,
		Head:      store.Head{Version: c.Version + 1, Attempt: attempt, Owner: owner, State: state},
		Rows:      rows,
	}
	return c.InFlight
}

// Result interprets the answer to the commit with the given attempt ID.
//
// A conflict does not prove that the commit failed. A send that timed out may have been applied, and another node may have committed after it.
func (c *Committer) Result(attempt uint64, r store.Result) Outcome {
	sealed := c.InFlight
	if sealed == nil || sealed.Head.Attempt != attempt {
		return OutcomeNone
	}
	switch {
	case r.Applied || r.Head.Attempt == attempt:
		c.InFlight = nil
		c.Version = sealed.Head.Version
		return OutcomeCommitted
	case r.Head.Version < sealed.Head.Version:
		return OutcomeNone // nothing has taken this version yet
	}
	c.InFlight = nil
	return OutcomeConflict
}

// Reset forgets everything, before the partition is loaded again.
func (c *Committer) Reset() {
	c.Version, c.InFlight, c.WantsSlot = 0, nil, false
}
