package feed

import (
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/wire"
)

// SubscriberMessage is what a subscriber actor understands. It never crosses nodes, except Answered and StatusChanged,
// which a user actor of another node may send.
//
//sumtype:decl
type SubscriberMessage interface{ subscriberMessage() }

// SessionOpened gives the subscriber a new connection. From: transport. Answer: wire.Hello on the connection.
type SessionOpened struct {
	Session wire.SessionID
	Conn    wire.Conn
	Person  player.Session
}

// SessionClosed says that the connection is gone. From: transport.
type SessionClosed struct{ Session wire.SessionID }

// FromClient contains a decoded message of a client, except wire.Place, which goes to a shard. From: transport.
type FromClient struct {
	Session wire.SessionID
	Message wire.ClientMessage
}

// FramePublished contains a new frame. From: the feed.
type FramePublished struct {
	Tick     uint64
	Whole    wire.Prepared  // for sessions of the whole board
	Sections []wire.Section // for sessions that follow a part of the board
	Versions []ChunkVersion // the chunks of the frame, ascending
	Table    Table          // all chunks after the frame
	Hashes   board.Hashes   // the hashes of the whole board after the frame
}

// ChunkVersion describes a chunk before and after a frame.
type ChunkVersion struct {
	Chunk     board.ChunkID
	Before    uint64 // sequence before the frame
	Sequence  uint64 // sequence after the frame
	TilesHash uint64 // hash of its tiles
}

// SettingsPublished contains new settings, active for frames after Tick. From: the feed.
type SettingsPublished struct {
	Tick     uint64
	Rules    *partition.Rules
	Prepared wire.Prepared
	Table    Table // of the new board
	Hashes   board.Hashes
}

// SequencesReply answers GetSequences. From: the feed.
type SequencesReply struct {
	Tick   uint64
	Rules  *partition.Rules
	Table  Table
	Hashes board.Hashes
}

// RepairReply answers GetRepair with a frame that brings Chunks up to date. From: the feed.
type RepairReply struct {
	Session  wire.SessionID
	RepairID uint64 // copied from GetRepair
	Chunks   []wire.ChunkAt
	Prepared wire.Prepared // empty: nothing to repair
}

// ResumeReply answers GetResume. From: the feed.
type ResumeReply struct {
	Session  wire.SessionID
	Messages []wire.Prepared // the missed frames and a base; nil if the client cannot resume
}

// Answered contains the answer to a placement. From: a user actor.
type Answered struct {
	Session        wire.SessionID
	Outcome        board.PlaceOutcome
	ColourLookedUp bool // the feed was asked for the current colour of a refused tile, so do not ask again

	requestedColour board.Colour // kept here, because the feed replaces Outcome.Colour
}

// StatusChanged contains the user's turn and cooldown. From: a user actor.
type StatusChanged struct {
	Session wire.SessionID
	Status  board.UserStatus
}

// RegisterAgain asks the subscriber to register the sessions of a shard's users again, because the user actors have
// forgotten those sessions.
// From: a shard or user actor that has restarted, or the router after a change of owners.
type RegisterAgain struct{ Shard int }

// WritePermitGranted lets the subscriber write its backlog. From: the feed.
type WritePermitGranted struct{}

// SubscriberTick reports that time has passed. From: the node's timer.
type SubscriberTick struct {
	Online int  // people on all nodes
	Outage bool // the board cannot save placements
}

func (SessionOpened) subscriberMessage()      {}
func (SessionClosed) subscriberMessage()      {}
func (FromClient) subscriberMessage()         {}
func (FramePublished) subscriberMessage()     {}
func (SettingsPublished) subscriberMessage()  {}
func (SequencesReply) subscriberMessage()     {}
func (RepairReply) subscriberMessage()        {}
func (ResumeReply) subscriberMessage()        {}
func (Answered) subscriberMessage()           {}
func (StatusChanged) subscriberMessage()      {}
func (RegisterAgain) subscriberMessage()      {}
func (WritePermitGranted) subscriberMessage() {}
func (SubscriberTick) subscriberMessage()     {}

// SubscriberEffect is an action that a subscriber core asks its shell to carry out.
//
//sumtype:decl
type SubscriberEffect interface{ subscriberEffect() }

// ToFeed sends a message to the node's feed.
type ToFeed struct{ Message Message }

// ToShard sends a message to the shard of a user.
type ToShard struct {
	User    board.UserID
	Message user.Message
}

// RequestWritePermit asks the feed for WritePermitGranted.
type RequestWritePermit struct{}

func (RequestWritePermit) subscriberEffect() {}
func (ToFeed) subscriberEffect()             {}
func (ToShard) subscriberEffect()            {}
