package place2017

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
	"github.com/placed-board/placed/wire"
)

// Board answers questions about the board. Only Tile may take longer than a memory access.
type Board interface {
	// BoardBody returns the encoded board (wire.BoardBody) and its tick; nil until the board is loaded.
	// Nobody changes the bytes.
	BoardBody() (body []byte, tick uint64)
	// ChunkImage returns a packed image of one chunk and its sequence. It may be newer than BoardBody.
	// ok is false while the board is not loaded, and for chunks outside it.
	ChunkImage(c board.ChunkID) (sequence uint64, width board.Width, image []byte, ok bool)
	// Tile tells who placed a tile and when.
	Tile(ctx context.Context, p board.Point) (board.TileDetails, error)
	// Settings returns the newest settings that the node knows.
	Settings() board.SettingsRecord
	// Online returns the number of people online, without the websockets of this API.
	Online() int
}

// Placer handles placements and knows users' cooldowns.
type Placer interface {
	// Place waits for the verdict: accepted or refused. It returns "charged" if a recorded placement takes over a
	// second to reach the board, and "unknown" if ctx ends first.
	Place(ctx context.Context, r board.PlaceRequest, sender player.Sender) board.PlaceOutcome
	// PlayerStatus returns a user's turn, and how long they have to wait for it.
	PlayerStatus(ctx context.Context, user board.UserID, facts player.Facts) (board.UserStatus, error)
}

// Clearer clears rectangles for operators.
type Clearer interface {
	Clear(ctx context.Context, rect board.Rect, by, why string) (board.Job, error)
	Jobs(ctx context.Context) ([]board.Job, error)
}

// Watcher reports placements as they happen.
type Watcher interface {
	// WatchPlacements calls notify with the placements of each future frame. notify must not block or keep placed.
	// lost reports that some placements are missing.
	WatchPlacements(notify func(placed []board.PlacedTile, lost bool))
}

// Host is the server that the API is part of.
type Host interface {
	naming.Directory
	// Visitor returns the person behind a request. Their user ID is "" without a valid token.
	Visitor(r *http.Request) *auth.Player
	// Auth returns the sign-in mode: "open", "invite", "accounts", "jwt" or "proxy".
	Auth() string
	// Operator reports whether a request has the admin token, and returns the operator's claimed name.
	// wait is positive after too many wrong tokens.
	Operator(r *http.Request) (by string, ok bool, wait time.Duration)
	// Secure reports whether the client uses TLS, to this node or to a proxy.
	Secure(r *http.Request) bool
	// AllowedOrigin reports whether an origin may read responses (CORS).
	AllowedOrigin(r *http.Request, origin string) bool
	// BasePath returns the prefix of all public paths, such as "/board", or "".
	BasePath() string
	// Draining reports whether placements are refused because the node is going down.
	Draining() bool
	// ServePage serves the page with inline scripts in its head.
	// scripts returns pairs of element ID (or "") and source for the visitor, who may just have received an identity.
	ServePage(w http.ResponseWriter, r *http.Request, scripts func(*auth.Player) [][2]string)
	// Upgrade turns a request into a websocket whose input is ignored, or sends an error.
	// It calls join with the handshake response, which join must send first, and leave when the connection ends.
	Upgrade(
		w http.ResponseWriter, r *http.Request,
		join func(conn wire.Conn, handshake wire.Prepared), leave func(conn wire.Conn),
	)
}

// Config holds the settings of an API.
type Config struct {
	// Key signs modhashes and websocket addresses. It has at least KeyBytesMin bytes, and all nodes share it.
	Key          []byte
	PlaceTimeout time.Duration // of a placement and of a rectangle
	QueryTimeout time.Duration // of a query
}

// KeyBytesMin is the shortest key.
const KeyBytesMin = 32

// DefaultConfig returns the defaults; Key has none.
func DefaultConfig() Config {
	return Config{PlaceTimeout: 5 * time.Second, QueryTimeout: 5 * time.Second}
}

// Validate reports all invalid values in one error.
func (c *Config) Validate() error {
	var errs []error
	if len(c.Key) < KeyBytesMin {
		errs = append(errs, fmt.Errorf("place2017: the key is shorter than %d bytes", KeyBytesMin))
	}
	if c.PlaceTimeout <= 0 || c.QueryTimeout <= 0 {
		errs = append(errs, errors.New("place2017: timeouts must be positive"))
	}
	return errors.Join(errs...)
}

// Deps are the dependencies of an API. All are needed.
type Deps struct {
	Host     Host
	Board    Board
	Placer   Placer
	Clearer  Clearer
	Watcher  Watcher
	Registry prometheus.Registerer
}

// API answers the requests of the API of 2017.
type API struct {
	cfg     Config
	deps    Deps
	metrics *metrics
	hub     *hub
	bitmap  bitmap
}

// New returns an API, which follows the board from then on.
func New(cfg Config, deps Deps) (*API, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	api := &API{cfg: cfg, deps: deps}
	var err error
	api.metrics, err = newMetrics(deps.Registry, api)
	if err != nil {
		return nil, fmt.Errorf("place2017: register metrics: %w", err)
	}
	api.hub = newHub(deps.Board, deps.Host, api.metrics)
	deps.Watcher.WatchPlacements(api.hub.enqueue)
	return api, nil
}

// Routes returns the routes. As in 2017, the JSON routes exist only with the suffix ".json".
// Their handlers send errors in the form of 2017, so postDrawRect checks the admin token itself.
func (api *API) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/api/place/board-bitmap", Role: route.Anyone, Handle: route.Plain(api.getBitmap)},
		{Method: "POST", Path: "/api/place/draw.json", Role: route.Anyone, Handle: route.Plain(api.postDraw)},
		{Method: "GET", Path: "/api/place/time.json", Role: route.Anyone, Handle: route.Plain(api.getTime)},
		{
			Method: "GET", Path: "/api/place/pixel.json", Role: route.Anyone,
			Costly: true, Handle: route.Plain(api.getPixel),
		},
		{Method: "POST", Path: "/api/place/drawrect.json", Role: route.Stranger, Handle: route.Plain(api.postDrawRect)},
		{Method: "GET", Path: "/api/me.json", Role: route.Anyone, Handle: route.Plain(api.getMe)},
		{Method: "GET", Path: "/place", Role: route.Anyone, Handle: route.Plain(api.getPlace)},
		{Method: "GET", Path: "/place/{$}", Role: route.Anyone, Handle: route.Plain(api.redirectToPlace)},
		{Method: "GET", Path: "/place/embed", Role: route.Anyone, Handle: route.Plain(api.redirectToPlace)},
		{Method: "GET", Path: "/r/place", Role: route.Anyone, Handle: route.Plain(api.getSubreddit)},
		{Method: "GET", Path: "/r/place/{$}", Role: route.Anyone, Handle: route.Plain(api.getSubreddit)},
	}
}

// Refresh tells every page of 2017 to reload.
func (api *API) Refresh() { api.hub.refresh() }

// readContext applies QueryTimeout to a query.
func (api *API) readContext(r *http.Request) (context.Context, context.CancelFunc) {
	return context.WithTimeout(r.Context(), api.cfg.QueryTimeout)
}

// nameOf returns a user's name, or their ID with an error.
func (api *API) nameOf(r *http.Request, user board.UserID) (string, error) {
	ctx, cancel := api.readContext(r)
	defer cancel()
	err := naming.Apply(ctx, api.deps.Host, func(n naming.Namer) { n.User(&user) })
	return string(user), err
}
