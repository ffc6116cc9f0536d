package fullboard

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
	"github.com/placed-board/placed/transport/polling"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// GetBoard answers GET and HEAD /api/v1/board with the packed board (wire.BoardBody), plain or as gzip.
// It ignores cookies, the query and Range, and sets no cookie, so any cache may keep the response.
// It is the busiest route, and allocates nothing while the board is cached.
func (a *API) GetBoard(w http.ResponseWriter, r *http.Request) error {
	plain, err := a.plainBoard()
	if err != nil {
		return err
	}
	respond.VaryByEncoding(w.Header())
	if !respond.AcceptsGzip(r) {
		a.serve(w, r, plain.rendition, resultHit)
		return nil
	}
	gzipped, result, err := a.gzip.get(version{tiles: plain.generation}, plain.compress)
	if err != nil {
		return problem.Bug(err)
	}
	a.serve(w, r, gzipped, result)
	return nil
}

// plainBoard returns the newest uncompressed board, or a recent one if the feed is too busy or slow downloads hold
// much memory. It fails while the board is loading.
func (a *API) plainBoard() (*plainRendition, error) {
	if recent, ok := a.plain.recent(); ok && recent.age() < a.deps.Clients.ReuseTime(len(recent.body)) {
		return recent, nil
	}
	second := a.openSecond()
	body, tick := a.deps.Feed.BoardBody()
	if body == nil {
		recent, ok := a.plain.recent()
		if !ok {
			return nil, a.refuseAsLoading()
		}
		return recent, nil // it keeps its old second, so a page that polls fetches what it lacks
	}
	plain := a.plain.get(body, tick)
	plain.second.set(second)
	plain.currentAtMs.Store(time.Now().UnixMilli())
	return plain, nil
}

// compress returns the same board as gzip.
func (p *plainRendition) compress(etag string) (*rendition, error) {
	body, err := respond.Compress(p.body)
	if err != nil {
		return nil, err
	}
	gzipped := newRendition(body, etag, wire.BoardType)
	gzipped.contentEncoding = valueGzip
	gzipped.second = p.second
	return gzipped, nil
}

// Headers of a chunk's image.
const (
	HeaderSequence = "Placed-Sequence" // the number of the chunk's newest placement
	HeaderWidth    = "Placed-Width"    // the bits of a colour: 4 or 8
)

// GetChunk answers GET /api/v1/chunks/{col}/{row} with the packed image of one chunk.
func (a *API) GetChunk(w http.ResponseWriter, r *http.Request) error {
	chunk, err := a.pathChunk(r)
	if err != nil {
		return err
	}
	second := a.openSecond()
	sequence, width, packed, ok := a.deps.Feed.ChunkImage(chunk)
	if !ok {
		return problem.Refusal(board.CodeLoading, 0)
	}
	epoch := params.EpochText(a.deps.Feed.Epoch())
	h := w.Header()
	h.Set(HeaderSequence, strconv.FormatUint(sequence, 10))
	h.Set(HeaderWidth, strconv.Itoa(int(width)))
	h.Set(polling.HeaderEpoch, epoch)
	h.Set(polling.HeaderSecond, strconv.FormatInt(second, 10))
	etag := fmt.Sprintf(`"%s-%d-%d"`, epoch, sequence, width)
	a.serve(w, r, newRendition(packed, etag, wire.BoardType), resultHit)
	return nil
}

// pathChunk returns the chunk that the request's path names.
func (a *API) pathChunk(r *http.Request) (board.ChunkID, error) {
	col, okCol := params.PathInt(r, "col")
	row, okRow := params.PathInt(r, "row")
	if !okCol || !okRow {
		return 0, problem.New(problem.BadRequest, "column and row are whole numbers")
	}
	const chunksPerSideMax = board.SideMax / board.ChunkSize
	if col < 0 || row < 0 || col >= chunksPerSideMax || row >= chunksPerSideMax {
		return 0, problem.Refusal(board.CodeBounds, 0)
	}
	chunk := board.NewChunkID(col, row)
	settings := a.deps.Settings()
	if !settings.HasChunk(chunk) {
		return 0, problem.Refusal(board.CodeBounds, 0)
	}
	return chunk, nil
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
		if painter := details.Painter; painter != nil {
			n.Painter(painter.Kind, &painter.User, &painter.DisplayName)
		}
	})
	if err != nil {
		return problem.Store(err)
	}
	return httpjson.WriteCached(w, http.StatusOK, "public, max-age=1", details)
}
