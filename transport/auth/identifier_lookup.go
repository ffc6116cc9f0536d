package auth

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
)

// This file checks a signed token against the registry.

var (
	// errHasName ends the token of an anonymous visitor.
	errHasName = errors.New("auth: the visitor has chosen a name")
	// errLockedOut ends the sign-ins of a user whom a provider or a proxy still vouches for.
	errLockedOut = errors.New("a host has signed you out of this board")
)

// lookUp returns the identity in a token with its current name and role, or an error if the sign-in has ended.
func (i *Identifier) lookUp(r *http.Request, who Identity) (Identity, error) {
	ctx, cancel := context.WithTimeout(r.Context(), i.queryTimeout)
	defer cancel()
	var entry board.NameEntry
	var err error
	lookUpByName := !who.hasEntry() && !who.Anonymous && !i.mode.isExternal()
	if lookUpByName { // another user may own that name by now
		who.watchForClaim = !who.nameOnly() && !i.clients.Of(r).Unlimited
		entry, err = i.registry.Directory.Owner(ctx, board.Name(who.User))
	} else {
		entry, err = i.registry.Directory.EntryOf(ctx, who.User, who.entryID)
	}
	if !storeFailed(err) {
		return i.checkEntry(who, entry, err)
	}

	// People stay signed in while the store is down.
	who, memoryErr := i.lookUpInMemory(who)
	if memoryErr != nil {
		return Identity{}, err // the store's error and not memoryErr, so that the client keeps its cookie
	}
	return who, nil
}

// lookUpInMemory is lookUp without the store. It sees only the registry's journal, which each node keeps in memory.
// The entries that players have claimed are not in the journal, but everything that ends their sign-ins is.
func (i *Identifier) lookUpInMemory(who Identity) (Identity, error) {
	entry, err := i.registry.Directory.JournalEntryOf(who.User)
	hasClaimedEntry := errors.Is(err, board.ErrEntryUnknown) && who.hasEntry() && i.mode.HasNewcomers()
	if hasClaimedEntry {
		who.Name = entry.FullName()
		return who, nil
	}
	return i.checkEntry(who, entry, err)
}

// checkEntry checks the identity in a token against the registry's answer, and adds the current name and role.
// entryErr is nil, or says why there is no valid entry. Even then, entry has the user's name. It does no I/O.
func (i *Identifier) checkEntry(who Identity, entry board.NameEntry, entryErr error) (Identity, error) {
	who.Name = entry.FullName()
	if i.mode.isExternal() { // the provider or the proxy vouches for the user
		if i.registry.Directory.LockedOut(who.User) {
			return Identity{}, errLockedOut
		}
		if entryErr == nil && !who.nameOnly() {
			who.Role = entry.Role
		}
		return who, nil
	}

	// Even with ErrEntryUnknown, entry.User is set: to the user who has or had this name, or else to the name itself.
	nobodyOwnsName := errors.Is(entryErr, board.ErrEntryUnknown) && entry.User == who.User
	switch {
	case errors.Is(entryErr, board.ErrEntryRevoked):
		return Identity{}, entryErr
	case who.Anonymous && (entry.ID != "" || i.wasReplaced(who.User)):
		return Identity{}, errHasName
	case i.mode == Open && !who.hasEntry() && nobodyOwnsName:
		return who, nil
	case entryErr != nil:
		return Identity{}, entryErr
	case who.nameOnly() && !i.registry.Directory.LinkReplaced(entry.User):
		// A name-only token may still paint under the name, without its role, until the name gets a new link.
		who.User = entry.User
		return who, nil
	case who.hasEntry() && who.entryID != entry.ID:
		return Identity{}, fmt.Errorf("%w: the name has a new link", board.ErrEntryRevoked)
	case who.entryID != entry.ID: // the token is of somebody who only used the name, and it has an owner now
		return Identity{}, board.ErrNameTaken
	}
	who.Role = entry.Role
	who.invited = entry.SignIn == ""
	who.sinceMs = entry.AtMs
	who.waitMs = entry.WaitMs
	return who, nil
}

// wasReplaced reports whether an anonymous visitor has become another user, whose ID is the name that they chose.
// If they have claimed that name, the registry knows it. If they only use it, just one node knows it:
// the one that signed them in.
func (i *Identifier) wasReplaced(anonymous board.UserID) bool {
	return i.replaced.has(anonymous) || i.registry.Directory.Has(i.signer.claimID(anonymous))
}

// SignedOut reports whether a sign-in has ended since Identify returned it: its token has expired, or its name was
// revoked, was erased, or has a new link or owner. It also reports a visitor who is shut out by now.
// Without a user, it is true unless a projector's pass is still valid.
// It reads the store only for a name without an owner, on a board where players can claim it.
func (i *Identifier) SignedOut(who Identity, now time.Time) bool {
	if who.User == "" {
		return !i.isHostEntry(who.passOf)
	}
	if !who.Expires.IsZero() && now.Unix() >= who.Expires.Unix() {
		return true
	}
	if i.isShutOut(who) {
		return true
	}
	if _, err := i.lookUpInMemory(who); err != nil {
		return true
	}
	if !who.watchForClaim || !i.board.Settings().KeepNames {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), i.queryTimeout)
	defer cancel()
	owner, _ := i.registry.Directory.Owner(ctx, board.Name(who.User)) // if the store fails, the sign-in goes on
	return owner.ID != ""
}
