package partition

import "github.com/placed-board/placed/store"

// yieldMs is how long the loser of a conflict leaves a partition alone. Jitter adds up to 50%, so that two losers do not return
// together.
const (
	yieldMs    = 1000
	YieldMsMax = yieldMs + yieldMs/2
)

// Conflict records that another node committed first. This node forwards messages to that winner for a while. The cores of Shard and
// Block have one.
type Conflict struct {
	Winner  string // address of the node that committed; "" after the partition was loaded again
	untilMs int64  // until when this node yields
}

// RecordLoss records a conflict with the owner of head. If the winner has our own address, its commit dates from before our restart, and we do not
// yield. random returns jitter.
func (c *Conflict) RecordLoss(wallMs int64, head store.Head, self string, random func() uint64) {
	if head.Owner.Address == self {
		return
	}
	c.Winner = head.Owner.Address
	c.untilMs = wallMs + yieldMs + int64(random()%(yieldMs/2))
}

// IsYielding reports whether this node leaves the partition to the winner.
func (c *Conflict) IsYielding(wallMs int64) bool { return StillWaiting(wallMs, c.untilMs, YieldMsMax) }

// StopYielding ends the conflict early.
func (c *Conflict) StopYielding() { c.untilMs = 0 }

// ForgetWinner forgets the winner after the partition was loaded again.
func (c *Conflict) ForgetWinner() { c.Winner = "" }
