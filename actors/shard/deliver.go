package shard

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// How a shard delivers its outbox: it resends each placement until the placement's block confirms it.

// sendPlacements sends placements to the regions of their blocks.
func (s *Shard) sendPlacements(wallMs int64, placements []*outboxEntry) {
	for _, m := range s.prepareDeliveries(wallMs, placements) {
		s.emit(SendPlacements{m})
	}
}

// prepareDeliveries builds one message for each block, and marks the placements as sent.
func (s *Shard) prepareDeliveries(wallMs int64, placements []*outboxEntry) []Delivery {
	var messages []Delivery // one per block; few enough for a linear search
	for _, entry := range placements {
		entry.sentAtMs = wallMs
		b := entry.At.Block()
		i := slices.IndexFunc(messages, func(m Delivery) bool { return m.Block == b })
		if i < 0 {
			i = len(messages)
			messages = append(messages, s.emptyDelivery(b))
		}
		messages[i].Placements = append(messages[i].Placements, entry.OutboxRecord)
	}
	return messages
}

// emptyDelivery returns a message for a block with the current low-water mark, but without placements.
func (s *Shard) emptyDelivery(b board.BlockID) Delivery {
	return Delivery{Shard: s.index, Block: b, LowWater: s.lowWater(b), From: s.node.Address}
}

// releaseJobTickets sends a block the new low-water mark, after the ops shard has removed its last entry for the block.
// The block would otherwise remember hundreds of tickets until the next job.
// In a shard of users, this function does nothing.
func (s *Shard) releaseJobTickets(b board.BlockID) {
	if s.index == board.OpsShard {
		s.emit(SendPlacements{s.emptyDelivery(b)})
	}
}

// placementsConfirmed handles the answer of a block: these placements are on the board.
// If the answer reveals a commit of another owner, the shard unloads.
func (s *Shard) placementsConfirmed(wallMs int64, m PlacementsConfirmed) {
	perBlock := s.blocks[m.Block]
	if !s.loaded || perBlock == nil {
		return
	}
	for _, r := range m.Results {
		i, found := slices.BinarySearchFunc(perBlock.entries, r.Ticket, compareTicket)
		if !found || perBlock.entries[i].state != entryPending {
			continue // a duplicate answer
		}
		if r.BelowLowWater {
			// This node never raises the low-water mark above a pending ticket. So another owner has raised the mark,
			// and the outbox in memory is outdated.
			s.unload(wallMs)
			return
		}
		s.confirm(wallMs, perBlock.entries[i], r.Sequence, r.Version)
	}
}

// compareTicket orders the tickets of one shard: by commit, then by position in the commit.
func compareTicket(entry *outboxEntry, ticket board.Ticket) int {
	return cmp.Or(cmp.Compare(entry.Ticket.Commit, ticket.Commit), cmp.Compare(entry.Ticket.Index, ticket.Index))
}

// confirm marks a placement as applied, schedules its removal from the outbox, and tells its user or job.
// sequence is the placement's number in its chunk, and version identifies the block's commit.
func (s *Shard) confirm(wallMs int64, entry *outboxEntry, sequence, version uint64) {
	entry.state = entryApplied
	entry.sequence = sequence
	entry.blockVersion = version
	if s.awaitingRemoval == 0 {
		s.removeAtMs = wallMs + RemovalDelayMs
	}
	s.awaitingRemoval++
	s.freeCapacity(entry)
	s.countDelays(entry.At.Block(), Delays{Confirmed: 1, WaitedMs: max(wallMs-entry.recordedAtMs, 0)})
	if entry.Kind == board.KindUser {
		applied := user.PlacementApplied{Turn: entry.Turn, Sequence: sequence, Version: version, Rules: s.rules}
		s.tell(entry.User, applied)
	} else if entry.job != nil {
		entry.job.sealedOrPending--
	}
}

// tick retries failed reads, continues the scan, resends recorded placements, and tells users about delays.
func (s *Shard) tick(wallMs int64) {
	if !s.loaded {
		return
	}
	retries := s.rowRequests
	s.rowRequests = nil
	for _, request := range retries {
		s.startRowRead(request)
	}
	s.continueScan(wallMs)
	s.tellSlowRecordings(wallMs)
	var resend []*outboxEntry
	for _, entry := range s.outbox {
		if entry.state != entryPending {
			continue
		}
		if partition.Elapsed(wallMs, entry.sentAtMs, ResendMs) {
			resend = append(resend, entry)
		}
		isSlow := partition.Elapsed(wallMs, entry.recordedAtMs, chargedAfterMs)
		if isSlow && entry.Kind == board.KindUser && !entry.answeredCharged {
			entry.answeredCharged = true
			s.tell(entry.User, user.ApplyingIsSlow{Turn: entry.Turn, Rules: s.rules})
		}
	}
	s.sendPlacements(wallMs, resend)
}

// tellSlowRecordings sends RecordingIsSlow, once, for each placement that has waited unknownAfterMs for its commit.
func (s *Shard) tellSlowRecordings(wallMs int64) {
	for _, waiting := range [][]*outboxEntry{s.sealed.placements, s.queue} {
		for _, entry := range waiting {
			isSlow := partition.Elapsed(wallMs, entry.requestedAtMs, unknownAfterMs)
			if isSlow && entry.Kind == board.KindUser && !entry.answeredUnknown {
				entry.answeredUnknown = true
				s.tell(entry.User, user.RecordingIsSlow{Turn: entry.Turn})
			}
		}
	}
}
