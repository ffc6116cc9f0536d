package shard

import "github.com/placed-board/placed/board"

// A shard measures how long each block takes to confirm placements. The shard sees both the commit and the
// confirmation, so differences between the nodes' clocks do not matter.

// Delays measures how well a block keeps up with its placements. Nodes send it to each other as JSON.
type Delays struct {
	Confirmed int64 `json:"c,omitempty"` // placements that the block has confirmed
	WaitedMs  int64 `json:"w,omitempty"` // the sum of their times from the shard's commit to the confirmation
	Refused   int64 `json:"r,omitempty"` // placements that were refused as busy, because too many were unconfirmed
}

// Plus returns the sum of d and other.
func (d Delays) Plus(other Delays) Delays {
	return Delays{d.Confirmed + other.Confirmed, d.WaitedMs + other.WaitedMs, d.Refused + other.Refused}
}

// BlockDelays has the Delays of each block that has got placements.
type BlockDelays map[board.BlockID]Delays

// Add adds the delays of other.
func (b BlockDelays) Add(other BlockDelays) {
	for block, delays := range other {
		b[block] = b[block].Plus(delays)
	}
}

func (s *Shard) countDelays(block board.BlockID, delays Delays) {
	if s.delays == nil {
		s.delays = BlockDelays{}
	}
	s.delays[block] = s.delays[block].Plus(delays)
}

// TakeDelays returns and forgets the delays measured since the previous call. It returns nil if there are none.
func (s *Shard) TakeDelays() BlockDelays {
	taken := s.delays
	s.delays = nil
	return taken
}
