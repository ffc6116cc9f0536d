package query

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// ErrBounds says that a tile does not lie on the board.
var ErrBounds = errors.New("actors: tile outside the board")

// Tile returns who placed a tile and when. It asks the block which commit placed the tile last, and reads that commit
// from the journal. So the answer never contradicts the board.
//
// A placement is either public or hidden; history.Rule decides. A moderator's rollback hides the placements that it
// reverts, and the rollback's own writes are hidden too. Tile never names a player whose placement is hidden.
func (r *Reader) Tile(ctx context.Context, p board.Point) (board.TileDetails, error) {
	if !r.node.Settings().Bounds().Contains(p) {
		return board.TileDetails{X: p.X, Y: p.Y}, ErrBounds
	}
	tile, err := r.tileState(ctx, p)
	details := board.TileDetails{X: p.X, Y: p.Y, Colour: tile.Colour}
	if err != nil || tile.Version == 0 { // version 0: nobody has ever placed the tile
		return details, err
	}
	last, public, err := r.newestPlacements(ctx, p, tile.Version)
	if err != nil || last == nil {
		return details, r.reportStoreError("read_tile", store.Block(p.Block()), err)
	}
	shown, restored := attribution(tile.Colour, last, public)
	details.Placed = true
	details.User = shown.User
	details.AtMs = shown.AtMs
	details.Kind = shown.Kind
	details.Sequence = shown.Sequence
	details.Painter = restored // after a rollback, the details also say whose colour is back
	return details, nil
}

// attribution chooses the placement that a tile's details show. It gets the tile's current colour, its last placement,
// and its newest public placement, which may be nil.
// If a rollback has brought back the colour of a player's placement, the second result is that placement.
func attribution(
	colour board.Colour, last, public *board.Placement,
) (shown board.HistoryItem, restored *board.HistoryItem) {
	shown = last.HistoryItem()
	hasPublicColour := public != nil && public.Colour == colour
	lastIsByJob := !isByPlayer(last)
	switch {
	case public == last:
		// Nothing is hidden.
	case hasPublicColour && public.Kind == board.KindStamp:
		// The tile has the colour that a stamp gave it. Show the stamp, and not the hidden placements after it.
		shown = public.HistoryItem()
	case lastIsByJob:
		// The tile was written by a rollback or an undo, or by a clear or stamp that has been reverted since. All are
		// shown as a rollback.
		shown.Kind = board.KindRollback.String()
		if hasPublicColour && isByPlayer(public) {
			restored = new(public.HistoryItem())
		}
	case hasPublicColour:
		// A player's hidden placement did not change the colour, so its rollback had nothing to write.
		shown = public.HistoryItem()
	default:
		// The tile still has the colour of a player's hidden placement. Do not name that player.
		shown.Kind = board.KindRollback.String()
		shown.User = board.ModeratorName
	}
	return shown, restored
}

// isByPlayer reports whether a player, and not a job, made a placement. Only such placements are in a user's history.
func isByPlayer(p *board.Placement) bool { return history.InUserHistory(p) }

// newestPlacements returns a tile's last placement in the commit with the given version, and the tile's newest public
// placement.
//   - If the last placement is public, both results are the same pointer.
//   - public is nil if the current event (round of painting) has no public placement of the tile. It is also nil if
//     the search gives up, after 200 hidden placements (history.Rule.PublicPage).
//   - Both are nil for a blank tile (colour 0) that nobody has painted in the current event.
//   - If a clear skipped the tile because a player had painted it blank, both results describe that clear.
func (r *Reader) newestPlacements(
	ctx context.Context, p board.Point, version uint64,
) (last, public *board.Placement, err error) {
	const limit = 1
	pages := r.pagesOfTile(ctx, p)
	// Read one page of the tile's history, with one placement. NewestIn makes a cursor at the end of the commit.
	found, next, err := pages(board.NewestIn(board.CommitRef{Block: p.Block(), Version: version}), limit)
	if errors.Is(err, board.ErrCursor) {
		err = fmt.Errorf("commit %d does not place tile %v: %w", version, p, store.ErrCorrupt)
	}
	if err != nil {
		return nil, nil, err
	}
	last = &found[0]
	// If a job wrote the last placement, the rule must be new enough to know that job.
	rule, err := r.publicRule.Including(ctx, last)
	if err != nil {
		return nil, nil, err
	}
	isBlank := last.Colour == 0
	switch {
	case !rule.InEvent(last) && isBlank: // blank since before the current event
		return nil, nil, nil
	case rule.Public(last):
		public = last
	default:
		public, err = r.beneath.find(rule, p, pages, next)
	}
	if isBlank && public != nil && isByPlayer(public) {
		last, public = showSkippedClear(rule, p, last, public)
	}
	return last, public, err
}

// showSkippedClear handles a tile that was already blank when a clear covered it. A clear skips blank tiles, so the
// tile's history lacks the clear. The tile's details should still show the clear, and not the earlier player.
//
// If the clear came after publicPlacement, the function overwrites *lastPlacement with the clear's kind, user and time,
// and returns that pointer twice. Otherwise it returns both placements unchanged.
func showSkippedClear(
	rule *history.Rule, p board.Point, lastPlacement, publicPlacement *board.Placement,
) (newLast, newPublic *board.Placement) {
	clearedAtMs, wasCleared := rule.LastClear(p)
	if !wasCleared || clearedAtMs < publicPlacement.AtMs {
		return lastPlacement, publicPlacement
	}
	lastPlacement.Kind = board.KindClear
	lastPlacement.User = board.ModeratorName
	lastPlacement.AtMs = clearedAtMs
	return lastPlacement, lastPlacement
}

