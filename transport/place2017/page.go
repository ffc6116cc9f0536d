package place2017

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
)

// me is the response to GET /api/me.json for a signed-in user.
type me struct {
	Kind string `json:"kind"`
	Data meData `json:"data"`
}

type meData struct {
	Name    string `json:"name"`
	Modhash string `json:"modhash"`
}

// getMe answers GET /api/me.json. A visitor who is not signed in gets an empty object, as in 2017.
func (api *API) getMe(w http.ResponseWriter, r *http.Request) {
	user := api.deps.Host.Visitor(r).User
	if user == "" {
		writeJSON(w, http.StatusOK, struct{}{})
		return
	}
	name, _ := api.nameOf(r, user) // the modhash matters more
	writeJSON(w, http.StatusOK, me{Kind: "t2", Data: meData{Name: name, Modhash: api.Modhash(user)}})
}

// login is the data in a sign-in response.
type login struct {
	Modhash string `json:"modhash"`
	Cookie  string `json:"cookie"`
}

// SignIn returns a sign-in response: the user's modhash and cookie, or why the name was refused.
func (api *API) SignIn(user board.UserID, cookie, refused string) any {
	if refused != "" {
		return bodyOf(nil, fieldError{"BAD_USERNAME", refused, "user"}).JSON
	}
	return bodyOf(login{Modhash: api.Modhash(user), Cookie: cookie}).JSON
}

// pageConfig is embedded in the page, for user scripts and scrapers.
type pageConfig struct {
	WebsocketURL   string   `json:"place_websocket_url"`
	Width          int      `json:"place_canvas_width"`
	Height         int      `json:"place_canvas_height"`
	Cooldown       float64  `json:"place_cooldown"` // seconds
	Fullscreen     bool     `json:"place_fullscreen"`
	HideUI         bool     `json:"place_hide_ui"`
	WaitSeconds    *seconds `json:"place_wait_seconds,omitempty"` // only when signed in
	ActiveVisitors int      `json:"place_active_visitors"`
	Logged         any      `json:"logged"`  // the user's name, or false
	Modhash        any      `json:"modhash"` // or false
	CurrentOrigin  string   `json:"currentOrigin"`
}

// configStart and configEnd are around the page's configuration. Programs that read the page look for the first.
const configStart, configEnd = "r.setup(", ")"

// setup defines r.setup, which the configuration script calls. The page itself does not use it.
const setup = "window.r=window.r||{config:{},setup:function(c){Object.assign(this.config,c)}};"

// getPlace answers GET /place with the websocket or the page. A signed URL without an upgrade gets 400.
func (api *API) getPlace(w http.ResponseWriter, r *http.Request) {
	switch {
	case websocket.IsWebSocketUpgrade(r):
		api.listen(w, r)
	case hasFlag(r, "m"):
		api.fail(w, reasonNotWebsocket, http.StatusBadRequest, 0, "This address takes websocket connections only.")
	default:
		api.deps.Host.ServePage(w, r, func(visitor *auth.Player) [][2]string {
			return [][2]string{{"", setup}, {"config", configStart + string(api.config(r, visitor)) + configEnd}}
		})
	}
}

// getSubreddit answers GET /r/place, which many bots scrape for the websocket URL.
// It holds only the configuration, and redirects browsers to /place.
func (api *API) getSubreddit(w http.ResponseWriter, r *http.Request) {
	visitor := api.deps.Host.Visitor(r)
	script := `<script id="config">` + configStart + string(api.config(r, visitor)) + configEnd + `</script>`
	redirect := `<meta http-equiv="refresh" content="0; url=` + html.EscapeString(api.deps.Host.BasePath()) + `/place">`
	page := `<!doctype html><html><head><title>place</title>` + script + redirect + `</head><body></body></html>`
	h := w.Header()
	h.Set("Cache-Control", httpjson.CacheNone)
	h.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Length", strconv.Itoa(len(page)))
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		io.WriteString(w, page)
	}
}

// redirectToPlace redirects /place/ and /place/embed to /place, where the page's relative URLs work.
func (api *API) redirectToPlace(w http.ResponseWriter, r *http.Request) {
	to := api.deps.Host.BasePath() + "/place"
	if r.URL.RawQuery != "" {
		to += "?" + r.URL.RawQuery
	}
	http.Redirect(w, r, to, http.StatusMovedPermanently)
}

// config returns the page's configuration as JSON that is safe inside a script element.
func (api *API) config(r *http.Request, visitor *auth.Player) []byte {
	s := api.deps.Board.Settings()
	c := pageConfig{
		WebsocketURL:   api.websocketURL(r),
		Width:          s.Width,
		Height:         s.Height,
		Cooldown:       plainSeconds(s.CooldownMs),
		Fullscreen:     isOn(r, "webview"),
		HideUI:         isOn(r, "hide_palette"),
		ActiveVisitors: api.visitors(),
		Logged:         false,
		Modhash:        false,
		CurrentOrigin:  api.origin(r),
	}
	if user := visitor.User; user != "" {
		ctx, cancel := api.readContext(r)
		defer cancel()
		// After an error here, the page shows no wait, but draw.json still reports it.
		status, _ := api.deps.Placer.PlayerStatus(ctx, user, visitor.Facts())
		c.Logged, _ = api.nameOf(r, user)
		c.WaitSeconds, c.Modhash = new(secondsOf(status.WaitMs)), api.Modhash(user)
	}
	body, err := json.Marshal(c)
	if err != nil {
		panic(fmt.Sprintf("place2017: JSON of the page's configuration: %v", err)) // plain values only
	}
	return spaced(body)
}

// spaced adds a space after each colon and comma outside strings. The regular expressions of 2017 bots expect that.
func spaced(body []byte) []byte {
	out := make([]byte, 0, len(body)+32)
	quoted := false
	for i, b := range body {
		out = append(out, b)
		switch {
		case b == '"' && (i == 0 || !escaped(body[:i])):
			quoted = !quoted
		case !quoted && (b == ':' || b == ','):
			out = append(out, ' ')
		}
	}
	return out
}

// escaped reports whether before ends in an odd number of backslashes.
func escaped(before []byte) bool {
	return (len(before)-len(bytes.TrimRight(before, `\`)))%2 == 1
}

// isOn parses a boolean query parameter.
func isOn(r *http.Request, name string) bool {
	switch r.URL.Query().Get(name) {
	case "", "0", "false", "False", "off", "no":
		return false
	}
	return true
}

// visitors counts all people online, whichever API they use.
func (api *API) visitors() int { return api.deps.Board.Online() + api.hub.count() }

// websocketURL returns a URL that is valid for an hour.
// It has only one parameter, because some bots cannot decode a JSON-escaped "&".
func (api *API) websocketURL(r *http.Request) string {
	scheme := "ws://"
	if api.deps.Host.Secure(r) {
		scheme = "wss://"
	}
	return scheme + r.Host + api.deps.Host.BasePath() + "/place?m=" + api.signURL(time.Now())
}

// listen checks the URL's signature and opens a session.
func (api *API) listen(w http.ResponseWriter, r *http.Request) {
	if api.deps.Host.Draining() {
		api.fail(w, board.CodeDraining.String(), http.StatusGone, 0, board.CodeDraining.Refusal().Sentence)
		return
	}
	if reason := api.checkURL(r.URL.Query().Get("m"), time.Now()); reason != "" {
		api.fail(w, reason, http.StatusForbidden, 0, forbidden)
		return
	}
	if _, ok := api.settings(w); !ok {
		return
	}
	api.deps.Host.Upgrade(w, r, api.hub.join, api.hub.leave)
}
