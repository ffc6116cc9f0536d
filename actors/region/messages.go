package region

import (
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Message is what a region actor understands. Messages name a block, not a region, because the size of regions can
// change.
//
//sumtype:decl
type Message interface{ regionMessage() }

// ApplyPlacements asks a block to put placements on the board.
// From: a shard or a retired region, on any node. Answer: AnswerShard.
type ApplyPlacements shard.Delivery

// BlockLoaded contains the state of a block. From: the store.
type BlockLoaded struct {
	Block      board.BlockID
	Generation uint64
	Head       store.Head
	State      *store.BlockState // read after Head, so State.Version may be above Head.Version
	// SnapshotVersion is the version of the snapshot from which State was rebuilt; 0 for none.
	SnapshotVersion uint64
	Failed          bool
}

// SlotGranted permits the block to make one commit. From: package storeio, in answer to TakeSlot.
type SlotGranted struct{ Block board.BlockID }

// CommitDone reports the outcome of a block's commit. From: the store.
type CommitDone struct {
	Block   board.BlockID
	Attempt uint64
	Result  store.Result
}

// SnapshotDone reports whether a block's snapshot was written. From: the store.
type SnapshotDone struct {
	Block   board.BlockID
	Version uint64
	Failed  bool
}

// HeadChecked contains a block's head. From: the store.
type HeadChecked struct {
	Block      board.BlockID
	Generation uint64
	Head       store.Head
	Failed     bool
}

// EnsureLoaded asks a region to publish a block's images, loading the block if necessary. A block that is loaded
// already also checks its head, unless SkipHeadCheck is set.
// From: a feed that starts, a retired region, or the node after a change of owners.
type EnsureLoaded struct {
	Block         board.BlockID
	SkipHeadCheck bool // there is no sign that another node has committed to the block
}

// GetImages asks for the current images of a block's chunks.
// From: a feed that lacks placements, on any node. Answer: PublishImages, if the block is loaded.
type GetImages struct {
	Block board.BlockID
	From  string // address of the feed's node; "" for this one
}

// GetTile asks which commit placed a tile last. From: an HTTP request. Answer: TileState.
type GetTile struct {
	At    board.Point
	Reply func(TileState) // must not block
}

// SnapshotBlocks asks for a snapshot of every block that has changed. The shell calls Reply when all snapshots are
// stored. From: actors.System.Stop.
type SnapshotBlocks struct{ Reply func() }

func (ApplyPlacements) regionMessage() {}
func (BlockLoaded) regionMessage()     {}
func (HeadChecked) regionMessage()     {}
func (SlotGranted) regionMessage()     {}
func (CommitDone) regionMessage()      {}
func (SnapshotDone) regionMessage()    {}
func (EnsureLoaded) regionMessage()    {}
func (GetImages) regionMessage()       {}
func (GetTile) regionMessage()         {}
func (SnapshotBlocks) regionMessage()  {}

// TileState answers GetTile.
type TileState struct {
	OK      bool // false: the block could not be loaded
	Colour  board.Colour
	Version uint64 // the version of the commit that placed the tile last; 0 if it was never placed
}

// Effect is an action that a block core asks its shell to carry out.
//
//sumtype:decl
type Effect interface{ regionEffect() }

// AnswerShard tells a shard which tickets are on the board.
type AnswerShard struct {
	To      string // address of the shard's node
	Message shard.PlacementsConfirmed
}

// LoadBlock asks the store for a block. Answer: BlockLoaded.
type LoadBlock struct {
	Block      board.BlockID
	Generation uint64
}

// CheckHead reads the block's head, to see whether another node has committed. Answer: HeadChecked.
type CheckHead struct {
	Block      board.BlockID
	Generation uint64
}

// TakeSlot asks for a store slot. Answer: SlotGranted.
type TakeSlot struct{ Block board.BlockID }

// MakeCommit sends a commit to the store and uses the slot. Answer: CommitDone.
type MakeCommit struct {
	Block  board.BlockID
	Commit *store.Commit
}

// DropSlot returns an unused slot.
type DropSlot struct{}

// Publish sends committed placements to the feed.
type Publish struct {
	Message    Committed
	JournalRow []byte // the commit, as the journal holds it
}

// PublishImages sends a block's images to the feed of the node at address To. An empty To means this node.
type PublishImages struct {
	To      string
	Message Images
}

// WriteSnapshot writes a snapshot to the store. Answer: SnapshotDone.
type WriteSnapshot struct {
	Block    board.BlockID
	Snapshot store.Snapshot
}

// ForwardPlacements forwards a delivery to the node that has won a conflict over the block.
type ForwardPlacements struct {
	Address string
	Message ApplyPlacements
}

// NeedSettings asks for newer settings, because another owner has committed under them.
type NeedSettings struct{ Version uint64 }

func (NeedSettings) regionEffect()      {}
func (AnswerShard) regionEffect()       {}
func (LoadBlock) regionEffect()         {}
func (CheckHead) regionEffect()         {}
func (TakeSlot) regionEffect()          {}
func (MakeCommit) regionEffect()        {}
func (DropSlot) regionEffect()          {}
func (Publish) regionEffect()           {}
func (PublishImages) regionEffect()     {}
func (WriteSnapshot) regionEffect()     {}
func (ForwardPlacements) regionEffect() {}

// Committed contains committed placements of a block.
type Committed struct {
	Block   board.BlockID
	Version uint64
	Tiles   []PublishedTile // in order of sequence within each chunk
}

// PublishedTile is one committed placement as the feed needs it.
type PublishedTile struct {
	Chunk    board.ChunkID
	Tile     uint16
	Colour   board.Colour
	Kind     board.Kind
	Sequence uint64
	User     board.UserID
}

// Images contains the current tiles of a block's chunks.
type Images struct {
	Block   board.BlockID
	Version uint64
	Chunks  []ChunkImage // only chunks with placements
}

// ChunkImage holds all tiles of a chunk, as they were after the placement with the number Sequence.
type ChunkImage struct {
	Chunk    board.ChunkID
	Sequence uint64
	Tiles    *board.Tiles // not changed after sending
}
