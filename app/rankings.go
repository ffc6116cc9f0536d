package app

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/ranking"
	"github.com/placed-board/placed/people/groups"
)

// Rankings answers on every node. It asks the history.Ranker of the node that runs the jobs.
type Rankings struct {
	top call[struct{}, board.Rankings]
	own call[board.OwnRanksQuery, board.OwnRanks]
}

// startRankings starts this node's Ranker. It counts only while the node runs the jobs.
func (s *Services) startRankings(cfg *Config) *Rankings {
	ranker := history.NewRanker(cfg.Store, cfg.Reader, &rankedGroups{service: s.Groups, settings: cfg.Reader.Settings})
	s.Workers.Start(ranker.Worker())
	top := func(ctx context.Context, _ struct{}) (board.Rankings, error) { return ranker.Top(ctx) }
	return &Rankings{top: onJobsNode(cfg, "rankings", top), own: onJobsNode(cfg, "own-ranks", ranker.Own)}
}

// Top returns the top lists, with the IDs of users.
func (r *Rankings) Top(ctx context.Context) (board.Rankings, error) { return r.top(ctx, struct{}{}) }

// Own returns the scores of one user.
func (r *Rankings) Own(ctx context.Context, query board.OwnRanksQuery) (board.OwnRanks, error) {
	return r.own(ctx, query)
}

// rankedGroups is the history.RankerGroups of a node.
type rankedGroups struct {
	service  *groups.Service
	settings func() board.SettingsRecord
	final    groups.FinalFollowers
}

func (g *rankedGroups) Groups(ctx context.Context, closedMs int64) (all []ranking.Group, err error) {
	add := func(id board.GroupID, name board.Name, followers []board.UserID) {
		all = append(all, ranking.Group{ID: id, Name: name, Followers: followers})
	}
	switch {
	case g.settings().GroupsOff:
	case closedMs != 0:
		err = g.service.EachGroupAt(ctx, closedMs, &g.final, add)
	default:
		g.Forget()
		g.service.EachGroup(add)
	}
	return all, err
}

func (g *rankedGroups) Forget() { g.final = groups.FinalFollowers{} }
