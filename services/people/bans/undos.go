package bans

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// UndoRemoval stores the undo of the removal with the ID undo.Removal.
// It stores nothing if the undos of this epoch have reversed all its parts.
func (b *Bulk) UndoRemoval(ctx context.Context, undo board.BulkAction) error {
	undo.ID = event.NewID()
	undo.Kind = board.BulkUndoRemoval
	return b.journal.SubmitCaughtUp(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		earlier := b.state.undosOfThisEpoch()
		stillToUndo := func(part *board.BulkAction) bool {
			return part.ID == undo.Removal && !earlier.anyReverses(decisionOf(part))
		}
		if !slices.ContainsFunc(b.state.actions, stillToUndo) {
			return nil, nil
		}
		undo.AtMs = b.state.nextActionMs(nowMs)
		return b.state.begunEvent(undo), nil
	})
}

// undosOfThisEpoch returns the undos in effect since the last reset or restore.
// A reset or restore may have dropped the jobs that carried out earlier undos, so those can be made again.
func (st *State) undosOfThisEpoch() undoList {
	isEarlier := func(undo *board.BulkAction) bool { return undo.AtMs <= st.earlierEpochMs }
	return slices.DeleteFunc(undosInEffect(st.actions), isEarlier)
}

// PlanModeratorUndo fills in the time and the counts for undoing undo.Moderator since undo.SinceMs. It stores nothing.
// jobs are all jobs of the board, oldest first, and rows are the bans in users' rows.
// The caller sets undo.Reversed.Groups.
func (b *Bulk) PlanModeratorUndo(undo board.BulkAction, jobs []board.Job, rows []board.Ban) board.BulkAction {
	b.journal.RLock()
	defer b.journal.RUnlock()
	planned, _ := b.plan(undo, jobs, rows, time.Now().UnixMilli())
	return planned
}

// UndoModerator stores what PlanModeratorUndo returns. If nothing is left to reverse, it stores nothing.
// It then returns the earlier undo with the same moderator and SinceMs, if there is one.
func (b *Bulk) UndoModerator(
	ctx context.Context, undo board.BulkAction, jobs []board.Job, rows []board.Ban,
) (board.BulkAction, error) {
	theirBans := slices.DeleteFunc(slices.Clone(rows), func(row board.Ban) bool { return row.By != undo.Moderator })
	if err := b.history.RecordFound(ctx, theirBans); err != nil {
		return board.BulkAction{}, err
	}
	undo.ID = event.NewID()
	var result board.BulkAction
	err := b.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		planned, needed := b.plan(undo, jobs, rows, nowMs)
		result = planned
		if needed {
			return b.state.begunEvent(planned), nil
		}
		for _, earlier := range b.state.undosOfThisEpoch() {
			if earlier.Moderator == undo.Moderator && earlier.SinceMs == undo.SinceMs {
				result = *earlier
				break
			}
		}
		return nil, nil
	})
	if err != nil {
		return board.BulkAction{}, err
	}
	return result, nil
}

// plan returns the undo of a moderator with its time and counts.
// The undo is needed if it reverses anything that no earlier undo of that moderator has reversed.
func (b *Bulk) plan(
	undo board.BulkAction, jobs []board.Job, rows []board.Ban, nowMs int64,
) (planned board.BulkAction, needed bool) {
	undo.Kind = board.BulkUndoModerator
	undo.AtMs = b.state.nextActionMs(nowMs)
	if len(jobs) > 0 {
		lastJob := jobs[len(jobs)-1]
		undo.AtMs = max(undo.AtMs, lastJob.AtMs+1)
	}
	earlier := slices.DeleteFunc(b.state.undosOfThisEpoch(), func(other *board.BulkAction) bool {
		return other.Kind != board.BulkUndoModerator
	})
	newlyReversed := func(by string, atMs int64) bool {
		d := decision{by: by, atMs: atMs}
		return d.isReversedBy(&undo) && !earlier.anyReverses(d)
	}

	counts := &undo.Reversed
	for _, job := range jobs {
		standsAlone := job.Removal == "" // the jobs of a removal count as that removal
		canBeUndone := job.EndsEvent == 0
		if standsAlone && canBeUndone && newlyReversed(job.By, job.AtMs) {
			counts.Jobs++
		}
	}
	actionIDs := map[string]bool{} // the parts of a removal count once
	for _, action := range b.state.actions {
		if newlyReversed(action.By, action.AtMs) {
			actionIDs[action.ID] = true
		}
	}
	counts.Removals = len(actionIDs)
	reports := b.reports.ReversedBy(&undo)
	counts.Reports = len(reports)
	// The counts say what is reversed. Reversing a ban lifts it, and reversing an unban brings the ban back.
	counts.Bans, counts.Unbans = b.state.countBanChanges(&undo, rows, nowMs)

	reversesBan := slices.ContainsFunc(b.state.singleBans, func(ban board.Ban) bool {
		return newlyReversed(string(ban.By), ban.AtMs)
	})
	reversesClosing := slices.ContainsFunc(reports, func(report board.Report) bool {
		return newlyReversed(report.By, report.HandledMs)
	})
	needed = counts.Jobs+counts.Removals+counts.Groups > 0 || reversesBan || reversesClosing
	return undo, needed
}

// countBanChanges returns how many bans in force an undo would lift or replace,
// and how many longer ones it would bring back.
func (st *State) countBanChanges(undo *board.BulkAction, rows []board.Ban, nowMs int64) (lifted, broughtBack int) {
	undosBefore := undosInEffect(st.actions)
	undosAfter := undosInEffect(append(slices.Clone(st.actions), undo))
	// A user may have a history but no row, for example if their removal was undone before it wrote the ban.
	histories := maps.Clone(st.records)
	for _, row := range st.unrecorded(rows...) {
		histories[row.User] = withRecord(histories[row.User], banRecord{Ban: row})
	}
	for _, records := range histories {
		before := banAfter(records, undosBefore)
		after := banAfter(records, undosAfter)
		bothOver := max(before.UntilMs, after.UntilMs) <= nowMs
		if before == after || bothOver {
			continue
		}
		if after.UntilMs > before.UntilMs {
			broughtBack++
		} else {
			lifted++
		}
	}
	return lifted, broughtBack
}
