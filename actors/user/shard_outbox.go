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
	recordedAtMs int64 // for overdueMs
	overdue      bool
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

// blockLoad counts the placements of a shard for one block.
type blockLoad struct {
	unapplied int
	head      []*outboxEntry // of the committed head, in the order of their tickets
	tickets   []uint64       // commits of the tickets that the block has to remember
}

// hasRoom reports whether the queue can take one more placement for the block (I7).
func (s *Shard) hasRoom(b board.BlockID) bool {
	load := s.blocks[b]
	return s.unapplied < ShardOpenMax &&
		(load == nil || load.unapplied < ShardBlockOpenMax && len(load.tickets)+load.unapplied < shardBlockTicketsMax)
}

func (s *Shard) enqueue(c *outboxEntry) {
	s.queue = append(s.queue, c)
	s.unapplied++
	s.loadOf(c.At.Block()).unapplied++
	if c.Kind == board.KindUser {
		c.older = s.users[c.User]
		s.users[c.User] = c
	}
}

func (s *Shard) loadOf(b board.BlockID) *blockLoad {
	l := s.blocks[b]
	if l == nil {
		l = new(blockLoad)
		s.blocks[b] = l
	}
	return l
}

// release stops counting a placement.
func (s *Shard) release(c *outboxEntry) {
	s.unapplied--
	b := c.At.Block()
	l := s.blocks[b]
	l.unapplied--
	if l.unapplied == 0 && len(l.head) == 0 && len(l.tickets) == 0 {
		delete(s.blocks, b)
	}
}

func (s *Shard) addToOutbox(c *outboxEntry) {
	s.outbox = append(s.outbox, c)
	l := s.loadOf(c.At.Block())
	l.head = append(l.head, c)
	l.tickets = append(l.tickets, c.Ticket.Commit)
}

// dropRemoved forgets entries that a commit has removed from the outbox, and raises the low-water marks of their blocks.
func (s *Shard) dropRemoved(removals []*outboxEntry) {
	if len(removals) == 0 {
		return
	}
	gone := func(c *outboxEntry) bool { return c.state >= entryRemoving }
	s.outbox = slices.DeleteFunc(s.outbox, gone)
	for _, c := range removals {
		b := c.At.Block()
		if l := s.blocks[b]; l != nil {
			l.head = slices.DeleteFunc(l.head, gone)
			lowWater := s.lowWater(b)
			l.tickets = slices.DeleteFunc(l.tickets, func(commit uint64) bool { return commit < lowWater })
			if l.unapplied == 0 && len(l.head) == 0 && len(l.tickets) == 0 {
				delete(s.blocks, b)
			}
		}
		c.state = entryRemoved
		if s.users[c.User] == c {
			delete(s.users, c.User)
		}
		if known := s.reads[c.User]; known != nil && c.Turn >= known.row.Turn {
			banned := known.row.Ban
			known.row, known.placement = rowOf(c), true
			known.row.Ban = banned
		}
	}
	s.removals -= len(removals)
}

// lowWater returns the commit of the oldest pending ticket for the block, or of the next commit. All older tickets are on the board. It must
// follow from the COMMITTED outbox: otherwise a crash could bring back a placement that the block takes for applied.
func (s *Shard) lowWater(b board.BlockID) uint64 {
	if l := s.blocks[b]; l != nil && len(l.head) > 0 {
		return l.head[0].Ticket.Commit
	}
	return s.commits.Version + 1
}

// rowOf returns the user's row after the placement.
func rowOf(c *outboxEntry) store.UserRow {
	newest := c.UserPrevious
	if c.sequence != 0 {
		newest = board.Entry{Block: c.At.Block(), Version: c.version}
	}
	return store.UserRow{
		Turn: c.Turn, Nonce: c.Nonce, At: c.At, Colour: c.Colour, AtMs: c.AtMs, SettingsVersion: c.SettingsVersion,
		Node: c.Node, Sequence: c.sequence, Newest: newest, Ban: c.banned,
	}
}
