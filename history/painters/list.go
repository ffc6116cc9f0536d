package painters

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// List returns who has painted in a query's rectangle, period and colour. It ignores the query's other fields.
// The result lists every painter, without bans, networks or roles.
// jobs must be all jobs of the board, because a tile that a rollback has restored belongs to its original painter.
//
// It reads the journals of the rectangle's blocks once, from an hour before the period (see seekTime).
func List(ctx context.Context, st history.Reader, jobs []store.Job, q board.PaintersQuery) (board.Painters, error) {
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return board.Painters{}, fmt.Errorf("history: list painters: list blocks: %w", err)
	}
	t := painterTally{
		rule: history.NewRuleWithin(jobs, q.Rect), rect: q.Rect, colour: q.Colour, untilMs: cmp.Or(q.UntilMs, math.MaxInt64),
		people: map[board.UserID]*board.Painter{},
	}
	t.sinceMs = max(q.SinceMs, store.EventStartMs(jobs, t.untilMs)) // as in a rollback of everybody's placements
	for _, b := range blocks {
		if !b.Rect().Overlaps(q.Rect) {
			continue
		}
		if err := t.addBlock(ctx, st, b); err != nil {
			return board.Painters{}, fmt.Errorf("history: list painters: %v: %w", store.Block(b), err)
		}
	}
	return t.result(), nil
}

// painterTally counts placements and visible tiles by user.
type painterTally struct {
	rule    *history.Rule
	rect    board.Rect
	colour  *board.Colour // nil for all
	sinceMs int64
	untilMs int64
	people  map[board.UserID]*board.Painter
}

func (t *painterTally) addBlock(ctx context.Context, st history.Reader, b board.BlockID) error {
	from, err := journal.SeekTime(ctx, st, b, t.sinceMs)
	if err != nil {
		return err
	}
	shown := map[board.Point]*board.Painter{} // nil: the tile shows a clear, or a placement that does not count
	for commit, err := range store.ScanCommits(ctx, st, b, from) {
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		for i := range commit.Placements {
			p := &commit.Placements[i]
			at := p.Point()
			if !t.rect.Contains(at) {
				continue
			}
			switch painter := t.add(p); {
			case !t.rule.Public(p): // the tile keeps its painter
				if painter != nil {
					painter.RolledBack++
				}
			case t.rule.Cleared(at, p.AtMs):
				shown[at] = nil
			default:
				shown[at] = painter
			}
		}
	}
	for _, painter := range shown {
		if painter != nil {
			painter.Tiles++
		}
	}
	return nil
}

// add counts a placement and returns its painter. It returns nil for other periods and colours, and for operators' writes.
func (t *painterTally) add(p *board.Placement) *board.Painter {
	if p.AtMs < t.sinceMs || p.AtMs > t.untilMs || !history.InUserHistory(p) || t.colour != nil && p.Colour != *t.colour {
		return nil
	}
	painter := t.people[p.User]
	if painter == nil {
		painter = &board.Painter{User: p.User, ID: p.User, FirstMs: p.AtMs}
		t.people[p.User] = painter
	}
	painter.Placements++
	painter.FirstMs, painter.LastMs = min(painter.FirstMs, p.AtMs), max(painter.LastMs, p.AtMs)
	return painter
}

func (t *painterTally) result() board.Painters {
	all := board.Painters{People: make([]board.Painter, 0, len(t.people))}
	for _, p := range t.people {
		all.Placements += p.Placements
		all.People = append(all.People, *p)
	}
	slices.SortFunc(all.People, func(a, b board.Painter) int {
		return cmp.Or(cmp.Compare(b.Tiles, a.Tiles), cmp.Compare(b.Placements, a.Placements), cmp.Compare(a.User, b.User))
	})
	return all
}
