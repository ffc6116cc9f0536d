package user

import (
	"slices"

	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/board"
)

// How a shard delivers its outbox: it sends placements to their blocks until these confirm them.

// sendPlacements sends placements to the regions of their blocks.
func (s *Shard) sendPlacements(wallMs int64, placements []*outboxEntry) {
	for _, m := range s.groupByBlock(wallMs, placements) {
		s.emit(SendPlacements{m})
	}
}

// groupByBlock groups placements into one message for each block.
func (s *Shard) groupByBlock(wallMs int64, placements []*outboxEntry) []Delivery {
	var messages []Delivery // a few, one a block
	for _, c := range placements {
		c.sentAtMs = wallMs
		b := c.At.Block()
		i := slices.IndexFunc(messages, func(m Delivery) bool { return m.Block == b })
		if i < 0 {
			i = len(messages)
			messages = append(messages, Delivery{
				Shard: s.index, Block: b, LowWater: s.lowWater(b), SettingsVersion: s.rules.Version(), From: s.node.Address,
			})
		}
		messages[i].Placements = append(messages[i].Placements, c.Pending)
	}
	return messages
}

// placementsConfirmed handles the answer of a block: these placements are on the board.
func (s *Shard) placementsConfirmed(wallMs int64, m PlacementsConfirmed) {
	l := s.blocks[m.Block]
	if !s.loaded || l == nil {
		return
	}
	for _, r := range m.Results {
		i := slices.IndexFunc(l.head, func(c *outboxEntry) bool { return c.Ticket == r.Ticket })
		if i < 0 || l.head[i].state != entryRecorded {
			continue // a duplicate answer
		}
		if r.Settled {
			// The block knows a low-water mark above a ticket that is pending here, so another owner has committed.
			s.reload(wallMs)
			return
		}
		s.confirm(wallMs, l.head[i], r.Sequence, r.Version)
	}
}

// confirm marks a placement as applied, which ends its wait, and tells its user or job.
func (s *Shard) confirm(wallMs int64, c *outboxEntry, sequence, version uint64) {
	c.state, c.sequence, c.version = entryApplied, sequence, version
	if s.removals == 0 {
		s.removeAt = wallMs + RemoveMs
	}
	s.removals++
	s.release(c)
	if c.Kind == board.KindUser {
		s.tell(c.User, PlacementApplied{Turn: c.Turn, Sequence: sequence, Version: version, Rules: s.rules})
		return
	}
	s.jobs.placed(c)
}

// tick repeats placements that no block has answered, and tells users about delays.
func (s *Shard) tick(wallMs int64) {
	if !s.loaded {
		return
	}
	rows := s.rowRequests
	s.rowRequests = nil
	for _, asked := range rows {
		s.readRow(asked)
	}
	s.tellUnknown(wallMs)
	var again []*outboxEntry
	for _, c := range s.outbox {
		if c.state != entryRecorded {
			continue
		}
		if partition.Elapsed(wallMs, c.sentAtMs, ResendMs) {
			again = append(again, c)
		}
		if !c.overdue && partition.Elapsed(wallMs, c.recordedAtMs, overdueMs) && c.Kind == board.KindUser {
			c.overdue = true
			s.tell(c.User, PlacementDelayed{Turn: c.Turn, Rules: s.rules})
		}
	}
	s.sendPlacements(wallMs, again)
}

// tellUnknown tells users whose placements have waited longer than unknownMs for their commit.
func (s *Shard) tellUnknown(wallMs int64) {
	for _, waiting := range [][]*outboxEntry{s.sealed.placements, s.queue} {
		for _, c := range waiting {
			if c.Kind == board.KindUser && !c.toldUnknown && partition.Elapsed(wallMs, c.askedMs, unknownMs) {
				c.toldUnknown = true
				s.tell(c.User, OutcomeUnknown{Turn: c.Turn, Rules: s.rules})
			}
		}
	}
}
