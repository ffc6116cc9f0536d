package restore

import (
	"context"

	"github.com/placed-board/placed/store"
)

// This file says how a newer board is related to the target.

// checkMeta reports a loss if a newer board's metadata is unreadable. Without the metadata, isSameBoard and isRelated
// may take the newer board for a different board, and the restore then keeps fewer protections. checkMeta never fails.
func (k *keeper) checkMeta(ctx context.Context, from newerBoard) error {
	if _, err := from.Meta(ctx); err != nil {
		k.report.addLossf("The restore cannot tell whether the backup belongs to %v: %v. "+
			"Newer settings and rollbacks may be missing, so check them.", from, err)
	}
	return nil
}

// isSameBoard reports whether a newer board and the target are states of the same board.
// The time of creation identifies a board: a restore preserves that time, and a reset changes it.
func (k *keeper) isSameBoard(ctx context.Context, from newerBoard) bool {
	meta, err := from.Meta(ctx)
	return err == nil && meta.CreatedAtMs == k.meta.CreatedAtMs
}

// isRelated reports whether a newer board and the target are the same board, or may be linked by a reset.
// A reset does not record which board it has replaced. So two boards count as linked if the board that was
// created later began with a reset.
func (k *keeper) isRelated(ctx context.Context, from newerBoard) bool {
	meta, _ := from.Meta(ctx) // after an error, CreatedAtMs is 0, so the target counts as created later
	switch {
	case meta.CreatedAtMs > k.meta.CreatedAtMs:
		return beganWithReset(ctx, from)
	case meta.CreatedAtMs < k.meta.CreatedAtMs:
		return beganWithReset(ctx, k.target)
	}
	return true // the same board
}

func beganWithReset(ctx context.Context, st store.Store) bool {
	first, _ := settingsAt(ctx, st, 1) // keepSettings reports damage
	return whyBeginsWith(first, resetWord)
}

// noteReset adds a note if the board was reset after the backup. The newer board may then lack the rollbacks and the
// decisions about groups that were made between the backup and the reset. noteReset never fails.
func (k *keeper) noteReset(ctx context.Context, from newerBoard) error {
	meta, _ := from.Meta(ctx)
	if meta.CreatedAtMs > k.meta.CreatedAtMs && beganWithReset(ctx, from) {
		k.report.addNotef("The board was reset after this backup. " +
			"Any rollbacks and decisions about groups from in between are only in the old board, " +
			"which the reset saved as a backup.")
	}
	return nil
}
