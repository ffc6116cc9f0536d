package history

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Extent returns a rectangle that contains every tile with a placement.
// That is the largest size that the board has had since its first placement.
// A board that shrinks only hides the tiles outside it, and they return when it grows.
func Extent(ctx context.Context, st Reader) (board.Rect, error) {
	records, err := store.ReadSettings(ctx, st, 1)
	if err != nil {
		return board.Rect{}, fmt.Errorf("history: %w", err)
	}
	if len(records) == 0 {
		return board.Rect{}, fmt.Errorf("history: read the settings: no version: %w", store.ErrNotFound)
	}
	present := records[len(records)-1].Bounds()
	neverLarger := UnionAfter(records, 0, (*board.Settings).Bounds) == present
	if neverLarger {
		return present, nil
	}
	firstMs, _, hasPlacements, err := Times(ctx, st)
	if err != nil || !hasPlacements {
		return present, err
	}
	return UnionAfter(records, firstMs-1, (*board.Settings).Bounds), nil
}

// UnionAfter calls rectOf with each version of the settings that was active after a time.
// It returns the smallest rectangle that contains all results. records must be in order.
func UnionAfter(records []board.SettingsRecord, afterMs int64, rectOf func(*board.Settings) board.Rect) board.Rect {
	var union board.Rect
	for i := range records {
		alreadyReplaced := i+1 < len(records) && records[i+1].AtMs <= afterMs
		if !alreadyReplaced {
			union = union.Union(rectOf(&records[i].Settings))
		}
	}
	return union
}

// SettingsAt returns the settings that were active at a time.
// For a time before the first version, it returns the first.
// records must hold all versions in order, and at least one.
func SettingsAt(records []board.SettingsRecord, atMs int64) board.Settings {
	found := &records[0]
	for i := range records {
		if records[i].AtMs <= atMs {
			found = &records[i]
		}
	}
	return found.Settings
}
