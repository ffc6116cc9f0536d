package transport

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/ws"
	"github.com/placed-board/placed/wire"
)

// getBoard answers GET and HEAD /api/v1/board with a wire.BoardBody, plain or gzip.
// It ignores cookies, the query and Range, and sets no cookie, so any cache may keep the response.
func (s *Server) getBoard(w http.ResponseWriter, r *http.Request) error {
	plain, err := s.plainBoard()
	if err != nil {
		return err
	}
	varyByEncoding(w.Header())
	if !acceptsGzip(r) {
		plain.second.addTo(w.Header())
		s.serveRendition(w, r, plain.rendition, true, nil)
		return nil
	}
	out, cached, err := s.board.gzip.get(s, plain.generation, 0, s.cfg.RenderEvery, "gzip", func(etag string) (*rendition, error) {
		body, err := compress(plain.body, gzipLevel)
		out := newRendition(body, etag, wire.BoardType)
		out.second = plain.second
		return out, err
	})
	if err != nil {
		return problem.Bug(err)
	}
	out.second.addTo(w.Header())
	s.serveRendition(w, r, out, cached, valueGzip)
	return nil
}

// plainBoard returns the newest uncompressed board, or a recent one if the feed is too busy. It fails while the board is loading.
func (s *Server) plainBoard() (*plainRendition, error) {
	second := s.openSecond()
	if plain := s.board.current(s); plain != nil {
		plain.second.set(second)
		plain.currentAtMs.Store(time.Now().UnixMilli())
		return plain, nil
	}
	if plain := s.board.recent(); plain != nil { // it keeps its old second, so a page that polls fetches what it lacks
		return plain, nil
	}
	s.metrics.boardAnswers[boardNotLoaded].Inc()
	return nil, problem.Refusal(board.CodeLoading, 0)
}

// Headers of a chunk's image.
const (
	headerSequence = "Placed-Sequence" // of the chunk
	headerWidth    = "Placed-Width"    // bits of a colour: 4 or 8
)

// getChunk answers GET /api/v1/chunks/{col}/{row}: the packed image of one chunk, with its sequence, width and epoch in
// headers.
func (s *Server) getChunk(w http.ResponseWriter, r *http.Request) error {
	col, okCol := pathNumber(r, "col")
	row, okRow := pathNumber(r, "row")
	if !okCol || !okRow {
		return problem.New(problem.BadRequest, "column and row are whole numbers")
	}
	const side = board.SideMax / board.ChunkSize
	settings := s.deps.Board.Settings().Settings
	if col < 0 || row < 0 || col >= side || row >= side || !settings.HasChunk(board.NewChunkID(col, row)) {
		return problem.Refusal(board.CodeBounds, 0)
	}
	second := s.openSecond()
	sequence, width, packed, ok := s.deps.Board.ChunkImage(board.NewChunkID(col, row))
	if !ok {
		return problem.Refusal(board.CodeLoading, 0)
	}
	epoch := epochText(s.deps.Board.Epoch())
	h := w.Header()
	h.Set(headerSequence, strconv.FormatUint(sequence, 10))
	h.Set(headerWidth, strconv.Itoa(int(width)))
	h.Set(live.HeaderEpoch, epoch)
	h.Set(live.HeaderSecond, strconv.FormatInt(second, 10))
	s.serveRendition(w, r, newRendition(packed, fmt.Sprintf(`"%s-%d-%d"`, epoch, sequence, width), wire.BoardType), true, nil)
	return nil
}

// getTile answers GET /api/v1/tiles/{x}/{y}: who placed the tile and when.
func (s *Server) getTile(w http.ResponseWriter, r *http.Request) error {
	at, err := s.pathTile(r)
	if err != nil {
		return err
	}
	ctx, cancel := s.readContext(r)
	defer cancel()
	details, err := s.deps.Board.Tile(ctx, at)
	if err != nil {
		return problem.Store(err)
	}
	details.Group = s.groupOfTile(ctx, &details)
	err = naming.Apply(ctx, s.deps.Names, func(n naming.Namer) {
		n.Painter(details.Kind, &details.User, &details.DisplayName)
		if p := details.Painter; p != nil {
			n.Painter(p.Kind, &p.User, &p.DisplayName)
		}
	})
	if err != nil {
		return problem.Store(err)
	}
	return httpjson.WriteCached(w, http.StatusOK, "public, max-age=1", details)
}

func epochText(epoch uint64) string { return fmt.Sprintf("%016x", epoch) }

// configResponse is the response to GET /api/v1/config. It is the same for all clients.
type configResponse struct {
	Epoch       string `json:"epoch"` // 16 hexadecimal digits
	Version     string `json:"version"`
	Protocol    int    `json:"protocol"`
	Subprotocol string `json:"subprotocol"`
	signInOptions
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
		Epoch: epochText(s.deps.Board.Epoch()), Version: s.cfg.Version, Protocol: wire.Protocol, Subprotocol: ws.Subprotocol,
		signInOptions: s.signInOptions(), Whole: settings.Whole(), ChunkSize: board.ChunkSize,
		Online: s.deps.Board.Online(), Watchers: s.live.Watchers(), Poll: s.pagesPoll(),
		ServerTimeMs: time.Now().UnixMilli(), MessageBytes: wire.ClientMessageBytesMax, MessagesPerSec: s.cfg.MessagesPerSecond,
		PingAfterMs: s.cfg.PingAfter.Milliseconds(), DeadAfterMs: s.cfg.DeadAfter.Milliseconds(), Settings: settings,
	})
}
