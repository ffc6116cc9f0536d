// Package placing has the two routes by which a player places tiles: a POST for one placement, and the request
// that opens a websocket session. It finds out who asks, and leaves the decision to the actors.
//
// Begin with API.PostPlacement. Package ws runs the sessions.
package placing

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/origin"
	"github.com/placed-board/placed/transport/ws"
)

// Placer hands placements to the actors, and knows the turns and cooldowns of users.
type Placer interface {
	// PlaceWithCallback waits for the verdict: accepted or refused. The verdict is "charged" if a recorded placement
	// takes over a second to reach the board, and "unknown" if ctx ends first.
	// onTurn may be nil. It learns the placement's turn, and the time of the user's previous placement.
	PlaceWithCallback(ctx context.Context, r board.PlaceRequest, onTurn ws.OnTurn) board.PlaceOutcome
	// UserStatus returns a user's turn and remaining cooldown.
	UserStatus(ctx context.Context, user board.UserID) (board.UserStatus, error)
}

// Deps are the dependencies of an API.
type Deps struct {
	Placer   Placer
	Sessions *ws.Server

	Identifier *auth.Identifier // finds out who a request comes from
	Issuer     *auth.Issuer     // deletes invalid session cookies
	Newcomers  *auth.Newcomers  // knows how long a new user waits before the first tile
	Networks   *auth.Origins    // records the networks that players come from

	// RefusesPlacements reports whether the node is stopping, and no other node can take placements.
	RefusesPlacements func() bool

	AllowedOrigins origin.List // other sites whose pages may open a session
	AuthMode       auth.Mode
	AuthRecheck    time.Duration // the longest session if a proxy signs people in
	Timeout        time.Duration // of a placement by POST. The answer is then "unknown"
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps Deps
}

// New returns an API.
func New(deps Deps) *API {
	return &API{deps: deps}
}
