package store

import (
	"context"
	"math/rand/v2"
)

// Committer is the part of a Store that writes.
type Committer interface {
	Commit(ctx context.Context, c *Commit) (Result, error)
}

// Append tries once to write the given version of a journal that has no owner. It returns false if that version exists already.
// After an error the entry may or may not be in the journal.
func Append(ctx context.Context, st Committer, p Partition, version uint64, value []byte) (bool, error) {
	head := Head{Version: version, Attempt: rand.Uint64() | 1} // never 0
	result, err := st.Commit(ctx, &Commit{Partition: p, Head: head, Rows: []Row{{Value: value}}})
	return result.Applied, err
}
