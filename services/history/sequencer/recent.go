package sequencer

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

const (
	// recentMinutes is how many minutes Recent counts.
	recentMinutes = 30
	// recentChangesMax is how many placements Recent keeps, with about 80 bytes each. It drops the oldest ones.
	recentChangesMax = 100_000
	// rowsPerSecondMax is a generous estimate. A busy board gets about two rows a second.
	rowsPerSecondMax = 3
	// recentRowsMax is how far back Recent begins in the event journal.
	recentRowsMax = recentMinutes * 60 * rowsPerSecondMax
	// searchedRowsMin is how many unread rows are worth a search for the first recent one.
	searchedRowsMin = 64
)

// Recent keeps the placements of the last minutes, on the whole board. It takes them from the event journal.
// It reads only when somebody asks, and then only the new rows. It is safe for concurrent use.
type Recent struct {
	store history.Reader
	rules *history.RuleCache

	mu        sync.Mutex    // guards the fields below
	next      uint64        // the row to read
	perSecond map[int64]int // counts of placements, by Unix second
	changes   []board.TileChange
	droppedMs int64 // the time of the newest placement that did not fit into changes
}

// NewRecent returns a Recent for the board in a store.
func NewRecent(st history.Reader, rules *history.RuleCache) *Recent {
	return &Recent{store: st, rules: rules, next: 1, perSecond: map[int64]int{}}
}

// Read returns the players' placements of the minutes before nowMs. That time must not go back by much between calls.
func (r *Recent) Read(ctx context.Context, nowMs int64) (board.RecentChanges, error) {
	rule, err := r.rules.Latest(ctx)
	if err != nil {
		return board.RecentChanges{}, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	eventStartMs := store.EventStartMs(rule.Jobs(), nowMs)
	sinceMs := max(nowMs-board.RecentMs, eventStartMs)
	if err := r.catchUp(ctx, nowMs, sinceMs); err != nil {
		return board.RecentChanges{}, fmt.Errorf("history: recent placements: %w", err)
	}
	r.changes = slices.DeleteFunc(r.changes, func(c board.TileChange) bool { return c.AtMs < sinceMs })

	recent := board.RecentChanges{
		PerMinute: r.countPerMinute(nowMs),
		Changes:   make([]board.TileChange, 0, len(r.changes)),
		Cut:       r.droppedMs >= sinceMs,
	}
	for _, change := range r.changes {
		if rule.RolledBack(change.User, change.Tile, change.AtMs) {
			recent.RolledBack = append(recent.RolledBack, change)
		} else if !rule.Cleared(change.Tile, change.AtMs) {
			recent.Changes = append(recent.Changes, change)
		}
	}
	return recent, nil
}

// countPerMinute returns the counts of the last recentMinutes, oldest first. It forgets the seconds before them.
func (r *Recent) countPerMinute(nowMs int64) []int {
	perMinute := make([]int, recentMinutes)
	for second, count := range r.perSecond {
		secondsAgo := max(nowMs/1000-second, 0)
		minutesAgo := secondsAgo / 60
		if minutesAgo >= recentMinutes {
			delete(r.perSecond, second)
			continue
		}
		perMinute[recentMinutes-1-minutesAgo] += count
	}
	return perMinute
}

// catchUp reads the new rows. After an error, the next call continues.
func (r *Recent) catchUp(ctx context.Context, nowMs, sinceMs int64) error {
	head, err := r.store.Head(ctx, store.Events())
	if err != nil || head.Version < r.next {
		return err
	}
	if head.Version-r.next > recentRowsMax {
		r.next = head.Version - recentRowsMax
	}
	if err := r.skipOldRows(ctx, head.Version, nowMs-recentMinutes*60_000-journal.LateMsMax); err != nil {
		return err
	}
	for row, err := range eventRows(ctx, store.UpTo(r.store, head.Version), r.next) {
		if err != nil {
			return err
		}
		r.add(row.Placements, sinceMs)
		r.next++
		worker.Yield()
	}
	return nil
}

// skipOldRows advances next by a binary search, over rows up to last whose placements are all earlier than a time.
// It stops when few rows are left.
func (r *Recent) skipOldRows(ctx context.Context, last uint64, atMs int64) error {
	isLater := func(p board.Placement) bool { return p.AtMs >= atMs }
	for last-r.next > searchedRowsMin {
		middle := r.next + (last-r.next)/2
		isOld := false // a row of a table has no time, and does not count as old
		for row, err := range eventRows(ctx, store.UpTo(r.store, middle), middle) {
			if err != nil {
				return err
			}
			isOld = len(row.Placements) > 0 && !slices.ContainsFunc(row.Placements, isLater)
		}
		if isOld {
			r.next = middle + 1
		} else {
			last = middle
		}
	}
	return nil
}

// add counts the players' placements, and keeps those from sinceMs on.
func (r *Recent) add(placements []board.Placement, sinceMs int64) {
	for i := range placements {
		p := &placements[i]
		if p.Kind != board.KindUser {
			continue
		}
		r.perSecond[p.AtMs/1000]++
		if p.AtMs >= sinceMs {
			change := board.TileChange{Tile: p.Point(), User: p.User, AtMs: p.AtMs, Colour: p.Colour}
			r.changes = append(r.changes, change)
		}
	}
	if excess := len(r.changes) - recentChangesMax; excess > 0 {
		r.droppedMs = r.changes[excess-1].AtMs
		r.changes = r.changes[excess:]
	}
}
