package main

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/ranking"
	"github.com/placed-board/placed/people/groups"
)

// rankings implements transport.Rankings on every node. It asks the node that runs the jobs.
type rankings struct {
	top func(context.Context, struct{}) (board.Rankings, error)
	own func(context.Context, board.OwnRanksQuery) (board.OwnRanks, error)
}

// startRankings runs this node's Ranker. It counts only while the node runs the jobs.
func startRankings(b *servedBoard, service *groups.Service) rankings {
	ranker := history.NewRanker(b.store, b.system.Reader, func() (all []ranking.Group) {
		if !b.system.Reader.Settings().GroupsOff {
			service.EachGroup(func(id board.GroupID, name board.Name, followers []board.UserID) {
				all = append(all, ranking.Group{ID: id, Name: name, Followers: followers})
			})
		}
		return all
	})
	b.workers.Start(ranker.Worker())
	return rankings{
		top: join.OnJobsNode(b.member, "rankings", func(ctx context.Context, _ struct{}) (board.Rankings, error) { return ranker.Top(ctx) }),
		own: join.OnJobsNode(b.member, "own-ranks", ranker.Own),
	}
}

func (r rankings) Top(ctx context.Context) (board.Rankings, error) { return r.top(ctx, struct{}{}) }

func (r rankings) Own(ctx context.Context, query board.OwnRanksQuery) (board.OwnRanks, error) {
	return r.own(ctx, query)
}
