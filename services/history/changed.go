package history

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"sort"
	"sync/atomic"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// Changed says how new jobs change the public past.
type Changed struct {
	Placements int                 // how many placements of users they hide, or make public again
	Events     []board.EventEffect // the finished events whose public past changes, oldest first
}

// CountChanged returns how new jobs change the public past.
// The list after has the jobs of before, and then the new ones.
//
// Cost: for a rollback of some users, it reads each of their placements since the job's SinceMs.
// For a rollback of everybody's placements, it reads the journals of the job's rectangle and period.
func CountChanged(ctx context.Context, st Reader, before, after []store.Job) (Changed, error) {
	change := newRuleChange(before, after)
	events := change.before.FinishedEvents()
	counts, err := change.countByEvent(ctx, st, events)

	var changed Changed
	for i := range counts {
		changed.Placements += int(counts[i].Load())
	}
	for i, event := range events {
		count := int(counts[i].Load())
		if count > 0 || change.affectsClearOrStampOf(event) {
			changed.Events = append(changed.Events, board.EventEffect{Number: event.Number, Placements: count})
		}
	}
	return changed, err
}

// ruleChange has the rules before and after some new jobs, and the rollbacks that those jobs start or undo.
type ruleChange struct {
	before, after  *Rule
	rollbacksOfAll []*store.Job           // those that select everybody's placements
	userSinceMs    map[board.UserID]int64 // for the rollbacks that name users: each user's earliest SinceMs
}

func newRuleChange(before, after []store.Job) *ruleChange {
	c := &ruleChange{before: NewRule(before), after: NewRule(after), userSinceMs: map[board.UserID]int64{}}
	for i := len(before); i < len(after); i++ {
		job := OriginalJob(after, after[i].Number)
		if job == nil || job.Paints() {
			continue
		}
		if len(job.Users) == 0 {
			c.rollbacksOfAll = append(c.rollbacksOfAll, job)
		}
		for _, user := range job.Users {
			sinceMs, ok := c.userSinceMs[user]
			if !ok || job.SinceMs < sinceMs {
				c.userSinceMs[user] = job.SinceMs
			}
		}
	}
	return c
}

// changeSource yields placements that may have become hidden or public.
type changeSource struct {
	placements iter.Seq2[*board.Placement, error]
	skip       []*store.Job // another source yields the placements that these jobs cover
}

// sources returns one source for each rollback of everybody's placements, and one for each user.
func (c *ruleChange) sources(ctx context.Context, st Reader) []changeSource {
	var sources []changeSource
	for i, job := range c.rollbacksOfAll {
		sources = append(sources, changeSource{placements: coveredBy(ctx, st, job), skip: c.rollbacksOfAll[:i]})
	}
	for user, sinceMs := range c.userSinceMs {
		sources = append(sources, changeSource{placements: PlacedSince(ctx, st, user, sinceMs), skip: c.rollbacksOfAll})
	}
	return sources
}

// countByEvent counts the placements of users that become hidden or public.
// It returns a count for each finished event, and a last one for the current event.
func (c *ruleChange) countByEvent(ctx context.Context, st Reader, finished []Event) ([]atomic.Int64, error) {
	counts := make([]atomic.Int64, len(finished)+1)
	sources := c.sources(ctx, st)
	err := journal.ForUsers(len(sources), func(i int) error {
		for p, err := range sources[i].placements {
			if err != nil {
				return fmt.Errorf("history: count hidden placements: %w", err)
			}
			covers := func(job *store.Job) bool { return job.Covers(p.Point(), p.AtMs) }
			if slices.ContainsFunc(sources[i].skip, covers) || !InUserHistory(p) {
				continue
			}
			if c.before.Public(p) != c.after.Public(p) {
				event := sort.Search(len(finished), func(n int) bool { return p.AtMs < finished[n].EndMs })
				counts[event].Add(1)
			}
		}
		return nil
	})
	return counts, err
}

// affectsClearOrStampOf reports whether the change hides or brings back a clear or a stamp of a finished event.
func (c *ruleChange) affectsClearOrStampOf(event Event) bool {
	for i := range c.before.jobs {
		job := &c.before.jobs[i]
		duringEvent := event.StartMs < job.AtMs && job.AtMs < event.EndMs
		if !job.Paints() || !duringEvent {
			continue
		}
		wasActive := c.before.activeClearOrStamp(job.Number) != nil
		isActive := c.after.activeClearOrStamp(job.Number) != nil
		if wasActive != isActive {
			return true
		}
		selectsJob := func(rollback *store.Job) bool {
			return rollback.Rect.Overlaps(job.Rect) && rollback.SinceMs <= job.AtMs && job.AtMs <= rollback.EndMs()
		}
		if isActive && slices.ContainsFunc(c.rollbacksOfAll, selectsJob) {
			return true
		}
	}
	return false
}

// coveredBy yields the placements in a job's rectangle and period, block by block.
func coveredBy(ctx context.Context, st Reader, job *store.Job) iter.Seq2[*board.Placement, error] {
	return func(yield func(*board.Placement, error) bool) {
		blocks, err := BlocksOf(ctx, st, job.Rect)
		if err != nil {
			yield(nil, err)
			return
		}
		more := true
		visit := func(p *board.Placement) {
			if more && job.Covers(p.Point(), p.AtMs) {
				more = yield(p, nil)
			}
		}
		for _, block := range blocks {
			first, err := journal.SeekTime(ctx, st, block, job.SinceMs)
			if err != nil {
				yield(nil, err)
				return
			}
			position := journal.Position{Version: first}
			err = position.Advance(ctx, st, block, job.EndMs()+journal.LateMsMax, visit)
			if !more {
				return
			}
			if err != nil {
				yield(nil, err)
				return
			}
		}
	}
}
