package replay

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// SettingsHistory returns every version of the board's settings, oldest first.
type SettingsHistory func(context.Context) ([]board.SettingsRecord, error)

// knownSettings is a result of a SettingsHistory.
type knownSettings struct {
	records          []board.SettingsRecord
	completeBeforeMs int64 // a version that records lacks has this time or a later one
}

// SettingsAt returns the settings that were active at a time.
// A node of a cluster reads them from the store only if its last reading may not cover that time.
func (p *Past) SettingsAt(ctx context.Context, atMs int64) (board.Settings, error) {
	known := p.knownSettings.Load()
	if known != nil && atMs < known.completeBeforeMs {
		return history.SettingsAt(known.records, atMs), nil
	}
	completeBeforeMs := p.now().UnixMilli() - history.ClockMarginMs
	records, err := p.settings(ctx)
	if err != nil {
		return board.Settings{}, fmt.Errorf("history: read the settings: %w", err)
	}
	if len(records) == 0 {
		return board.Settings{}, fmt.Errorf("history: read the settings: no version: %w", store.ErrNotFound)
	}
	if p.follows { // a single server's clock may be set back further than the margin
		p.knownSettings.Store(&knownSettings{records: records, completeBeforeMs: completeBeforeMs})
	}
	return history.SettingsAt(records, atMs), nil
}
