package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

func (a *API) inviteRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/invites", Role: route.Host, Timeout: searchTimeout, Handle: a.needsLinks(a.getInvites)},
		{Method: "POST", Path: "/invites", Role: route.Host, Timeout: searchTimeout, Handle: a.needsLinks(a.postInvites)},
		{Method: "POST", Path: "/invites/revoke", Role: route.Host, Timeout: searchTimeout, Handle: a.postRevoke},
	}
}

// invitesPerRequestMax is how many invites one request may create or revoke. They form one commit.
const invitesPerRequestMax = 250

// createInvitesRequest is the body of POST /invites: names, or a count of unnamed invites.
type createInvitesRequest struct {
	Count     int      `json:"count"`
	Names     []string `json:"names"`
	ExpiresMs int64    `json:"expires_ms"` // Unix milliseconds; 0 or none: never
	authorship
}

// needsLinks returns the handler if the board's sign-in mode has personal links, or else one that refuses.
func (a *API) needsLinks(handler route.Handler) route.Handler {
	if a.deps.Auth.Mode().HasLinks() {
		return handler
	}
	return func(http.ResponseWriter, *http.Request) error {
		return problem.New(problem.Refused, "this board has no invites: start placed with --auth=invite")
	}
}

// postInvites answers POST /invites with 201 and the new links. It creates all invites or none.
func (a *API) postInvites(w http.ResponseWriter, r *http.Request) error {
	var body createInvitesRequest
	if err := readChange(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	request, err := body.request()
	if err != nil {
		return err
	}
	created, err := a.deps.Registry.CreateInvites(r.Context(), request)
	if err != nil {
		return a.deps.Auth.RegistryError(err)
	}
	a.log.Info("invites made", "count", len(created), "by", request.By, "why", request.Why)
	return httpjson.Write(w, http.StatusCreated, a.withLinks(r, created))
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
		return q, badRequestf("1 to %d invites can be made at once", invitesPerRequestMax)
	}
	if b.ExpiresMs != 0 && !inFuture(b.ExpiresMs) {
		return q, problem.New(problem.BadRequest, "expires_ms must be in the future. Leave it out for invites that never expire")
	}
	return q, nil
}

// getInvites answers GET /invites. With claims=false, it leaves out the names that players have claimed.
func (a *API) getInvites(w http.ResponseWriter, r *http.Request) error {
	if r.URL.Query().Get("claims") == "false" {
		return httpjson.Write(w, http.StatusOK, a.withLinks(r, a.deps.Registry.Invites(r.Context())))
	}
	entries, err := a.deps.Registry.Entries(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, a.withLinks(r, entries))
}

// revokeRequest is the body of POST /invites/revoke.
type revokeRequest struct {
	Invites []string `json:"invites"` // ids, names or links
	authorship
}

// postRevoke answers POST /invites/revoke with the newly revoked invites. If one does not exist, it revokes none.
// It also signs out users who have no link. Their sessions close immediately on this node,
// and within a second on others.
func (a *API) postRevoke(w http.ResponseWriter, r *http.Request) error {
	var body revokeRequest
	if err := readChange(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	if len(body.Invites) < 1 || len(body.Invites) > invitesPerRequestMax {
		return badRequestf("name 1 to %d invites, by id, by the user's name or by link", invitesPerRequestMax)
	}
	for i, name := range body.Invites {
		if id, ok := a.deps.Auth.Signer().EntryOfLink(name); ok {
			body.Invites[i] = id
		}
	}
	if err := a.checkNoHost(r, body.Invites...); err != nil {
		return err
	}
	users, others, err := a.findSignedIn(r.Context(), body.Invites)
	if err != nil {
		return err
	}
	for _, user := range users { // a short name may stand for a host
		if err := a.checkNoHost(r, string(user)); err != nil {
			return err
		}
	}
	revoked, err := a.deps.Registry.Revoke(r.Context(), others, body.By, body.Why, users...)
	if errors.Is(err, board.ErrEntryUnknown) {
		return problem.New(problem.NotFound, err.Error())
	}
	if err != nil {
		return a.deps.Auth.RegistryError(err)
	}
	a.log.Info("invites revoked", "count", len(revoked), "by", body.By, "why", body.Why)
	return httpjson.Write(w, http.StatusOK, a.withLinks(r, revoked))
}

// findSignedIn returns the users who have one of these names and may be signed in without a link, and the other texts.
func (a *API) findSignedIn(ctx context.Context, texts []string) (users []board.UserID, others []string, _ error) {
	if mode := a.deps.Auth.Mode(); mode != auth.Open && mode.HasLinks() {
		return nil, texts, nil
	}
	for _, text := range texts {
		user, known, err := a.userCalled(ctx, board.Name(text))
		if _, short := names.AnonymousPrefixOf(text); err == nil && !known && short {
			user, err = a.guessUser(ctx, board.Name(text))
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

// EntryWithLink is an entry of the registry, with its state and its personal link.
type EntryWithLink struct {
	board.NameEntry
	State string `json:"state"`
	Link  string `json:"link,omitempty"` // only for a valid entry
}

// withLinks adds states, and links unless the caller is only a moderator. The desk never shows a used link that has or had a role. Otherwise a host could
// remove the role, copy the link, restore the role, and act under that name.
// It shows a host's unused link only to the host who has made it.
func (a *API) withLinks(r *http.Request, entries []board.NameEntry) []EntryWithLink {
	caller := route.CallerOf(r)
	atDesk, isHost := !caller.Has(route.Operator), caller.Has(route.Host)
	ofOtherHosts := map[string]bool{} // by ID
	for _, entry := range entries {
		ofOtherHosts[entry.ID] = entry.Role == board.RoleHost && entry.By != string(caller.User)
	}
	entries = listWithNames(r.Context(), a, func(n naming.Namer, entry *board.NameEntry) { n.By(&entry.By) }, entries)
	now, mode := time.Now().UnixMilli(), a.deps.Auth.Mode()
	list := make([]EntryWithLink, 0, len(entries))
	for _, entry := range entries {
		v := EntryWithLink{NameEntry: entry, State: entry.State(now)}
		if entry.RevokedMs == 0 && entry.SignIn != "" && entry.SignIn != string(mode) {
			v.State = "expired" // it was claimed in another sign-in mode
		}
		secret := !isHost || atDesk && (entry.HadRole && entry.UsedMs != 0 || ofOtherHosts[entry.ID])
		if !secret && mode.HasLinks() && (v.State == "open" || v.State == "used") {
			v.Link = a.deps.Auth.Link(entry.ID)
		}
		list = append(list, v)
	}
	return list
}
