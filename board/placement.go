package board

import "fmt"

// Placement is one event of the board: a user put a colour on a tile.
type Placement struct {
	Chunk           ChunkID
	Sequence        uint64 // counts the chunk's placements from 1 (I4)
	Tile            uint16 // index in the chunk, 0..2499
	Colour          Colour
	Kind            Kind
	User            UserID
	Turn            uint64
	Nonce           uint64
	AtMs            int64  // when the shard recorded it: Unix milliseconds of the shard's clock
	SettingsVersion uint64 // under which it was recorded
	Node            uint64 // ID of the node that recorded it
	Ticket          Ticket
	PreviousVersion uint64 // the block's commit with the tile's previous placement, 0 for none. A tile's history follows these links
	UserPrevious    Entry  // the commit with the user's previous placement of kind user or import. A user's history follows these links
}

// Point returns the placement's tile on the board.
func (p *Placement) Point() Point { return p.Chunk.Point(int(p.Tile)) }

// Colour is an index into the palette, 0..255.
type Colour uint8

// Kind is the origin of a placement.
type Kind uint8

// The kinds of a placement.
const (
	KindUser Kind = iota
	KindClear
	KindRollback
	KindRestore
	KindImport
)

// String returns the kind's name.
func (k Kind) String() string {
	switch k {
	case KindUser:
		return "user"
	case KindClear:
		return "clear"
	case KindRollback:
		return "rollback"
	case KindRestore:
		return "restore"
	case KindImport:
		return "import"
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Ticket identifies an outbox entry: its shard, the shard's commit that recorded it, and the index in that commit.
type Ticket struct {
	Shard  uint8
	Commit uint64
	Index  uint16
}

// Entry names a commit of a block's journal; the zero value names none.
type Entry struct {
	Block   BlockID
	Version uint64 // from 1
}

// PlacedTile is what viewers need to know of a placement.
type PlacedTile struct {
	At     Point
	Colour Colour
	Kind   Kind
	User   UserID // "" when only the result of several placements is known
}
