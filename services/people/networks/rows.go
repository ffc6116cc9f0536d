package networks

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// row is where a value of type T is stored.
type row[T state | record] store.ClaimKey

// read returns the row's value and its bytes.
func (r row[T]) read(ctx context.Context, st store.RowReader) (value T, stored []byte, err error) {
	stored, err = store.ClaimKey(r).Read(ctx, st)
	if err != nil {
		return value, nil, fmt.Errorf("networks: read: %w", err)
	}
	return decode[T](stored), stored, nil
}

// update applies change to the row, and returns the result. It writes nothing if the value stays the same.
// An error wraps board.ErrUnknown if the row may have changed.
func (r row[T]) update(ctx context.Context, st store.Store, change func(*T) error) (T, error) {
	return r.updateAfter(ctx, st, st, change)
}

// updateAfter is like update, but makes its first read through another reader, which may be a cheaper one.
// If that read is outdated and change wants a write, the write's condition fails, and change is called again.
func (r row[T]) updateAfter(
	ctx context.Context, first store.RowReader, st store.Store, change func(*T) error,
) (T, error) {
	var value T
	stored, err := store.ClaimKey(r).Read(ctx, first)
	if err != nil {
		return value, fmt.Errorf("networks: read: %w", err)
	}
	var refusal error
	_, err = store.ClaimKey(r).Update(ctx, st, stored, func(current []byte) []byte {
		value = decode[T](current)
		before := encode(value)
		refusal = change(&value)
		after := encode(value)
		if refusal != nil || bytes.Equal(before, after) {
			return nil
		}
		return after
	})
	switch {
	case errors.Is(err, store.ErrUnknown):
		return value, fmt.Errorf("networks: %w: %w", board.ErrUnknown, err)
	case err != nil:
		return value, fmt.Errorf("networks: write: %w", err)
	}
	return value, refusal
}

// decode returns the zero value for a row that is missing or damaged, so the next change replaces it.
func decode[T state | record](stored []byte) (value T) {
	if json.Unmarshal(stored, &value) != nil {
		var zero T
		return zero
	}
	return value
}

func encode[T state | record](value T) []byte {
	encoded, err := json.Marshal(value)
	if err != nil {
		panic(err) // rows hold only strings and numbers
	}
	return encoded
}
