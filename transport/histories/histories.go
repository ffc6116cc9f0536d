// Package histories serves the history of a tile and that of a user, one page at a time.
// Only the staff sees placements that were rolled back.
//
// Begin with API.GetTileHistory.
package histories

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/internal/pagetoken"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Bounds of histories.
const (
	historyPageDefault = 50
	historyPageMax     = 100 // placements of a page; each is a read of the store
	Cost               = 10  // requests that a page counts as, for the limit of an address
)

// Source reads the histories of tiles and users.
type Source interface {
	// TileHistory returns up to query.Limit placements of a tile, newest first, and the cursor of the next page.
	// The error wraps board.ErrCursor if the cursor belongs to another history.
	TileHistory(ctx context.Context, p board.Point, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error)
	// UserHistory does the same for a user's placements.
	UserHistory(ctx context.Context, user board.UserID, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error)
}

// Names translates between the IDs and the names of users.
type Names interface {
	naming.Directory
	// UserCalled returns the user who has a name, or "" if nobody has it.
	UserCalled(ctx context.Context, name board.Name) (board.UserID, error)
}

// Deps are the dependencies of an API.
type Deps struct {
	Source   Source
	Names    Names
	Clients  *limit.Clients
	Epoch    func() uint64
	Settings func() board.SettingsRecord
	Timeout  time.Duration // how long a request waits for its answer
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps Deps
}

// New returns an API.
func New(deps Deps) *API {
	return &API{deps: deps}
}

// Page is one page of a history.
type Page struct {
	Items []board.HistoryItem `json:"items"`
	Next  string              `json:"next,omitempty"` // token of the next, older page; empty on the last page
}

// GetTileHistory answers GET /api/v1/tiles/{x}/{y}/history: who placed the tile before, the newest placement first.
func (a *API) GetTileHistory(w http.ResponseWriter, r *http.Request) error {
	at, err := params.PathTile(r, a.deps.Settings())
	if err != nil {
		return err
	}
	return a.serveHistory(w, r, fmt.Sprintf("tile %d %d", at.X, at.Y), func(ctx context.Context, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error) {
		return a.deps.Source.TileHistory(ctx, at, query)
	})
}

// GetUserHistory answers GET /api/v1/users/{user}/history: what the user placed, the newest placement first.
func (a *API) GetUserHistory(w http.ResponseWriter, r *http.Request) error {
	name, err := board.ParseName(auth.PathName(r, "user"))
	if err != nil {
		return problem.New(problem.UserName, err.Error())
	}
	return a.serveHistory(w, r, "user "+string(name), func(ctx context.Context, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error) {
		user, err := a.deps.Names.UserCalled(ctx, name)
		if user == "" {
			return []board.HistoryItem{}, board.HistoryCursor{}, err
		}
		return a.deps.Source.UserHistory(ctx, user, query)
	})
}

// serveHistory answers with one page. Caches may keep it for a second only, because names change and rollbacks hide placements.
// On the staff's routes, a page includes the hidden placements. Public routes have no route.Caller, so they never do.
func (a *API) serveHistory(w http.ResponseWriter, r *http.Request, subject string,
	read func(context.Context, board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error),
) error {
	query, err := params.Query(r, "page", "limit")
	if err != nil {
		return err
	}
	limit, ok := historyPageDefault, true
	if text, given := query["limit"]; given {
		limit, ok = params.Int(text)
	}
	if !ok || limit < 1 || limit > historyPageMax {
		return problem.New(problem.BadRequest, fmt.Sprintf("limit is a whole number from 1 to %d", historyPageMax))
	}
	var from board.HistoryCursor
	epoch := a.deps.Epoch()
	if text, given := query["page"]; given {
		if from, ok = pagetoken.Decode(text, epoch, subject); !ok {
			return problem.New(problem.Page, "")
		}
	}
	if err := a.deps.Clients.TakeCost(r, Cost); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	forStaff := route.CallerOf(r).Has(route.Moderator)
	items, next, err := read(ctx, board.HistoryQuery{From: from, Limit: limit, WithHidden: forStaff})
	if errors.Is(err, board.ErrCursor) {
		return problem.New(problem.Page, "")
	}
	if err == nil {
		err = naming.Apply(ctx, a.deps.Names, func(n naming.Namer) {
			naming.Each(items, func(item *board.HistoryItem) { n.Painter(item.Kind, &item.User, &item.DisplayName) })
		})
	}
	if err != nil {
		return problem.Store(err)
	}
	page := Page{Items: items}
	if !next.End() {
		page.Next = pagetoken.Encode(next, epoch, subject)
	}
	if forStaff {
		return httpjson.Write(w, http.StatusOK, page)
	}
	return httpjson.WriteCached(w, http.StatusOK, "public, max-age=1", page)
}
