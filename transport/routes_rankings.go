package transport

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// rankingsQueueMax is how many top lists may wait to be encoded. Each change of a name asks for a new one. More are refused as busy.
const rankingsQueueMax = 64

// Rankings counts the tiles of players and groups. Its answers have the IDs of users, not their names.
type Rankings interface {
	Top(ctx context.Context) (board.Rankings, error)
	Own(ctx context.Context, query board.OwnRanksQuery) (board.OwnRanks, error)
}

// checkRankingsOn returns 404 if the board has no rankings.
func (s *Server) checkRankingsOn() error {
	if s.deps.Rankings == nil || s.deps.Board.Settings().RankingsOff {
		return problem.New(problem.NotFound, "the host has turned rankings off")
	}
	return nil
}

// getRankings answers GET /api/v1/rankings with the top lists.
func (s *Server) getRankings(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	if err := s.checkRankingsOn(); err != nil {
		return err
	}
	ctx, cancel := s.readContext(r)
	defer cancel()
	entry, err := s.rankings.get(ctx, slowKey{names: s.nameChanges.Load()}, s.encodeRankings)
	if err != nil {
		return problem.NoRankings(err)
	}
	w.Header().Set("Cache-Control", cacheSlow)
	writeNegotiated(w, r, "application/json", "", entry.body, entry.gzip)
	return nil
}

// encodeRankings is the computeFunc of the top lists.
func (s *Server) encodeRankings(ctx context.Context) (slowResponse, error) {
	top, err := s.deps.Rankings.Top(ctx)
	if err != nil {
		return slowResponse{}, err
	}
	err = naming.Apply(ctx, s.deps.Names, func(n naming.Namer) {
		for _, lists := range []board.TopLists{top.Event.Standing, top.Event.Placed, top.Hour.Standing, top.Hour.Placed} {
			naming.Each(lists.Players, func(p *board.RankedPlayer) { n.Painter(board.KindUser.String(), &p.User, &p.DisplayName) })
		}
	})
	if err != nil {
		return slowResponse{}, err
	}
	body, err := json.Marshal(top)
	return slowResponse{body: body}, err
}

// getOwnRanks answers GET /api/v1/rankings/me with the scores of the caller and their group.
func (s *Server) getOwnRanks(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "tiles")
	if err != nil {
		return err
	}
	tiles, withTiles := query["tiles"]
	if withTiles && tiles != "1" {
		return problem.New(problem.BadRequest, "send tiles=1, or leave it out")
	}
	if err := s.checkRankingsOn(); err != nil {
		return err
	}
	if withTiles {
		if err := s.clients.TakeCost(r, historyCost); err != nil {
			return err
		}
	}
	ctx, cancel := s.readContext(r)
	defer cancel()
	own, err := s.deps.Rankings.Own(ctx, board.OwnRanksQuery{User: route.CallerOf(r).User, WithTiles: withTiles})
	if err != nil {
		return problem.NoRankings(err)
	}
	return httpjson.Write(w, http.StatusOK, own)
}
