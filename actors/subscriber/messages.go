package subscriber

import (
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/wire"
)

// Message is what a subscriber actor understands. It never crosses nodes, except Answered and StatusChanged,
// which a user actor of another node may send.
//
//sumtype:decl
type Message interface{ subscriberMessage() }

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

// FromFeed contains a frame, new settings, or the answer to a request. From: the feed.
type FromFeed struct{ Message feed.Output }

// Answered contains the answer to a placement. From: a user actor.
type Answered struct {
	Session    wire.SessionID
	Outcome    board.PlaceOutcome
	SkipColour bool // a refusal goes out at once, without the tile's current colour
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

// Tick reports that time has passed. From: the node's timer.
type Tick struct {
	Online int  // people on all nodes
	Outage bool // the board cannot save placements
}

func (SessionOpened) subscriberMessage()      {}
func (SessionClosed) subscriberMessage()      {}
func (FromClient) subscriberMessage()         {}
func (FromFeed) subscriberMessage()           {}
func (Answered) subscriberMessage()           {}
func (StatusChanged) subscriberMessage()      {}
func (RegisterAgain) subscriberMessage()      {}
func (WritePermitGranted) subscriberMessage() {}
func (Tick) subscriberMessage()               {}

// Effect is an action that a subscriber core asks its shell to carry out.
//
//sumtype:decl
type Effect interface{ subscriberEffect() }

// ToFeed sends a message to the node's feed.
type ToFeed struct{ Message feed.Message }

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
