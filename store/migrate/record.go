package migrate

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// The format number is stored as events in the journal of package people. Every node follows that journal, and every
// backup has it. So even a running node of an older release learns that the format has risen, and stops.

const (
	// eventKind is the kind of the events that raise the format.
	eventKind = "upgraded"
	// raiseTries is how often raise tries to append its event. After that, the migration fails.
	raiseTries = 50
	// raisePause is the time between two tries.
	raisePause = 100 * time.Millisecond
)

// event is the JSON of an event that raises the format.
type event struct {
	Kind    string `json:"kind"`
	Attempt string `json:"attempt"` // random, because no two events may have the same bytes
	// SignIn is always "open". If the settings have no sign-in mode, 0.7.0 takes it from the journal's first event,
	// and such a board without events is open.
	SignIn string `json:"sign_in"`
	Format int    `json:"level"` // absent means 1
	Why    string `json:"why"`
}

// Read returns a board's format, which is 0 before its first migration.
// The error wraps store.ErrFormat if this release does not know that format.
func Read(ctx context.Context, st store.Store) (int, error) {
	r := &record{store: st}
	err := r.catchUp(ctx)
	return r.format, err
}

// CheckKnown returns an error that wraps store.ErrFormat if a format is too new for this release.
func CheckKnown(format int) error {
	if format > Newest() {
		return store.NewerFormat("a board of format", format, Newest())
	}
	return nil
}

// record reads and raises the format of one board. It is not safe for concurrent use.
type record struct {
	store   store.Store
	format  int    // as of version
	version uint64 // of the journal's last event that was read
}

// catchUp reads the journal's new events.
func (r *record) catchUp(ctx context.Context) error {
	for stored, err := range r.store.Journal(ctx, store.People(), r.version+1) {
		if err != nil {
			return fmt.Errorf("read the board's format: %w", err)
		}
		r.format = max(r.format, formatOf(stored.Value))
		r.version = stored.Version
		if err := CheckKnown(r.format); err != nil {
			return err
		}
	}
	return nil
}

// formatOf returns the format that a stored event sets, or 0. It ignores damage, which package people reports.
func formatOf(value []byte) int {
	if !bytes.Contains(value, []byte(eventKind)) { // decoding all events would slow the start
		return 0
	}
	var e event
	if err := json.Unmarshal(value, &e); err != nil || e.Kind != eventKind {
		return 0
	}
	return max(e.Format, 1)
}

// raise stores a step's format, unless another node is faster.
func (r *record) raise(ctx context.Context, s step) error {
	value, err := json.Marshal(event{Kind: eventKind, Attempt: rand.Text(), SignIn: "open", Format: s.format, Why: s.adds})
	if err != nil {
		return err
	}
	for range raiseTries {
		// Running nodes append to the same journal, and an outcome may be unknown. So only the journal says who has won.
		_, err = store.Append(ctx, r.store, store.People(), r.version+1, value)
		if err != nil && !errors.Is(err, store.ErrUnknown) {
			return err
		}
		if err := r.catchUp(ctx); err != nil || r.format >= s.format {
			return err
		}
		if !worker.Sleep(ctx, raisePause) {
			return ctx.Err()
		}
	}
	return errors.Join(fmt.Errorf("no write has succeeded in %d tries", raiseTries), err)
}
