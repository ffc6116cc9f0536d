package main

import (
	"context"
	"sync/atomic"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// faultyStore loses one placement, and stores two others twice. It reports all their commits as applied.
// counter_campaign_test.go adds this file to cmd/placed.
type faultyStore struct {
	store.Store
	commits atomic.Int64 // of blocks, with the players' placements
}

func (s *faultyStore) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if c.Partition.Class != store.ClassBlock {
		return s.Store.Commit(ctx, c)
	}
	commit, err := store.DecodeBlockCommit(c.Rows[0].Value)
	if err != nil || len(commit.Placements) == 0 || commit.Placements[0].Kind == board.KindImport {
		return s.Store.Commit(ctx, c)
	}
	switch s.commits.Add(1) {
	case 1000:
		commit.Placements = commit.Placements[1:]
	case 1001, 1002:
		commit.Placements = append(commit.Placements, commit.Placements[0])
	}
	c = c.Clone()
	c.Rows[0].Value = commit.AppendTo(nil)
	return s.Store.Commit(ctx, c)
}
