package board

import "fmt"

// Placement records that somebody put a colour on a tile. The board is the result of all placements in the blocks' journals.
type Placement struct {
	Chunk           ChunkID
	Sequence        uint64 // the placement's number in its chunk: 1, 2, 3, ... without gaps (I4)
	Tile            uint16 // index in the chunk, 0..2499
	Colour          Colour
	Kind            Kind
	User            UserID
	Turn            uint64 // the placement's number among those of its user; see PlaceRequest
	Nonce           uint64 // from the PlaceRequest. For a job, see JobNumber
	AtMs            int64  // when the user's shard recorded it, by the shard's clock
	SettingsVersion uint64 // the settings that were active then
	Node            uint64 // ID of the node that recorded it
	Ticket          Ticket

	// Histories are linked lists through the journals. These two fields are the links, and are zero at the end of a list.
	PreviousVersion uint64    // the commit of this block that has the tile's previous placement
	UserPrevious    CommitRef // the commit that has the user's previous placement (KindUser or KindImport)
}

// Point returns the placement's tile on the board.
func (p *Placement) Point() Point { return p.Chunk.Point(int(p.Tile)) }

// JobNumber identifies the clear, rollback or stamp that made a placement. A job has no nonce, so it stores its number there.
func (p *Placement) JobNumber() uint64 { return p.Nonce }

// Colour is an index into the palette, 0..255.
type Colour uint8

// Kind is the origin of a placement.
type Kind uint8

// The kinds of a placement.
const (
	KindUser     Kind = iota // a user placed the tile
	KindClear                // an operator cleared an area
	KindRollback             // an operator reverted placements
	KindRestore              // reserved: restoring a backup keeps the original kinds
	KindImport               // read from an imported history or picture
	KindStamp                // a host or an operator put a picture on the board
)

// PictureUser is the user of the placements that an imported picture becomes. They have KindImport.
const PictureUser UserID = "picture"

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
	case KindStamp:
		return "stamp"
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Ticket is the ID of a placement in a shard's outbox. A shard may send a placement several times, so blocks deduplicate by ticket.
type Ticket struct {
	Shard  uint8
	Commit uint64 // version of the shard's commit that recorded the placement
	Index  uint16 // position in that commit
}

// CommitRef identifies a commit in a block's journal. The zero value means no commit.
type CommitRef struct {
	Block   BlockID
	Version uint64 // the first commit has version 1
}

// PlacedTile is what viewers need to know of a placement.
type PlacedTile struct {
	At     Point
	Colour Colour
	Kind   Kind
	User   UserID // "" when only the result of several placements is known
}
