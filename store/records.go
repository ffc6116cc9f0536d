package store

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
)

// UserRow is what a shard keeps of one user: the last placement, and the ban. A ban alone creates a row with Turn 0.
type UserRow struct {
	Turn            uint64 // of the last placement
	Nonce           uint64
	At              board.Point
	Colour          board.Colour
	AtMs            int64
	SettingsVersion uint64
	SavedMs         int64 // see board.LastTurn
	Node            uint64
	Sequence        uint64          // of the placement in its chunk; 0 until known
	LastApplied     board.CommitRef // the block's commit with the user's newest confirmed placement
	Ban
}

// Ban is the newest ban of a user. It is kept after it has ended or was lifted.
type Ban struct {
	BannedUntilMs int64    // Unix milliseconds; 0: not banned, or the ban was lifted
	BanNote       *BanNote // nil if never banned, or banned under an older release that stored no notes. Immutable
}

// BanNote records who imposed or lifted a ban, and why.
type BanNote struct {
	By     board.UserID
	Why    string // private: only moderators see it
	Reason string // public: the banned user sees it
	AtMs   int64  // Unix milliseconds
}

// reasonSeparator separates Why and Reason in a single field, both in records and in messages between nodes.
// Nodes that do not know Reason read it as part of Why, and so preserve it.
const reasonSeparator = "\x1f"

// Texts returns Why and Reason as one text, of at most board.WhyBytesMax bytes (board.Ban.CheckTexts).
func (n *BanNote) Texts() string {
	if n.Reason == "" {
		return n.Why
	}
	return n.Why + reasonSeparator + n.Reason
}

// SetTexts sets Why and Reason from what Texts returned.
func (n *BanNote) SetTexts(texts string) { n.Why, n.Reason, _ = strings.Cut(texts, reasonSeparator) }

// OutboxRecord is what an outbox stores about a placement.
type OutboxRecord struct {
	Ticket          board.Ticket
	User            board.UserID
	Turn            uint64
	Nonce           uint64
	At              board.Point
	Colour          board.Colour
	Kind            board.Kind
	AtMs            int64
	SettingsVersion uint64
	SavedMs         int64 // for the user's row
	Node            uint64
	UserPrevious    board.CommitRef // the commit with the user's previous placement
}

// ShardState is what a shard keeps in its head: its clock and its outbox.
type ShardState struct {
	LastAtMs int64          // the latest timestamp that the shard has assigned
	Outbox   []OutboxRecord // the outbox, sorted by ticket
}

// BlockCommit is one row of a block's journal.
type BlockCommit struct {
	LowWaters  []LowWater // low-water marks that have risen since the previous commit
	Placements []board.Placement
}

// LowWater is a shard's low-water mark: Shard will never again send this block a ticket from a commit below Commit.
type LowWater struct {
	Shard  uint8
	Commit uint64
}

// JobNumber is board.Placement.JobNumber.
func (r *OutboxRecord) JobNumber() uint64 { return r.Nonce }

// UserRow returns the user's row after this placement, before its block has confirmed it. The row has no ban.
func (r *OutboxRecord) UserRow() UserRow {
	return UserRow{
		Turn: r.Turn, Nonce: r.Nonce, At: r.At, Colour: r.Colour, AtMs: r.AtMs, SettingsVersion: r.SettingsVersion, SavedMs: r.SavedMs,
		Node: r.Node, LastApplied: r.UserPrevious,
	}
}

// savedTurnsVersion is the record version of rows and outboxes with SavedMs. Most have none, and are shorter without it.
const savedTurnsVersion = 3

// versionFor returns the record version of a row or an outbox.
func versionFor(hasSaved bool) byte {
	if hasSaved {
		return savedTurnsVersion
	}
	return recordVersion
}

// AppendTo appends the encoded row.
func (r *UserRow) AppendTo(b []byte) []byte {
	hasSaved := r.SavedMs != 0
	b = append(b, versionFor(hasSaved), byte(r.Colour))
	b = binary.AppendUvarint(b, r.Turn)
	b = binary.LittleEndian.AppendUint64(b, r.Nonce)
	b = appendPoint(b, r.At)
	b = binary.AppendVarint(b, r.AtMs)
	b = binary.AppendUvarint(b, r.SettingsVersion)
	b = binary.LittleEndian.AppendUint64(b, r.Node)
	b = binary.AppendUvarint(b, r.Sequence)
	b = appendCommitRef(b, r.LastApplied)
	b = binary.AppendVarint(b, r.BannedUntilMs)
	if hasSaved {
		b = binary.AppendVarint(b, r.SavedMs)
	}
	n := r.BanNote
	if n == nil {
		return append(b, 0)
	}
	b = binary.AppendVarint(appendUser(append(b, 1), n.By), n.AtMs)
	texts := n.Texts()
	return append(binary.AppendUvarint(b, uint64(len(texts))), texts...)
}

