package history

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"sort"
	"sync/atomic"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// Changed says how new jobs change the public past.
type Changed struct {
	Placements int                 // players' placements that they hide, or make public again
	Events     []board.EventEffect // the finished events whose pages change, oldest first
}

// CountChanged returns how new jobs change the public past. after is before plus the new jobs.
//
// Cost: for a job with users, it reads each of their placements since SinceMs. For any other job, it reads the journals of the job's
// rectangle and period.
func CountChanged(ctx context.Context, st Reader, before, after []store.Job) (Changed, error) {
	var ofAll []*store.Job
	sinceMs := map[board.UserID]int64{}
	for i := len(before); i < len(after); i++ {
		switch j := OriginalJob(after, after[i].Number); {
		case j == nil || j.Paints():
		case len(j.Users) == 0:
			ofAll = append(ofAll, j)
		default:
			for _, user := range j.Users {
				if since, ok := sinceMs[user]; !ok || j.SinceMs < since {
					sinceMs[user] = j.SinceMs
				}
			}
		}
	}
	var sources []iter.Seq2[*board.Placement, error]
	for _, j := range ofAll {
		sources = append(sources, inPeriodOf(ctx, st, j))
	}
	for user, since := range sinceMs {
		sources = append(sources, PlacedSince(ctx, st, user, since))
	}
	old, next := NewRule(before), NewRule(after)
	events := old.FinishedEvents()
	counts := make([]atomic.Int64, len(events)+1) // by event; the current one is last
	err := journal.ForUsers(len(sources), func(i int) error {
		earlier := ofAll[:min(i, len(ofAll))] // the sources of these jobs count their own placements
		for p, err := range sources[i] {
			if err != nil {
				return fmt.Errorf("history: count hidden placements: %w", err)
			}
			counted := slices.ContainsFunc(earlier, func(j *store.Job) bool { return j.Covers(p.Point(), p.AtMs) })
			if !counted && InUserHistory(p) && old.Public(p) != next.Public(p) {
				counts[sort.Search(len(events), func(i int) bool { return p.AtMs < events[i].EndMs })].Add(1)
			}
		}
		return nil
	})
	changed := Changed{Placements: int(counts[len(events)].Load())}
	for i, e := range events {
		count := int(counts[i].Load())
		changed.Placements += count
		if count > 0 || changesJobOf(e, old, next, ofAll) {
			changed.Events = append(changed.Events, board.EventEffect{Number: e.Number, Placements: count})
		}
	}
	return changed, err
}

// changesJobOf reports whether the next rule hides or brings back a stamp or a clear of a finished event.
// ofAll are the rollbacks of everybody's placements that begin or end with that rule.
func changesJobOf(e Event, old, next *Rule, ofAll []*store.Job) bool {
	active := func(r *Rule, j *store.Job) bool { return r.clears[j.Number] != nil || r.stamps[j.Number] != nil }
	for i := range old.jobs {
		j := &old.jobs[i]
		if !j.Paints() || j.AtMs <= e.StartMs || j.AtMs >= e.EndMs {
			continue
		}
		selects := func(r *store.Job) bool { return r.Rect.Overlaps(j.Rect) && j.AtMs >= r.SinceMs && j.AtMs <= r.EndMs() }
		if active(old, j) != active(next, j) || active(next, j) && slices.ContainsFunc(ofAll, selects) {
			return true
		}
	}
	return false
}

// inPeriodOf yields the placements in a job's rectangle and period, block by block.
func inPeriodOf(ctx context.Context, st Reader, j *store.Job) iter.Seq2[*board.Placement, error] {
	return func(yield func(*board.Placement, error) bool) {
		blocks, err := BlocksOf(ctx, st, j.Rect)
		more := true
		for i := 0; i < len(blocks) && err == nil && more; i++ {
			var at journal.Position
			if at.Version, err = journal.SeekTime(ctx, st, blocks[i], j.SinceMs); err != nil {
				break
			}
			err = at.Advance(ctx, st, blocks[i], j.EndMs()+journal.LateMsMax, func(p *board.Placement) {
				more = more && (!j.Covers(p.Point(), p.AtMs) || yield(p, nil))
			})
		}
		if err != nil && more {
			yield(nil, err)
		}
	}
}

// userPage is how many placements of a user's history are read at once.
const userPage = 64

// PlacedSince yields a user's placements back to a time, newest first. The newest may not be in a journal yet; it then has only a user, a tile and a time.
func PlacedSince(ctx context.Context, st Reader, user board.UserID, sinceMs int64) iter.Seq2[*board.Placement, error] {
	return func(yield func(*board.Placement, error) bool) {
		row, err := store.ReadUserRow(ctx, st, user)
		var found []board.Placement
		if row.Turn > 0 && row.Sequence == 0 {
			found = append(found, board.Placement{Chunk: row.At.Chunk(), Tile: uint16(row.At.Tile()), User: user, AtMs: row.AtMs})
		}
		for next := board.NewestIn(row.LastApplied); err == nil; found, next, err = OfUser(ctx, st, user, next, userPage) {
			for i := range found {
				if found[i].AtMs < sinceMs || !yield(&found[i], nil) { // a user's timestamps never decrease
					return
				}
			}
			if next.End() {
				return
			}
		}
		yield(nil, fmt.Errorf("user %q: %w", user, err))
	}
}
