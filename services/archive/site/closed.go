package site

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/placed-board/placed/board"
)

// closedSettings is a result of ClosedSettings, with the state from which it was computed.
type closedSettings struct {
	settings        board.Settings
	editionVersion  string
	settingsVersion uint64
}

// ClosedSettings returns the settings that belong to the current event, or nil unless that has closed.
// They have the title, logo, colours and area of its atlas. What a host sets after the closing is for the next event.
// The caller must not change the result.
func (l *Library) ClosedSettings(ctx context.Context) (*board.Settings, error) {
	settingsVersion := l.cfg.Settings().Version
	e, err := l.closedEdition(ctx)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("site: find the closed event: %w", err)
	}
	last := l.lastSettings.Load()
	if last != nil && last.editionVersion == e.version && last.settingsVersion == settingsVersion {
		return &last.settings, nil
	}
	event, err := computeRecord(ctx, l.cfg.Store, e.Event)
	if err != nil {
		return nil, fmt.Errorf("site: describe event %d: %w", e.Number, err)
	}
	closing, err := readClosing(ctx, l.cfg.Store, event)
	if err != nil {
		return nil, fmt.Errorf("site: read the closing of event %d: %w", e.Number, err)
	}
	last = &closedSettings{settings: closing.settings, editionVersion: e.version, settingsVersion: settingsVersion}
	l.lastSettings.Store(last)
	return &last.settings, nil
}
