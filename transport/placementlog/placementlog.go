// Package placementlog serves the history of a tile and that of a user, one page at a time.
// Only the staff sees placements that were rolled back.
//
// Begin with API.GetTileHistory.
package placementlog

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
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

const (
	pageSizeDefault = 50
	// pageSizeMax bounds the placements of a page, because each is a read of the store. A larger limit gets 400.
	pageSizeMax = 100
)

// Source reads the histories of tiles and users.
type Source interface {
	// TileHistory returns up to query.Limit placements of a tile, newest first, and the cursor of the next page.
	// The error wraps board.ErrCursor if the cursor belongs to another history.
	TileHistory(
		ctx context.Context, p board.Point, query board.HistoryQuery,
	) ([]board.HistoryItem, board.HistoryCursor, error)
	// UserHistory does the same for a user's placements.
	UserHistory(
		ctx context.Context, user board.UserID, query board.HistoryQuery,
	) ([]board.HistoryItem, board.HistoryCursor, error)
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

// readFunc reads one page of a history, like the methods of Source.
type readFunc func(context.Context, board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error)

// GetTileHistory answers GET /api/v1/tiles/{x}/{y}/history with a tile's placements, the newest first.
func (a *API) GetTileHistory(w http.ResponseWriter, r *http.Request) error {
	at, err := params.PathTile(r, a.deps.Settings())
	if err != nil {
		return err
	}
	read := func(ctx context.Context, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error) {
		return a.deps.Source.TileHistory(ctx, at, query)
	}
	return a.servePage(w, r, fmt.Sprintf("tile %d %d", at.X, at.Y), read)
}

// GetUserHistory answers GET /api/v1/users/{user}/history with a user's placements, the newest first.
func (a *API) GetUserHistory(w http.ResponseWriter, r *http.Request) error {
	name, err := board.ParseName(auth.PathName(r, "user"))
	if err != nil {
		return problem.New(problem.UserName, err.Error())
	}
	read := func(ctx context.Context, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error) {
		user, err := a.deps.Names.UserCalled(ctx, name)
		if user == "" { // nobody has the name, or the lookup has failed
			return []board.HistoryItem{}, board.HistoryCursor{}, err
		}
		return a.deps.Source.UserHistory(ctx, user, query)
	}
	return a.servePage(w, r, "user "+string(name), read)
}

// servePage answers with one page of a history. subject names the history, so that its tokens fit no other.
func (a *API) servePage(w http.ResponseWriter, r *http.Request, subject string, read readFunc) error {
	epoch := a.deps.Epoch()
	query, err := readQuery(r, epoch, subject)
	if err != nil {
		return err
	}
	// On the public routes, CallerOf returns nobody. So even a moderator sees hidden placements only on staff routes.
	forStaff := route.CallerOf(r).Has(route.Moderator)
	query.WithHidden = forStaff

	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	items, next, err := read(ctx, query)
	if errors.Is(err, board.ErrCursor) {
		return problem.New(problem.Page, "")
	}
	if err != nil {
		return problem.Store(err)
	}
	if err := a.addNames(ctx, items); err != nil {
		return problem.Store(err)
	}

	page := Page{Items: items}
	if !next.End() {
		page.Next = pagetoken.Encode(next, epoch, subject)
	}
	if forStaff {
		return httpjson.Write(w, http.StatusOK, page)
	}
	// Only a second, because names change and rollbacks hide placements.
	return httpjson.WriteCached(w, http.StatusOK, "public, max-age=1", page)
}

// readQuery reads the parameters "limit" and "page".
func readQuery(r *http.Request, epoch uint64, subject string) (board.HistoryQuery, error) {
	values, err := params.Query(r, "page", "limit")
	if err != nil {
		return board.HistoryQuery{}, err
	}
	pageSize, err := values.Count("limit", pageSizeDefault, pageSizeMax)
	if err != nil {
		return board.HistoryQuery{}, err
	}
	token, given := values["page"]
	if !given {
		return board.HistoryQuery{Limit: pageSize}, nil
	}
	from, ok := pagetoken.Decode(token, epoch, subject)
	if !ok {
		return board.HistoryQuery{}, problem.New(problem.Page, "")
	}
	return board.HistoryQuery{From: from, Limit: pageSize}, nil
}

// addNames replaces the IDs of users in the items by their names.
func (a *API) addNames(ctx context.Context, items []board.HistoryItem) error {
	return naming.Apply(ctx, a.deps.Names, func(n naming.Namer) {
		for i := range items {
			item := &items[i]
			n.Painter(item.Kind, &item.User, &item.DisplayName)
		}
	})
}
