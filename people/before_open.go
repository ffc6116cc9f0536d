package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/people/internal/event"
	"github.com/placed-board/placed/store"
)

// The functions in this file work on a board that no Service has opened.

// CheckLevel returns an error that wraps store.ErrFormat if a newer release has raised the board's level.
// A node calls it before it runs any shard or job, because those would misread the board.
// It ignores all other errors, because Open reports them.
func CheckLevel(ctx context.Context, st store.Journals) error {
	for stored, err := range st.Journal(ctx, store.People(), 1) {
		if err == nil && event.MayBeUpgraded(stored.Value) { // decoding all events would slow the start
			_, err = event.Decode(stored.Value)
		}
		if errors.Is(err, store.ErrFormat) {
			return err
		}
	}
	return nil
}

// StoredLevel returns the board's level. The error wraps store.ErrFormat if this release cannot serve the board.
func StoredLevel(ctx context.Context, st store.Store) (int, error) {
	s, err := load(ctx, Config{Store: st})
	return s.Level.Current(), err
}

// StoreHold holds the board at the level of a release, for all nodes and later starts, until the upgrade is finished.
// It stores nothing if that would make no feature wait, or if the board is held for an older release.
func StoreHold(ctx context.Context, st store.Store, release feature.Release) error {
	s, err := load(ctx, Config{Store: st})
	if err != nil {
		return err
	}
	return s.Level.StoreHold(ctx, release)
}

// CheckStoredHold returns an error that wraps feature.ErrHeld if the board's hold makes a feature wait.
func CheckStoredHold(ctx context.Context, st store.Store, f feature.Feature) error {
	s, err := load(ctx, Config{Store: st})
	if err != nil {
		return err
	}
	if err := s.Level.ReadHold(ctx); err != nil {
		return err
	}
	return s.Level.CheckFeature(f)
}

// HasRoomCode reports whether the board has a room code.
func HasRoomCode(ctx context.Context, st store.Store) (bool, error) {
	s, err := load(ctx, Config{Store: st})
	return s.Room.Seed() != "", err
}

// StoreNewRoomCode gives the board a new room code. signIn is the board's sign-in mode.
func StoreNewRoomCode(ctx context.Context, st store.Store, signIn, by, why string) error {
	s, err := load(ctx, Config{Store: st, SignIn: signIn})
	if err != nil {
		return err
	}
	s.journal.Start()
	defer s.journal.Close()
	return s.Room.Set(ctx, true, by, why)
}

// StoredSignIn returns the sign-in mode of a board with these settings.
// For a board that is older than that setting, it returns the mode in which the journal's first event was written.
func StoredSignIn(ctx context.Context, st store.Store, settings *board.Settings) (string, error) {
	if settings.SignIn != "" {
		return settings.SignIn, nil
	}
	for stored, err := range st.Journal(ctx, store.People(), 1) {
		if err != nil {
			return "", fmt.Errorf("people: read: %w", err)
		}
		e, err := event.Decode(stored.Value)
		if err != nil {
			return "", err
		}
		return cmp.Or(e.SignIn, "invite"), nil // 0.1.0 had no other mode, and stored none
	}
	return "open", nil
}
