// Package event defines the events in the journal of package people, with one type for each kind.
// It converts them to and from their stored form, and its Journal appends them.
//
// An entry (board.NameEntry) records that a user owns a name. A row is what a player's claim stores outside the
// journal. Package people explains both.
//
// Begin with Event, then read Journal. Only stored.go knows the stored form.
package event

import (
	"crypto/rand"
	"encoding/hex"
)

// Event is one commit of the journal.
type Event struct {
	AtMs int64 // Unix milliseconds
	Body Body
	// RequestID is the idempotency.ID of the request that a new event completes, or "". It is stored in Attempt.
	RequestID string

	// The Journal sets the fields below when it appends the event.
	Attempt string // random, so that no two events have the same bytes
	SignIn  string // the writer's sign-in mode. Events of 0.1.0 have none, which means invite
}

// Body says what has happened. It is one of the structs in entries.go, moderation.go and board.go.
//
//sumtype:decl
type Body interface {
	// validate checks that the body has all that its kind needs.
	validate() error
}

// New returns an event that a decision can return.
func New(atMs int64, body Body) *Event { return &Event{AtMs: atMs, Body: body} }

// IDBytes is the size of an ID before it is written in hexadecimal.
const IDBytes = 8

// NewID returns a random ID, for example for an entry, a report or a bulk action.
func NewID() string {
	random := make([]byte, IDBytes)
	rand.Read(random)
	return hex.EncodeToString(random)
}
