package stream

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

const (
	recentMinutes = 30 // how many minutes Recent counts
	// recentChangesMax is how many placements Recent keeps, with about 80 bytes each. It drops the oldest ones.
	recentChangesMax = 100_000
	// recentRowsMax is how far back Recent begins in the event journal. A busy board gets about two rows a second.
	recentRowsMax = recentMinutes * 60 * 3
)

// Recent follows the end of the event journal. It reads only when somebody asks, and then only the new rows.
// It is safe for concurrent use.
type Recent struct {
	store history.Reader
	rules *history.RuleCache

	mu        sync.Mutex
	next      uint64        // the row to read
	perSecond map[int64]int // placements by Unix second
	changes   []board.TileChange
	droppedMs int64 // the time of the newest placement that did not fit into changes
}

// NewRecent returns a Recent for the board in a store.
func NewRecent(st history.Reader) *Recent {
	return &Recent{store: st, rules: history.NewRuleCache(st), next: 1, perSecond: map[int64]int{}}
}

// Read returns the players' placements before a time, which must not go back by much between calls.
func (r *Recent) Read(ctx context.Context, nowMs int64) (board.RecentChanges, error) {
	rule, err := r.rules.Latest(ctx)
	if err != nil {
		return board.RecentChanges{}, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	sinceMs := max(nowMs-board.RecentMs, store.EventStartMs(rule.Jobs(), nowMs))
	if err := r.catchUp(ctx, sinceMs); err != nil {
		return board.RecentChanges{}, fmt.Errorf("history: recent placements: %w", err)
	}
	r.changes = slices.DeleteFunc(r.changes, func(c board.TileChange) bool { return c.AtMs < sinceMs })
	minutesAgo := func(second int64) int64 { return max(nowMs/1000-second, 0) / 60 }
	maps.DeleteFunc(r.perSecond, func(second int64, _ int) bool { return minutesAgo(second) >= recentMinutes })

	recent := board.RecentChanges{PerMinute: make([]int, recentMinutes), Cut: r.droppedMs >= sinceMs}
	for second, count := range r.perSecond {
		recent.PerMinute[recentMinutes-1-minutesAgo(second)] += count
	}
	recent.Changes = make([]board.TileChange, 0, len(r.changes))
	for _, c := range r.changes {
		if rule.RolledBack(c.User, c.Tile, c.AtMs) {
			recent.RolledBack = append(recent.RolledBack, c)
		} else if !rule.Cleared(c.Tile, c.AtMs) {
			recent.Changes = append(recent.Changes, c)
		}
	}
	return recent, nil
}

// catchUp counts the placements of the new rows, and keeps those from sinceMs on. After an error, the next call continues.
func (r *Recent) catchUp(ctx context.Context, sinceMs int64) error {
	head, err := r.store.Head(ctx, store.Events())
	if err != nil || head.Version < r.next {
		return err
	}
	r.next = max(r.next, head.Version-min(head.Version, recentRowsMax))
	for row, err := range eventRows(ctx, store.UpTo(r.store, head.Version), r.next) {
		if err != nil {
			return err
		}
		for i := range row.Placements {
			p := &row.Placements[i]
			if p.Kind != board.KindUser {
				continue
			}
			r.perSecond[p.AtMs/1000]++
			if p.AtMs >= sinceMs {
				r.changes = append(r.changes, board.TileChange{Tile: p.Point(), User: p.User, AtMs: p.AtMs, Colour: p.Colour})
			}
		}
		if extra := len(r.changes) - recentChangesMax; extra > 0 {
			r.droppedMs, r.changes = r.changes[extra-1].AtMs, r.changes[extra:]
		}
		r.next++
	}
	return nil
}
