package journal

import (
	"context"
	"errors"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// unreadableRecord is a record that the journals of these tests cannot apply.
const unreadableRecord = "unreadable"

// contendedStore lets another node append an unreadable record after each commit.
type contendedStore struct{ *mem.Store }

func (s contendedStore) Commit(ctx context.Context, commit *store.Commit) (store.Result, error) {
	result, err := s.Store.Commit(ctx, commit)
	s.Data().Commit(&store.Commit{
		Partition: commit.Partition,
		Head:      store.Head{Version: commit.Head.Version + 1, Attempt: 1},
		Rows:      []store.Row{{Value: []byte(unreadableRecord)}},
	})
	return result, err
}

// startContended starts a journal on a contendedStore. Applying an unreadable record fails with readErr.
func startContended(t *testing.T, readErr error) *Journal[string] {
	j := New(Config[string]{
		Name:        "test",
		Store:       contendedStore{mem.NewShared(mem.NewData())},
		Partition:   store.People(),
		OrdinaryMax: 1,
		Encode:      func(record *string) ([]byte, error) { return []byte(*record), nil },
		Apply: func(_ context.Context, stored store.JournalEntry) error {
			if string(stored.Value) == unreadableRecord {
				return readErr
			}
			return nil
		},
	})
	j.Start()
	t.Cleanup(j.Close)
	return j
}

// A host who is told that a stored change has failed makes it again, or never gets the links that it created.
func TestCommitSucceedsBeforeAnUnreadableRecord(t *testing.T) {
	for _, readErr := range []error{store.ErrCorrupt, store.ErrFormat} {
		j := startContended(t, readErr)
		err := j.Submit(t.Context(), Ordinary, func() (*string, error) { return new("first"), nil })
		if err != nil {
			t.Errorf("the stored record: got %v, want no error", err)
		}
		if err := j.Poll(t.Context()); !errors.Is(err, readErr) {
			t.Errorf("the next poll: got %v, want %v", err, readErr)
		}
		err = j.Submit(t.Context(), Ordinary, func() (*string, error) { return new("second"), nil })
		if !errors.Is(err, readErr) {
			t.Errorf("a record whose version is taken: got %v, want %v", err, readErr)
		}
	}
}

// Callers read the state after Submit, so a record that was not applied must not count as a success.
func TestCommitFailsIfItsOwnRecordIsUnreadable(t *testing.T) {
	j := startContended(t, store.ErrCorrupt)
	err := j.Submit(t.Context(), Ordinary, func() (*string, error) { return new(unreadableRecord), nil })
	if !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("got %v, want ErrCorrupt", err)
	}
}
