package auth

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// LinkSignIn makes personal links, and signs in those who open one. Invites and the first host's link work alike.
type LinkSignIn struct {
	mode           Mode
	queryTimeout   time.Duration
	publicURL      func() string
	signer         *Signer
	cardCodes      *cardCodes
	identifier     *Identifier
	bans           *browserBans
	nameRules      *nameRules
	registry       *people.Service
	registryErrors *RegistryErrors
	board          Board
	metrics        *metrics
}

func newLinkSignIn(cfg Config, deps Deps, parts *shared) *LinkSignIn {
	return &LinkSignIn{
		mode:           cfg.Mode,
		queryTimeout:   cfg.QueryTimeout,
		publicURL:      deps.PublicURL,
		signer:         parts.signer,
		cardCodes:      newCardCodes(deps, parts.signer),
		identifier:     parts.identifier,
		bans:           parts.browserBans,
		nameRules:      parts.nameRules,
		registry:       deps.Registry,
		registryErrors: parts.registryErrors,
		board:          deps.Board,
		metrics:        parts.metrics,
	}
}

// URL returns the personal link of an entry.
func (s *LinkSignIn) URL(entryID string) string {
	return s.publicURL() + "/" + LinkMark + s.signer.LinkCode(entryID)
}

// HostCode returns the code of the link that makes somebody the first host.
// It returns "" if the board has had a host, or has no links.
func (s *LinkSignIn) HostCode() string {
	if !s.mode.HasLinks() || s.registry.Roles.HadHost() {
		return ""
	}
	return s.signer.LinkCode(s.hostEntryID())
}

// hostEntryID is the ID in the first host's link.
// It is the board's epoch, so all nodes print the same link, and no other board accepts it.
func (s *LinkSignIn) hostEntryID() string { return fmt.Sprintf("%016x", s.board.Epoch()) }

// useLinkRequest is the body of POST /api/v1/invite.
type useLinkRequest struct {
	Invite string `json:"invite"` // the link, its code, or a card code
	Name   string `json:"name"`   // needed only at the first use of an unnamed invite
}

// useLink returns who POST /api/v1/invite signs in.
// The first use of a link without a name binds it to one. Every use signs that name in.
func (s *LinkSignIn) useLink(w http.ResponseWriter, r *http.Request) (Identity, error) {
	var body useLinkRequest
	if err := httpjson.Read(w, r, bodyBytesMax, &body); err != nil {
		return Identity{}, err
	}
	entryID, err := s.findEntry(r, body.Invite)
	if err != nil {
		return Identity{}, err
	}
	// The page relies on this order: it tests a card's code, without using it, by sending a reserved name with it.
	name, err := names.Choose(body.Name)
	if err != nil && body.Name != "" {
		return Identity{}, nameProblem(err)
	}
	// A link needs no valid token. A visitor who is shut out keeps their tiles and their ban if they get an invite.
	current, _ := s.identifier.byCredentials(r)
	isHostLink := entryID == s.hostEntryID()
	banErr := s.checkBans(r, current, isHostLink)
	if banErr != nil {
		name = "" // they may not choose a name, but a link that has one still signs them in
	}

	ctx, cancel := context.WithTimeout(r.Context(), s.queryTimeout)
	defer cancel()
	keptID, err := s.checkName(r.Context(), current, entryID, name)
	if err != nil {
		return Identity{}, err
	}
	use := s.registry.Links.Use
	if isHostLink {
		use = s.registry.Roles.UseHostLink
	}
	entry, err := use(ctx, entryID, keptID, name)
	needsName := errors.Is(err, board.ErrNameNeeded)
	switch {
	case needsName && banErr != nil:
		return Identity{}, banErr
	case needsName && isHostLink:
		askHost := problem.New(problem.InviteName, "")
		askHost.Role = board.RoleHost
		return Identity{}, askHost
	case err != nil:
		return Identity{}, s.registryErrors.forSignIn(err)
	}
	return identityOfOwner(entry), nil
}

// findEntry returns the ID of the entry that a link or a card code stands for. The entry may have ended.
func (s *LinkSignIn) findEntry(r *http.Request, typed string) (entryID string, err error) {
	if entryID, isLink := s.signer.EntryOfLink(textfile.Narrow(typed)); isLink {
		return entryID, nil
	}
	letters := typedCode(typed)
	if len(letters) != cardCodeChars {
		s.metrics.badTokens[tokenForged].Inc()
		return "", problem.New(problem.Invite, "it was not made by this board, or is not complete")
	}
	entryID, err = s.cardCodes.find(r, letters)
	if err != nil {
		s.metrics.badTokens[tokenForged].Inc()
		return "", err
	}
	if s.registry.Roles.OfLink(entryID) != board.RoleNone { // a code is too easy to read over a shoulder
		return "", problem.New(problem.CardStaff, "")
	}
	return entryID, nil
}

// checkBans returns an error if a ban keeps the client from choosing the name of a link.
func (s *LinkSignIn) checkBans(r *http.Request, current Identity, isHostLink bool) error {
	switch {
	case s.identifier.isBanned(r.Context(), current):
		return bannedProblem()
	case isHostLink: // the first host cannot ask a host for another link
		return nil
	}
	return s.bans.check(r)
}

// checkName checks the name that somebody chooses at the first use of a link.
// It returns their current ID if they keep that, with its tiles. Otherwise it returns "", and the registry picks an ID.
func (s *LinkSignIn) checkName(
	ctx context.Context, current Identity, entryID string, name board.Name,
) (keptID board.UserID, err error) {
	if name == "" {
		return "", nil
	}
	isHostLink := entryID == s.hostEntryID()
	if isHostLink && current.hasEntry() {
		return current.User, nil
	}
	readCtx, cancel := context.WithTimeout(ctx, s.queryTimeout)
	defer cancel()
	if owner, _ := s.registry.Directory.Owner(readCtx, name); owner.ID != "" {
		return "", nil // the registry refuses the link, unless it is that owner's
	}

	// If a known user has this name as their ID, the client becomes that user, and cannot keep its own ID.
	var known bool
	if isHostLink {
		known, _ = s.nameRules.isKnown(readCtx, name.Short()) // the host may have any name
	} else {
		known, err = s.nameRules.checkClaim(ctx, name)
		if err != nil {
			return "", err
		}
	}
	if current.Anonymous && !known {
		return current.User, nil
	}
	return "", nil
}

// ownLink is the answer to POST /api/v1/link.
type ownLink struct {
	User        board.UserID `json:"user"`
	DisplayName board.Name   `json:"display_name,omitempty"`
	Anonymous   bool         `json:"anonymous"`
	Link        string       `json:"link"`                 // "" unless the caller owns their name by more than an address
	NameStays   bool         `json:"name_stays,omitempty"` // an erasure would only hide the caller's name
	Invited     bool         `json:"invited,omitempty"`    // the link is an invite, so it may be on a printed card
}

// postLink answers POST /api/v1/link with the caller's personal link. It is a POST so that nothing caches it.
func (s *LinkSignIn) postLink(w http.ResponseWriter, r *http.Request) error {
	who, err := s.identifier.identifyForSignIn(r)
	if err != nil {
		return err
	}
	answer := ownLink{User: who.Name.Short(), DisplayName: who.Name.Long(), Anonymous: who.Anonymous}
	answer.NameStays = who.User != "" && s.registry.Erasures.KeepsName(who.User)
	if who.hasEntry() && !who.byAddress {
		answer.Link = s.URL(who.entryID)
		answer.Invited = who.invited
	}
	return httpjson.Write(w, http.StatusOK, answer)
}
