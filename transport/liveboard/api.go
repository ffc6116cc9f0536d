// Package liveboard serves the board as it is now: encoded for programs, as pictures, by chunk and by tile.
// It caches the responses, so that a crowd costs little more than one visitor.
//
// A rendition is one encoded form of the board, such as gzip or PNG, with its header values.
// The overview is a small picture of the whole board.
//
// Begin with API.GetBoard.
package liveboard

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/limit"
)

// Feed has the encoded board, and the seconds of the live feed.
type Feed interface {
	// BoardBody returns the encoded board (wire.BoardBody) and its tick, the number of its newest frame.
	// The body is nil while the board loads, or while the feed is too busy to encode it.
	// Nobody changes the bytes later: a changed board comes in another slice.
	BoardBody() (body []byte, tick uint64)
	// ChunkImage returns the packed image of one chunk. ok is false while the board loads, and for chunks outside it.
	ChunkImage(c board.ChunkID) (sequence uint64, width board.Width, image []byte, ok bool)
	// Seconds returns the live feed's oldest second, and the open one, which will hold the next changes.
	Seconds() (oldest, open int64)
	// Epoch returns the board's epoch.
	Epoch() uint64
}

// Chunks has the colours from which pictures are drawn.
type Chunks interface {
	// Loaded reports whether the board is loaded, without the cost of encoding it.
	Loaded() bool
	// EachChunk visits the painted chunks that overlap a valid rectangle. The caller may keep and change their tiles.
	EachChunk(ctx context.Context, area board.Rect, visit func(board.PastChunk)) error
	// FrameNumber grows when the board changes.
	FrameNumber() uint64
}

// Tiles reads the details of tiles from the store.
type Tiles interface {
	// Tile tells who placed a tile and when.
	Tile(ctx context.Context, p board.Point) (board.TileDetails, error)
}

// Deps are the dependencies of an API.
type Deps struct {
	Feed     Feed
	Chunks   Chunks
	Tiles    Tiles
	Names    naming.Directory
	Clients  *limit.Clients
	Metrics  *counters.Set
	Settings func() board.SettingsRecord
	// GroupOfTile returns the group that gets the credit for a tile, or nil if there is none.
	GroupOfTile func(context.Context, *board.TileDetails) *board.GroupLabel

	Memory      memlimit.Limit // sizes the cache of pictures
	RenderEvery time.Duration  // the minimum time between two renderings as gzip, or as PNG
	Timeout     time.Duration  // how long a request waits for its answer
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps     Deps
	salt     string // keeps ETags unique across restarts
	board    boardCache
	pictures *slowcache.Cache
	answers  map[string]prometheus.Counter // by result
}

// The results of a request for the board, as the label of placed_snapshot_requests_total.
const (
	boardHit       = "hit"        // served from the cache
	boardMiss      = "miss"       // rendered for this request
	board304       = "304"        // the client has it
	boardNotLoaded = "not_loaded" // no board yet
)

// New returns an API and adds its metrics.
func New(deps Deps) *API {
	var salt [6]byte
	rand.Read(salt[:])
	a := &API{deps: deps, salt: hex.EncodeToString(salt[:])}
	a.board.gzip.keepMax = gzipKeepMax
	a.pictures = &slowcache.Cache{QueueMax: pictureQueueMax, BytesMax: int(deps.Memory.ResponseCacheBytes()), Clients: deps.Clients, Timeout: deps.Timeout}
	a.answers = deps.Metrics.Vec("placed_snapshot_requests_total",
		"Answers to requests for the board, by state of the cache.",
		"cache", boardHit, boardMiss, board304, boardNotLoaded)
	return a
}
