// Package rankings serves the top lists of players and groups, and the caller's own ranks.
// It adds the names, and caches the top lists for a few seconds.
//
// Begin with API.GetRankings.
package rankings

import (
	"context"
	"encoding/json"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// queueMax is how many encodings of the top lists may wait. Further requests get 503.
// There can be several, because the lists are encoded again after each change of a name.
const queueMax = 64

// Source counts the tiles of players and groups. Its answers have the IDs of users, not their names.
type Source interface {
	Top(ctx context.Context) (board.Rankings, error)
	Own(ctx context.Context, query board.OwnRanksQuery) (board.OwnRanks, error)
}

// Groups knows which groups are listed in the directory (package services/people/groups).
type Groups interface {
	// Known returns a group as this node has it now, or the zero Group.
	Known(id board.GroupID) board.Group
}

// Deps are the dependencies of an API.
type Deps struct {
	Source   Source // nil if the node has no rankings
	Names    naming.Directory
	Groups   Groups
	Settings func() board.SettingsRecord
	Timeout  time.Duration // how long a request waits for its answer
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps        Deps
	nameChanges atomic.Uint64            // grows when a name may have been changed or erased
	topLists    *slowcache.Cache[uint64] // by the value of nameChanges
}

// New returns an API.
func New(deps Deps) *API {
	return &API{deps: deps, topLists: slowcache.New[uint64](slowcache.Config{QueueMax: queueMax})}
}

// NamesChanged discards the cached top lists, because they may show a name that was changed or erased.
func (a *API) NamesChanged() { a.nameChanges.Add(1) }

// checkRankingsOn returns 404 if the board has no rankings.
func (a *API) checkRankingsOn() error {
	if a.deps.Source == nil || a.deps.Settings().RankingsOff {
		return problem.New(problem.NotFound, "the host has turned rankings off")
	}
	return nil
}

// GetRankings answers GET /api/v1/rankings with the top lists.
func (a *API) GetRankings(w http.ResponseWriter, r *http.Request) error {
	if _, err := params.Query(r); err != nil { // the route takes no parameters
		return err
	}
	if err := a.checkRankingsOn(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	response, err := a.topLists.Get(ctx, a.nameChanges.Load(), a.encodeTopLists)
	if err != nil {
		return problem.NoRankings(err)
	}
	w.Header().Set("Cache-Control", respond.CacheSlow)
	respond.Write(w, r, response.Content(respond.JSON))
	return nil
}

// encodeTopLists returns the top lists as JSON, with the players' names and the groups' listings.
func (a *API) encodeTopLists(ctx context.Context) (slowcache.Response, error) {
	top, err := a.deps.Source.Top(ctx)
	if err != nil {
		return slowcache.Response{}, err
	}
	all := []board.TopLists{top.Event.Standing, top.Event.Placed, top.Hour.Standing, top.Hour.Placed}
	for _, lists := range all {
		for i := range lists.Groups {
			group := &lists.Groups[i]
			group.Listed = a.deps.Groups.Known(group.ID).Listed
		}
	}
	err = naming.Apply(ctx, a.deps.Names, func(n naming.Namer) {
		for _, lists := range all {
			for i := range lists.Players {
				player := &lists.Players[i]
				n.Painter(board.KindUser.String(), &player.User, &player.DisplayName)
			}
		}
	})
	if err != nil {
		return slowcache.Response{}, err
	}
	body, err := json.Marshal(top)
	return slowcache.Response{Body: body}, err
}

// GetOwnRanks answers GET /api/v1/rankings/me?tiles=1 with the scores of the caller and their group.
func (a *API) GetOwnRanks(w http.ResponseWriter, r *http.Request) error {
	query, err := params.Query(r, "tiles")
	if err != nil {
		return err
	}
	withTiles, err := query.Flag("tiles")
	if err != nil {
		return err
	}
	if err := a.checkRankingsOn(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	own, err := a.deps.Source.Own(ctx, board.OwnRanksQuery{User: route.CallerOf(r).User, WithTiles: withTiles})
	if err != nil {
		return problem.NoRankings(err)
	}
	return httpjson.Write(w, http.StatusOK, own)
}
