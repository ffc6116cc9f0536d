package user

import "github.com/placed-board/placed/board"

// A shard measures how well each block keeps up, because it sees both ends of a delivery on one clock.

// Delays say how a block has kept up with the placements that shards have for it. Their JSON travels between nodes.
type Delays struct {
	Confirmed int64 `json:"c,omitempty"` // placements that the block has confirmed
	WaitedMs  int64 `json:"w,omitempty"` // the sum of their times from the shard's commit to the confirmation
	Refused   int64 `json:"r,omitempty"` // placements that were refused as busy, because too many were unconfirmed
}

// Plus returns the sum of both.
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

// TakeDelays returns the delays since its last call.
func (s *Shard) TakeDelays() BlockDelays {
	taken := s.delays
	s.delays = nil
	return taken
}
