package restore

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/placed-board/placed/store"
)

// The values of an UnchangedMark's row. The store cannot delete a row, so clearing the mark writes markCleared.
const (
	markSet     = "unchanged"
	markCleared = "changed"
)

// UnchangedMark is a row that tells all nodes that no person has changed a board since IntoStore restored it.
// While the mark is set, this may be a trial restore, so the nodes send nothing to the bucket.
// IntoDataDir does not use this row, because a data directory's store keeps the mark itself (pebble.Store.Unchanged).
type UnchangedMark struct {
	store     store.Store
	row       store.ClaimKey
	isCleared atomic.Bool         // ClearBefore has succeeded on this node, so the row need not be read again
	clearing  *semaphore.Weighted // lets one commit at a time write the row
}

// newUnchangedMark returns the mark for the board's epoch, without reading its row. The row's key includes the epoch,
// because backups contain the row: a later restore must not inherit a mark that is already cleared.
func newUnchangedMark(ctx context.Context, st store.Store) (*UnchangedMark, error) {
	meta, err := st.Meta(ctx)
	if err != nil {
		return nil, err
	}
	key := fmt.Sprintf("%sunchanged/%016x", store.RestorePrefix, meta.Epoch)
	row := store.ClaimKey{Partition: store.Claims(0), Key: key}
	return &UnchangedMark{store: st, row: row, clearing: semaphore.NewWeighted(1)}, nil
}

func setUnchangedMark(ctx context.Context, st store.Store) error {
	m, err := newUnchangedMark(ctx, st)
	if err != nil {
		return err
	}
	_, err = m.row.Update(ctx, st, nil /* first guess at the current value */, store.Insert([]byte(markSet)))
	return err
}

// FindUnchangedMark returns the board's mark if it is set, and otherwise nil.
func FindUnchangedMark(ctx context.Context, st store.Store) (*UnchangedMark, error) {
	m, err := newUnchangedMark(ctx, st)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if isSet, err := m.IsSet(ctx); !isSet {
		return nil, err
	}
	return m, nil
}

// IsSet reports whether the mark is still set, which means that no node has cleared it. A nil mark is not set.
func (m *UnchangedMark) IsSet(ctx context.Context) (bool, error) {
	if m == nil || m.isCleared.Load() {
		return false, nil
	}
	value, err := m.row.Read(ctx, m.store)
	if err != nil {
		return false, fmt.Errorf("read whether the board has changed since its restore: %w", err)
	}
	return string(value) == markSet, nil
}

// ClearBefore must be called before each commit. It clears the mark if the commit stores a person's change.
// The mark stays for what a node writes by itself, such as a checkpoint (see Commit.ChangesBoard).
// After an error, the caller must not send the commit.
func (m *UnchangedMark) ClearBefore(ctx context.Context, c *store.Commit) error {
	if m.isCleared.Load() || !c.ChangesBoard() {
		return nil
	}
	if err := m.clearing.Acquire(ctx, 1); err != nil {
		return err
	}
	defer m.clearing.Release(1)
	if m.isCleared.Load() {
		return nil
	}
	// The commit applies only if the row still has markSet. A conflict is fine: another node has cleared the mark.
	rows := []store.Row{{Key: m.row.Key, Value: []byte(markCleared)}}
	_, err := m.store.Commit(ctx, &store.Commit{Partition: m.row.Partition, Rows: rows, Expected: []byte(markSet)})
	if err != nil {
		return fmt.Errorf("record the board's first change since its restore: %w", err)
	}
	m.isCleared.Store(true)
	return nil
}
