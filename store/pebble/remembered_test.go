package pebble

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// waysToWrite returns a function for each way in which a commit's rows get into a store.
func waysToWrite(t *testing.T, c *store.Commit) map[string]func(*Store) error {
	commit := func(s *Store) error {
		_, err := s.Commit(t.Context(), c)
		return err
	}
	return map[string]func(*Store) error{
		"commit": commit,
		"load": func(s *Store) error {
			return s.Load(t.Context(), &store.Part{Partition: c.Partition, Head: c.Head, Rows: c.Rows})
		},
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
	}
}

// wantEveryWriteSeen checks that isThere is false before each way to write, and true afterwards.
func wantEveryWriteSeen(t *testing.T, c *store.Commit, isThere func(*Store) bool) {
	for name, write := range waysToWrite(t, c) {
		config := testConfig(t, vfs.NewMem(), "board")
		s := mustOpen(t, config)
		before := isThere(s)
		if err := write(s); err != nil {
			t.Fatal(err)
		}
		after := isThere(s)
		mustClose(t, s)
		s = mustOpen(t, config)
		if restarted := isThere(s); before || !after || !restarted {
			t.Errorf("%s: there before: %v; afterwards: %v; after a restart: %v", name, before, after, restarted)
		}
		mustClose(t, s)
	}
}

// A name that the set lacked would be gone for its owner, and the guest's old token would work again.
func TestEveryWriteOfANameIsSeen(t *testing.T) {
	c := &store.Commit{Partition: store.Claims(7), Rows: []store.Row{{Key: store.UserPrefix + "ann", Value: []byte("Ann")}}}
	wantEveryWriteSeen(t, c, func(s *Store) bool {
		value, _ := s.Row(t.Context(), c.Partition, c.Rows[0].Key)
		return string(value) == "Ann"
	})
}

func TestEveryNewBlockIsListed(t *testing.T) {
	wantEveryWriteSeen(t, testCommit(store.Block(3), 1, 1, 0), func(s *Store) bool {
		blocks, _ := s.Blocks(t.Context())
		listed := len(blocks) == 1 && blocks[0] == 3
		clear(blocks) // the caller owns the result
		return listed
	})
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

// After a restart under load, every request would start a scan of its own, and the board would load very slowly.
func TestOneScanOfNamesRunsAtATime(t *testing.T) {
	const key = store.UserPrefix + "ann"
	s, claims := mustOpen(t, testConfig(t, vfs.NewMem(), "board")), store.Claims(7)
	defer mustClose(t, s)
	s.namesScan.Lock() // as during the scan of another partition
	defer s.namesScan.Unlock()
	_, before := s.Row(t.Context(), claims, key)
	if err := s.set(rowKey(claims, key), []byte("only a read finds this"), nil); err != nil {
		t.Fatal(err)
	}
	if _, after := s.Row(t.Context(), claims, key); !errors.Is(before, store.ErrNotFound) || after != nil {
		t.Errorf("got %v and then %v, want two plain reads", before, after)
	}
}
