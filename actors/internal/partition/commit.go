package partition

import (
	"fmt"

	"github.com/placed-board/placed/store"
)

// Outcome is the result of a commit.
type Outcome uint8

// The outcomes.
const (
	OutcomeNone      Outcome = iota // the store's answer decides nothing, so the core keeps waiting
	OutcomeCommitted                // the store holds the commit
	OutcomeConflict                 // another commit is the head, so the core must reload
)

// Committer makes the commits of one partition, one at a time. shard.Shard, region.Block and settings.Writer each have
// a Committer.
//
// To seal a commit is to fix its bytes and give it a random attempt ID. Every retry sends the same bytes and the same
// ID, so the ID in the stored head shows whose commit was applied.
type Committer struct {
	partition store.Partition
	owner     store.Owner
	random    func() uint64 // returns attempt IDs

	Version   uint64        // the version of the newest commit that is known to be applied
	InFlight  *store.Commit // the sealed commit whose outcome is not known yet, or nil
	WantsSlot bool          // the core has asked for a slot, and clears this field when the slot arrives
}

// NewCommitter returns the committer of a partition that has no commits yet. random returns attempt IDs.
func NewCommitter(p store.Partition, node Node, random func() uint64) Committer {
	owner := store.Owner{Address: node.Address, Incarnation: node.Incarnation}
	return Committer{partition: p, owner: owner, random: random}
}

// TryRequestSlot reports whether the caller should ask for a store slot now, and sets WantsSlot if so.
func (c *Committer) TryRequestSlot() bool {
	if c.WantsSlot || c.InFlight != nil {
		return false
	}
	c.WantsSlot = true
	return true
}

// Seal builds the next commit and marks it as in flight. state is stored in the head: a shard keeps its outbox there.
// Seal panics if a commit is in flight already.
func (c *Committer) Seal(settingsVersion uint64, state []byte, rows []store.Row) *store.Commit {
	if c.InFlight != nil {
		panic(fmt.Sprintf("actors: %v sealed a commit while one is in flight", c.partition))
	}
	attempt := c.random()
	for attempt == 0 { // 0 is the attempt ID in the head of an empty partition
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

// Result interprets the store's answer to the commit with the given attempt ID. If the answer decides the outcome,
// Result clears InFlight. After a success, it also advances Version.
//
// A conflict does not prove that the commit failed. An earlier send may have been applied although it timed out, and
// another node may have committed on top of it.
func (c *Committer) Result(attempt uint64, r store.Result) Outcome {
	sealed := c.InFlight
	if sealed == nil || sealed.Head.Attempt != attempt { // the answer belongs to an earlier commit
		return OutcomeNone
	}
	switch {
	case r.Applied || r.Head.Attempt == attempt: // this send was applied, or an earlier send of the same commit
		c.InFlight = nil
		c.Version = sealed.Head.Version
		return OutcomeCommitted
	case r.Head.Version < sealed.Head.Version:
		return OutcomeNone // rejected, yet no commit has taken this version, so a retry may still succeed
	}
	c.InFlight = nil
	return OutcomeConflict
}

// Reset forgets the version, the commit in flight and the request for a slot. Call it before reloading the partition.
func (c *Committer) Reset() {
	c.Version, c.InFlight, c.WantsSlot = 0, nil, false
}
