package history

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Extent returns a rectangle with every tile that may have a placement: the largest size that the board has had since its first one.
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
	if UnionAfter(records, 0, (*board.Settings).Bounds) == present {
		return present, nil
	}
	firstMs, _, used, err := Times(ctx, st)
	if err != nil || !used {
		return present, err
	}
	return UnionAfter(records, firstMs-1, (*board.Settings).Bounds), nil
}

// UnionAfter returns the smallest rectangle that contains rectOf for all versions of the settings that were active after a time.
// The last version always counts. records must be in order.
func UnionAfter(records []board.SettingsRecord, afterMs int64, rectOf func(*board.Settings) board.Rect) (union board.Rect) {
	for i := range records {
		if i == len(records)-1 || records[i+1].AtMs > afterMs {
			union = union.Union(rectOf(&records[i].Settings))
		}
	}
	return union
}

// SettingsAt returns the settings that were active at a time in Unix milliseconds, or the first ones for an earlier
// time. records must hold all versions in order, and at least one.
func SettingsAt(records []board.SettingsRecord, atMs int64) board.Settings {
	found := &records[0]
	for i := range records {
		if records[i].AtMs <= atMs {
			found = &records[i]
		}
	}
	return found.Settings
}
