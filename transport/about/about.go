// Package about has the routes by which a node describes itself to clients.
// The config has the board's settings and limits, and the OpenAPI document has the routes.
//
// Begin with API.GetConfig.
package about

import (
	"cmp"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/docs"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/signin"
	"github.com/placed-board/placed/transport/ws"
	"github.com/placed-board/placed/wire"
)

// Board has the facts that the config reports.
type Board interface {
	Settings() board.SettingsRecord
	Epoch() uint64
	// Online returns the number of people who have a session.
	Online() int
}

// Deps are the dependencies of an API.
type Deps struct {
	Board         Board
	SignInOptions func() signin.Options
	Watchers      func() int    // estimates how many pages poll the live feed
	Poll          func() bool   // reports whether pages should poll instead of opening a websocket
	ReportOpen    func() bool   // reports whether a report waits for the moderators
	PublicURL     func() string // returns the address of the board's page
	CacheControl  func() string // returns the Cache-Control of the public OpenAPI document

	Version  string // of the program
	BasePath string // the prefix of all public paths, such as "/board"; may be empty

	// The limits of a session. transport.Config describes them.
	MessagesPerSecond int
	PingAfter         time.Duration
	DeadAfter         time.Duration
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps Deps
}

// New returns an API.
func New(deps Deps) *API { return &API{deps: deps} }

// ConfigResponse is the response to GET /api/v1/config. It is the same for all clients.
type ConfigResponse struct {
	Epoch       string `json:"epoch"` // 16 hexadecimal digits
	Version     string `json:"version"`
	Protocol    int    `json:"protocol"`
	Subprotocol string `json:"subprotocol"`
	signin.Options
	Whole          bool           `json:"whole"` // the board is small enough for clients to follow all of it
	ChunkSize      int            `json:"chunk_size"`
	Online         int            `json:"online"`
	Watchers       int            `json:"watchers"` // estimated pages that poll; not part of Online
	Poll           bool           `json:"poll"`     // pages should poll the live feed
	ServerTimeMs   int64          `json:"server_time_ms"`
	MessageBytes   int            `json:"message_bytes_max"`
	MessagesPerSec int            `json:"messages_per_second"`
	PingAfterMs    int64          `json:"ping_after_ms"`
	DeadAfterMs    int64          `json:"dead_after_ms"`
	Settings       board.Settings `json:"settings"`

	// ReportOpen makes projectors show the whole board. It is all that the public learns about reports.
	ReportOpen bool `json:"report_open,omitempty"`
}

// GetConfig answers GET /api/v1/config. Details about the caller are at /api/v1/me.
func (a *API) GetConfig(w http.ResponseWriter, _ *http.Request) error {
	record := a.deps.Board.Settings()
	settings := record.Public()
	return httpjson.WriteCached(w, http.StatusOK, "public, max-age=1", ConfigResponse{
		Epoch:          params.EpochText(a.deps.Board.Epoch()),
		Version:        a.deps.Version,
		Protocol:       wire.Protocol,
		Subprotocol:    ws.Subprotocol,
		Options:        a.deps.SignInOptions(),
		Whole:          settings.Whole(),
		ChunkSize:      board.ChunkSize,
		Online:         a.deps.Board.Online(),
		Watchers:       a.deps.Watchers(),
		Poll:           a.deps.Poll(),
		ReportOpen:     a.deps.ReportOpen(),
		ServerTimeMs:   time.Now().UnixMilli(),
		MessageBytes:   wire.ClientMessageBytesMax,
		MessagesPerSec: a.deps.MessagesPerSecond,
		PingAfterMs:    a.deps.PingAfter.Milliseconds(),
		DeadAfterMs:    a.deps.DeadAfter.Milliseconds(),
		Settings:       settings,
	})
}

// The addresses of the two listeners as docs/openapi.yaml has them. A node replaces those that it knows.
const (
	describedPublicURL = `url: "http://localhost:8080"`
	describedAdminURL  = `url: "http://localhost:8081"`
)

// GetOpenAPI answers GET /api/v1/openapi.yaml. The server's address is relative, so it is right behind any proxy.
func (a *API) GetOpenAPI(w http.ResponseWriter, _ *http.Request) error {
	root := cmp.Or(a.deps.BasePath, "/")
	addresses := strings.NewReplacer(describedPublicURL, urlField(root))
	writeOpenAPI(w, a.deps.CacheControl(), addresses)
	return nil
}

// GetOpenAPIForOperators answers GET /admin/v1/openapi.yaml.
func (a *API) GetOpenAPIForOperators(w http.ResponseWriter, _ *http.Request) error {
	addresses := strings.NewReplacer(
		describedPublicURL, urlField(a.deps.PublicURL()),
		describedAdminURL, urlField("/"),
	)
	writeOpenAPI(w, httpjson.CacheNone, addresses)
	return nil
}

// urlField returns an address as a field in YAML.
func urlField(address string) string { return "url: " + strconv.Quote(address) }

func writeOpenAPI(w http.ResponseWriter, cacheControl string, addresses *strings.Replacer) {
	w.Header().Set("Content-Type", "application/yaml")
	w.Header().Set("Cache-Control", cacheControl)
	_, _ = io.WriteString(w, addresses.Replace(docs.OpenAPI)) // fails only if the client has left
}