// tileState asks the tile's block for its colour and the commit that placed it last.
func (r *Reader) tileState(ctx context.Context, p board.Point) (region.TileState, error) {
	// An edge runs no blocks, and asks another node, its owner. Fail at once if that node is unreachable.
	if err := r.node.CheckOwner(); err != nil {
		return region.TileState{}, err
	}
	tile, err := node.Ask(ctx, func(reply func(region.TileState)) {
		r.router.ToBlock(p.Block(), region.GetTile{At: p, Reply: reply})
	})
	if err == nil && !tile.OK {
		err = fmt.Errorf("actors: tile %v: block is not loaded", p)
	}
	return tile, err
}

// TileHistory returns up to query.Limit placements of a tile, newest first, and the cursor of the next page. A zero
// query.From asks for the first page. Even a short or empty page may have a next page.
//
// For the first page, it returns ErrBounds if the tile is off the board. It returns board.ErrCursor for a cursor of
// another history.
func (r *Reader) TileHistory(
	ctx context.Context, p board.Point, query board.HistoryQuery,
) ([]board.HistoryItem, board.HistoryCursor, error) {
	if query.From == (board.HistoryCursor{}) && !r.node.Settings().Bounds().Contains(p) {
		return nil, query.From, ErrBounds
	}
	return r.AnyTileHistory(ctx, p, query)
}

// AnyTileHistory is like TileHistory, but also reads a tile that lies outside the board because the board has shrunk.
func (r *Reader) AnyTileHistory(
	ctx context.Context, p board.Point, query board.HistoryQuery,
) ([]board.HistoryItem, board.HistoryCursor, error) {
	if query.From == (board.HistoryCursor{}) {
		tile, err := r.tileState(ctx, p)
		if err != nil {
			return nil, query.From, err
		}
		query.From = board.NewestIn(board.CommitRef{Block: p.Block(), Version: tile.Version})
	} else if query.From.Block != p.Block() {
		return nil, query.From, fmt.Errorf("actors: history of tile %v: %w", p, board.ErrCursor)
	}
	items, next, err := r.readPage(ctx, r.pagesOfTile(ctx, p), query)
	return items, next, r.reportStoreError("tile_history", store.Block(p.Block()), err)
}

// pagesOfTile returns a function that reads one page of a tile's history, newest first, including hidden placements.
func (r *Reader) pagesOfTile(ctx context.Context, p board.Point) history.Pages {
	return history.OfTile(ctx, r.node.Cached(r.node.Store), p)
}

// UserHistory is like TileHistory, for the placements of one user. An unknown user has an empty history.
//
// The newest placement may be missing for a moment (RemovalDelayMs in package user). The history starts at the commit
// that the user's row names. The shard updates that row only when it removes the placement from its outbox (ADR 0010).
func (r *Reader) UserHistory(
	ctx context.Context, user board.UserID, query board.HistoryQuery,
) ([]board.HistoryItem, board.HistoryCursor, error) {
	partition := store.Shard(user.Shard())
	if query.From == (board.HistoryCursor{}) {
		row, err := store.ReadUserRow(ctx, r.node.Store, user)
		if err != nil {
			return nil, query.From, r.reportStoreError("user_history", partition, err)
		}
		query.From = board.NewestIn(row.LastApplied)
	}
	pages := func(from board.HistoryCursor, limit int) ([]board.Placement, board.HistoryCursor, error) {
		return history.OfUser(ctx, r.node.Cached(r.node.Store), user, from, limit)
	}
	items, next, err := r.readPage(ctx, pages, query)
	return items, next, r.reportStoreError("user_history", partition, err)
}

// readPage reads a page of a history. With query.WithHidden, it marks the hidden placements. Otherwise it leaves them
// out.
func (r *Reader) readPage(
	ctx context.Context, pages history.Pages, query board.HistoryQuery,
) ([]board.HistoryItem, board.HistoryCursor, error) {
	var next board.HistoryCursor
	rule, err := r.publicRule.Current(ctx)
	if err != nil {
		return nil, next, err
	}
	var found []board.Placement
	if query.WithHidden {
		found, next, err = pages(query.From, query.Limit)
	} else {
		found, next, err = rule.PublicPage(pages, query.From, query.Limit)
	}
	items := make([]board.HistoryItem, len(found))
	for i := range found {
		items[i] = found[i].HistoryItem()
		items[i].Hidden = !rule.Public(&found[i])
	}
	return items, next, err
}

// reportStoreError counts, logs and wraps an error from reading the store. operation labels the metric. A nil error
// stays nil. board.ErrCursor is returned unreported, because an invalid cursor is the client's mistake. A read that its
// caller has cancelled is no failure of the store either, so its error is only wrapped.
func (r *Reader) reportStoreError(operation string, p store.Partition, err error) error {
	if err == nil || errors.Is(err, board.ErrCursor) {
		return err
	}
	if !errors.Is(err, context.Canceled) {
		r.node.StoreFailed(operation, p.String(), err)
	}
	return fmt.Errorf("actors: %w", err)
}
