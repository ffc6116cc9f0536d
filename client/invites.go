package client

import (
	"context"
	"net/http"
	"strings"

	"github.com/placed-board/placed/board"
)

// Invitation is an invite as operators see it.
type Invitation struct {
	board.NameEntry
	State string `json:"state"`          // open, used, expired or revoked
	Link  string `json:"link,omitempty"` // set for valid invites. Secret: it signs in as that person
	Code  string `json:"code,omitempty"` // what a guest can type instead of Link, and as secret. The staff has none
}

// InvitesAskedMax is how many invites a node creates or revokes in one request.
const InvitesAskedMax = 250

// CreateInvites atomically creates one invite for each name, or count invites without names.
func (a *Admin) CreateInvites(ctx context.Context, count int, names []string, expiresMs int64, why string) ([]Invitation, error) {
	return adminCall[[]Invitation](ctx, a, http.MethodPost, "/admin/v1/invites", struct {
		Count     int      `json:"count,omitempty"`
		Names     []string `json:"names,omitempty"`
		ExpiresMs int64    `json:"expires_ms,omitempty"`
		By        string   `json:"by,omitempty"`
		Why       string   `json:"why"`
	}{count, names, expiresMs, a.By, why})
}

// Invites returns all invites and claimed names, oldest first. A board with more than 100,000 refuses; see People.
func (a *Admin) Invites(ctx context.Context) ([]Invitation, error) {
	return adminCall[[]Invitation](ctx, a, http.MethodGet, "/admin/v1/invites", nil)
}

// RevokeInvites atomically revokes invites, given by ID, user or link. It returns those that were still valid.
// It also signs out users without a link: anonymous ones, and those of an identity provider or a proxy.
func (a *Admin) RevokeInvites(ctx context.Context, names []string, why string) ([]Invitation, error) {
	return adminCall[[]Invitation](ctx, a, http.MethodPost, "/admin/v1/invites/revoke", struct {
		Invites []string `json:"invites"`
		By      string   `json:"by,omitempty"`
		Why     string   `json:"why"`
	}{names, a.By, why})
}

// UseInvite signs in by an invite's link, or by the code in it; the token is kept and sent with later requests. The
// first use binds name to the invite permanently; later uses ignore name.
func (a *API) UseInvite(ctx context.Context, link, name string) (SignedIn, error) {
	if _, code, ok := strings.Cut(link, "#invite="); ok {
		link = code
	}
	return a.signIn(ctx, "/api/v1/invite", struct {
		Invite string `json:"invite"`
		Name   string `json:"name,omitempty"`
	}{link, name})
}
