// Package mappage serves the operators' page: a live map of the regions, with the nodes and their traffic.
// Its script is in client/web/src/operators. The script polls the state and the board's picture, and posts actions.
//
// Begin with API.Routes.
package mappage

import (
	"context"
	"io/fs"
	"log/slog"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/traffic"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/route"
)

const (
	// Path is where the operators' listener serves the page. All its requests go to paths below it.
	Path        = "/admin/v1/regions/map"
	statePath   = Path + "/state"
	picturePath = Path + "/board.png"
	actionsPath = Path + "/actions"
)

// HasPath reports whether a path is that of one of the page's routes.
func HasPath(path string) bool {
	return path == Path || path == statePath || path == picturePath || path == actionsPath
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	Web      fs.FS // the built files of package web; may be nil
	Steering *operate.Steering
	Upgrade  func() board.UpgradeReport
	Picture  route.Handler // answers with a small PNG of the whole board
	Timeout  time.Duration // an action that takes longer fails
	Log      *slog.Logger

	// The fields below are optional.

	AddDelays   func(context.Context, []board.RegionReport) // fills in the waiting times
	Traffic     func() []traffic.Sample
	DrainMember func(ctx context.Context, address string) error
}

// Routes returns the page's routes, with their whole paths.
func (a *API) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: Path, Role: route.Operator, Handle: route.Plain(Page(a.Web, false))},
		{Method: "GET", Path: statePath, Role: route.Operator, CatchUp: route.Never, Handle: a.getState},
		{Method: "GET", Path: picturePath, Role: route.Operator, CatchUp: route.Never, Handle: a.Picture},
		{Method: "POST", Path: actionsPath, Role: route.Operator, Handle: a.postAction},
	}
}
