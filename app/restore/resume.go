package restore

import (
	"context"
	"errors"

	"github.com/placed-board/placed/store"
)

// resume prepares for a target on which an interrupted attempt of this restore has worked (see IntoStore).
// In the first attempt, it changes no result.
//
// The end of a hidden event removes the pause and the protected areas, and keepSettings must then apply them again.
// It does that only if they are newer than the target's decisions. So for these two settings, only the backup's
// decisions count, and not what an earlier attempt has kept or removed.
func (k *keeper) resume(ctx context.Context) error {
	history, err := store.ReadSettings(ctx, k.target, 1)
	if err != nil {
		return unlessCorrupt(err)
	}
	restoreIndex := lastRestoreIn(history)
	if restoreIndex < 0 { // this is a reset, which ends no event
		return nil
	}
	rows, err := readDecisionsRows(ctx, k.target)
	if err != nil {
		return unlessCorrupt(err)
	}
	k.initialDecisions = decisionsIn(history, rows)
	ofBackup := decisionsIn(history[:restoreIndex], rows)
	for _, s := range protectingSettings {
		if s.protection == Pause || s.protection == ProtectedAreas {
			k.initialDecisions[s.name()] = ofBackup[s.name()]
		}
	}
	for _, version := range history[restoreIndex:] {
		if version.Why == hiddenAgainWhy {
			k.closedEarlierMs = version.AtMs
		}
	}
	return nil
}

// unlessCorrupt ignores damage, which keepSettings reports.
func unlessCorrupt(err error) error {
	if errors.Is(err, store.ErrCorrupt) {
		return nil
	}
	return err
}
