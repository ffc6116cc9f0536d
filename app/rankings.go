package app

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/ranking"
	"github.com/placed-board/placed/services/history/ranking/score"
	"github.com/placed-board/placed/services/people/groups"
	"github.com/placed-board/placed/store"
)

// Rankings answers on every node. It asks the ranking.Ranker of the node that runs the jobs.
type Rankings struct {
	top call[struct{}, board.Rankings]
	own call[board.OwnRanksQuery, board.OwnRanks]

	ranker *ranking.Ranker // of this node
}

// startRankings starts this node's Ranker. It counts only while the node runs the jobs.
func (s *Services) startRankings(cfg *Config, st store.Store) *Rankings {
	config := ranking.Config{
		Store: st, Feed: cfg.Reader, Groups: rankedGroups{s.Groups, cfg.Reader.Settings},
		Epoch: cfg.Reader.Epoch(), CreatedMs: cfg.Reader.CreatedMs(), CacheDir: cfg.CacheDir, Log: cfg.Log,
	}
	sharesJobs := cfg.Cluster != nil && !cfg.Edge && st.Capabilities().Shared
	if sharesJobs {
		config.Peers = rankingPeers{cluster: cfg.Cluster, reader: cfg.Reader}
	}
	ranker := ranking.NewRanker(config)
	if sharesJobs {
		serveRankingPeers(cfg.Cluster, ranker)
	}
	s.Workers.Start(ranker.Worker())
	top := func(ctx context.Context, _ struct{}) (board.Rankings, error) { return ranker.Top(ctx) }
	return &Rankings{
		top:    withRetries(onJobsNode(cfg, "rankings", top)),
		own:    withRetries(onJobsNode(cfg, "own-ranks", ranker.Own)),
		ranker: ranker,
	}
}

// Top returns the top lists, with the IDs of users.
func (r *Rankings) Top(ctx context.Context) (board.Rankings, error) { return r.top(ctx, struct{}{}) }

// Own returns the scores of one user.
func (r *Rankings) Own(ctx context.Context, query board.OwnRanksQuery) (board.OwnRanks, error) {
	return r.own(ctx, query)
}

// Warnings returns what is wrong with the file in which this node saves the rankings.
func (r *Rankings) Warnings() []string { return r.ranker.Warnings() }

// rankedGroups is the ranking.Groups of a node.
type rankedGroups struct {
	*groups.Service
	settings func() board.SettingsRecord
}

func (g rankedGroups) Groups(ctx context.Context, closedMs int64) (all []score.Group, err error) {
	if g.settings().GroupsOff {
		return nil, nil
	}
	err = g.EachRanked(ctx, closedMs, func(id board.GroupID, name board.Name) { all = append(all, score.Group{ID: id, Name: name}) })
	return all, err
}
