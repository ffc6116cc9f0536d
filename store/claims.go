package store

import (
	"context"
	"crypto/sha256"
	"errors"

	"github.com/placed-board/placed/internal/upkeep"
)

// A claim is a row that is written conditionally on its own value (compare-and-swap), and not on a partition's version.
// So writes of different claims never conflict. Names, personal links and the parts of blobs are stored as claims.

// Every key in a partition of claims begins with one of these prefixes. These rows are never deleted.
// No prefix may sort after UserPrefix, because the search for names reads from there to the end of each partition.
const (
	AccountPrefix = "account/" // whose account this is; written after the row of its user
	BlobPrefix    = "blob/"    // a part of a blob
	CaptchaPrefix = "captcha/" // hashes of the newest captcha tokens that were used
	EventPrefix   = "event/"   // the record of a finished event
	HookPrefix    = "hook/"    // which node sends a webhook's message
	KeyPrefix     = "key/"     // a hash of the session key
	LinkPrefix    = "link/"    // whose personal link this is
	NamePrefix    = "name/"    // who has reserved a name
	NetworkPrefix = "network/" // the closed networks, and the network of each player
	RestorePrefix = "restore/" // what a restore tells the nodes and later restores
	UserPrefix    = "user/"    // a user's name; written after the rows that reserve it
)

// ClaimKey identifies a row in a partition of claims.
type ClaimKey struct {
	Partition Partition
	Key       string
}

// ClaimsOf picks a partition of claims by the hash of a text.
func ClaimsOf(text string) Partition { return Claims(sha256.Sum256([]byte(text))[0]) }

// Read returns the row's value, or nil if the row does not exist.
func (k ClaimKey) Read(ctx context.Context, st RowReader) ([]byte, error) {
	value, err := st.Row(ctx, k.Partition, k.Key)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return value, err
}

// ConfirmedReader is a Store that reads a row faster if the result need not be linearizable.
type ConfirmedReader interface {
	// ConfirmedRow is like Row, but may miss a commit whose writer has not learned that it was applied.
	ConfirmedRow(ctx context.Context, p Partition, key string) ([]byte, error)
}

// ReadConfirmed is like Read, but may miss a commit that is not confirmed yet. That is enough if a conditional write decides afterwards.
func (k ClaimKey) ReadConfirmed(ctx context.Context, st RowReader) ([]byte, error) {
	return k.Read(ctx, Confirmed(st))
}

// Confirmed returns a view of a store that reads rows with ConfirmedRow, if the store has that.
func Confirmed(st RowReader) RowReader {
	if reader, ok := st.(ConfirmedReader); ok {
		return confirmedRows{reader}
	}
	return st
}

type confirmedRows struct{ reader ConfirmedReader }

// Row implements RowReader.
func (c confirmedRows) Row(ctx context.Context, p Partition, key string) ([]byte, error) {
	return c.reader.ConfirmedRow(ctx, p, key)
}

// RowChange returns the new value of a row, or nil to leave the row as it is. current is nil if the row does not exist.
type RowChange func(current []byte) []byte

// Insert returns the change that writes a row unless it exists.
func Insert(value []byte) RowChange {
	return func(current []byte) []byte {
		if current != nil {
			return nil
		}
		return value
	}
}

// Update applies a change to the row, and returns the row's final value. The same commit also writes the extra rows (with).
//
// current is the value that the caller expects. If the row has another, Update reads it and calls change again.
// After an error that wraps ErrUnknown, the row may have changed. The caller decides whether to retry.
func (k ClaimKey) Update(ctx context.Context, st Store, current []byte, change RowChange, with ...Row) ([]byte, error) {
	for {
		value := change(current)
		if value == nil {
			return current, nil
		}
		rows := append([]Row{{Key: k.Key, Value: value}}, with...)
		commit := &Commit{Partition: k.Partition, Rows: rows, Expected: current, Upkeep: upkeep.Is(ctx)}
		result, err := st.Commit(ctx, commit)
		if err != nil {
			return nil, err
		}
		if result.Applied {
			return value, nil
		}
		if current, err = k.Read(ctx, st); err != nil {
			return nil, err
		}
	}
}
