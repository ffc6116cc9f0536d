package transport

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

// The servers that docs/openapi.yaml names. A node replaces the address of each listener that it can tell.
const (
	describedPublicURL = `url: "http://localhost:8080"`
	describedAdminURL  = `url: "http://localhost:8081"`
)

// getOpenAPI answers GET /api/v1/openapi.yaml. The server's address is relative, so it is right behind any proxy.
func (s *Server) getOpenAPI(w http.ResponseWriter, _ *http.Request) error {
	writeOpenAPI(w, s.page.CacheUnhashed(), describedPublicURL, serverURL(cmp.Or(s.cfg.BasePath, "/")))
	return nil
}

// adminGetOpenAPI answers GET /admin/v1/openapi.yaml.
func (s *Server) adminGetOpenAPI(w http.ResponseWriter, _ *http.Request) error {
	writeOpenAPI(w, "private, no-store", describedPublicURL, serverURL(s.publicURL()), describedAdminURL, serverURL("/"))
	return nil
}

func serverURL(address string) string { return "url: " + strconv.Quote(address) }

// writeOpenAPI sends the description, with pairs of old and new text replaced.
func writeOpenAPI(w http.ResponseWriter, cacheControl string, replacements ...string) {
	w.Header().Set("Content-Type", "application/yaml")
	w.Header().Set("Cache-Control", cacheControl)
	_, _ = io.WriteString(w, strings.NewReplacer(replacements...).Replace(docs.OpenAPI)) // fails only if the client has left
}

// configResponse is the response to GET /api/v1/config. It is the same for all clients.
type configResponse struct {
	Epoch       string `json:"epoch"` // 16 hexadecimal digits
	Version     string `json:"version"`
	Protocol    int    `json:"protocol"`
	Subprotocol string `json:"subprotocol"`
	signin.Options
	Whole          bool           `json:"whole"`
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
}

// getConfig answers GET /api/v1/config. Details about the caller are at /api/v1/me.
func (s *Server) getConfig(w http.ResponseWriter, _ *http.Request) error {
	record := s.deps.Board.Settings()
	settings := record.Public()
	return httpjson.WriteCached(w, http.StatusOK, "public, max-age=1", configResponse{
		Epoch: params.EpochText(s.deps.Board.Epoch()), Version: s.cfg.Version, Protocol: wire.Protocol, Subprotocol: ws.Subprotocol,
		Options: s.signin.Options(), Whole: settings.Whole(), ChunkSize: board.ChunkSize,
		Online: s.deps.Board.Online(), Watchers: s.live.Watchers(), Poll: s.pagesPoll(),
		ServerTimeMs: time.Now().UnixMilli(), MessageBytes: wire.ClientMessageBytesMax, MessagesPerSec: s.cfg.MessagesPerSecond,
		PingAfterMs: s.cfg.PingAfter.Milliseconds(), DeadAfterMs: s.cfg.DeadAfter.Milliseconds(), Settings: settings,
	})
}
