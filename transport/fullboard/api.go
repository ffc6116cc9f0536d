// Package fullboard serves the board as it is now: encoded for programs, as pictures, by chunk and by tile.
// It caches the responses, so that a crowd costs little more than one visitor.
//
// A rendition is one encoded form of the board, such as gzip or PNG, with its header values.
// The overview is a small picture of the whole board. The packed form has 4 or 8 bits for each tile's colour.
//
// The live feed (package polling) has the changes of each second. The packed board and its chunks name the second
// from which a page has to fetch that feed to catch up.
//
// Begin with API.GetBoard.
package fullboard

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
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// Feed has the encoded board, and the seconds of the live feed.
type Feed interface {
	// BoardBody returns the encoded board (wire.BoardBody) and its tick, the number of its newest frame.
	// The body is nil while the board loads, or while the feed is too busy to encode it.
	// Nobody changes the bytes later: a changed board comes in another slice.
	BoardBody() (body []byte, tick uint64)
	// ChunkImage returns the packed image of one chunk. ok is false while the board loads, and for chunks outside it.
	ChunkImage(c board.ChunkID) (sequence uint64, width board.Width, image []byte, ok bool)
	// Seconds returns the oldest second that the live feed keeps, and the open one: it will hold the next changes.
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
	Meter    *limit.Meter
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
	deps Deps

	// The renditions of the whole board.
	plain    plainCache
	gzip     renderCache
	png      renderCache
	overview renderCache

	areas   *slowcache.Cache[picture.View] // all other pictures
	answers map[string]prometheus.Counter  // by result
}

// The results of a request for the board, as the label of placed_snapshot_requests_total.
const (
	resultHit         = "hit"        // served from the cache
	resultMiss        = "miss"       // rendered for this request
	resultNotModified = "304"        // the client has it
	resultNotLoaded   = "not_loaded" // there is no board yet
)

// New returns an API and adds its metrics.
func New(deps Deps) *API {
	var random [6]byte
	rand.Read(random[:])
	salt := hex.EncodeToString(random[:]) // keeps ETags unique across restarts
	return &API{
		deps:     deps,
		plain:    plainCache{salt: salt},
		gzip:     renderCache{name: "gzip", salt: salt, keepMin: deps.RenderEvery, keepMax: gzipKeepMax},
		png:      renderCache{name: "png", salt: salt, keepMin: deps.RenderEvery},
		overview: renderCache{name: "overview", salt: salt, keepMin: overviewEvery},
		areas: slowcache.New[picture.View](slowcache.Config{
			QueueMax: areaQueueMax,
			BytesMax: int(deps.Memory.ResponseCacheBytes()),
			Timeout:  deps.Timeout,
			Meter:    deps.Meter,
		}),
		answers: deps.Metrics.Vec("placed_snapshot_requests_total",
			"Answers to requests for the board, by state of the cache.",
			"cache", resultHit, resultMiss, resultNotModified, resultNotLoaded),
	}
}

// openSecond returns the second of the live feed that will hold the next changes.
// Call it before reading a part of the board: that part then has all changes before this second.
func (a *API) openSecond() int64 {
	_, open := a.deps.Feed.Seconds()
	return open
}

// refuseAsLoading counts and returns the problem for a board that is not loaded.
func (a *API) refuseAsLoading() error {
	a.answers[resultNotLoaded].Inc()
	return problem.Refusal(board.CodeLoading, 0)
}
