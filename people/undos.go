package people

import (
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// UndoRemoval stores the undo of the removal with the ID undo.Removal, unless an undo of this epoch has reversed all its parts.
func (s *Service) UndoRemoval(ctx context.Context, undo board.BulkAction) error {
	undo.ID, undo.Kind = randomHex(idBytes), board.BulkUndoRemoval
	return s.submit(ctx, s.afterReading(func(reg *Registry, nowMs int64) (*event, error) {
		undos := reg.undosOfThisEpoch()
		if !slices.ContainsFunc(reg.bulk.actions, func(a *board.BulkAction) bool {
			return a.ID == undo.Removal && undos.reversing(a.ID, a.By, a.AtMs) == nil
		}) {
			return nil, nil
		}
		undo.AtMs = reg.bulk.nextMs(nowMs, 0)
		return reg.bulkEvent(undo), nil
	}))
}

// undosOfThisEpoch returns the undos in effect since the last reset or restore. The jobs of earlier undos may be gone.
func (reg *Registry) undosOfThisEpoch() undoList {
	return slices.DeleteFunc(undosInEffect(reg.bulk.actions), func(a *board.BulkAction) bool { return a.AtMs <= reg.bulk.earlierEpochMs })
}

// PlanModeratorUndo fills in the time and the counts for undoing undo.Moderator since undo.SinceMs. It stores nothing.
// jobs are all jobs of the board, oldest first, and rows are the bans in users' rows. The caller sets undo.Reversed.Groups.
func (s *Service) PlanModeratorUndo(undo board.BulkAction, jobs []board.Job, rows []board.Ban) board.BulkAction {
	return read(s, func(reg *Registry) board.BulkAction {
		reg.planModeratorUndo(&undo, jobs, rows, time.Now().UnixMilli())
		return undo
	})
}

// UndoModerator stores what PlanModeratorUndo returns. If nothing is left to reverse, it stores nothing.
// It then returns the earlier undo with the same moderator and SinceMs, if there is one.
func (s *Service) UndoModerator(ctx context.Context, undo board.BulkAction, jobs []board.Job, rows []board.Ban) (board.BulkAction, error) {
	theirs := slices.DeleteFunc(slices.Clone(rows), func(row board.Ban) bool { return row.By != undo.Moderator })
	if err := s.RecordFoundBans(ctx, theirs); err != nil {
		return board.BulkAction{}, err
	}
	undo.ID = randomHex(idBytes)
	var result board.BulkAction
	err := s.submit(ctx, func(reg *Registry, nowMs int64) (*event, error) {
		result = undo
		if reg.planModeratorUndo(&result, jobs, rows, nowMs) {
			return reg.bulkEvent(result), nil
		}
		for _, earlier := range reg.undosOfThisEpoch() {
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

// planModeratorUndo fills in an undo's time and counts, and reports whether it reverses anything that no earlier undo of that moderator has reversed.
func (reg *Registry) planModeratorUndo(undo *board.BulkAction, jobs []board.Job, rows []board.Ban, nowMs int64) bool {
	var lastJobMs int64
	if len(jobs) > 0 {
		lastJobMs = jobs[len(jobs)-1].AtMs
	}
	undo.Kind, undo.AtMs = board.BulkUndoModerator, reg.bulk.nextMs(nowMs, lastJobMs)
	earlier := slices.DeleteFunc(reg.undosOfThisEpoch(), func(a *board.BulkAction) bool { return a.Kind != board.BulkUndoModerator })
	isNew := func(by string, atMs int64) bool {
		return undo.Reverses("", by, atMs) && earlier.reversing("", by, atMs) == nil
	}
	counts := &undo.Reversed
	for _, job := range jobs {
		if job.Removal == "" && job.EndsEvent == 0 && isNew(job.By, job.AtMs) {
			counts.Jobs++
		}
	}
	removals := map[string]bool{}
	for _, a := range reg.bulk.actions {
		if isNew(a.By, a.AtMs) {
			removals[a.ID] = true
		}
	}
	counts.Removals, counts.Reports = len(removals), len(reg.reports.reversedBy(undo))
	counts.Bans, counts.Unbans = reg.countBanChanges(undo, rows, nowMs)
	return counts.Jobs+counts.Removals+counts.Groups > 0 ||
		slices.ContainsFunc(reg.bans.single, func(ban board.Ban) bool { return isNew(string(ban.By), ban.AtMs) }) ||
		slices.ContainsFunc(reg.reports.reversedBy(undo), func(r board.Report) bool { return isNew(r.By, r.HandledMs) })
}

// countBanChanges returns how many bans in force an undo would lift or replace, and how many longer ones it would bring back.
func (reg *Registry) countBanChanges(undo *board.BulkAction, rows []board.Ban, nowMs int64) (bans, unbans int) {
	before, after := undosInEffect(reg.bulk.actions), undosInEffect(append(slices.Clone(reg.bulk.actions), undo))
	for _, row := range rows {
		records := reg.bans.byUser[row.User]
		if len(reg.unrecorded([]board.Ban{row})) > 0 {
			records = withRecord(records, banRecord{Ban: row})
		}
		switch old, next := banAfter(records, before), banAfter(records, after); {
		case old == next || max(old.UntilMs, next.UntilMs) <= nowMs:
		case next.UntilMs > old.UntilMs:
			unbans++
		default:
			bans++
		}
	}
	return bans, unbans
}
