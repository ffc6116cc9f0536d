// Package player has what the transport tells the actors about the person behind a placement or a session.
//
// The transport only collects these facts from the sign-in (auth.Player). The user's core decides what follows from
// them (actors/user/rule.go). So a rule about people holds for websockets, HTTP and the API of 2017 alike.
package player

import "github.com/placed-board/placed/board"

// Facts are what a sign-in says about a person. The zero value is a player who has no role and never had to wait.
type Facts struct {
	Role board.Role
	// AddressWaitMs is how long the person's address has to wait for its next tile. The router takes it from the Budget.
	AddressWaitMs int64

	// The fields below are zero unless the board made newcomers wait when this person arrived.

	ArrivedMs int64 // when the person got their identity, in Unix milliseconds
	WaitMs    int64 // board.Settings.NewcomerWaitMs at that time
	IDIsName  bool  // the user ID was not generated for this person, so others may have placed tiles under it
}

// Sender accompanies one placement.
type Sender struct {
	Facts  Facts
	OnTurn OnTurn // may be nil
	Budget Budget // nil if the person shares no budget
}

// Budget has the tiles that the players at one address share.
type Budget interface {
	// Reserve holds a tile for one request. If there is none, waitMs says when to try again.
	// In both cases, the caller must call settle exactly once. Neither function blocks.
	Reserve() (waitMs int64, settle Settle)
}

// Settle ends a reservation. placed says whether the request has placed a new tile; otherwise the tile goes back.
// refusal is CodeOK unless the request was refused.
type Settle = func(placed bool, refusal board.Code)

// OnTurn is called when a new placement has passed the user actor's checks. It gets the placement's turn, and the time
// of the user's previous placement in Unix milliseconds. These values save the transport a read of the store.
// Both values are zero if the user actor runs on another node, and that node has not reported them.
// OnTurn must not block, and may be called more than once.
type OnTurn = func(turn uint64, previousMs int64)

// Session describes the person who opens a websocket session. The zero value is a spectator.
type Session struct {
	User  board.UserID
	Name  board.Name // for the session's wire.Hello
	Facts Facts

	WantsOutage bool // the client has asked for wire.Outage

	// TooEarly counts the session's placements that are refused during the newcomers' wait. It may be nil.
	TooEarly Counter
}

// Counter is a metric that counts events.
type Counter interface{ Inc() }
