package people

import (
	"cmp"
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/store"
)

// The functions in this file work on a board that no Service has opened.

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
// For a board that is older than that setting, it returns the mode of the journal's first event about people.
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
		if _, isMigration := e.Body.(event.Upgraded); !isMigration {
			return cmp.Or(e.SignIn, "invite"), nil // 0.1.0 had no other mode, and stored none
		}
	}
	return "open", nil
}
