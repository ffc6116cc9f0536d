package history_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/services/history/jobplan"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// A troll's long history must not make one request read all of it, nor hide the honest placement behind it.
func TestPublicPagesSkipHiddenPlacements(t *testing.T) {
	e, at := historytest.NewEvent(t, mem.New()), board.Point{X: stage.X, Y: stage.Y}
	e.Paint("ann", at, 5)
	for range history.HiddenReadsMax + 50 {
		e.Paint("troll", at, 15)
	}
	e.Run(store.Job{Rect: stage, SinceMs: 1, Users: []board.UserID{"troll"}})
	pages := history.OfTile(t.Context(), e.Store, at)
	newest := board.NewestIn(board.CommitRef{Block: at.Block(), Version: must(e.Store.Head(t.Context(), store.Block(at.Block()))).Version})
	first, next, err := history.NewRule(e.Jobs).PublicPage(pages, newest, 10)
	if len(first) != 0 || next.End() || err != nil {
		t.Fatalf("the first page has %d placements and the cursor %v: %v", len(first), next, err)
	}
	second, next, err := history.NewRule(e.Jobs).PublicPage(pages, next, 10)
	if len(second) != 1 || second[0].User != "ann" || !next.End() || err != nil {
		t.Errorf("the second page is %+v with the cursor %v: %v", second, next, err)
	}
}

func TestOverlappingJobsCountAPlacementOnce(t *testing.T) {
	e := historytest.NewEvent(t, mem.New())
	e.Paint("troll", board.Point{X: stage.X, Y: stage.Y}, 15)
	e.Paint("troll", board.Point{X: 500}, 15)
	for _, j := range []store.Job{{Rect: stage}, {Rect: stage}, {Rect: board.Everywhere(), Users: []board.UserID{"troll"}}} {
		e.Run(j)
	}
	if got := must(history.CountChanged(t.Context(), e.Store, nil, e.Jobs)).Placements; got != 2 {
		t.Errorf("%d placements are hidden, want 2", got)
	}
}

// The histories of many users are read in parallel. None may be skipped, also after a failure.
func TestRollbackOfManyUsers(t *testing.T) {
	e := historytest.NewEvent(t, mem.New())
	var users []board.UserID
	for i := range journal.UsersPerReader * 5 {
		users = append(users, board.UserID(fmt.Sprint("troll", i)))
		e.Paint(users[i], board.Point{X: i}, 15)
		e.Paint(users[i], board.Point{X: i, Y: 100}, 15)
	}
	jobs := []store.Job{{Number: 1, Rect: board.Everywhere(), Users: users, SinceMs: 1, AtMs: e.NowMs + 2*hourMs}}
	planner := jobplan.NewRollback(jobs, 1)
	if _, err := planner.Plan(t.Context(), unreadableUser{e.Store, users[20]}, jobs, board.Everywhere()); err == nil {
		t.Error("the plan ignores a user whom it cannot read")
	}
	changes, hidden := must(planner.Plan(t.Context(), e.Store, jobs, board.Everywhere())), must(history.CountChanged(t.Context(), e.Store, nil, jobs)).Placements
	if len(changes) != 2*len(users) || hidden != 2*len(users) {
		t.Errorf("%d tiles change and %d placements are hidden, want %d", len(changes), hidden, 2*len(users))
	}
	if s := must(history.AffectedBy(t.Context(), e.Store, &jobs[0])); len(s.Placements[0]) != len(users) {
		t.Errorf("%d placements are affected in the first block, want %d", len(s.Placements[0]), len(users))
	}
}

type unreadableUser struct {
	store.Store
	user board.UserID
}

func (s unreadableUser) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	if key == string(s.user) {
		return nil, errors.New("no answer")
	}
	return s.Store.Row(ctx, p, key)
}
