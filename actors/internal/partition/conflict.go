package partition

import "github.com/placed-board/placed/store"

// The loser of a conflict yields: it leaves the partition alone for between yieldMs and YieldMsMax. The time is random,
// so that two losers do not return together.
const (
	yieldMs    = 1000
	YieldMsMax = yieldMs + yieldMs/2
)

// Conflict records that another node, the winner, committed first. While this node yields, it forwards the partition's
// messages to the winner. shard.Shard and region.Block each have a Conflict.
type Conflict struct {
	Winner  string // address of the node that committed; "" after the partition was loaded again
	untilMs int64  // until when this node yields
}

// RecordLoss starts yielding to the node that wrote head. self is this node's address, and random supplies jitter. A
// node never yields to its own address: such a head was written before the node or the actor restarted.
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
