// Package painters tells moderators who has painted in an area. List sums up each painter's placements,
// and Changes returns the single placements with the colours that they painted over.
// Timing measures how steadily players place.
//
// All read the journals for each call, and keep nothing. Times are Unix milliseconds. Begin with List.
package painters

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// List returns everybody who has painted in a query's rectangle, period and colour. It ignores the rest of query.
// Those with the most visible tiles come first. It does not fill in their bans, networks or roles.
// If the period ends in a finished event, a tile is visible if that event's final picture shows it.
// jobs must be all jobs of the board, because a tile that a rollback has restored belongs to its original painter.
//
// Cost: it reads the journals of the rectangle's blocks once, from an hour before the period.
// It reads to their ends, or with query.AsOfUntil to an hour after the period.
func List(ctx context.Context, st history.Reader, jobs []store.Job, query board.PaintersQuery) (board.Painters, error) {
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return board.Painters{}, fmt.Errorf("history: list painters: list blocks: %w", err)
	}
	untilMs := cmp.Or(query.UntilMs, history.Never)
	// The period is limited to one event, like the period of a rollback of everybody's placements.
	sinceMs := max(query.SinceMs, store.EventStartMs(jobs, untilMs))
	endMs := eventEndMs(jobs, untilMs)
	t := tally{
		rule:     history.NewRuleWithin(jobs, query.Rect),
		rect:     query.Rect,
		colour:   query.Colour,
		sinceMs:  sinceMs,
		untilMs:  untilMs,
		endMs:    endMs,
		asOfMs:   endMs - 1,
		painters: map[board.UserID]*board.Painter{},
	}
	if query.AsOfUntil {
		t.asOfMs = untilMs
	}
	for _, block := range blocks {
		if !block.Rect().Overlaps(query.Rect) {
			continue
		}
		if err := t.addBlock(ctx, st, block); err != nil {
			return board.Painters{}, fmt.Errorf("history: list painters: %v: %w", store.Block(block), err)
		}
	}
	return t.result(), nil
}

// eventEndMs returns the end of the event that was under way at a time, or history.Never for the current event.
func eventEndMs(jobs []store.Job, atMs int64) int64 {
	for i := range jobs {
		if job := &jobs[i]; job.EndsEvent != 0 && job.AtMs > atMs {
			return job.AtMs
		}
	}
	return history.Never
}

// tileOwners has the painter of each tile of a block that shows a selected placement. The other tiles have nil.
type tileOwners [board.BlockSize * board.BlockSize]*board.Painter

func (o *tileOwners) set(at board.Point, painter *board.Painter) {
	column, row := at.X%board.BlockSize, at.Y%board.BlockSize
	o[row*board.BlockSize+column] = painter
}

// tally counts placements and visible tiles by user.
type tally struct {
	rule     *history.Rule
	rect     board.Rect
	colour   *board.Colour // nil for all colours
	sinceMs  int64
	untilMs  int64
	endMs    int64 // of the period's event. The clear that ends it takes no tile from its painter
	asOfMs   int64 // later placements are ignored
	painters map[board.UserID]*board.Painter
}

func (t *tally) addBlock(ctx context.Context, st history.Reader, block board.BlockID) error {
	first, err := journal.SeekTime(ctx, st, block, t.sinceMs)
	if err != nil {
		return err
	}
	owners := new(tileOwners)
	for commit, err := range store.ScanCommits(ctx, st, block, first) {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if commit.Placements[0].AtMs-journal.LateMsMax > t.asOfMs {
			break
		}
		for i := range commit.Placements {
			p := &commit.Placements[i]
			if t.rect.Contains(p.Point()) && p.AtMs <= t.asOfMs {
				t.add(p, owners)
			}
		}
	}
	for _, painter := range owners {
		if painter != nil {
			painter.Tiles++
		}
	}
	return nil
}

// add counts the next placement of a journal, and updates the owner of its tile.
func (t *tally) add(p *board.Placement, owners *tileOwners) {
	at := p.Point()
	public := t.rule.Public(p)
	if !t.selects(p) {
		if public {
			owners.set(at, nil)
		}
		return
	}
	painter := t.painters[p.User]
	if painter == nil {
		painter = &board.Painter{User: p.User, ID: p.User, FirstMs: p.AtMs}
		t.painters[p.User] = painter
	}
	painter.Placements++
	painter.FirstMs = min(painter.FirstMs, p.AtMs)
	painter.LastMs = max(painter.LastMs, p.AtMs)
	switch {
	case !public: // the tile keeps its owner
		painter.RolledBack++
	case t.rule.NextClearMs(at, p.AtMs) < t.endMs:
		owners.set(at, nil)
	default:
		owners.set(at, painter)
	}
}

// selects reports whether a user has made a placement in the query's period and colour.
func (t *tally) selects(p *board.Placement) bool {
	inPeriod := t.sinceMs <= p.AtMs && p.AtMs <= t.untilMs
	inColour := t.colour == nil || p.Colour == *t.colour
	return inPeriod && inColour && history.InUserHistory(p)
}

func (t *tally) result() board.Painters {
	all := board.Painters{People: make([]board.Painter, 0, len(t.painters))}
	for _, painter := range t.painters {
		all.Placements += painter.Placements
		all.People = append(all.People, *painter)
	}
	slices.SortFunc(all.People, func(a, b board.Painter) int {
		return cmp.Or(
			cmp.Compare(b.Tiles, a.Tiles),
			cmp.Compare(b.Placements, a.Placements),
			cmp.Compare(a.User, b.User),
		)
	})
	return all
}
