package auth

import (
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// Players can replace their own link, and erase themselves. transport/admin/roster/people.go has the same for the staff.

// postReplaceLink answers POST /api/v1/link/replace with a new link and token. The old link ends, and all other devices are signed out.
// It counts against the sign-in quota, because every node keeps each new link in memory.
func (a *Authenticator) postReplaceLink(w http.ResponseWriter, r *http.Request) error {
	who := IdentityOf(r)
	if who.entry == "" {
		return problem.New(problem.Refused, "you have no personal link. Choose a name first")
	}
	if err := a.deps.Clients.TakeSignIn(r); err != nil {
		return err
	}
	ctx, cancel := a.readContext(r)
	defer cancel()
	entry, err := a.deps.Registry.ReplaceLink(ctx, board.PersonChange{User: who.User, Link: who.entry, By: string(who.User)})
	if err != nil {
		return a.ownChangeProblem(err)
	}
	return httpjson.Write(w, http.StatusOK, struct {
		SignedIn
		Link string `json:"link"`
	}{a.issue(w, r, identityOf(entry)), a.Link(entry.ID)})
}

// postErase answers POST /api/v1/me/erase. The body repeats the name, because another tab may have signed somebody else in.
func (a *Authenticator) postErase(w http.ResponseWriter, r *http.Request) error {
	who := IdentityOf(r)
	var body struct {
		Name board.Name `json:"name"`
	}
	if err := httpjson.Read(w, r, bodyBytesMax, &body); err != nil {
		return err
	}
	vouchedFor := !a.cfg.Mode.HasLinks() && !who.nameOnly()
	switch {
	case body.Name != who.Name && body.Name != board.Name(who.Name.Short()):
		return problem.New(problem.Refused, "send the name with which you are signed in. Reload the page to see it")
	case who.entry == "" && !who.Anonymous && !vouchedFor:
		return problem.New(problem.Forbidden, "other people may use this name too. Ask a host to erase it")
	}
	ctx, cancel := a.readContext(r)
	defer cancel()
	if _, err := a.deps.Registry.Erase(ctx, board.PersonChange{User: who.User, By: string(who.User)}); err != nil {
		return a.ownChangeProblem(err)
	}
	return a.postLogout(w, r)
}
