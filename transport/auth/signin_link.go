package auth

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// Every entry in the registry of names has a personal link: the page's address, LinkMark, and a code. The code is the entry's ID, signed with
// the session key, so the IDs in a list or a backup are not enough to make a link. The code is in the fragment, which stays in the browser.
// Logs, proxies and link previews never see it.

const (
	linkDomain   = "placed invite v1\n"
	entryIDBytes = 8
	linkMacBytes = 16
	// linkCodeChars is the length of a code in characters.
	linkCodeChars = (entryIDBytes + linkMacBytes) / 3 * 4
	// LinkMark precedes the code in a link.
	LinkMark = "#invite="
	// bodyBytesMax bounds the JSON bodies of this package's routes.
	bodyBytesMax = 1024
)

// LinkCode returns the code of an entry's link, or "" for a malformed ID.
func (s *Signer) LinkCode(id string) string {
	raw, err := hex.DecodeString(id)
	if err != nil || len(raw) != entryIDBytes {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(append(raw, s.linkMac(raw)...))
}

// EntryOfLink returns the ID of the entry with this code or link.
func (s *Signer) EntryOfLink(code string) (id string, ok bool) {
	if _, after, whole := strings.Cut(code, LinkMark); whole {
		code = after
	}
	if len(code) != linkCodeChars {
		return "", false
	}
	raw, err := base64.RawURLEncoding.Strict().DecodeString(code)
	// The decoder skips line ends, so a code of the right length may hold fewer bytes.
	if err != nil || len(raw) != entryIDBytes+linkMacBytes || !hmac.Equal(raw[entryIDBytes:], s.linkMac(raw[:entryIDBytes])) {
		return "", false
	}
	return hex.EncodeToString(raw[:entryIDBytes]), true
}

func (s *Signer) linkMac(id []byte) []byte {
	h := hmac.New(sha256.New, s.key)
	h.Write([]byte(linkDomain))
	h.Write(id)
	return h.Sum(nil)[:linkMacBytes]
}

// useLinkRequest is the body of POST /api/v1/invite.
type useLinkRequest struct {
	Invite string `json:"invite"` // the code, or the whole link
	Name   string `json:"name"`   // needed only at the first use of an unnamed invite
}

// Link returns the personal link of an entry.
func (a *Authenticator) Link(id string) string {
	return a.deps.PublicURL() + "/" + LinkMark + a.signer.LinkCode(id)
}

// hostID is the ID in the first host's link. It is the board's epoch, so all nodes print the same link, and no other board accepts it.
func (a *Authenticator) hostID() string { return fmt.Sprintf("%016x", a.deps.Board.Epoch()) }

// HostCode returns the code of the link that makes somebody the first host, or "" if the board has had a host or has no links.
func (a *Authenticator) HostCode() string {
	if !a.cfg.Mode.HasLinks() || a.deps.Registry.HadHost() {
		return ""
	}
	return a.signer.LinkCode(a.hostID())
}

// useLink answers POST /api/v1/invite. The first use of a link without a name binds it to one. Every use signs that name in.
func (a *Authenticator) useLink(w http.ResponseWriter, r *http.Request) (Identity, error) {
	var body useLinkRequest
	if err := httpjson.Read(w, r, bodyBytesMax, &body); err != nil {
		return Identity{}, err
	}
	id, ok := a.signer.EntryOfLink(body.Invite)
	if !ok {
		a.metrics.tokens[tokenForged].Inc()
		return Identity{}, problem.New(problem.Invite, "it was not made by this board, or is not complete")
	}
	name, err := names.Choose(body.Name)
	if err != nil && body.Name != "" {
		return Identity{}, nameProblem(err)
	}
	current, _ := a.Identify(r)
	banned := a.isBanned(r, current)
	if banned {
		name = "" // a link that has a name still signs them in
	}
	ctx, cancel := a.readContext(r)
	defer cancel()
	player, err := a.playerFor(r, current, id, name)
	if err != nil {
		return Identity{}, err
	}
	use := a.deps.Registry.UseLink
	if id == a.hostID() {
		use = a.deps.Registry.UseHostLink
	}
	entry, err := use(ctx, id, player, name)
	if banned && errors.Is(err, board.ErrNameNeeded) {
		return Identity{}, errBannedName()
	}
	if id == a.hostID() && errors.Is(err, board.ErrNameNeeded) {
		needed := problem.New(problem.InviteName, "")
		needed.Role = board.RoleHost
		return Identity{}, needed
	}
	if err != nil {
		return Identity{}, a.signInProblem(err)
	}
	return identityOf(entry), nil
}

// playerFor checks the name that somebody chooses at the first use of a link. It returns their ID as a player, if they can keep that.
func (a *Authenticator) playerFor(r *http.Request, player Identity, id string, name board.Name) (board.UserID, error) {
	if name == "" {
		return "", nil
	}
	if id == a.hostID() && player.entry != "" {
		return player.User, nil
	}
	ctx, cancel := a.readContext(r)
	defer cancel()
	if owner, _ := a.deps.Registry.Owner(ctx, name); owner.ID != "" {
		return "", nil // the link is either the owner's or refused
	}
	var known bool
	var err error
	if id == a.hostID() { // the host may have any name
		known, _ = a.deps.Users.KnownUser(ctx, name.Short()) // they then paint on as that user
	} else {
		known, err = a.checkChoice(r, name, true)
	}
	if known || !player.Anonymous {
		return "", err
	}
	return player.User, err
}

// ownLink is the answer to POST /api/v1/link.
type ownLink struct {
	User        board.UserID `json:"user"`
	DisplayName board.Name   `json:"display_name,omitempty"`
	Anonymous   bool         `json:"anonymous"`
	Link        string       `json:"link"` // "" unless the caller owns their name
}

// postLink answers POST /api/v1/link with the caller's personal link. It is a POST so that nothing caches it.
func (a *Authenticator) postLink(w http.ResponseWriter, r *http.Request) error {
	who, err := a.visitor(r)
	if err != nil {
		return err
	}
	answer := ownLink{User: who.Name.Short(), DisplayName: who.Name.Long(), Anonymous: who.Anonymous}
	if who.entry != "" {
		answer.Link = a.Link(who.entry)
	}
	return httpjson.Write(w, http.StatusOK, answer)
}
