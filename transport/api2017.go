package transport

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
	"github.com/placed-board/placed/transport/signin"
)

// API2017 is the HTTP and websocket API of r/place in 2017 (package place2017).
type API2017 interface {
	signin.API2017
	// Routes returns its routes, apart from those for signing in.
	Routes() []route.Route
	// WriteFailure answers with an error in the format of 2017. wait is 0 if waiting does not help.
	WriteFailure(w http.ResponseWriter, status int, wait time.Duration, message string)
	// Refresh tells every page of 2017 to reload.
	Refresh()
}

// Paths of the 2017 API.
const (
	prefix2017       = "/api/place/"
	drawPath2017     = prefix2017 + "draw.json"     // places a tile
	drawRectPath2017 = prefix2017 + "drawrect.json" // clears a rectangle
)

// clients2017 has what the server does differently for clients of the 2017 API.
type clients2017 struct {
	api      API2017 // nil if the server lacks that API
	authMode auth.Mode
	problems *problem.Writer
}

func (c *clients2017) enabled() bool { return c.api != nil }

// writeError counts a problem, and answers with it in the format of 2017.
func (c *clients2017) writeError(w http.ResponseWriter, err error) {
	p := problem.From(err)
	c.problems.Count(p.Code)
	wait := time.Duration(p.RetryAfterMs) * time.Millisecond
	c.api.WriteFailure(w, p.Status, wait, p.Title)
}

// mayBeBot reports whether a cross-origin request may come from a bot of 2017. Some of those send a foreign Origin.
// Against CSRF, the route then relies on the bearer token or on the modhash, which is that API's CSRF token.
func (c *clients2017) mayBeBot(r *http.Request) bool {
	draws := r.URL.Path == drawPath2017 || r.URL.Path == drawRectPath2017
	if !c.enabled() || !draws {
		return false
	}
	if _, bearer := auth.CutBearer(r.Header.Get("Authorization")); bearer {
		return true // a page would need a CORS preflight, which these paths never grant
	}
	// A modhash is not enough for a browser. Nor is it behind a proxy that signs people in,
	// because browsers attach those credentials by themselves.
	fromBrowser := r.Header.Get("Sec-Fetch-Site") != ""
	return !fromBrowser && c.authMode != auth.Proxy
}

// postRefresh answers POST /admin/v1/refresh, which tells all pages of 2017 to reload.
func (c *clients2017) postRefresh(w http.ResponseWriter, _ *http.Request) error {
	if c.enabled() {
		c.api.Refresh()
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
