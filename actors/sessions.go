package actors

import (
	"context"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/query"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/wire"
)

// Sessions takes the messages of players: a placement goes to the shard of its user, everything else to the session's
// subscriber. It is safe for concurrent use.
type Sessions struct {
	node   *node.State
	router *router.Router
	reader *query.Reader
	users  sessionTable
}

// Connect hands a connection to a subscriber and returns the ID of the new session.
func (s *Sessions) Connect(conn wire.Conn, person player.Session) wire.SessionID {
	id := s.router.NewSessionID()
	s.users.add(id, person.User)
	s.node.Online.Add(person.User)
	s.router.ToSubscriber(s.router.SubscriberOf(id), subscriber.SessionOpened{Session: id, Conn: conn, Person: person})
	return id
}

// Disconnect forgets a session.
func (s *Sessions) Disconnect(id wire.SessionID) {
	if userID, ok := s.users.remove(id); ok {
		s.node.Online.Remove(userID)
		s.router.ForgetSession(id)
		s.router.ToSubscriber(s.router.SubscriberOf(id), subscriber.SessionClosed{Session: id})
	}
}

// Receive passes a client's message to the session's subscriber. Use ReceivePlace for a placement. Neither blocks.
func (s *Sessions) Receive(id wire.SessionID, message wire.ClientMessage) {
	s.router.ToSubscriber(s.router.SubscriberOf(id), subscriber.FromClient{Session: id, Message: message})
}

// ReceivePlace sends a session's placement to the shard of its user. The session's subscriber sends the answer.
func (s *Sessions) ReceivePlace(id wire.SessionID, place *wire.Place, sender player.Sender) {
	to := user.SessionRef{Node: s.node.Self.Address, Session: id}
	userID := s.users.user(id)
	request := board.PlaceRequest{
		User: userID, Turn: place.Turn, Nonce: place.Nonce, At: board.Point{X: place.X, Y: place.Y},
	}
	if code := s.precheck(userID, place.Colour); code != board.CodeOK {
		s.router.RefuseUnsent(to, request, code)
		return
	}
	request.Colour = board.Colour(place.Colour)
	s.submit(request, sender, to)
}

// Shed returns the refusal of a placement that exceeds the node's capacity, for the caller to send. If the node has
// room, ok is false, and the caller goes on to ReceivePlace.
func (s *Sessions) Shed(id wire.SessionID, place *wire.Place) (refusal board.PlaceOutcome, ok bool) {
	at := board.Point{X: place.X, Y: place.Y}
	return s.router.Shed(id, board.PlaceRequest{Turn: place.Turn, Nonce: place.Nonce, At: at})
}

// submit sends a placement to the user's core, together with the facts about its sender. Every API passes here.
func (s *Sessions) submit(request board.PlaceRequest, sender player.Sender, replyTo user.SessionRef) {
	s.router.Place(user.PlaceTile{
		Request: request, ReplyTo: replyTo, Facts: sender.Facts, OnTurn: sender.OnTurn, Budget: sender.Budget,
	})
}

// precheck returns a reason to refuse a placement that is clear without asking the user actor, or CodeOK.
func (s *Sessions) precheck(userID board.UserID, colour int) board.Code {
	switch {
	case userID == "":
		return board.CodeSignIn
	case colour < 0 || colour >= board.PaletteMax:
		return board.CodeColour
	case s.node.Draining.Load() && !s.node.OthersServe():
		return board.CodeDraining
	}
	return board.CodeOK
}

// Place submits a placement for an HTTP request and waits for the answer. The verdict is "charged" if the placement is
// recorded but slow to reach the board, and "unknown" if ctx ends first.
func (s *Sessions) Place(ctx context.Context, r board.PlaceRequest, sender player.Sender) board.PlaceOutcome {
	if code := s.precheck(r.User, int(r.Colour)); code != board.CodeOK {
		return router.Refusal(r, code, 0)
	}
	outcome, err := s.router.AwaitOutcome(ctx, func(to user.SessionRef) { s.submit(r, sender, to) })
	if err != nil {
		return board.PlaceOutcome{
			Verdict: board.VerdictUnknown, Turn: r.Turn, Nonce: r.Nonce, At: r.At, Colour: r.Colour,
			WaitMs: user.BusyRetryMs,
		}
	}
	return s.withCurrentColour(ctx, outcome)
}

// withCurrentColour adds the tile's current colour to a refusal, so that the client can redraw the tile. The refusal
// "busy" gets no colour, because it would have to wait for the feed of an overloaded node.
func (s *Sessions) withCurrentColour(ctx context.Context, o board.PlaceOutcome) board.PlaceOutcome {
	if o.Verdict != board.VerdictRefused || o.Code == board.CodeBusy || !s.node.Settings().Bounds().Contains(o.At) {
		return o
	}
	if image, ok := s.reader.Chunk(ctx, o.At.Chunk()); ok {
		o.TrueColour = true // says that o.Colour is the tile's current colour, not the requested colour
		o.Colour = 0
		if image.Tiles != nil { // nil stands for a blank chunk, whose tiles have colour 0
			o.Colour = image.Tiles[o.At.Tile()]
		}
	}
	return o
}

// UserStatus returns a user's turn, cooldown and ban.
func (s *Sessions) UserStatus(ctx context.Context, userID board.UserID) (board.UserStatus, error) {
	// Fail at once if this node is an edge that cannot reach its owner node.
	if err := s.node.CheckOwner(); err != nil {
		return board.UserStatus{}, err
	}
	status, err := s.router.AwaitStatus(ctx, userID)
	if status.BannedUntil != 0 {
		status.BanReason = s.banReason(ctx, userID)
	}
	return status, err
}

// PlayerStatus is UserStatus for showing to the player. Its WaitMs also covers the time that a newcomer must wait
// before their first tile.
func (s *Sessions) PlayerStatus(ctx context.Context, id board.UserID, facts player.Facts) (board.UserStatus, error) {
	status, err := s.UserStatus(ctx, id)
	if err != nil {
		return board.UserStatus{}, err
	}
	wallMs, _ := s.node.Clock.Now()
	return user.WithNewcomerWait(wallMs, status, facts, s.node.Settings()), nil
}

// banReason returns the reason that a banned user may see, or "" if the store does not answer. It reads the user's row,
// because the status messages between nodes do not carry the reason.
func (s *Sessions) banReason(ctx context.Context, userID board.UserID) string {
	row, err := store.ReadUserRow(ctx, s.node.Store, userID)
	if err != nil || row.BanNote == nil {
		return ""
	}
	return row.BanNote.Reason
}
