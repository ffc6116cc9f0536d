package shard

// The outbox of a shard: the state of each placement, and the limits on their number.

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
)

// outboxEntry is a placement of a shard, from the queue until a commit has removed it from the outbox.
type outboxEntry struct {
	store.OutboxRecord
	rowBefore       store.UserRow // the user's row before the placement, for the checks of commitBuilder
	facts           player.Facts  // about the person who places; commitBuilder checks them again
	previous        *outboxEntry  // the user's previous placement, if it was still in the outbox
	ban             store.Ban     // the user's ban, which every write of the row must keep
	state           entryState
	sequence        uint64 // the placement's number in its chunk; 0 until the block has confirmed it
	blockVersion    uint64 // version of the block commit that contains this placement
	sentAtMs        int64  // when the placement was last sent to its block
	requestedAtMs   int64  // when the placement was queued; unknownAfterMs counts from here
	answeredUnknown bool   // the user was told "unknown"
	recordedAtMs    int64  // when the placement was recorded or loaded; chargedAfterMs counts from here
	answeredCharged bool   // the user was told "charged"
	job             *job   // the job that made the placement; nil for a user's placement
	cursor          cursor // where that job continues after this placement
}

// entryState is how far a placement has come. An entry passes through the states in this order.
type entryState uint8

const (
	entryQueued   entryState = iota // waits for a commit, and can still be refused
	entrySealed                     // is part of the commit in flight
	entryPending                    // is recorded in the outbox, and waits for its block
	entryApplied                    // is on the board, but still in the outbox
	entryRemoving                   // is being removed by the commit in flight
	entryRemoved                    // has left the outbox
)

// blockOutbox is the part of a shard's outbox that goes to one block.
type blockOutbox struct {
	unconfirmed int            // how many placements for the block are queued, sealed or pending
	entries     []*outboxEntry // the block's entries in the committed outbox, in ticket order
	// ticketCommits has the Ticket.Commit of each ticket that the block must still remember. The block forgets only
	// tickets below the low-water mark. So a ticket outlives its entry while an older entry is still in the outbox.
	ticketCommits []uint64
}

func (o *blockOutbox) empty() bool {
	return o.unconfirmed == 0 && len(o.entries) == 0 && len(o.ticketCommits) == 0
}

// hasRoom reports whether the limits allow one more placement for the block.
func (s *Shard) hasRoom(b board.BlockID) bool {
	blockHasRoom := true
	if perBlock := s.blocks[b]; perBlock != nil {
		unconfirmedMax, ticketsMax := s.blockLimits()
		// Queued and sealed placements will add tickets. Pending placements count twice, which errs on the safe side.
		ticketsAtMost := len(perBlock.ticketCommits) + perBlock.unconfirmed
		blockHasRoom = perBlock.unconfirmed < unconfirmedMax && ticketsAtMost < ticketsMax
	}
	return s.unconfirmed < UnconfirmedMax && blockHasRoom
}

// blockLimits returns how many unconfirmed placements and how many tickets the shard may have at one block.
func (s *Shard) blockLimits() (unconfirmedMax, ticketsMax int) {
	if s.index == board.OpsShard {
		return JobBlockUnconfirmedMax, jobBlockTicketsMax
	}
	return BlockUnconfirmedMax, blockTicketsMax
}

// enqueue queues a placement for the next commit, and counts it against the limits. The caller has checked hasRoom.
func (s *Shard) enqueue(entry *outboxEntry) {
	s.queue = append(s.queue, entry)
	s.unconfirmed++
	s.ensureBlockOutbox(entry.At.Block()).unconfirmed++
	if entry.Kind == board.KindUser {
		entry.previous = s.newestEntry[entry.User]
		s.newestEntry[entry.User] = entry
	}
}

func (s *Shard) ensureBlockOutbox(b board.BlockID) *blockOutbox {
	perBlock := s.blocks[b]
	if perBlock == nil {
		perBlock = new(blockOutbox)
		s.blocks[b] = perBlock
	}
	return perBlock
}

// freeCapacity stops counting a confirmed or refused placement against the shard's limits.
func (s *Shard) freeCapacity(entry *outboxEntry) {
	s.unconfirmed--
	b := entry.At.Block()
	perBlock := s.blocks[b]
	perBlock.unconfirmed--
	if perBlock.empty() {
		delete(s.blocks, b)
	}
}

func (s *Shard) addToOutbox(entry *outboxEntry) {
	s.outbox = append(s.outbox, entry)
	perBlock := s.ensureBlockOutbox(entry.At.Block())
	perBlock.entries = append(perBlock.entries, entry)
	perBlock.ticketCommits = append(perBlock.ticketCommits, entry.Ticket.Commit)
}

// dropRemoved forgets the entries that a commit has removed from the outbox.
func (s *Shard) dropRemoved(removals []*outboxEntry) {
	if len(removals) == 0 {
		return
	}
	s.outbox = slices.DeleteFunc(s.outbox, isRemovingOrRemoved)
	for i, entry := range removals {
		// A job has hundreds of consecutive entries for the same block, and one call drops them all.
		block := entry.At.Block()
		if i == 0 || removals[i-1].At.Block() != block {
			s.dropRemovedOfBlock(block)
		}
		entry.state = entryRemoved
		if s.newestEntry[entry.User] == entry {
			delete(s.newestEntry, entry.User)
		}
		// A running read of the user's row may miss this placement, and sendRow will no longer find the placement in
		// the outbox.
		if read := s.reads[entry.User]; read != nil && entry.Turn >= read.row.Turn {
			row := rowOf(entry)
			row.Ban = read.row.Ban
			read.row = row
			read.hasPlacement = true
		}
	}
	s.awaitingRemoval -= len(removals)
}

// dropRemovedOfBlock forgets a block's removed entries, and the tickets below its new low-water mark.
func (s *Shard) dropRemovedOfBlock(block board.BlockID) {
	perBlock := s.blocks[block]
	if perBlock == nil {
		return
	}
	perBlock.entries = slices.DeleteFunc(perBlock.entries, isRemovingOrRemoved)
	lowWater := s.lowWater(block)
	isBelowLowWater := func(commit uint64) bool { return commit < lowWater }
	perBlock.ticketCommits = slices.DeleteFunc(perBlock.ticketCommits, isBelowLowWater)
	if perBlock.empty() {
		delete(s.blocks, block)
		s.releaseJobTickets(block)
	}
}

func isRemovingOrRemoved(entry *outboxEntry) bool { return entry.state >= entryRemoving }

// lowWater returns the low-water mark for block b: the shard will never resend a ticket from an earlier commit. The
// mark is the version of the commit that recorded the block's oldest outbox entry. If the block has no entry, the mark
// is the shard's next version.
//
// A confirmation alone must not raise the mark. Until the entry's removal is committed, a crash makes the shard send
// the ticket again.
func (s *Shard) lowWater(b board.BlockID) uint64 {
	if perBlock := s.blocks[b]; perBlock != nil && len(perBlock.entries) > 0 {
		return perBlock.entries[0].Ticket.Commit
	}
	return s.commits.Version + 1
}

// rowOf returns the user's row after the placement.
func rowOf(entry *outboxEntry) store.UserRow {
	row := entry.UserRow()
	row.Ban = entry.ban
	if entry.sequence != 0 {
		row.Sequence = entry.sequence
		row.LastApplied = board.CommitRef{Block: entry.At.Block(), Version: entry.blockVersion}
	}
	return row
}
