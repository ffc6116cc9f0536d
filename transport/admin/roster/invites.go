package roster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Invites handles the routes of this file.
type Invites struct {
	Registry *people.Service
	Auth     *auth.Authenticator
	Log      *slog.Logger
	Users    *staff.UserFinder
}

// Routes returns the table of routes.
func (a *Invites) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/invites", Role: route.Host, Timeout: staff.SearchTimeout, Handle: a.needsLinks(a.getInvites)},
		{Method: "POST", Path: "/invites", Role: route.Host, Timeout: staff.SearchTimeout, Handle: a.needsLinks(a.postInvites)},
		{Method: "POST", Path: "/invites/revoke", Role: route.Host, Timeout: staff.SearchTimeout, Handle: a.postRevoke},
	}
}

// invitesPerRequestMax is how many invites one request may create or revoke. They form one commit.
const invitesPerRequestMax = 250

// createInvitesRequest is the body of POST /invites: names, or a count of unnamed invites.
type createInvitesRequest struct {
	Count     int      `json:"count"`
	Names     []string `json:"names"`
	ExpiresMs int64    `json:"expires_ms"` // Unix milliseconds; 0 or none: never
	staff.Authorship
}

// needsLinks returns the handler if the board's sign-in mode has personal links, or else one that refuses.
func (a *Invites) needsLinks(handler route.Handler) route.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if a.Auth.Mode().HasLinks() {
			return handler(w, r)
		}
		return problem.New(problem.Refused, "this board has no invites: start placed with --auth=invite")
	}
}

// postInvites answers POST /invites with 201 and the new links. It creates all invites or none.
func (a *Invites) postInvites(w http.ResponseWriter, r *http.Request) error {
	var body createInvitesRequest
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	request, err := body.request()
	if err != nil {
		return err
	}
	created, err := a.Registry.CreateInvites(r.Context(), request)
	if err != nil {
		return a.Auth.RegistryErrors.Problem(err)
	}
	a.Log.Info("invites made", "count", len(created), "by", request.By, "why", request.Why)
	return httpjson.Write(w, http.StatusCreated, withLinks(r, a.Registry, a.Auth, created))
}

func (b *createInvitesRequest) request() (board.InviteRequest, error) {
	q := board.InviteRequest{Count: b.Count, ExpiresMs: b.ExpiresMs, By: b.By, Why: b.Why}
	for _, name := range b.Names {
		user, err := names.Choose(name)
		if err != nil {
			return q, problem.New(problem.UserName, fmt.Sprintf("%.60q: %v", name, err))
		}
		q.Names = append(q.Names, board.UserID(user))
	}
	if len(b.Names) > 0 && b.Count != 0 && b.Count != len(b.Names) {
		return q, problem.New(problem.BadRequest, "count and names do not agree: give one of them")
	}
	if len(b.Names) > 0 {
		q.Count = len(b.Names)
	}
	if q.Count < 1 || q.Count > invitesPerRequestMax {
		return q, staff.BadRequestf("1 to %d invites can be made at once", invitesPerRequestMax)
	}
	if b.ExpiresMs != 0 && !staff.InFuture(b.ExpiresMs) {
		return q, problem.New(problem.BadRequest, "expires_ms must be in the future. Leave it out for invites that never expire")
	}
	return q, nil
}

// getInvites answers GET /invites. With claims=false, it leaves out the names that players have claimed.
func (a *Invites) getInvites(w http.ResponseWriter, r *http.Request) error {
	if r.URL.Query().Get("claims") == "false" {
		return httpjson.Write(w, http.StatusOK, withLinks(r, a.Registry, a.Auth, a.Registry.Invites(r.Context())))
	}
	entries, err := a.Registry.Entries(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, withLinks(r, a.Registry, a.Auth, entries))
}

// revokeRequest is the body of POST /invites/revoke.
type revokeRequest struct {
	Invites []string `json:"invites"` // ids, names or links
	staff.Authorship
}

// postRevoke answers POST /invites/revoke with the newly revoked invites. If one does not exist, it revokes none.
// It also signs out users who have no link. Their sessions close immediately on this node,
// and within a second on others.
func (a *Invites) postRevoke(w http.ResponseWriter, r *http.Request) error {
	var body revokeRequest
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	if len(body.Invites) < 1 || len(body.Invites) > invitesPerRequestMax {
		return staff.BadRequestf("name 1 to %d invites, by id, by the user's name or by link", invitesPerRequestMax)
	}
	for i, name := range body.Invites {
		if id, ok := a.Auth.Signer().EntryOfLink(name); ok {
			body.Invites[i] = id
		}
	}
	if err := checkNoHost(r, a.Registry, body.Invites...); err != nil {
		return err
	}
	users, others, err := a.findSignedIn(r.Context(), body.Invites)
	if err != nil {
		return err
	}
	for _, user := range users { // a short name may stand for a host
		if err := checkNoHost(r, a.Registry, string(user)); err != nil {
			return err
		}
	}
	revoked, err := a.Registry.Revoke(r.Context(), others, body.By, body.Why, users...)
	if errors.Is(err, board.ErrEntryUnknown) {
		return problem.New(problem.NotFound, err.Error())
	}
	if err != nil {
		return a.Auth.RegistryErrors.Problem(err)
	}
	a.Log.Info("invites revoked", "count", len(revoked), "by", body.By, "why", body.Why)
	return httpjson.Write(w, http.StatusOK, withLinks(r, a.Registry, a.Auth, revoked))
}

// findSignedIn returns the users who have one of these names and may be signed in without a link, and the other texts.
func (a *Invites) findSignedIn(ctx context.Context, texts []string) (users []board.UserID, others []string, _ error) {
	if mode := a.Auth.Mode(); mode != auth.Open && mode.HasLinks() {
		return nil, texts, nil
	}
	for _, text := range texts {
		user, known, err := a.Users.UserCalled(ctx, board.Name(text))
		if _, short := names.AnonymousPrefixOf(text); err == nil && !known && short {
			user, err = a.Users.GuessUser(ctx, board.Name(text))
			known = err == nil
		}
		switch {
		case err != nil && !errors.Is(err, board.ErrRefused): // a refusal means that no single user has the short name
			return nil, nil, err
		case known:
			users = append(users, user)
		default:
			others = append(others, text)
		}
	}
	return users, others, nil
}
