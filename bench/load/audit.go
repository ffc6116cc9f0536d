package load

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// Audit is what the node and the listeners show after a storm.
type Audit struct {
	After     ledger.Board             // the last board fetched
	Stale     map[ledger.Position]bool // see ledger.Evidence
	Divergent []string                 // how listeners differ from After
}

// Audit stops the users, and waits up to timeout for the board and the listeners to catch up. Call it after Run.
//
// The users stop first, because an overloaded node may still answer. The board may lack such a late placement, and its
// user would go on to the next one. A user who still waits therefore counts as Unanswered for good.
func (s *Storm) Audit(ctx context.Context, api *client.API, l *Listeners, timeout time.Duration) (Audit, error) {
	for _, p := range s.players {
		p.stop()
	}
	body, divergent, err := l.Settle(ctx, api, s.Ledger, timeout)
	if err != nil {
		return Audit{}, err
	}
	after, err := Board(body)
	if err != nil {
		return Audit{}, err
	}
	stale, err := findStale(ctx, api, s.Ledger, after)
	if err != nil {
		return Audit{}, err
	}
	return Audit{After: after, Stale: stale, Divergent: divergent}, nil
}

// findStale returns the accepted placements that a fetched board lacks, although the journals have them. These are not
// lost: the node has served an old board. findStale reads the histories of their tiles, which come from the journals.
func findStale(
	ctx context.Context, api *client.API, answers *ledger.Ledger, fetched ledger.Board,
) (map[ledger.Position]bool, error) {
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
		i := slices.IndexFunc(page.Items, func(item board.HistoryItem) bool { return item.Sequence <= p.Sequence })
		if i >= 0 {
			return page.Items[i].Sequence == p.Sequence && page.Items[i].Colour == p.Colour, nil
		}
		if page.Next == "" {
			return false, nil
		}
		token = page.Next
	}
}
