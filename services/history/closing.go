package history

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// CurrentEvent says when the current event began, and whether it has closed. It is safe for concurrent use.
type CurrentEvent struct {
	store    Reader
	rules    *RuleCache
	settings func() board.SettingsRecord
	cached   atomic.Pointer[closing]
}

// closing is the last closing of the board, as of one version of the settings.
type closing struct {
	version uint64                // of the newest settings that were read
	openMs  int64                 // when the last version was written under which the board was open
	closed  *board.SettingsRecord // the version that closed it; nil if none has
}

// NewCurrentEvent returns the CurrentEvent of the board in a store. settings returns the node's settings.
func NewCurrentEvent(st Reader, settings func() board.SettingsRecord) *CurrentEvent {
	return &CurrentEvent{store: st, rules: NewRuleCache(st), settings: settings}
}

// Rules returns the cache through which e reads the jobs.
func (e *CurrentEvent) Rules() *RuleCache { return e.rules }

// StartMs returns when the event began, in Unix milliseconds, or 0 during the first one.
func (e *CurrentEvent) StartMs(ctx context.Context) (int64, error) {
	rule, err := e.rules.Latest(ctx)
	if err != nil {
		return 0, err
	}
	return rule.EventStartMs(), nil
}

// Closing returns the version of the settings that has closed the event, and so fixed its result.
// The caller must not change it.
// It returns nil if the board is open or paused, if an opening is planned, or if the event has not opened yet.
func (e *CurrentEvent) Closing(ctx context.Context) (*board.SettingsRecord, error) {
	current := e.settings()
	if !current.StaysClosed() {
		return nil, nil
	}
	c := e.cached.Load()
	if c == nil || c.version != current.Version {
		versions, err := store.ReadSettings(ctx, e.store, 1)
		if err != nil {
			return nil, fmt.Errorf("history: find the closing: %w", err)
		}
		c = lastClosing(versions)
		e.cached.Store(c)
	}
	startMs, err := e.StartMs(ctx)
	if err != nil {
		return nil, err
	}
	if c.openMs < startMs { // the closing is that of an earlier event
		return nil, nil
	}
	return c.closed, nil
}

// lastClosing finds the first version that has closed the board since it was last open.
func lastClosing(versions []board.SettingsRecord) *closing {
	c := &closing{}
	for _, settings := range slices.Backward(versions) {
		c.version = max(c.version, settings.Version)
		loaded := settings.State == board.StateLoaded // no import is under way
		open := loaded && !settings.Frozen
		if open || importsHistory(&settings) {
			c.openMs = settings.AtMs
			return c
		}
		if settings.StaysClosed() {
			c.closed = &settings
		}
	}
	return &closing{version: c.version} // the board has never been open
}

// PictureSource ends the Why of the settings under which a picture is imported. Boards store it, so it cannot change.
const PictureSource = "a picture"

// importsHistory reports whether players' placements arrive under these settings, as if the board were open.
// An imported picture only prepares an event.
func importsHistory(settings *board.SettingsRecord) bool {
	return settings.State == board.StateLoading && !strings.HasSuffix(settings.Why, PictureSource)
}