// DecodeUserRow decodes a row; an error wraps ErrCorrupt or ErrFormat.
func DecodeUserRow(b []byte) (UserRow, error) {
	d := decoder{b: b}
	hasSaved := d.versionUpTo("user row", savedTurnsVersion) == savedTurnsVersion
	r := UserRow{Colour: board.Colour(d.byte()), Turn: d.uvarint(), Nonce: d.fixed64(), At: d.point()}
	r.AtMs, r.SettingsVersion, r.Node = d.varint(), d.uvarint(), d.fixed64()
	r.Sequence, r.LastApplied, r.BannedUntilMs = d.uvarint(), d.commitRef(), d.varint()
	if hasSaved {
		r.SavedMs = d.varint()
	}
	switch hasNote := d.byte(); hasNote {
	case 0:
	case 1:
		r.BanNote = &BanNote{By: d.user(), AtMs: d.varint()}
		r.BanNote.SetTexts(d.text(board.WhyBytesMax))
	default:
		d.fail(fmt.Sprintf("ban with note %d", hasNote))
	}
	return r, d.end()
}

// AppendTo appends the encoded state. It omits the shard of each ticket, and stores times as differences to LastAtMs.
func (s *ShardState) AppendTo(b []byte) []byte {
	hasSaved := slices.ContainsFunc(s.Outbox, func(c OutboxRecord) bool { return c.SavedMs != 0 })
	b = append(b, versionFor(hasSaved))
	b = binary.AppendVarint(b, s.LastAtMs)
	b = binary.AppendUvarint(b, uint64(len(s.Outbox)))
	for i := range s.Outbox {
		c := &s.Outbox[i]
		b = append(b, byte(c.Colour), byte(c.Kind))
		b = binary.AppendUvarint(b, c.Ticket.Commit)
		b = binary.AppendUvarint(b, uint64(c.Ticket.Index))
		b = appendUser(b, c.User)
		b = binary.AppendUvarint(b, c.Turn)
		b = binary.LittleEndian.AppendUint64(b, c.Nonce)
		b = appendPoint(b, c.At)
		b = binary.AppendVarint(b, s.LastAtMs-c.AtMs)
		b = binary.AppendUvarint(b, c.SettingsVersion)
		b = binary.LittleEndian.AppendUint64(b, c.Node)
		b = appendCommitRef(b, c.UserPrevious)
		if hasSaved {
			b = binary.AppendVarint(b, c.SavedMs)
		}
	}
	return b
}

// DecodeShardState decodes the state of the given shard; an error wraps ErrCorrupt or ErrFormat. Empty bytes give the zero state.
func DecodeShardState(shard int, b []byte) (ShardState, error) {
	if len(b) == 0 {
		return ShardState{}, nil
	}
	d := decoder{b: b}
	hasSaved := d.versionUpTo("shard state", savedTurnsVersion) == savedTurnsVersion
	s := ShardState{LastAtMs: d.varint()}
	n := int(d.upTo(1 << 16))
	for i := 0; i < n && d.err == nil; i++ {
		c := OutboxRecord{Colour: board.Colour(d.byte()), Kind: board.Kind(d.byte())}
		c.Ticket = board.Ticket{Shard: uint8(shard), Commit: d.uvarint(), Index: uint16(d.upTo(math.MaxUint16))}
		c.User, c.Turn, c.Nonce, c.At = d.user(), d.uvarint(), d.fixed64(), d.point()
		c.AtMs, c.SettingsVersion, c.Node = s.LastAtMs-d.varint(), d.uvarint(), d.fixed64()
		c.UserPrevious = d.commitRef()
		if hasSaved {
			c.SavedMs = d.varint()
		}
		s.Outbox = append(s.Outbox, c)
	}
	return s, d.end()
}

// sameNodeBit is set in the first byte of an encoded placement if its node is that of the previous one. The other bits hold the kind.
const sameNodeBit = 0x80

