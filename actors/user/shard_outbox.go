package user

// The outbox of a shard: which placements are queued, recorded, applied or removed, and how much room is left (I7). shard.go moves them
// along.

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// outboxEntry is a placement of a shard, from the queue until a commit has removed it from the outbox.
type outboxEntry struct {
	store.Pending
	before       store.UserRow // the user's row before the placement, for the last check
	older        *outboxEntry  // the user's previous placement, if it was still in the outbox
	banned       store.Ban     // the user's ban, which the removal writes again
	state        entryState
	sequence     uint64 // in its chunk; 0 until the block has answered
	version      uint64 // commit of the block's journal with the placement
	sentAtMs     int64
	askedMs      int64 // by the wall clock of this node, for unknownMs
	toldUnknown  bool  // the user was told "unknown"
	recordedAtMs int64 // for delayedMs
	toldDelayed  bool
	job          *job   // ops only
	cursor       cursor // ops only: after this placement
}

type entryState uint8

const (
	entryQueued entryState = iota
	entrySealed
	entryRecorded
	entryApplied
	entryRemoving // its removal is in flight
	entryRemoved
)

// blockOutbox counts the placements of a shard for one block.
type blockOutbox struct {
	unapplied int
	entries   []*outboxEntry // of the committed head, in the order of their tickets
	tickets   []uint64       // commits of the tickets that the block has to remember
}

// hasRoom reports whether the queue can take one more placement for the block (I7).
func (s *Shard) hasRoom(b board.BlockID) bool {
	part := s.blocks[b]
	return s.unapplied < ShardOpenMax &&
		(part == nil || part.unapplied < ShardBlockOpenMax && len(part.tickets)+part.unapplied < shardBlockTicketsMax)
}

func (s *Shard) enqueue(entry *outboxEntry) {
	s.queue = append(s.queue, entry)
	s.unapplied++
	s.outboxOf(entry.At.Block()).unapplied++
	if entry.Kind == board.KindUser {
		entry.older = s.users[entry.User]
		s.users[entry.User] = entry
	}
}

func (s *Shard) outboxOf(b board.BlockID) *blockOutbox {
	part := s.blocks[b]
	if part == nil {
		part = new(blockOutbox)
		s.blocks[b] = part
	}
	return part
}

// release stops counting a placement.
func (s *Shard) release(entry *outboxEntry) {
	s.unapplied--
	b := entry.At.Block()
	part := s.blocks[b]
	part.unapplied--
	if part.unapplied == 0 && len(part.entries) == 0 && len(part.tickets) == 0 {
		delete(s.blocks, b)
	}
}

func (s *Shard) addToOutbox(entry *outboxEntry) {
	s.outbox = append(s.outbox, entry)
	part := s.outboxOf(entry.At.Block())
	part.entries = append(part.entries, entry)
	part.tickets = append(part.tickets, entry.Ticket.Commit)
}

// dropRemoved forgets entries that a commit has removed from the outbox, and raises the low-water marks of their blocks.
func (s *Shard) dropRemoved(removals []*outboxEntry) {
	if len(removals) == 0 {
		return
	}
	gone := func(entry *outboxEntry) bool { return entry.state >= entryRemoving }
	s.outbox = slices.DeleteFunc(s.outbox, gone)
	for _, entry := range removals {
		b := entry.At.Block()
		if part := s.blocks[b]; part != nil {
			part.entries = slices.DeleteFunc(part.entries, gone)
			lowWater := s.lowWater(b)
			part.tickets = slices.DeleteFunc(part.tickets, func(commit uint64) bool { return commit < lowWater })
			if part.unapplied == 0 && len(part.entries) == 0 && len(part.tickets) == 0 {
				delete(s.blocks, b)
			}
		}
		entry.state = entryRemoved
		if s.users[entry.User] == entry {
			delete(s.users, entry.User)
		}
		if known := s.reads[entry.User]; known != nil && entry.Turn >= known.row.Turn {
			banned := known.row.Ban
			known.row, known.placement = rowOf(entry), true
			known.row.Ban = banned
		}
	}
	s.removals -= len(removals)
}

// lowWater returns the commit of the oldest pending ticket for the block, or of the next commit. All older tickets are on the board. It must
// follow from the COMMITTED outbox: otherwise a crash could bring back a placement that the block takes for applied.
func (s *Shard) lowWater(b board.BlockID) uint64 {
	if part := s.blocks[b]; part != nil && len(part.entries) > 0 {
		return part.entries[0].Ticket.Commit
	}
	return s.commits.Version + 1
}

// rowOf returns the user's row after the placement.
func rowOf(entry *outboxEntry) store.UserRow {
	newest := entry.UserPrevious
	if entry.sequence != 0 {
		newest = board.Entry{Block: entry.At.Block(), Version: entry.version}
	}
	return store.UserRow{
		Turn: entry.Turn, Nonce: entry.Nonce, At: entry.At, Colour: entry.Colour, AtMs: entry.AtMs, SettingsVersion: entry.SettingsVersion,
		Node: entry.Node, Sequence: entry.sequence, Newest: newest, Ban: entry.banned,
	}
}
