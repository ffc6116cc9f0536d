package board

import (
	"errors"
	"net/http"
)

// Code is the reason for a refusal. The numbers are part of the wire protocol and never change.
type Code uint8

// The codes. Refusals has a sentence that explains each.
const (
	CodeOK         Code = 0
	CodeCooldown   Code = 1
	CodeBounds     Code = 2
	CodeColour     Code = 3
	CodeFrozen     Code = 4
	CodeProtected  Code = 5
	CodeBanned     Code = 6
	CodeSuperseded Code = 7 // the request's turn is already used
	CodeTurn       Code = 8 // the request's turn is beyond the user's next one
	CodeBusy       Code = 9
	CodeStore      Code = 10
	CodeSignIn     Code = 11
	CodeRate       Code = 12
	CodeBadMessage Code = 13
	CodeLoading    Code = 14
	CodeDraining   Code = 15
	CodeClock      Code = 16
	CodeAddress    Code = 17 // the players at this address have used up the tiles that they share
)

// Refusal describes how a Code appears in HTTP responses, in metrics and to users.
type Refusal struct {
	Code     Code
	Label    string // metric label and problem type
	Status   int    // HTTP status
	Sentence string // the message that users see
}

// Refusals describes every code. It is indexed by Code.
var Refusals = [...]Refusal{
	{CodeOK, "ok", http.StatusOK, "Placed."},
	{CodeCooldown, "cooldown", http.StatusTooManyRequests, "Your next tile is not ready yet."},
	{CodeBounds, "bounds", http.StatusUnprocessableEntity, "That tile is outside the board."},
	{CodeColour, "colour", http.StatusUnprocessableEntity, "That colour is not in the palette."},
	{CodeFrozen, "frozen", http.StatusConflict, "The board is frozen."},
	{CodeProtected, "protected", http.StatusForbidden, "That area is protected."},
	{CodeBanned, "banned", http.StatusForbidden, "You may not place tiles on this board."},
	{CodeSuperseded, "superseded", http.StatusConflict, "You have placed another tile since."},
	{CodeTurn, "turn", http.StatusConflict, "That turn is not yours yet: use the turn given here."},
	{CodeBusy, "busy", http.StatusServiceUnavailable, "Too much is going on here: try again in a moment."},
	{CodeStore, "store", http.StatusServiceUnavailable, "The board cannot save placements at the moment."},
	{CodeSignIn, "sign_in", http.StatusUnauthorized, "Sign in to place tiles."},
	{CodeRate, "rate", http.StatusTooManyRequests, "Too many requests: slow down."},
	{CodeBadMessage, "bad_message", http.StatusBadRequest, "That message was not understood."},
	{CodeLoading, "loading", http.StatusServiceUnavailable, "The board is being loaded."},
	{CodeDraining, "draining", http.StatusServiceUnavailable, "This server is going down: try again on the next connection."},
	{CodeClock, "clock", http.StatusServiceUnavailable, "The server's clock is not trusted at the moment."},
	{CodeAddress, "address", http.StatusTooManyRequests, "Many people share your connection, so your tile has to wait."},
}

// Refusal returns the code's row of the table. An unknown code, from a newer node, gets the row of CodeBusy.
func (c Code) Refusal() Refusal {
	if int(c) < len(Refusals) {
		return Refusals[c]
	}
	return Refusals[CodeBusy]
}

// Transient reports whether a retry may succeed soon, or on another node. It is false for CodeCooldown and CodeOK.
func (c Code) Transient() bool {
	switch c {
	case CodeBusy, CodeStore, CodeRate, CodeLoading, CodeDraining, CodeClock, CodeAddress:
		return true
	case CodeOK, CodeCooldown, CodeBounds, CodeColour, CodeFrozen, CodeProtected, CodeBanned, CodeSuperseded, CodeTurn, CodeSignIn,
		CodeBadMessage:
		return false
	}
	return CodeBusy.Transient() // an unknown code, from a newer node
}

// String returns the code's label.
func (c Code) String() string { return c.Refusal().Label }

// Errors of operators' requests, shared by all layers.
var (
	// ErrConflict means that a change was based on an outdated version of the settings.
	ErrConflict = errors.New("settings have changed in the meantime: read them again")
	// ErrRefused is wrapped by refusals: nothing has changed, and the rest of the message says why.
	ErrRefused = errors.New("refused")
	// ErrUpgrading is wrapped, with ErrRefused, by the refusal of a change that nodes of the previous release would misread.
	ErrUpgrading = errors.New("waits until all nodes are upgraded")
	// ErrNoStore is wrapped by the refusal of a change while the store fails. Unlike with ErrRefused, a retry may help.
	ErrNoStore = errors.New("no store")
	// ErrUnknown is wrapped when a write may or may not have been applied. Check the status before retrying.
	ErrUnknown = errors.New("outcome unknown: check the status before you retry")
)
