package people

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// Package people/groups derives what it shows from Service.Removed and the methods in this file. They read only memory.

// RemovedAfterUndo is what Removed would answer if a removal were undone.
func (s *Service) RemovedAfterUndo(removal string, user board.UserID, madeAtMs int64) bool {
	return s.anyHidingAction(user, func(a *hidingAction) bool { return a.ID != removal && a.removes(madeAtMs) })
}

// RemovedSince reports whether a removal in effect has concerned a user at or after a time, whatever its period.
func (s *Service) RemovedSince(user board.UserID, sinceMs int64) bool {
	return s.anyHidingAction(user, func(a *hidingAction) bool {
		return a.Kind == board.BulkRemoval && !a.undone && sinceMs <= a.endMs
	})
}

// Reversed reports whether the undo of a moderator reverses their decision about a group.
func (s *Service) Reversed(by string, decidedAtMs int64) bool {
	return s.anyHidingAction(board.UserID(by), func(a *hidingAction) bool { return !a.undone && a.Reverses("", by, decidedAtMs) })
}

func (s *Service) anyHidingAction(user board.UserID, f func(*hidingAction) bool) bool {
	return read(s, func(reg *Registry) bool { return slices.ContainsFunc(reg.bulk.removed.byUser[user], f) })
}

// HidingChanges returns a number that grows whenever the methods above may answer differently for one of the authors.
// It depends only on the journal, so all nodes agree on it.
func (s *Service) HidingChanges(authors []board.UserID) uint64 {
	return read(s, func(reg *Registry) (sum uint64) {
		for _, user := range authors {
			for _, a := range reg.bulk.removed.byUser[user] {
				sum += a.changes
			}
		}
		return sum
	})
}

// HidingRevision is HidingChanges for everybody.
func (s *Service) HidingRevision() uint64 {
	return read(s, func(reg *Registry) uint64 { return reg.bulk.removed.revision })
}
