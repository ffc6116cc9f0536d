package actors

import (
	"context"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Connect hands a connection to a subscriber and returns the ID of the new session. An empty userID is a spectator.
func (s *System) Connect(conn wire.Conn, userID board.UserID) wire.SessionID {
	id := s.router.newSessionID()
	s.sessions.add(id, userID)
	s.people.add(userID)
	s.router.toSubscriber(s.router.subscriberOf(id), feed.SessionOpened{Session: id, Conn: conn, User: userID})
	return id
}

// Disconnect forgets a session.
func (s *System) Disconnect(id wire.SessionID) {
	if userID, ok := s.sessions.remove(id); ok {
		s.people.remove(userID)
		s.router.remote.forget(id)
		s.router.toSubscriber(s.router.subscriberOf(id), feed.SessionClosed{Session: id})
	}
}

// Receive routes a client's message: a placement to the user's shard, anything else to the session's subscriber. It never blocks.
func (s *System) Receive(id wire.SessionID, message wire.ClientMessage) {
	place, ok := message.(*wire.Place)
	if !ok {
		s.router.toSubscriber(s.router.subscriberOf(id), feed.FromClient{Session: id, Message: message})
		return
	}
	to := user.SessionRef{Node: s.node.Address, Session: id}
	userID := s.sessions.user(id)
	request := board.PlaceRequest{User: userID, Turn: place.Turn, Nonce: place.Nonce, At: board.Point{X: place.X, Y: place.Y}}
	if code := s.precheck(userID, place.Colour); code != board.CodeOK {
		s.router.answer(to, refusalOf(request, code, 0))
		return
	}
	request.Colour = board.Colour(place.Colour)
	s.router.place(user.PlaceTile{Request: request, ReplyTo: to})
}

// precheck returns a reason to refuse a placement that is clear without asking the user actor, or CodeOK.
func (s *System) precheck(userID board.UserID, colour int) board.Code {
	switch {
	case userID == "":
		return board.CodeSignIn
	case colour < 0 || colour >= board.PaletteMax:
		return board.CodeColour
	case s.draining.Load() && !s.OthersServe():
		return board.CodeDraining
	}
	return board.CodeOK
}

func refusalOf(r board.PlaceRequest, code board.Code, waitMs int64) board.PlaceOutcome {
	return board.PlaceOutcome{Verdict: board.VerdictRefused, Code: code, Turn: r.Turn, Nonce: r.Nonce, At: r.At, WaitMs: waitMs}
}

// Place submits a placement for an HTTP request and waits for the answer. The verdict is "charged" if the placement is recorded but slow to
// reach the board, and "unknown" if ctx ends first.
func (s *System) Place(ctx context.Context, r board.PlaceRequest) board.PlaceOutcome {
	if code := s.precheck(r.User, int(r.Colour)); code != board.CodeOK {
		return refusalOf(r, code, 0)
	}
	answers := make(chan board.PlaceOutcome, 1)
	to := s.router.addWaiter(waiter{outcome: func(o board.PlaceOutcome) { offer(answers, o) }})
	defer s.router.removeWaiter(to)
	s.router.place(user.PlaceTile{Request: r, ReplyTo: to})
	select {
	case o := <-answers:
		return s.withCurrentColour(ctx, o)
	case <-ctx.Done():
		return board.PlaceOutcome{Verdict: board.VerdictUnknown, Turn: r.Turn, Nonce: r.Nonce, At: r.At, Colour: r.Colour, WaitMs: user.BusyRetryMs}
	}
}

// withCurrentColour adds the tile's current colour to a refusal, so that the client can redraw the tile.
func (s *System) withCurrentColour(ctx context.Context, o board.PlaceOutcome) board.PlaceOutcome {
	if o.Verdict != board.VerdictRefused || !s.router.rules.Load().Settings().Bounds().Contains(o.At) {
		return o
	}
	if image, ok := s.chunk(ctx, o.At.Chunk()); ok {
		o.TrueColour = true
		if image.Tiles != nil {
			o.Colour = image.Tiles[o.At.Tile()]
		}
	}
	return o
}

// UserStatus returns a user's turn, cooldown and ban.
func (s *System) UserStatus(ctx context.Context, userID board.UserID) (board.UserStatus, error) {
	if s.ownerUnreachable() {
		return board.UserStatus{}, errOwnerUnreachable
	}
	answers := make(chan board.UserStatus, 1)
	to := s.router.addWaiter(waiter{status: func(u board.UserStatus) { offer(answers, u) }})
	defer s.router.removeWaiter(to)
	s.router.toUser(userID, user.RegisterSession{User: userID, Session: to})
	defer s.router.toUser(userID, user.ForgetSession{User: userID, Session: to})
	select {
	case status := <-answers:
		if status.BannedUntil != 0 {
			status.BanReason = s.banReason(ctx, userID)
		}
		return status, nil
	case <-ctx.Done():
		return board.UserStatus{}, ctx.Err()
	}
}

// offer sends a value to a channel, or drops it if the channel is full.
func offer[T any](c chan T, v T) {
	select {
	case c <- v:
	default:
	}
}
