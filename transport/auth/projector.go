package auth

import (
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// A projector watches a private board with a pass, which the desk puts into the projector's link.
// The pass signs nobody in, so it cannot paint. It is a host's entry, signed for this purpose.
// So nothing stores it, and it ends when that host gets a new link or loses the role.

// passCookie is the prefix of the cookie that holds the pass. The suffix is that of the session cookie.
const passCookie = "placed_projector"

// ProjectorPass returns the pass that a host hands out, or "" for somebody who has no personal link.
func (s *Signer) ProjectorPass(host Identity) string {
	if host.byAddress {
		return ""
	}
	return s.signEntry(passDomain, host.entryID)
}

func (s *Signer) passCookieName() string {
	return passCookie + strings.TrimPrefix(s.cookieName, CookieName)
}

// deletePass deletes the browser's pass, if it has one.
func (c *Cookies) deletePass(w http.ResponseWriter, r *http.Request) {
	if name := c.signer.passCookieName(); hasCookie(r, name) {
		c.delete(w, r, name)
	}
}

// hostOfPass returns the ID of the entry whose owner has handed out a pass, or "" if the pass is not valid now.
func (i *Identifier) hostOfPass(pass string) string {
	entryID, isSigned := i.signer.openEntry(passDomain, pass)
	if !isSigned || !i.isHostEntry(entryID) {
		return ""
	}
	return entryID
}

func (i *Identifier) isHostEntry(entryID string) bool {
	return i.mode.HasLinks() && i.registry.Roles.OfLink(entryID) == board.RoleHost
}

// byPass returns the identity of a request that has no user. It may watch if it has a valid pass.
func (i *Identifier) byPass(r *http.Request) Identity {
	cookie, err := r.Cookie(i.signer.passCookieName())
	if err != nil {
		return Identity{}
	}
	return Identity{passOf: i.hostOfPass(cookie.Value)}
}

// postProjector answers POST /api/v1/projector: it stores a valid pass in a cookie.
func (a *Authenticator) postProjector(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Pass string `json:"pass"`
	}
	if err := httpjson.Read(w, r, bodyBytesMax, &body); err != nil {
		return err
	}
	if a.Identifier.hostOfPass(body.Pass) == "" {
		return problem.New(problem.Invite, "open the projector's link from the desk again")
	}
	a.Cookies.set(w, r, a.signer.passCookieName(), body.Pass, int(tokenTTL/time.Second))
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	w.WriteHeader(http.StatusNoContent)
	return nil
}
