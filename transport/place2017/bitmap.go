package place2017

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// bitmap caches the newest board in the 2017 layout. Each body is packed once, on demand.
type bitmap struct {
	mu     sync.Mutex // guards the fields below
	body   []byte     // the source of packed, kept alive so that comparing addresses is safe
	packed []byte     // immutable
}

// of returns the packed form of a board body.
func (b *bitmap) of(body []byte) ([]byte, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(body) == len(b.body) && &body[0] == &b.body[0] {
		return b.packed, nil
	}
	packed, err := pack(body)
	if err != nil {
		return nil, err
	}
	b.body, b.packed = body, packed
	return packed, nil
}

// pack returns the tiles of an encoded board row by row, two to a byte, the left one in the high bits.
// Rows follow each other without a gap.
func pack(encoded []byte) ([]byte, error) {
	body, err := wire.DecodeBoard(encoded)
	if err != nil {
		return nil, fmt.Errorf("place2017: %w", err)
	}
	packed := make([]byte, (body.Width*body.Height+1)/2)
	var tiles board.Tiles
	for _, c := range body.Chunks {
		o := c.Chunk.Origin()
		cols, rows := min(board.ChunkSize, body.Width-o.X), min(board.ChunkSize, body.Height-o.Y)
		if body.ColourWidth == board.Width4 && body.Width%2 == 0 { // rows of tiles are whole bytes
			const rowBytes = board.ChunkSize / 2
			for row := range rows {
				copy(packed[((o.Y+row)*body.Width+o.X)/2:][:cols/2], c.Image[row*rowBytes:])
			}
			continue
		}
		if err := tiles.SetImage(c.Image, body.ColourWidth); err != nil {
			return nil, fmt.Errorf("place2017: %w", err)
		}
		for row := range rows {
			for col := range cols {
				at := (o.Y+row)*body.Width + o.X + col
				packed[at/2] |= byte(tiles[row*board.ChunkSize+col]) & 0x0f << (4 * (1 - at%2))
			}
		}
	}
	return packed, nil
}

// bitmapPollEvery is how often awaitBitmap polls the board, which changes a few times a second.
const bitmapPollEvery = 10 * time.Millisecond

// awaitBitmap waits until the bitmap has the chunk at sequence or later, or ctx ends.
// 2017 bots check the bitmap after placing a tile, and place it again if it is missing.
func (api *API) awaitBitmap(ctx context.Context, chunk board.ChunkID, sequence uint64) {
	ticker := time.NewTicker(bitmapPollEvery)
	defer ticker.Stop()
	var seen []byte
	for {
		if settings := api.deps.Board.Settings(); !settings.Whole() {
			return // there is no bitmap
		}
		body, _ := api.deps.Board.BoardBody()
		isNew := len(body) > 0 && (len(seen) == 0 || &body[0] != &seen[0]) // a changed board comes in another slice
		if isNew {
			seen = body
			if sequenceIn(body, chunk) >= sequence {
				return
			}
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// sequenceIn returns the sequence of a chunk in an encoded board, 0 for none.
func sequenceIn(encoded []byte, chunk board.ChunkID) uint64 {
	body, err := wire.DecodeBoard(encoded)
	if err != nil {
		return 0
	}
	for _, c := range body.Chunks {
		if c.Chunk == chunk {
			return c.Sequence
		}
	}
	return 0
}

// getBitmap answers GET and HEAD /api/place/board-bitmap with the time (Unix seconds, little-endian) and the tiles.
// It always serves the newest board; the nocache parameter changes only Cache-Control.
func (api *API) getBitmap(w http.ResponseWriter, r *http.Request) {
	settings, ok := api.settings(w)
	if !ok {
		return
	}
	if !settings.Whole() {
		api.fail(w, reasonLarge, http.StatusConflict, 0, "The board is too large to be sent whole.")
		return
	}
	body, _ := api.deps.Board.BoardBody()
	if body == nil {
		api.failCode(w, board.CodeLoading, 0)
		return
	}
	packed, err := api.bitmap.of(body)
	if err != nil {
		api.failCode(w, board.CodeLoading, 0)
		return
	}
	h := w.Header()
	h.Set("Cache-Control", "max-age=1, stale-while-revalidate=1")
	h.Set("Vary", "Origin")
	if origin := r.Header.Get("Origin"); origin != "" {
		api.allowOrigin(h, r, origin)
		h.Set("Cache-Control", "private, max-age=1, stale-while-revalidate=1")
	}
	if hasFlag(r, "nocache") {
		h.Set("Cache-Control", "private")
	}
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Length", strconv.Itoa(4+len(packed)))
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		// Both go out in one segment: programs of 2017 look for the time in the first one.
		w.Write(binary.LittleEndian.AppendUint32(nil, uint32(time.Now().Unix())))
		w.Write(packed)
	}
}

func hasFlag(r *http.Request, name string) bool {
	query, _ := url.ParseQuery(r.URL.RawQuery) // malformed parameters are ignored
	return query.Has(name)
}

// allowOrigin sets the CORS headers. Only this server's origin and the allowed origins may read the board.
func (api *API) allowOrigin(h http.Header, r *http.Request, origin string) {
	if !api.deps.Host.AllowedOrigin(r, origin) {
		origin = api.origin(r)
	}
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Allow-Methods", "GET")
	h.Set("Access-Control-Allow-Credentials", "true")
}

// origin returns the origin of this server as the client sees it.
func (api *API) origin(r *http.Request) string {
	if api.deps.Host.Secure(r) {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}
