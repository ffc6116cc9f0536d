package pebble

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// A name that the set lacked would be gone for its owner, and free for the guest's old token.
func TestEveryWriteOfANameIsSeen(t *testing.T) {
	const key = store.UserPrefix + "ann"
	claims, rows := store.Claims(7), []store.Row{{Key: key, Value: []byte("Ann")}}
	commit := func(s *Store) error {
		_, err := s.Commit(t.Context(), &store.Commit{Partition: claims, Rows: rows})
		return err
	}
	for name, write := range map[string]func(*Store) error{
		"commit": commit,
		"load":   func(s *Store) error { return s.Load(t.Context(), &store.Part{Partition: claims, Rows: rows}) },
		"replay": func(s *Store) error {
			from := mustOpen(t, testConfig(t, vfs.NewMem(), "from"))
			defer mustClose(t, from)
			feed, err := from.Follow(t.Context(), 1<<20)
			if err := errors.Join(err, commit(from)); err != nil {
				return err
			}
			changes, err := feed.Take(t.Context())
			return errors.Join(err, s.Replay(t.Context(), changes.Data))
		},
	} {
		config := testConfig(t, vfs.NewMem(), "board")
		s := mustOpen(t, config)
		if _, err := s.Row(t.Context(), claims, key); !errors.Is(err, store.ErrNotFound) {
			t.Fatalf("%s: before: %v", name, err)
		}
		if err := write(s); err != nil {
			t.Fatal(err)
		}
		for _, when := range []string{"at once", "after a restart"} {
			if value, err := s.Row(t.Context(), claims, key); string(value) != "Ann" {
				t.Errorf("%s, %s: got %q, %v", name, when, value, err)
			}
			mustClose(t, s)
			s = mustOpen(t, config)
		}
		mustClose(t, s)
	}
}

func TestGuestsCostNoRead(t *testing.T) {
	const key = store.UserPrefix + "guest"
	s, claims := mustOpen(t, testConfig(t, vfs.NewMem(), "board")), store.Claims(7)
	defer mustClose(t, s)
	_, before := s.Row(t.Context(), claims, key)
	if err := s.set(rowKey(claims, key), []byte("only a read finds this"), nil); err != nil {
		t.Fatal(err)
	}
	if _, after := s.Row(t.Context(), claims, key); !errors.Is(before, store.ErrNotFound) || !errors.Is(after, store.ErrNotFound) {
		t.Errorf("got %v and then %v, want no row and no read", before, after)
	}
}
