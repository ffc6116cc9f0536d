// Package atlas serves the list of finished events and their atlases, below /archive/.
// An atlas is the small web site of one event, which package services/archive/site builds as an uncompressed ZIP file.
//
// Begin with API.GetFile.
package atlas

import (
	"context"
	"os"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

// Source has the pages of finished events, and of the current one while it is closed (package services/archive/site).
type Source interface {
	// FinishedEvents returns the events before the current one, oldest first.
	FinishedEvents(ctx context.Context) ([]board.FinishedEvent, error)
	// OpenEvent returns a ZIP file with the folder of an event. Its name changes whenever its content does.
	// The error wraps os.ErrNotExist if the event has no page, or if it is hidden and forStaff is false.
	// If ctx ends before the file is made, the work goes on.
	OpenEvent(ctx context.Context, number int, forStaff bool) (*os.File, error)
}

// Deps are the dependencies of an API.
type Deps struct {
	Source   Source
	Problems *problem.Writer

	Policy       string         // the Content-Security-Policy of the pages
	Memory       memlimit.Limit // sizes the cache of compressed main pages
	Timeout      time.Duration  // how long a request waits for its answer
	WriteTimeout time.Duration  // bounds each write of a download
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps    Deps
	indexes *slowcache.Cache[string] // compressed main pages, by the name of their ZIP file
}

// New returns an API.
func New(deps Deps) *API {
	cacheConfig := slowcache.Config{BytesMax: int(deps.Memory.ResponseCacheBytes())}
	return &API{deps: deps, indexes: slowcache.New[string](cacheConfig)}
}
