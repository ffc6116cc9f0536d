package auth

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
)

// This file checks a signed token against the registry of names.

// errHasName ends the token of an anonymous visitor.
var errHasName = errors.New("auth: the visitor has chosen a name")

// errLockedOut ends the sign-ins of a user whom a provider or a proxy still vouches for.
var errLockedOut = errors.New("a host has signed you out of this board")

// lookUp returns the identity of a token with its current name and role, or an error if the sign-in has ended.
func (a *Authenticator) lookUp(r *http.Request, token Identity) (Identity, error) {
	ctx, cancel := a.readContext(r)
	defer cancel()
	var entry board.NameEntry
	var err error
	if token.entry == "" && !token.Anonymous && a.cfg.Mode.HasLinks() { // the token has only a name, which another user may own by now
		token.watchForClaim = !token.nameOnly() && !a.deps.Clients.Of(r).Unlimited
		entry, err = a.deps.Registry.Owner(ctx, board.Name(token.User))
	} else {
		entry, err = a.deps.Registry.EntryOf(ctx, token.User, token.entry)
	}
	if !storeFailed(err) {
		return a.checkOwner(token, entry, err)
	}
	if who, ended := a.checkInMemory(token); ended == nil { // people stay signed in while the store is down
		return who, nil
	}
	return Identity{}, err
}

// checkInMemory is lookUp without the names that players have claimed. Everything that ends such a name's sign-ins is in memory.
func (a *Authenticator) checkInMemory(who Identity) (Identity, error) {
	entry, err := a.deps.Registry.JournalEntryOf(who.User)
	if errors.Is(err, board.ErrEntryUnknown) && who.entry != "" && a.cfg.Mode.HasNewcomers() { // the entry is a claim, and a revocation would be in the journal
		who.Name = entry.FullName()
		return who, nil
	}
	return a.checkOwner(who, entry, err)
}

// checkOwner checks a signed identity against the result of a lookup, and adds the current name and role. It does no I/O.
func (a *Authenticator) checkOwner(who Identity, owner board.NameEntry, invalid error) (Identity, error) {
	who.Name = owner.FullName()
	unknown := errors.Is(invalid, board.ErrEntryUnknown)
	switch {
	case !a.cfg.Mode.HasLinks() && a.deps.Registry.LockedOut(who.User):
		return Identity{}, errLockedOut
	case !a.cfg.Mode.HasLinks(): // the provider or the proxy vouches for the user
		if invalid == nil && !who.nameOnly() {
			who.Role = owner.Role
		}
		return who, nil
	case errors.Is(invalid, board.ErrEntryRevoked):
		return Identity{}, invalid
	case who.Anonymous && (owner.ID != "" || a.wasReplaced(who.User)):
		return Identity{}, errHasName
	case a.cfg.Mode == Open && who.entry == "" && unknown && owner.User == who.User: // nobody owns the name
		return who, nil
	case invalid != nil:
		return Identity{}, invalid
	case who.nameOnly() && !a.deps.Registry.LinkReplaced(owner.User):
		// A token from before roles existed has only a name. It may still paint under the name, without its role, until the name gets a new link.
		who.User = owner.User
		return who, nil
	case who.entry != "" && who.entry != owner.ID:
		return Identity{}, fmt.Errorf("%w: the name has a new link", board.ErrEntryRevoked)
	case who.entry != owner.ID:
		return Identity{}, board.ErrNameTaken
	}
	who.Role, who.sinceMs, who.waitMs = owner.Role, owner.AtMs, owner.WaitMs
	return who, nil
}

// SignedOut reports whether an identity that Identify returned has ended since: its token has expired, or its name was revoked, erased, or
// has a new link or owner. It reads the store only for a name without an owner, on a board where players can claim it.
func (a *Authenticator) SignedOut(who Identity, now time.Time) bool {
	if !who.Expires.IsZero() && now.Unix() >= who.Expires.Unix() {
		return true
	}
	if _, ended := a.checkInMemory(who); ended != nil {
		return true
	}
	if !who.watchForClaim || !a.deps.Board.Settings().KeepNames {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), a.cfg.QueryTimeout)
	defer cancel()
	owner, _ := a.deps.Registry.Owner(ctx, board.Name(who.User))
	return owner.ID != ""
}
