package auth

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/problem"
)

// An invite's link is the page's address with "#invite=" and a code: the invite's id and a signature of it by the session key.
// What follows the # stays in the browser, so no log and no proxy sees it, and a program that looks at links (a messenger's
// preview, say) uses nothing up. Who knows only the ids, of a list or of the store, cannot make a link.

const (
	inviteDomain   = "placed invite v1\n"
	inviteIDBytes  = 8
	inviteMacBytes = 16
	// inviteCodeBytes is the length of a code in characters.
	inviteCodeBytes = (inviteIDBytes + inviteMacBytes) / 3 * 4
	// InviteMark stands before the code in a link.
	InviteMark = "#invite="
	// inviteBodyBytesMax bounds the body of a use.
	inviteBodyBytesMax = 1024
)

// InviteCode returns the code of an invite's link; "" when the id is none.
func (s *Signer) InviteCode(id string) string {
	raw, err := hex.DecodeString(id)
	if err != nil || len(raw) != inviteIDBytes {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(append(raw, s.inviteMac(raw)...))
}

// InviteOf returns the ID of the invite with this code or link.
func (s *Signer) InviteOf(code string) (id string, ok bool) {
	if _, after, whole := strings.Cut(code, InviteMark); whole {
		code = after
	}
	if len(code) != inviteCodeBytes {
		return "", false
	}
	raw, err := base64.RawURLEncoding.Strict().DecodeString(code)
	// The decoder skips line ends, so a code of the right length may hold fewer bytes.
	if err != nil || len(raw) != inviteIDBytes+inviteMacBytes || !hmac.Equal(raw[inviteIDBytes:], s.inviteMac(raw[:inviteIDBytes])) {
		return "", false
	}
	return hex.EncodeToString(raw[:inviteIDBytes]), true
}

func (s *Signer) inviteMac(id []byte) []byte {
	h := hmac.New(sha256.New, s.key)
	h.Write([]byte(inviteDomain))
	h.Write(id)
	return h.Sum(nil)[:inviteMacBytes]
}

// inviteUse is the body of POST /api/v1/invite.
type inviteUse struct {
	Invite string `json:"invite"` // the code, or the whole link
	Name   string `json:"name"`   // at the first use of an invite without one; else it does not matter
}

// postInvite answers POST /api/v1/invite: the first use of a link makes it the chosen name's for ever, and every use signs that
// one in, on as many devices as the person has.
func (a *Authenticator) postInvite(w http.ResponseWriter, r *http.Request) {
	var body inviteUse
	if p := problem.ReadJSON(w, r, inviteBodyBytesMax, &body); p != nil {
		a.problems.Write(w, p)
		return
	}
	id, ok := a.signer.InviteOf(body.Invite)
	if !ok {
		a.metrics.tokens[tokenForged].Inc()
		a.problems.Write(w, problem.New(problem.Invite, "it was not made by this board, or is not complete"))
		return
	}
	var name board.UserID
	if body.Name != "" {
		var err error
		if name, err = names.Choose(body.Name); err != nil {
			a.problems.Write(w, nameProblem(err))
			return
		}
	}
	ctx, cancel := a.readContext(r)
	defer cancel()
	invite, err := a.deps.Invites.UseInvite(ctx, id, name)
	if err != nil {
		a.WriteInviteError(w, r, err)
		return
	}
	a.metrics.signIns[signInInvite].Inc()
	who := Identity{User: invite.Name}
	if invite.ExpiresMs != 0 {
		who.Expires = time.UnixMilli(invite.ExpiresMs)
	}
	problem.WriteJSON(w, http.StatusOK, a.issue(w, r, who))
}

// checkInvite returns why the user of a good token may not come in, on boards on which everybody has an invite.
func (a *Authenticator) checkInvite(r *http.Request, user board.UserID) *problem.Problem {
	if a.deps.Invites == nil {
		return nil
	}
	ctx, cancel := a.readContext(r)
	defer cancel()
	err := a.deps.Invites.CheckUser(ctx, user)
	switch {
	case err == nil:
		return nil
	case invalidInvite(err):
		a.metrics.tokens[tokenRevoked].Inc()
		return problem.New(problem.Token, err.Error())
	}
	a.deps.Log.Warn("an invite cannot be looked up", "err", err)
	return problem.Refusal(board.CodeStore, 0)
}

// invalidInvite reports whether the error says that there is no valid invite.
func invalidInvite(err error) bool {
	return errors.Is(err, board.ErrInviteUnknown) || errors.Is(err, board.ErrInviteRevoked) || errors.Is(err, board.ErrInviteExpired)
}

// WriteInviteError answers the failed use of an invite.
func (a *Authenticator) WriteInviteError(w http.ResponseWriter, r *http.Request, err error) {
	switch {
	case invalidInvite(err):
		a.metrics.tokens[tokenRevoked].Inc()
		a.problems.Write(w, problem.New(problem.Invite, err.Error()))
	case errors.Is(err, board.ErrNameNeeded):
		a.problems.Write(w, problem.New(problem.InviteName, ""))
	case errors.Is(err, board.ErrNameTaken):
		a.problems.Write(w, problem.New(problem.NameTaken, problem.DetailOf(err, board.ErrNameTaken)))
	case errors.Is(err, board.ErrInvitesFull):
		a.problems.Write(w, problem.New(problem.Refused, err.Error()))
	default:
		a.problems.WriteError(w, r, err)
	}
}

// Invites manages the invites of a board with Invite.
type Invites interface {
	// CreateInvites makes them all or none.
	CreateInvites(ctx context.Context, r board.InviteRequest) ([]board.Invite, error)
	// UseInvite returns the invite with the name of who it is, which is the given one at its first use.
	UseInvite(ctx context.Context, id string, name board.UserID) (board.Invite, error)
	// RevokeInvites takes back the named ones, by id or by user, and returns those that were good until now.
	RevokeInvites(ctx context.Context, names []string, by, why string) ([]board.Invite, error)
	// ListInvites returns all, in the order in which they were made.
	ListInvites() []board.Invite
	// CheckUser returns nil when the user has a valid invite, on whichever node it was made. Otherwise the error is ErrInviteUnknown,
	// ErrInviteRevoked or ErrInviteExpired of board, or says why nobody knows. It waits only for users of whom it has never heard.
	CheckUser(ctx context.Context, user board.UserID) error
	// WatchRevoked has f called with the users of every invite that is taken back from now on, here or on another node.
	WatchRevoked(f func([]board.UserID))
}
