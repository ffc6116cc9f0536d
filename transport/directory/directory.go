// Package directory shows the listed groups to everybody: in a directory, and in the details of the tiles that
// they have painted. For both, it compares the groups' templates with the board.
//
// A group is listed if its founder has put it into the directory.
//
// Begin with API.GetDirectory.
package directory

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// Bounds of the directory. A page compares one template of each of its groups with the board.
const (
	pageSize       = 12     // groups
	pagesMax       = 10_000 // a later page gets 400
	searchBytesMax = 200    // a longer search gets 400
	queueMax       = 32     // pages that may wait while one is computed; further requests get "busy"
)

// Groups knows the groups and their templates (package services/people/groups).
type Groups interface {
	// List returns the groups for which keep reports true.
	List(ctx context.Context, keep func(*board.Group) bool) ([]board.GroupSummary, error)
	// Known returns a group as this node has it now, or the zero Group.
	Known(id board.GroupID) board.Group
	// Versions returns the ID and version of the group that a user follows, and those of the group id.
	Versions(user board.UserID, id board.GroupID) (followed, other board.GroupVersion)
	// Picture returns the encoded picture of one of a group's templates.
	Picture(ctx context.Context, id board.GroupID, picture string) (plain, gzipped []byte, err error)
}

// Board has the current colours of the tiles.
type Board interface {
	// Loaded reports whether the board is loaded.
	Loaded() bool
	// EachChunk visits the painted chunks that overlap a valid rectangle.
	EachChunk(ctx context.Context, area board.Rect, visit func(board.PastChunk)) error
}

// Deps are the dependencies of an API.
type Deps struct {
	Groups   Groups
	Board    Board
	Meter    *limit.Meter
	Settings func() board.SettingsRecord
	Memory   memlimit.Limit // while it is short, only the first page is computed
	Timeout  time.Duration  // how long a request waits for its answer
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps  Deps
	pages *slowcache.Cache[pageKey]
}

// pageKey identifies a page of the directory.
type pageKey struct {
	search string // a part of the groups' names; empty for all groups
	number int    // from 1
}

// New returns an API.
func New(deps Deps) *API {
	cacheConfig := slowcache.Config{QueueMax: queueMax, Timeout: deps.Timeout, Meter: deps.Meter}
	return &API{deps: deps, pages: slowcache.New[pageKey](cacheConfig)}
}

// GetDirectory answers GET /api/v1/directory?search=TEXT&page=N.
func (a *API) GetDirectory(w http.ResponseWriter, r *http.Request) error {
	key, err := readPageKey(r)
	if err != nil {
		return err
	}
	if a.deps.Settings().GroupsOff {
		return problem.New(problem.GroupsOff, "")
	}
	return a.pages.Serve(w, r, key, respond.JSON, func(ctx context.Context) (slowcache.Response, error) {
		page, err := a.readPage(ctx, key)
		if err != nil {
			return slowcache.Response{}, groups.Problem(err)
		}
		body, err := json.Marshal(page)
		return slowcache.Response{Body: body}, err
	})
}

// readPageKey returns the page that the request's query asks for.
func readPageKey(r *http.Request) (pageKey, error) {
	query, err := params.Query(r, "search", "page")
	if err != nil {
		return pageKey{}, err
	}
	if query["page"] == "" {
		delete(query, "page") // an empty value means the first page too
	}
	number, err := query.Count("page", 1, pagesMax)
	if err != nil {
		return pageKey{}, err
	}
	if len(query["search"]) > searchBytesMax {
		return pageKey{}, problem.New(problem.BadRequest, fmt.Sprintf("search has at most %d bytes", searchBytesMax))
	}
	return pageKey{search: query["search"], number: number}, nil
}

// readPage returns one page of the listed groups whose names match the search.
func (a *API) readPage(ctx context.Context, key pageKey) (board.Directory, error) {
	isFrontPage := key.search == "" && key.number == 1
	if !isFrontPage {
		if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
			return board.Directory{}, err
		}
	}
	matches := names.Search(key.search)
	all, err := a.deps.Groups.List(ctx, func(g *board.Group) bool { return g.Listed && matches(string(g.Name)) })
	if err != nil {
		return board.Directory{}, err
	}
	page := board.Directory{
		Groups: []board.ListedGroup{}, // not null in JSON
		Pages:  (len(all) + pageSize - 1) / pageSize,
	}
	start := min((key.number-1)*pageSize, len(all))
	end := min(start+pageSize, len(all))
	for _, group := range all[start:end] {
		listed, err := a.describe(ctx, group)
		if err != nil {
			return board.Directory{}, err
		}
		page.Groups = append(page.Groups, listed)
	}
	return page, nil
}

// describe returns a group's entry in the directory, with its newest template and how much of that is painted.
func (a *API) describe(ctx context.Context, group board.GroupSummary) (board.ListedGroup, error) {
	listed := board.ListedGroup{
		GroupLabel: board.GroupLabel{ID: group.ID, Name: group.Name},
		Followers:  group.Followers,
	}
	templates := a.deps.Groups.Known(group.ID).Templates
	if len(templates) == 0 {
		return listed, nil
	}
	newest := templates[len(templates)-1]
	percent, err := a.percentPainted(ctx, group.ID, newest)
	if errors.Is(err, board.ErrNoGroup) { // the template was just deleted
		return listed, nil
	}
	if err != nil {
		return board.ListedGroup{}, err
	}
	listed.Template = &newest
	listed.Percent = percent
	return listed, nil
}
