package site

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// recordEvery is how often a node looks for finished events without a stored record.
const recordEvery = 10 * time.Second

// record is the stored row of a finished event, as JSON.
// It never changes: history.Corrections has what hosts have changed since.
//
// The job that ends the event decides the record, because the journals before that job are final. So a reader that finds
// no row computes the same values. That covers a crash, and old boards that have no such rows (ADR 0026).
type record struct {
	Number  int    `json:"number"`
	StartMs int64  `json:"start_ms"`
	EndMs   int64  `json:"end_ms"`
	Title   string `json:"title"`
	X       int    `json:"x,omitempty"`
	Y       int    `json:"y,omitempty"`
	Width   int    `json:"width"`
	Height  int    `json:"height"`
	// SettingsVersion is the last version with which the board was open. The page takes its logo and colours from it.
	SettingsVersion uint64 `json:"settings_version"`

	stored bool // the row exists
}

func recordKey(e history.Event) store.ClaimKey {
	key := store.EventPrefix + e.EndJob
	return store.ClaimKey{Partition: store.ClaimsOf(key), Key: key}
}

// Worker returns the work of storing the records of finished events.
func (l *Library) Worker() worker.Worker {
	return worker.Worker{
		Name: "finished_events", Outage: "cannot look for finished events, or store their records",
		Round: l.storeRecords, Every: recordEvery,
	}
}

func (l *Library) storeRecords(ctx context.Context) error {
	rule, err := l.rules.Current(ctx)
	if err != nil {
		return err
	}
	for _, e := range rule.FinishedEvents() {
		r, err := l.record(ctx, e)
		if err == nil && !r.stored {
			value, _ := json.Marshal(r) // strings and numbers only
			_, err = recordKey(e).Update(ctx, l.cfg.Store, nil, store.Insert(value))
			l.records.Delete(e.EndJob)
		}
		if err != nil {
			return fmt.Errorf("site: store the record of event %d: %w", e.Number, err)
		}
	}
	return nil
}

// record returns an event's record from memory, from its row, or else from the journals.
func (l *Library) record(ctx context.Context, e history.Event) (r record, _ error) {
	if known, ok := l.records.Load(e.EndJob); ok {
		return known.(record), nil
	}
	value, err := recordKey(e).Read(ctx, l.cfg.Store)
	if err == nil && (value == nil || json.Unmarshal(value, &r) != nil) {
		r, err = computeRecord(ctx, l.cfg.Store, e)
	}
	if err != nil {
		return r, fmt.Errorf("site: read the record of event %d: %w", e.Number, err)
	}
	r.stored = value != nil
	l.records.Store(e.EndJob, r)
	return r, nil
}

// computeRecord describes an event as it was when the board closed. Later settings are preparations for the next event.
func computeRecord(ctx context.Context, st history.Reader, e history.Event) (record, error) {
	versions, err := store.ReadSettings(ctx, st, 1)
	if err != nil {
		return record{}, err
	}
	versions = upToClosing(versions, e)
	lastOpen := &versions[len(versions)-1]
	shown := lastOpen.Shown()
	if history.UnionAfter(versions, e.StartMs, (*board.Settings).Shown) != shown { // a size counts only if the painting had begun
		firstMs, err := firstTileMs(ctx, st, e)
		if err != nil {
			return record{}, err
		}
		shown = history.UnionAfter(versions, firstMs, (*board.Settings).Shown)
	}
	return record{
		Number: e.Number, StartMs: e.StartMs, EndMs: e.EndMs, Title: lastOpen.Title,
		X: shown.X, Y: shown.Y, Width: shown.Width, Height: shown.Height, SettingsVersion: lastOpen.Version,
	}, nil
}

// upToClosing returns the versions of the settings up to the last one with which the board was open during an event.
// If it never was, they end with the event. The result has at least the first version.
func upToClosing(versions []board.SettingsRecord, e history.Event) []board.SettingsRecord {
	for len(versions) > 1 && versions[len(versions)-1].AtMs > e.EndMs {
		versions = versions[:len(versions)-1]
	}
	for i, v := range slices.Backward(versions) {
		if !v.Frozen && v.State == board.StateLoaded && v.AtMs > e.StartMs {
			return versions[:i+1]
		}
	}
	return versions
}

// firstTileMs returns when a player, an import or a stamp first painted during an event, or else the event's end.
func firstTileMs(ctx context.Context, st history.Reader, e history.Event) (int64, error) {
	for p, err := range history.Placements(ctx, st, history.Span{FromMs: e.StartMs + 1}) {
		if err != nil || history.InUserHistory(&p) || p.Kind == board.KindStamp {
			return min(p.AtMs, e.EndMs), err
		}
	}
	return e.EndMs, nil
}

// closing describes the board when an event closed.
type closing struct {
	settings  board.Settings // with which the event's page is drawn
	stoppedMs int64          // when the painting stopped
	closedMs  int64          // when the result became final. That is later if a pause came first
}

// readClosing returns the closing of the event that a record describes.
func readClosing(ctx context.Context, st history.Reader, r record) (closing, error) {
	versions, err := store.ReadSettings(ctx, st, r.SettingsVersion)
	if err != nil {
		return closing{}, err
	}
	if len(versions) == 0 {
		return closing{}, fmt.Errorf("version %d of the settings: %w", r.SettingsVersion, store.ErrNotFound)
	}
	c := closing{settings: versions[0].Settings, stoppedMs: r.EndMs, closedMs: r.EndMs}
	c.settings.Width, c.settings.Height = r.X+r.Width, r.Y+r.Height
	c.settings.OpenArea = board.Rect{X: r.X, Y: r.Y, Width: r.Width, Height: r.Height}
	// A stamp after the closing may use colours that were added since.
	added := history.SettingsAt(versions, r.EndMs).Palette[len(c.settings.Palette):]
	c.settings.Palette = slices.Concat(c.settings.Palette, added)
	if versions[0].StaysClosed() { // the board was never open, as after the import of a finished event
		c.closedMs = min(c.closedMs, versions[0].AtMs)
	}
	for _, later := range versions[1:] {
		c.stoppedMs = min(c.stoppedMs, later.AtMs)
		if later.StaysClosed() {
			c.closedMs = min(c.closedMs, later.AtMs)
		}
	}
	return c, nil
}
