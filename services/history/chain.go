package history

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// OfTile returns the history of a tile. Each call of the result returns up to limit placements, newest first, and the
// cursor of the next page. The page at a given cursor never changes.
// The error wraps board.ErrCursor if the cursor is not of this history. The result is not safe for concurrent use.
//
// It costs one read of the journal for each commit, even if a commit spans several pages.
func OfTile(ctx context.Context, st store.Journals, at board.Point) Pages {
	tileChain := chain{
		contains: func(p *board.Placement) bool { return p.Point() == at },
		previous: func(p *board.Placement) board.CommitRef {
			return board.CommitRef{Block: at.Block(), Version: p.PreviousVersion}
		},
	}
	return func(from board.HistoryCursor, limit int) ([]board.Placement, board.HistoryCursor, error) {
		return tileChain.readPage(ctx, st, from, limit)
	}
}

// OfUser reads one page of a user's own and imported placements, as the result of OfTile does for a tile.
func OfUser(
	ctx context.Context, st store.Journals, user board.UserID, from board.HistoryCursor, limit int,
) ([]board.Placement, board.HistoryCursor, error) {
	userChain := chain{
		contains: func(p *board.Placement) bool { return p.User == user && InUserHistory(p) },
		previous: func(p *board.Placement) board.CommitRef { return p.UserPrevious },
	}
	return userChain.readPage(ctx, st, from, limit)
}

// chain defines a history: which placements belong to it, and which commit has the one before each.
type chain struct {
	contains func(*board.Placement) bool
	previous func(*board.Placement) board.CommitRef

	commit store.BlockCommit // the one that was read last
	loaded board.CommitRef   // identifies commit, so that it is not read twice
}

// readPage follows the chain from a cursor. It returns up to limit placements, and the cursor after them.
func (c *chain) readPage(
	ctx context.Context, st store.Journals, cursor board.HistoryCursor, limit int,
) ([]board.Placement, board.HistoryCursor, error) {
	var page []board.Placement
	for len(page) < limit && !cursor.End() {
		// The first cursor comes from the caller, and may be wrong. The others come from the journal.
		fromCaller := len(page) == 0
		if cursor.CommitRef != c.loaded {
			commit, err := journal.ReadCommit(ctx, st, cursor.CommitRef)
			if fromCaller && errors.Is(err, store.ErrNotFound) {
				return nil, cursor, cursorError(cursor)
			}
			if err != nil {
				return nil, cursor, fmt.Errorf("history: %w", err)
			}
			c.commit, c.loaded = commit, cursor.CommitRef
		}
		index, ok := c.newestIn(&c.commit, int(cursor.Index))
		if !ok && fromCaller {
			return nil, cursor, cursorError(cursor)
		}
		if !ok {
			return nil, cursor, linkError(cursor, "lacks the placement that a newer one links to")
		}
		p := &c.commit.Placements[index]
		page = append(page, *p)

		next := board.NewestIn(c.previous(p))
		if next.CommitRef == cursor.CommitRef { // the previous placement is an earlier one of the same commit
			if index == 0 {
				return nil, cursor, linkError(cursor, "links to itself")
			}
			next.Index = uint16(index - 1)
		}
		cursor = next
	}
	return page, cursor, nil
}

// newestIn returns the index of the chain's last placement in a commit, up to and including maxIndex.
func (c *chain) newestIn(commit *store.BlockCommit, maxIndex int) (index int, ok bool) {
	for i := min(maxIndex, len(commit.Placements)-1); i >= 0; i-- {
		if c.contains(&commit.Placements[i]) {
			return i, true
		}
	}
	return 0, false
}

func cursorError(at board.HistoryCursor) error {
	return fmt.Errorf("history: %v commit %d, index %d: %w",
		store.Block(at.Block), at.Version, at.Index, board.ErrCursor)
}

func linkError(at board.HistoryCursor, problem string) error {
	return fmt.Errorf("history: %v commit %d %s: %w", store.Block(at.Block), at.Version, problem, store.ErrCorrupt)
}

// hiddenReadsMax is how many hidden placements one page of a public history skips.
// After that the page ends, even if it is empty.
const hiddenReadsMax = 200

// Pages reads a page of a history. See OfTile and OfUser.
type Pages func(from board.HistoryCursor, limit int) ([]board.Placement, board.HistoryCursor, error)

// PublicPage returns up to limit public placements of a history, and the cursor of the next page.
// It may return fewer, or none, before the end. The history ends where the current event began.
func (r *Rule) PublicPage(
	read Pages, from board.HistoryCursor, limit int,
) ([]board.Placement, board.HistoryCursor, error) {
	var public []board.Placement
	cursor := from
	hidden := 0
	for len(public) < limit && hidden < hiddenReadsMax && !cursor.End() {
		page, next, err := read(cursor, limit-len(public))
		if err != nil {
			return nil, next, err
		}
		cursor = next
		for i := range page {
			p := &page[i]
			switch {
			case !r.InEvent(p):
				return public, board.HistoryCursor{}, nil
			case r.Public(p):
				public = append(public, *p)
			default:
				hidden++
			}
		}
	}
	return public, cursor, nil
}

// userPageLength is how many placements PlacedSince reads at once.
const userPageLength = 64

// PlacedSince yields a user's placements back to a time, newest first.
// The newest may not be in a journal yet. It then has only a user, a tile and a time.
func PlacedSince(ctx context.Context, st Reader, user board.UserID, sinceMs int64) iter.Seq2[*board.Placement, error] {
	return func(yield func(*board.Placement, error) bool) {
		row, err := store.ReadUserRow(ctx, st, user)
		if err != nil {
			yield(nil, fmt.Errorf("user %q: %w", user, err))
			return
		}
		// A row gets its sequence number once the placement is on the board.
		stillInOutbox := row.Turn > 0 && row.Sequence == 0
		if stillInOutbox {
			newest := &board.Placement{Chunk: row.At.Chunk(), Tile: uint16(row.At.Tile()), User: user, AtMs: row.AtMs}
			if newest.AtMs < sinceMs || !yield(newest, nil) {
				return
			}
		}
		cursor := board.NewestIn(row.LastApplied)
		for !cursor.End() {
			page, next, err := OfUser(ctx, st, user, cursor, userPageLength)
			if err != nil {
				yield(nil, fmt.Errorf("user %q: %w", user, err))
				return
			}
			for i := range page {
				// A user's timestamps never decrease, so the first one that is too old ends the walk.
				if page[i].AtMs < sinceMs || !yield(&page[i], nil) {
					return
				}
			}
			cursor = next
		}
	}
}
