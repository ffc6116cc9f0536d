package load

import (
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// FindStale returns the accepted placements that a fetched board lacks, although the journals have them. These are not lost:
// the node has served an old board. FindStale reads the histories of their tiles, which come from the journals.
// Close the users' sessions first, so that no further answer arrives.
func FindStale(ctx context.Context, api *client.API, answers *ledger.Ledger, fetched ledger.Board) (map[ledger.Position]bool, error) {
	stale := map[ledger.Position]bool{}
	for _, p := range answers.Beyond(fetched) {
		found, err := inHistory(ctx, api, p)
		if err != nil {
			return nil, fmt.Errorf("read the history of the tile %v, which the board lacks: %w", p.At, err)
		}
		if found {
			stale[ledger.Position{Chunk: p.At.Chunk(), Sequence: p.Sequence}] = true
		}
	}
	return stale, nil
}

// inHistory reports whether an accepted placement is in its tile's history.
func inHistory(ctx context.Context, api *client.API, p ledger.Placement) (bool, error) {
	for token := ""; ; {
		page, err := api.TileHistory(ctx, p.At.X, p.At.Y, token, 0)
		if err != nil {
			return false, err
		}
		if i := slices.IndexFunc(page.Items, func(item board.HistoryItem) bool { return item.Sequence <= p.Sequence }); i >= 0 {
			return page.Items[i].Sequence == p.Sequence && page.Items[i].Colour == p.Colour, nil
		}
		if page.Next == "" {
			return false, nil
		}
		token = page.Next
	}
}