// AppendTo appends the encoded commit. Values that repeat (time, settings version, node) are kept as differences to the
// placement before.
func (c *BlockCommit) AppendTo(b []byte) []byte {
	b = append(b, recordVersion)
	b = binary.AppendUvarint(b, uint64(len(c.LowWaters)))
	for _, mark := range c.LowWaters {
		b = append(b, mark.Shard)
		b = binary.AppendUvarint(b, mark.Commit)
	}
	b = binary.AppendUvarint(b, uint64(len(c.Placements)))
	var previous board.Placement
	for i := range c.Placements {
		p := &c.Placements[i]
		same := byte(0)
		if p.Node == previous.Node {
			same = sameNodeBit
		}
		b = append(b, same|byte(p.Kind), byte(p.Colour))
		b = binary.LittleEndian.AppendUint16(b, uint16(p.Chunk))
		b = binary.LittleEndian.AppendUint16(b, p.Tile)
		b = append(b, p.Ticket.Shard)
		b = binary.AppendUvarint(b, p.Sequence)
		b = appendUser(b, p.User)
		b = binary.AppendUvarint(b, p.Turn)
		b = binary.LittleEndian.AppendUint64(b, p.Nonce)
		b = binary.AppendVarint(b, p.AtMs-previous.AtMs)
		b = binary.AppendVarint(b, int64(p.SettingsVersion)-int64(previous.SettingsVersion))
		if same == 0 {
			b = binary.LittleEndian.AppendUint64(b, p.Node)
		}
		b = binary.AppendUvarint(b, p.Ticket.Commit)
		b = binary.AppendUvarint(b, uint64(p.Ticket.Index))
		b = binary.AppendUvarint(b, p.PreviousVersion)
		b = appendCommitRef(b, p.UserPrevious)
		previous = *p
	}
	return b
}

// DecodeBlockCommit decodes a journal row; an error wraps ErrCorrupt or ErrFormat.
func DecodeBlockCommit(b []byte) (BlockCommit, error) {
	var c BlockCommit
	err := c.decode(b)
	return c, err
}

// decode replaces the commit by a journal row. It reuses the commit's slices.
func (c *BlockCommit) decode(b []byte) error {
	d := decoder{b: b}
	d.version("block commit")
	c.LowWaters = c.LowWaters[:0]
	for n := int(d.upTo(board.Shards)); n > 0 && d.err == nil; n-- {
		c.LowWaters = append(c.LowWaters, LowWater{Shard: d.shard(), Commit: d.uvarint()})
	}
	n := int(d.upTo(CommitRowBytesMax))
	previous := &board.Placement{}
	c.Placements = slices.Grow(c.Placements[:0], min(n, len(d.b)/placementBytesMin)) // a damaged count must not allocate much
	for i := 0; i < n && d.err == nil; i++ {
		c.Placements = append(c.Placements, board.Placement{})
		d.placement(&c.Placements[i], previous)
		previous = &c.Placements[i]
	}
	return d.end()
}

func (d *decoder) placement(p, previous *board.Placement) {
	first := d.byte()
	p.Kind, p.Colour = board.Kind(first&^sameNodeBit), board.Colour(d.byte())
	p.Chunk = board.ChunkID(d.fixed16())
	p.Tile = d.fixed16()
	p.Ticket.Shard = d.shard()
	p.Sequence, p.User, p.Turn, p.Nonce = d.uvarint(), d.user(), d.uvarint(), d.fixed64()
	p.AtMs = previous.AtMs + d.varint()
	p.SettingsVersion = uint64(int64(previous.SettingsVersion) + d.varint())
	if p.Node = previous.Node; first&sameNodeBit == 0 {
		p.Node = d.fixed64()
	}
	p.Ticket.Commit, p.Ticket.Index = d.uvarint(), uint16(d.upTo(math.MaxUint16))
	p.PreviousVersion, p.UserPrevious = d.uvarint(), d.commitRef()
	if p.Tile >= board.ChunkTiles || !p.Chunk.Valid() {
		d.fail("placement outside of every board")
	}
}

// placementBytesMin is the smallest encoded size of one placement in a BlockCommit.
const placementBytesMin = 24

// PlacementBytesMax bounds the encoded size of one placement in a BlockCommit.
const PlacementBytesMax = 7 + 10 + 1 + board.UserBytesMax + 10 + 8 + 10 + 10 + 8 + 10 + 3 + 10 + 13
