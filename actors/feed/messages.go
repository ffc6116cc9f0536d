package feed

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Message is what a feed actor understands.
//
//sumtype:decl
type Message interface{ feedMessage() }

// PlacementsPublished contains committed placements of a block. From: a region. Can come from another node.
type PlacementsPublished region.Committed

// BlockImages contains the images of a block's chunks.
// From: a region on any node, after it has loaded the block or was asked. Package membership also sends images that it
// has read from the store.
type BlockImages region.Images

// SettingsChanged contains newer settings. From: the settings actor.
type SettingsChanged struct{ Rules *partition.Rules }

// BlocksCounted contains the placement counts of another node's blocks. The feed fetches what it lacks. From: that
// node, once a second.
type BlocksCounted struct{ Blocks []BlockCount }

// CountBlocks asks for the placement counts of all blocks.
// From: the event stream, or package membership, which sends the counts to the other nodes.
type CountBlocks struct{ Reply func([]BlockCount) }

// Tick asks for the next frame. From: the feed's shell.
type Tick struct {
	// Live says that the node shows its board. Otherwise it is loading or catching up, and no image waits.
	Live bool
}

// GetRepair asks for sections that bring chunks up to the newest frame. From: a subscriber. Answer: RepairReply.
type GetRepair struct {
	Subscriber int
	Session    wire.SessionID
	RepairID   uint64 // identifies the subscriber's request; 0 if the client asked for the repair
	Chunks     []wire.ChunkAt
}

// GetResume asks for what a returning client has missed. From: a subscriber. Answer: ResumeReply.
type GetResume struct {
	Subscriber int
	Session    wire.SessionID
	From       wire.Resume
	OpenedAtMs int64 // when the client connected; a time in From counts back from then
}

// GetSequences asks for the sequence and the hash of every chunk. From: a subscriber that starts. Answer:
// SequencesReply.
type GetSequences struct{ Subscriber int }

// GetColour asks for the current colour of a refused tile, so that the client can correct its screen.
// From: a subscriber. Answer: ColourReply.
type GetColour struct {
	Subscriber int
	Session    wire.SessionID
	Refusal    board.PlaceOutcome
}

// GetBody asks for the whole board as of the newest frame. Reply must not block. From: an HTTP request.
type GetBody struct{ Reply func(PublishedBody) }

// GetTiles asks for one chunk's tiles, including placements that wait for the next frame. From: an HTTP request, or a
// job of the ops shard.
type GetTiles struct {
	Chunk board.ChunkID
	Reply func(region.ChunkImage) // Tiles nil for a chunk without placements; must not block
}

// GetArea is like GetTiles, for all chunks that overlap Area and have placements. Area must be valid.
// From: an HTTP request.
type GetArea struct {
	Area  board.Rect
	Reply func([]region.ChunkImage) // must not block
}

func (PlacementsPublished) feedMessage() {}
func (BlocksCounted) feedMessage()       {}
func (CountBlocks) feedMessage()         {}
func (BlockImages) feedMessage()         {}
func (Tick) feedMessage()                {}
func (SettingsChanged) feedMessage()     {}
func (GetRepair) feedMessage()           {}
func (GetResume) feedMessage()           {}
func (GetSequences) feedMessage()        {}
func (GetColour) feedMessage()           {}
func (GetBody) feedMessage()             {}
func (GetTiles) feedMessage()            {}
func (GetArea) feedMessage()             {}

// PublishedBody is the whole board as of frame number Tick, encoded as a wire.BoardBody. Nobody may change Body.
type PublishedBody struct {
	Tick uint64
	Body []byte
}

// Effect is an action that a feed core asks its shell to carry out.
//
//sumtype:decl
type Effect interface{ feedEffect() }

// ToSubscribers sends a message to every subscriber of the node.
type ToSubscribers struct{ Message Output }

// ToSubscriber sends a message to one subscriber.
type ToSubscriber struct {
	Subscriber int
	Message    Output
}

// TellObservers passes the placements of the newest frame to the observers: the callbacks that were given to
// actors.Reader.WatchPlacements.
type TellObservers struct {
	Placed []board.PlacedTile // valid until the core's next message
	Lost   bool               // Placed is incomplete, so observers must read the whole board again
}

// RequestImages sends region.GetImages to the region that runs a block. Answer: BlockImages.
type RequestImages struct{ Block board.BlockID }

func (ToSubscribers) feedEffect() {}
func (ToSubscriber) feedEffect()  {}
func (RequestImages) feedEffect() {}
func (TellObservers) feedEffect() {}

// BlockCount is the number of placements in a block, which is the sum of its chunks' sequences.
type BlockCount struct {
	Block      board.BlockID
	Placements uint64
}
