package actors

import "github.com/placed-board/placed/store"

// YieldMs is how long the loser of a conflict leaves a partition alone. Up to half of it is added at random, so that two losers do not return
// together.
const (
	YieldMs    = 1000
	YieldMsMax = YieldMs + YieldMs/2
)

// conflict records that another node committed first. This node forwards messages to it until the conflict expires. The cores of Shard and
// Block have one.
type conflict struct {
	winner  string // address of the node that committed; "" after the partition was loaded again
	untilMs int64  // until when this node yields
}

// lost records a conflict with the owner of head. Commits of an earlier process at this node's address are not conflicts. random returns
// jitter.
func (c *conflict) lost(wallMs int64, head store.Head, self string, random func() uint64) {
	if head.Owner.Address == self {
		return
	}
	c.winner = head.Owner.Address
	c.untilMs = wallMs + YieldMs + int64(random()%(YieldMs/2))
}

// yields reports whether this node leaves the partition to the winner.
func (c *conflict) yields(wallMs int64) bool { return stillWaiting(wallMs, c.untilMs, YieldMsMax) }

// tryAgain ends the conflict early.
func (c *conflict) tryAgain() { c.untilMs = 0 }

// loaded forgets the winner after the partition was loaded again.
func (c *conflict) loaded() { c.winner = "" }
