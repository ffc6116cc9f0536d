package auth

import (
	"crypto/hmac"
	"encoding/base32"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// codeSeparators removes what people may type between the characters of a room code.
var codeSeparators = strings.NewReplacer("-", "", " ", "")

// Hosts have four ways to keep a banned player from starting again: the room code, the captcha, the newcomers' wait, and closing a network.
// No address is exempt from them, because everybody behind a local proxy appears to connect from this machine.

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

// RoomCode returns the eight letters that newcomers need, or "" if they need none.
func (a *Authenticator) RoomCode() string {
	seed := a.deps.Registry.RoomSeed()
	if seed == "" || !a.cfg.Mode.HasNewcomers() {
		return ""
	}
	return roomLetters.EncodeToString(a.signer.derive("room", seed)[:roomCodeBytes])
}

// admit checks the network, the room code and the captcha of somebody who asks for a new identity, and starts their wait.
func (a *Authenticator) admit(r *http.Request, user board.UserID) (Identity, error) {
	if err := a.checkNetwork(r); err != nil {
		return Identity{}, err
	}
	given := strings.ToUpper(codeSeparators.Replace(r.Header.Get(roomHeader)))
	if code := a.RoomCode(); code != "" && !hmac.Equal([]byte(given), []byte(code)) {
		return Identity{}, problem.New(problem.Room, "")
	}
	if err := a.checkCaptcha(r); err != nil { // last, because it uses up the token
		return Identity{}, err
	}
	return Identity{User: user, Name: board.Name(user), sinceMs: time.Now().UnixMilli(), waitMs: a.deps.Board.Settings().NewcomerWaitMs}, nil
}

// NewcomerWaitMs returns how long somebody still waits before their first tile. As with cooldowns, a shorter setting helps those who wait,
// and a longer one never extends the wait that they began with. It does no I/O.
func (a *Authenticator) NewcomerWaitMs(who Identity, now time.Time) int64 {
	if who.waitMs == 0 || who.Role != board.RoleNone {
		return 0
	}
	passedMs := max(now.UnixMilli()-who.sinceMs, 0)
	return max(min(who.waitMs, a.deps.Board.Settings().NewcomerWaitMs)-passedMs, 0)
}
