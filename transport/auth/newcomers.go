package auth

import (
	"crypto/hmac"
	"encoding/base32"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

const (
	// RoomMark precedes the room code in a link.
	RoomMark = "#room="
	// roomHeader carries the room code in requests that create an identity.
	roomHeader = "Placed-Room"
	// roomCodeBytes gives eight letters. Guessing them takes years at the default request limit.
	roomCodeBytes = 5
)

// roomLetters leaves out I, O, 0 and 1, which people confuse.
var roomLetters = base32.NewEncoding("ABCDEFGHJKLMNPQRSTUVWXYZ23456789")

// Newcomers enforces what keeps a banned player from starting again: the guest list, the ban of their browser,
// a closed network, the room code and the captcha. It also starts the wait before the first tile, which actors enforce.
// No address is exempt from them, because everybody behind a local proxy appears to connect from this machine.
type Newcomers struct {
	mode       Mode
	identifier *Identifier
	signer     *Signer
	captcha    *captcha.Gate
	bans       *browserBans
	registry   *people.Service
	networks   *networks.Service
	board      Board
	clients    *limit.Clients
}

func newNewcomers(cfg Config, deps Deps, parts *shared) *Newcomers {
	return &Newcomers{
		mode:       cfg.Mode,
		identifier: parts.identifier,
		signer:     parts.signer,
		captcha:    parts.captcha,
		bans:       parts.browserBans,
		registry:   deps.Registry,
		networks:   deps.Networks,
		board:      deps.Board,
		clients:    deps.Clients,
	}
}

func newCaptchaGate(cfg Config, deps Deps) *captcha.Gate {
	return captcha.NewGate(cfg.Captcha, captcha.Deps{
		IsOn:       func() bool { return deps.Board.Settings().Captcha && cfg.Mode.HasNewcomers() },
		PublicURL:  cfg.PublicURL,
		OtherSites: slices.Concat(cfg.AllowedOrigins, cfg.EmbedOrigins),
		Used:       deps.Captchas,
		Clients:    deps.Clients,
		Log:        deps.Log,
	})
}

// identify returns who asks to sign in, like Identifier.identifyForSignIn.
// An anonymous visitor whom a private board has shut out gets their identity back by sending the room code.
func (n *Newcomers) identify(r *http.Request) (Identity, error) {
	who, err := n.identifier.identifyForSignIn(r)
	if err != nil || who.User != "" || !n.hasRoomCode(r) {
		return who, err
	}
	earlier, err := n.identifier.byCredentials(r)
	if err != nil || !earlier.Anonymous {
		return who, nil
	}
	earlier.gaveRoomCode = true
	if n.identifier.isShutOut(earlier) { // a guest list shuts them out even with the code
		return who, nil
	}
	return earlier, nil
}

// admit checks a newcomer, and returns their identity. Their wait begins now.
func (n *Newcomers) admit(r *http.Request, user board.UserID) (Identity, error) {
	if err := n.check(r); err != nil {
		return Identity{}, err
	}
	return Identity{
		User:    user,
		Name:    board.Name(user),
		sinceMs: time.Now().UnixMilli(),
		waitMs:  n.board.Settings().NewcomerWaitMs,
	}, nil
}

// check refuses a newcomer who may not join. Invited guests never come here.
func (n *Newcomers) check(r *http.Request) error {
	if err := n.checkListAndBans(r); err != nil {
		return err
	}
	if err := n.checkNetwork(r); err != nil {
		return err
	}
	if err := n.checkRoomCode(r); err != nil {
		return err
	}
	return n.captcha.Check(r) // last, because it uses up the captcha's token
}

// checkListAndBans refuses a new identity while the board has a guest list, or if a banned user has used the browser.
func (n *Newcomers) checkListAndBans(r *http.Request) error {
	if n.identifier.Access().HasGuestList() {
		return problem.New(problem.Auth, "new players need an invite from the host")
	}
	return n.bans.check(r)
}

func (n *Newcomers) checkNetwork(r *http.Request) error {
	untilMs := n.networks.RefusedUntil(n.clients.Of(r).TrustedNetwork())
	if untilMs == 0 {
		return nil
	}
	until := time.UnixMilli(untilMs).UTC().Format("2 January, 15:04 UTC")
	closed := problem.New(problem.Network, "")
	closed.ClosedUntilMs = untilMs
	closed.Title = "New players cannot join from your network until " + until + ". Ask the host for an invite."
	return closed
}

func (n *Newcomers) checkRoomCode(r *http.Request) error {
	if n.RoomCode() != "" && !n.hasRoomCode(r) {
		return problem.New(problem.Room, "")
	}
	return nil
}

// hasRoomCode reports whether the board has a room code, and the request carries it.
func (n *Newcomers) hasRoomCode(r *http.Request) bool {
	code := n.RoomCode()
	given := typedCode(r.Header.Get(roomHeader))
	return code != "" && hmac.Equal([]byte(given), []byte(code))
}

// RoomCode returns the eight letters that newcomers need, or "" if they need none.
func (n *Newcomers) RoomCode() string {
	seed := n.registry.Room.Seed()
	if seed == "" && n.identifier.AccessWith(false).NeedsRoomCode() {
		seed = n.registry.Room.SpareSeed()
	}
	if seed == "" || !n.mode.HasNewcomers() {
		return ""
	}
	return roomLetters.EncodeToString(n.signer.derive("room", seed)[:roomCodeBytes])
}
