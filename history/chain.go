package history

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// OfTile returns up to limit placements of a tile, newest first, and the cursor of the next page. The page at a
// given cursor never changes. An error wraps board.ErrCursor if the cursor does not belong to this history.
//
// It costs a read of the journal for each placement.
func OfTile(ctx context.Context, st store.Journals, p board.Point, from board.HistoryCursor, limit int) ([]board.Placement, board.HistoryCursor, error) {
	return readHistory(ctx, st, from, limit, chain{
		contains: func(q *board.Placement) bool { return q.Point() == p },
		previous: func(q *board.Placement) board.CommitRef {
			return board.CommitRef{Block: p.Block(), Version: q.PreviousVersion}
		},
	})
}

// OfUser is like OfTile, for a user's own and imported placements.
func OfUser(ctx context.Context, st store.Journals, user board.UserID, from board.HistoryCursor, limit int) ([]board.Placement, board.HistoryCursor, error) {
	return readHistory(ctx, st, from, limit, chain{
		contains: func(q *board.Placement) bool { return q.User == user && InUserHistory(q) },
		previous: func(q *board.Placement) board.CommitRef { return q.UserPrevious },
	})
}

// InUserHistory reports whether a placement is a user's own or an imported one, as opposed to an operator's write.
func InUserHistory(p *board.Placement) bool {
	return p.Kind == board.KindUser || p.Kind == board.KindImport
}

// ImportedArea is set in the nonce of an imported placement that is part of a moderator's rectangle or circle.
// The other bits are the position of its row in the files.
const ImportedArea = 1 << 63

// ByPlayer reports whether a placement counts in rankings and totals. An imported picture or area counts for nobody, like a stamp.
func ByPlayer(p *board.Placement) bool {
	return p.Kind == board.KindUser || p.Kind == board.KindImport && p.User != board.PictureUser && p.Nonce&ImportedArea == 0
}

// chain defines a history: which placements belong to it, and where each one's predecessor is.
type chain struct {
	contains func(*board.Placement) bool
	previous func(*board.Placement) board.CommitRef
}

// last returns the index of the history's newest placement at or before index, or -1.
func (c *chain) last(commit *store.BlockCommit, index int) int {
	for i := min(index, len(commit.Placements)-1); i >= 0; i-- {
		if c.contains(&commit.Placements[i]) {
			return i
		}
	}
	return -1
}

func readHistory(ctx context.Context, st store.Journals, at board.HistoryCursor, limit int, c chain) ([]board.Placement, board.HistoryCursor, error) {
	var (
		found  []board.Placement
		commit store.BlockCommit
		loaded board.CommitRef
		err    error
	)
	for first := true; len(found) < limit && !at.End(); first = false {
		if at.Entry != loaded {
			commit, err = journal.ReadCommit(ctx, st, at.Entry)
			badCursor := first && errors.Is(err, store.ErrNotFound) // reported below
			if err != nil && !badCursor {
				return nil, at, fmt.Errorf("history: %w", err)
			}
			loaded = at.Entry
		}
		i := c.last(&commit, int(at.Index))
		switch {
		case i < 0 && first:
			return nil, at, fmt.Errorf("history: %v commit %d, index %d: %w", store.Block(at.Block), at.Version, at.Index, board.ErrCursor)
		case i < 0:
			return nil, at, fmt.Errorf("history: %v commit %d lacks the placement that a newer one links to: %w", store.Block(at.Block), at.Version, store.ErrCorrupt)
		}
		p := &commit.Placements[i]
		found = append(found, *p)
		next := board.NewestIn(c.previous(p))
		if next.Entry == at.Entry { // an earlier record of the same commit
			if i == 0 {
				return nil, at, fmt.Errorf("history: %v commit %d links to itself: %w", store.Block(at.Block), at.Version, store.ErrCorrupt)
			}
			next.Index = uint16(i - 1)
		}
		at = next
	}
	return found, at, nil
}

// hiddenReadsMax is how many hidden placements one page of a public history skips. After that the page ends, even if it is empty.
const hiddenReadsMax = 200

// Pages reads a page of a history, like OfTile and OfUser.
type Pages func(from board.HistoryCursor, limit int) ([]board.Placement, board.HistoryCursor, error)

// PublicPage returns up to limit public placements of a history, and the cursor of the next page. It may return fewer, or none, before the end.
// The history ends where the current event began.
func (r *Rule) PublicPage(read Pages, from board.HistoryCursor, limit int) (public []board.Placement, next board.HistoryCursor, err error) {
	next = from
	for hidden := 0; len(public) < limit && hidden < hiddenReadsMax && !next.End(); {
		var found []board.Placement
		if found, next, err = read(next, limit-len(public)); err != nil {
			return nil, next, err
		}
		for i := range found {
			switch p := &found[i]; {
			case !r.InEvent(p):
				return public, board.HistoryCursor{}, nil
			case r.Public(p):
				public = append(public, *p)
			default:
				hidden++
			}
		}
	}
	return public, next, nil
}
