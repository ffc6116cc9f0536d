package auth

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/route"
)

// Identity is who a request comes from.
type Identity struct {
	User      board.UserID // "" for nobody
	Name      board.Name   // at the time of the request; the ID if the store did not answer
	Expires   time.Time    // when the sign-in ends; zero if that is not known
	Role      board.Role   // at the time of the request
	Anonymous bool
	By        Source

	invited bool // the entry is an invite, such as a card, and not a name that the user has chosen

	// gaveRoomCode is set for an anonymous visitor who has entered a room code. A private board shuts the others out.
	gaveRoomCode bool

	// byAddress is set if only a program's address has proven that it owns the name. A neighbour has the same address,
	// so this sign-in may play, but may not see or replace the user's link, or erase the user.
	byAddress bool

	// watchForClaim is set for somebody who only uses a name. Their sign-in ends if another person claims that name.
	// Checking for that costs reads of the store, so it is not set at unlimited addresses.
	watchForClaim bool

	entryID string // the ID of the user's entry in the registry; "" if they own no name
	sinceMs int64  // when the user arrived, in Unix milliseconds
	waitMs  int64  // the delay before a newcomer's first placement, as the settings had it at sinceMs

	// passOf is set, and User is empty, for a projector. It is the ID of the entry of the host who has made its pass.
	passOf string

	// formerAnonymous is set, and User is empty, for the token of an anonymous visitor who has since chosen a name.
	// Such a token can only retry that choice, in case the response was lost.
	formerAnonymous board.UserID
}

// Source says where a request carries its identity.
type Source uint8

// The sources of an identity.
const (
	ByNothing Source = iota
	ByCookie
	ByBearer
	ByProxy
)

// IdentityOf returns who has called a route that needs a sign-in.
func IdentityOf(r *http.Request) Identity {
	who, _ := route.CallerOf(r).Identity.(Identity)
	return who
}

// identityOfOwner returns the identity of an entry's owner.
func identityOfOwner(entry board.NameEntry) Identity {
	who := Identity{
		User:    entry.User,
		Name:    entry.FullName(),
		Role:    entry.Role,
		entryID: entry.ID,
		sinceMs: entry.AtMs,
		waitMs:  entry.WaitMs,
	}
	if entry.ExpiresMs != 0 {
		who.Expires = time.UnixMilli(entry.ExpiresMs)
	}
	return who
}

// MayWatch reports whether the identity may see a private board: it is a user's, or a projector's.
func (who Identity) MayWatch() bool { return who.User != "" || who.passOf != "" }

// hasEntry reports whether the user owns their name.
func (who Identity) hasEntry() bool { return who.entryID != "" }

// nameOnly reports whether the token has a name, but neither an entry nor a time of arrival.
// Releases without roles made such tokens. So does this one, if a JWT or a proxy spells a name in another way.
// They do not prove who owns the name. So they stay valid until they expire, but grant no role and no link.
func (who Identity) nameOnly() bool { return !who.hasEntry() && who.sinceMs == 0 }
