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
func (id *Identifier) lookUp(r *http.Request, who Identity) (Identity, error) {
	ctx, cancel := context.WithTimeout(r.Context(), id.queryTimeout)
	defer cancel()
	var entry board.NameEntry
	var err error
	onlyUsesName := !who.hasEntry() && !who.Anonymous && !id.mode.isExternal()
	if onlyUsesName { // another user may own that name by now
		who.watchForClaim = !who.nameOnly() && !id.clients.Of(r).Unlimited
		entry, err = id.registry.Directory.Owner(ctx, board.Name(who.User))
	} else {
		entry, err = id.registry.Directory.EntryOf(ctx, who.User, who.entry)
	}
	if !storeFailed(err) {
		return id.checkEntry(who, entry, err)
	}

	// People stay signed in while the store is down.
	who, memoryErr := id.lookUpInMemory(who)
	if memoryErr != nil {
		return Identity{}, err
	}
	return who, nil
}

// lookUpInMemory is lookUp without the store. It sees only the registry's journal, which each node keeps in memory.
// The entries that players have claimed are not in the journal, but everything that ends their sign-ins is.
func (id *Identifier) lookUpInMemory(who Identity) (Identity, error) {
	entry, err := id.registry.Directory.JournalEntryOf(who.User)
	hasClaimedEntry := errors.Is(err, board.ErrEntryUnknown) && who.hasEntry() && id.mode.HasNewcomers()
	if hasClaimedEntry {
		who.Name = entry.FullName()
		return who, nil
	}
	return id.checkEntry(who, entry, err)
}

// checkEntry checks the identity in a token against the registry's answer, and adds the current name and role.
// entryErr is nil, or says why there is no valid entry. Even then, entry has the user's name. It does no I/O.
func (id *Identifier) checkEntry(who Identity, entry board.NameEntry, entryErr error) (Identity, error) {
	who.Name = entry.FullName()
	if id.mode.isExternal() { // the provider or the proxy vouches for the user
		if id.registry.Directory.LockedOut(who.User) {
			return Identity{}, errLockedOut
		}
		if entryErr == nil && !who.nameOnly() {
			who.Role = entry.Role
		}
		return who, nil
	}

	nobodyOwnsName := errors.Is(entryErr, board.ErrEntryUnknown) && entry.User == who.User
	switch {
	case errors.Is(entryErr, board.ErrEntryRevoked):
		return Identity{}, entryErr
	case who.Anonymous && (entry.ID != "" || id.wasReplaced(who.User)):
		return Identity{}, errHasName
	case id.mode == Open && !who.hasEntry() && nobodyOwnsName:
		return who, nil
	case entryErr != nil:
		return Identity{}, entryErr
	case who.nameOnly() && !id.registry.Directory.LinkReplaced(entry.User):
		// Such a token may still paint under the name, without its role, until the name gets a new link.
		who.User = entry.User
		return who, nil
	case who.hasEntry() && who.entry != entry.ID:
		return Identity{}, fmt.Errorf("%w: the name has a new link", board.ErrEntryRevoked)
	case who.entry != entry.ID:
		return Identity{}, board.ErrNameTaken
	}
	who.Role = entry.Role
	who.sinceMs = entry.AtMs
	who.waitMs = entry.WaitMs
	return who, nil
}

// wasReplaced reports whether an anonymous visitor has become another user, whose ID is the name that they chose.
// If they have claimed that name, the registry knows it. If they only use it, only the node that let them knows it.
func (id *Identifier) wasReplaced(anonymous board.UserID) bool {
	return id.replaced.has(anonymous) || id.registry.Directory.Has(id.signer.claimID(anonymous))
}

// SignedOut reports whether a sign-in has ended since Identify returned it: its token has expired, or its name was
// revoked, was erased, or has a new link or owner.
// It reads the store only for a name without an owner, on a board where players can claim it.
func (id *Identifier) SignedOut(who Identity, now time.Time) bool {
	if !who.Expires.IsZero() && now.Unix() >= who.Expires.Unix() {
		return true
	}
	if _, err := id.lookUpInMemory(who); err != nil {
		return true
	}
	if !who.watchForClaim || !id.board.Settings().KeepNames {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), id.queryTimeout)
	defer cancel()
	owner, _ := id.registry.Directory.Owner(ctx, board.Name(who.User)) // if the store fails, the sign-in goes on
	return owner.ID != ""
}
