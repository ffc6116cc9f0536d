// Package preview makes what a messenger shows for a link to the board: the Open Graph tags, and their pictures.
// A link leads to the whole board, to a group, or to a spot.
//
// A spot is a tile with a zoom, as in "?at=70,30,24". A zoom is the side of a tile in pixels.
// Previews show only what players see (Settings.Shown): the area that the host has opened, or else the whole board.
//
// Begin with API.Tags.
package preview

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/artwork"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/limit"
)

// Board has the current colours of the tiles.
type Board interface {
	// ChunkImage returns the packed image of one chunk. ok is false while the board loads.
	ChunkImage(c board.ChunkID) (sequence uint64, width board.Width, image []byte, ok bool)
}

// Groups knows the groups.
type Groups interface {
	// Known returns a group as this node has it now, or the zero Group. It never waits.
	Known(id board.GroupID) board.Group
}

// Deps are the dependencies of an API.
type Deps struct {
	Board    Board
	Groups   Groups
	Meter    *limit.Meter
	Settings func() board.SettingsRecord
	// Artwork reads the picture of a group's template.
	Artwork func(context.Context, board.GroupID, board.Template) (artwork.Artwork, error)
	// PageURL returns the absolute address of the board's page, without the final slash.
	PageURL func(*http.Request) string
	Timeout time.Duration // how long a request waits for its answer
}

// Sizes of a preview in pixels. Sites show a picture below the minimum as a thumbnail, or not at all.
const (
	fullWidth  = 1200
	fullHeight = 630
	widthMin   = 600
	heightMin  = 315
)

// queueMax is how many previews may wait while one is drawn. Further ones get "busy", and messengers do not retry.
const queueMax = 32

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps     Deps
	pictures *slowcache.Cache[string] // by the path of the request
}

// New returns an API.
func New(deps Deps) *API {
	cacheConfig := slowcache.Config{QueueMax: queueMax, Timeout: deps.Timeout, Meter: deps.Meter}
	return &API{deps: deps, pictures: slowcache.New[string](cacheConfig)}
}

// serve answers with the PNG that draw returns, or with a cached one.
func (a *API) serve(w http.ResponseWriter, r *http.Request, draw func(context.Context) ([]byte, error)) error {
	return a.pictures.Serve(w, r, r.URL.Path, respond.PNG, func(ctx context.Context) (slowcache.Response, error) {
		png, err := draw(ctx)
		return slowcache.Response{Body: png}, err
	})
}

// divideRoundingUp divides two positive numbers.
func divideRoundingUp(a, b int) int { return (a + b - 1) / b }
