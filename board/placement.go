package board

import (
	"errors"
	"fmt"
	"hash/crc32"
	"unicode"
	"unicode/utf8"
)

// UserBytesMax is the longest user name in bytes of UTF-8.
const UserBytesMax = 48

// UserShards is the number of user shards of a board, fixed when the board is created.
const UserShards = 64

// OpsShard is the index of the extra shard that carries operators' writes.
const OpsShard = UserShards

// Shards counts all shards: the users' and ops.
const Shards = UserShards + 1

// UserID is a user's name as it is stored: 1 to 48 bytes of UTF-8. Names are compared byte by byte, so another spelling
// of the same name is another user.
type UserID string

// Errors of ParseUserID.
var (
	ErrUserEmpty = errors.New("user name is empty")
	ErrUserLong  = fmt.Errorf("user name is longer than %d bytes", UserBytesMax)
	ErrUserChars = errors.New("user name has invisible characters, invalid UTF-8 or outer spaces")
)

// ParseUserID validates a user name. It rejects control and format characters, except the joiners that some scripts
// need. It allows only plain and wide spaces, and not at either end. An error that wraps ErrUserLong states the excess.
func ParseUserID(name string) (UserID, error) {
	switch {
	case name == "":
		return "", ErrUserEmpty
	case !utf8.ValidString(name):
		return "", ErrUserChars
	case len(name) > UserBytesMax:
		return "", tooLong(name)
	}
	for i, r := range name {
		first, last := i == 0, i+utf8.RuneLen(r) == len(name)
		switch r {
		case '\u3000': // the wide space of Chinese and Japanese
		case '\u200c', '\u200d': // zero-width non-joiner and joiner
			if first {
				return "", ErrUserChars
			}
		default:
			if !unicode.IsPrint(r) {
				return "", ErrUserChars
			}
		}
		if (first || last) && unicode.IsSpace(r) {
			return "", ErrUserChars
		}
	}
	return UserID(name), nil
}

// tooLong returns an ErrUserLong that says how many bytes and trailing characters to remove.
func tooLong(name string) error {
	over, characters := len(name)-UserBytesMax, 0
	for kept := name; len(kept) > UserBytesMax; characters++ {
		_, size := utf8.DecodeLastRuneInString(kept)
		kept = kept[:len(kept)-size]
	}
	return fmt.Errorf("%w, by %d: leave out %d of its characters", ErrUserLong, over, characters)
}

// Shard returns the user's shard, 0..63.
func (u UserID) Shard() int {
	// This hash must never change: stored boards depend on each user's shard.
	return int(mix32(crc32.Checksum([]byte(u), castagnoli)) % UserShards)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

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

// PlacedTile is what viewers need to know of a placement.
type PlacedTile struct {
	At     Point
	Colour Colour
	Kind   Kind
	User   UserID // "" when only the result of several placements is known
}

// Point returns the placement's tile on the board.
func (p *Placement) Point() Point { return p.Chunk.Point(int(p.Tile)) }
