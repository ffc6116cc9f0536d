package liveboard

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// GetBoard answers GET and HEAD /api/v1/board with a wire.BoardBody, plain or gzip.
// It ignores cookies, the query and Range, and sets no cookie, so any cache may keep the response.
func (a *API) GetBoard(w http.ResponseWriter, r *http.Request) error {
	plain, err := a.plainBoard()
	if err != nil {
		return err
	}
	respond.VaryByEncoding(w.Header())
	if !respond.AcceptsGzip(r) {
		plain.second.addTo(w.Header())
		a.serveRendition(w, r, plain.rendition, true, nil)
		return nil
	}
	out, cached, err := a.board.gzip.get(a, plain.generation, 0, a.deps.RenderEvery, "gzip", func(etag string) (*rendition, error) {
		body, err := respond.Compress(plain.body, respond.GzipLevel)
		out := newRendition(body, etag, wire.BoardType)
		out.second = plain.second
		return out, err
	})
	if err != nil {
		return problem.Bug(err)
	}
	out.second.addTo(w.Header())
	a.serveRendition(w, r, out, cached, valueGzip)
	return nil
}

// plainBoard returns the newest uncompressed board, or a recent one if the feed is too busy. It fails while the board is loading.
func (a *API) plainBoard() (*plainRendition, error) {
	second := a.openSecond()
	if plain := a.board.current(a); plain != nil {
		plain.second.set(second)
		plain.currentAtMs.Store(time.Now().UnixMilli())
		return plain, nil
	}
	if plain := a.board.recent(); plain != nil { // it keeps its old second, so a page that polls fetches what it lacks
		return plain, nil
	}
	a.answers[boardNotLoaded].Inc()
	return nil, problem.Refusal(board.CodeLoading, 0)
}

// Headers of a chunk's image.
const (
	HeaderSequence = "Placed-Sequence" // of the chunk
	HeaderWidth    = "Placed-Width"    // bits of a colour: 4 or 8
)

// GetChunk answers GET /api/v1/chunks/{col}/{row}: the packed image of one chunk, with its sequence, width and epoch in
// headers.
func (a *API) GetChunk(w http.ResponseWriter, r *http.Request) error {
	col, okCol := params.PathInt(r, "col")
	row, okRow := params.PathInt(r, "row")
	if !okCol || !okRow {
		return problem.New(problem.BadRequest, "column and row are whole numbers")
	}
	const side = board.SideMax / board.ChunkSize
	settings := a.deps.Settings().Settings
	if col < 0 || row < 0 || col >= side || row >= side || !settings.HasChunk(board.NewChunkID(col, row)) {
		return problem.Refusal(board.CodeBounds, 0)
	}
	second := a.openSecond()
	sequence, width, packed, ok := a.deps.Feed.ChunkImage(board.NewChunkID(col, row))
	if !ok {
		return problem.Refusal(board.CodeLoading, 0)
	}
	epoch := params.EpochText(a.deps.Feed.Epoch())
	h := w.Header()
	h.Set(HeaderSequence, strconv.FormatUint(sequence, 10))
	h.Set(HeaderWidth, strconv.Itoa(int(width)))
	h.Set(live.HeaderEpoch, epoch)
	h.Set(live.HeaderSecond, strconv.FormatInt(second, 10))
	a.serveRendition(w, r, newRendition(packed, fmt.Sprintf(`"%s-%d-%d"`, epoch, sequence, width), wire.BoardType), true, nil)
	return nil
}

// GetTile answers GET /api/v1/tiles/{x}/{y}: who placed the tile and when.
func (a *API) GetTile(w http.ResponseWriter, r *http.Request) error {
	at, err := params.PathTile(r, a.deps.Settings())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	details, err := a.deps.Tiles.Tile(ctx, at)
	if err != nil {
		return problem.Store(err)
	}
	details.Group = a.deps.GroupOfTile(ctx, &details)
	err = naming.Apply(ctx, a.deps.Names, func(n naming.Namer) {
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
