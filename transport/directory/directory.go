// Package directory shows the listed groups to everybody: in a directory, and in the details of the tiles that
// they have painted. For both, it compares the groups' templates with the board.
//
// Begin with API.GetDirectory.
package directory

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/artwork"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// Bounds of the directory. A page compares one template of each of its groups with the board.
const (
	directoryPageSize = 12
	directoryPagesMax = 10_000 // a later page gets 400
	searchBytesMax    = 200    // a longer search gets 400
	directoryQueueMax = 32     // pages that may wait for the one being computed; further requests get "busy"
)

// Groups knows the groups and their templates. Package people/groups describes the methods.
type Groups interface {
	List(ctx context.Context, keep func(*board.Group) bool) ([]board.GroupSummary, error)
	Known(id board.GroupID) board.Group
	Versions(user board.UserID, id board.GroupID) (followed, other board.GroupVersion)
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
	Clients  *limit.Clients
	Settings func() board.SettingsRecord
	Memory   memlimit.Limit
	Timeout  time.Duration // how long a request waits for its answer
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps      Deps
	directory *slowcache.Cache
}

// New returns an API.
func New(deps Deps) *API {
	return &API{deps: deps, directory: &slowcache.Cache{QueueMax: directoryQueueMax, Clients: deps.Clients, Timeout: deps.Timeout}}
}

// GetDirectory answers GET /api/v1/directory?search=TEXT&page=N.
func (a *API) GetDirectory(w http.ResponseWriter, r *http.Request) error {
	query, err := params.Query(r, "search", "page")
	if err != nil {
		return err
	}
	search := query["search"]
	page, ok := params.Int(cmp.Or(query["page"], "1"))
	switch {
	case !ok || page < 1 || page > directoryPagesMax:
		return problem.New(problem.BadRequest, fmt.Sprintf("page is a whole number from 1 to %d", directoryPagesMax))
	case len(search) > searchBytesMax:
		return problem.New(problem.BadRequest, fmt.Sprintf("search has at most %d bytes", searchBytesMax))
	case a.deps.Settings().GroupsOff:
		return problem.New(problem.GroupsOff, "")
	}
	compute := func(ctx context.Context) (slowcache.Response, error) {
		directory, err := a.readDirectory(ctx, search, page)
		if err != nil {
			return slowcache.Response{}, groups.Problem(err)
		}
		body, err := json.Marshal(directory)
		return slowcache.Response{Body: body}, err
	}
	return a.directory.Serve(w, r, slowcache.Key{What: search, At: int64(page)}, "application/json", compute)
}

// readDirectory returns one page of the listed groups whose names contain a text. While memory is short, it computes only the
// first page, without a search.
func (a *API) readDirectory(ctx context.Context, search string, page int) (board.Directory, error) {
	if search != "" || page > 1 {
		if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
			return board.Directory{}, err
		}
	}
	matches := names.Search(search)
	all, err := a.deps.Groups.List(ctx, func(g *board.Group) bool { return g.Listed && matches(string(g.Name)) })
	if err != nil {
		return board.Directory{}, err
	}
	pages := (len(all) + directoryPageSize - 1) / directoryPageSize
	directory := board.Directory{Groups: []board.ListedGroup{}, Pages: pages}
	for _, g := range all[min((page-1)*directoryPageSize, len(all)):min(page*directoryPageSize, len(all))] {
		listed := board.ListedGroup{GroupLabel: board.GroupLabel{ID: g.ID, Name: g.Name}, Followers: g.Followers}
		if templates := a.deps.Groups.Known(g.ID).Templates; len(templates) > 0 {
			newest := templates[len(templates)-1]
			switch listed.Percent, err = a.percentPainted(ctx, g.ID, newest); {
			case err == nil:
				listed.Template = &newest
			case !errors.Is(err, board.ErrNoGroup): // ErrNoGroup means that the template was just deleted
				return board.Directory{}, err
			}
		}
		directory.Groups = append(directory.Groups, listed)
	}
	return directory, nil
}

// percentPainted returns how much of a template is right on the board.
func (a *API) percentPainted(ctx context.Context, id board.GroupID, t board.Template) (int, error) {
	if !a.deps.Board.Loaded() {
		return 0, slowcache.ErrNotLoaded
	}
	settings := a.deps.Settings()
	art, err := a.Artwork(ctx, id, t)
	area := t.Intersect(settings.Shown())
	if err != nil || !area.Valid() {
		return 0, err
	}
	chunks := map[board.ChunkID]*board.Tiles{}
	err = a.deps.Board.EachChunk(ctx, area, func(c board.PastChunk) { chunks[c.Chunk] = c.Tiles })
	return art.Percent(area, func(at board.Point) board.Colour {
		if tiles := chunks[at.Chunk()]; tiles != nil {
			return tiles[at.Tile()]
		}
		return 0
	}), err
}

// Artwork reads the picture of a group's template. The error is board.ErrNoGroup if the group no longer has it.
func (a *API) Artwork(ctx context.Context, id board.GroupID, t board.Template) (artwork.Artwork, error) {
	encoded, _, err := a.deps.Groups.Picture(ctx, id, t.Picture)
	if err != nil {
		return artwork.Artwork{}, err
	}
	picture, err := board.DecodePicture(encoded, t.Width, t.Height)
	if err != nil {
		return artwork.Artwork{}, problem.Bug(err)
	}
	return artwork.Artwork{Rect: t.Rect, Picture: picture, Palette: a.deps.Settings().Palette}, nil
}

// GroupOfTile returns the listed group that the tile's painter follows, if its picture has the tile in this colour.
// So a group gets no credit for what others have painted. It also returns nil if it cannot read the picture.
func (a *API) GroupOfTile(ctx context.Context, details *board.TileDetails) *board.GroupLabel {
	placement, ok := details.ByPlayer()
	if !ok || a.deps.Settings().GroupsOff {
		return nil
	}
	followed, _ := a.deps.Groups.Versions(placement.User, "")
	g, at := a.deps.Groups.Known(followed.ID), board.Point{X: details.X, Y: details.Y}
	if !g.Listed {
		return nil
	}
	for _, t := range slices.Backward(g.Templates) { // where they overlap, the later one wins
		if !t.Contains(at) {
			continue
		}
		art, err := a.Artwork(ctx, g.ID, t)
		if err != nil {
			return nil
		}
		switch colour, wanted := art.Wants(at); {
		case wanted && colour == details.Colour:
			return &board.GroupLabel{ID: g.ID, Name: g.Name}
		case wanted:
			return nil
		}
	}
	return nil
}
