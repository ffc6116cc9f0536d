package store

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/upkeep"
)

// Valid reports whether the partition is one that a board can have.
func (p Partition) Valid() bool {
	switch p.Class {
	case ClassShard:
		return p.Index < board.Shards
	case ClassBlock, ClassCheckpoints:
		return board.BlockID(p.Index).Valid()
	case ClassSettings, ClassPeople, ClassBanIndex, ClassEvents, ClassGroups:
		return p.Index == 0
	case ClassNamedUsers:
		return p.Index < NamedUsersJournals
	case ClassClaims:
		return p == Claims(uint8(p.Index-claimsFirst))
	}
	return false
}

// IsJournal reports whether the partition keeps every commit's row forever instead of rows replaced by key.
func (p Partition) IsJournal() bool {
	switch p.Class {
	case ClassBlock, ClassSettings, ClassPeople, ClassCheckpoints, ClassBanIndex, ClassEvents, ClassGroups, ClassNamedUsers:
		return true
	}
	return false
}

// ChangesBoard reports whether the commit holds something that a node could not work out again from the earlier ones.
func (c *Commit) ChangesBoard() bool {
	switch c.Partition.Class {
	case ClassBlock, ClassCheckpoints, ClassBanIndex, ClassEvents: // these follow from the commits of the shards
		return false
	case ClassNamedUsers: // the commit of the user's row follows
		return false
	}
	return !c.Upkeep
}

// Validate checks a commit's shape and limits. An error wraps ErrInvalid and means a bug in the caller.
func (c *Commit) Validate() error {
	if problem := c.problem(); problem != "" {
		return fmt.Errorf("store: commit %d of %s: %s: %w", c.Head.Version, c.Partition, problem, ErrInvalid)
	}
	return nil
}

// problem describes the first rule that the commit breaks, or returns "".
func (c *Commit) problem() string {
	switch {
	case !c.Partition.Valid():
		return "no such partition"
	case c.Partition.Class == ClassClaims && (c.Head.Version != 0 || len(c.Rows) == 0 || len(c.Rows[0].Value) == 0):
		return "claims take a first row with a value, and no head"
	case c.Partition.Class != ClassClaims && c.Head.Version == 0:
		return "version 0"
	case c.Partition.Class != ClassClaims && c.Head.Attempt == 0:
		return "attempt id 0"
	case len(c.Head.Owner.Address) > OwnerAddressMax:
		return fmt.Sprintf("owner's address of %d bytes, at most %d", len(c.Head.Owner.Address), OwnerAddressMax)
	case len(c.Head.State) > HeadStateBytesMax:
		return fmt.Sprintf("state of %d bytes, at most %d", len(c.Head.State), HeadStateBytesMax)
	case c.Partition.IsJournal() && len(c.Head.State) != 0:
		return "state in a journal's head"
	case c.Partition.IsJournal() && (len(c.Rows) != 1 || c.Rows[0].Key != ""):
		return "a journal takes exactly one row without a key"
	case len(c.Rows) > CommitRowsMax:
		return fmt.Sprintf("%d rows, at most %d", len(c.Rows), CommitRowsMax)
	}
	bytes := 0
	for i := range c.Rows {
		bytes += len(c.Rows[i].Value)
	}
	if bytes > CommitRowBytesMax {
		return fmt.Sprintf("rows of %d bytes, at most %d", bytes, CommitRowBytesMax)
	}
	if c.Partition.IsJournal() {
		return ""
	}
	return keyProblem(c.Rows)
}

// keyProblem describes a key that is empty, too long or duplicated. A conditional batch cannot order two writes to one
// row.
func keyProblem(rows []Row) string {
	seen := make(map[string]struct{}, len(rows))
	for i := range rows {
		key := rows[i].Key
		if key == "" || len(key) > RowKeyBytesMax {
			return fmt.Sprintf("row key of %d bytes, 1 to %d", len(key), RowKeyBytesMax)
		}
		if _, duplicate := seen[key]; duplicate {
			return fmt.Sprintf("row %q twice", key)
		}
		seen[key] = struct{}{}
	}
	return ""
}

// Validate checks a snapshot's size and version. An error wraps ErrInvalid.
func (s *Snapshot) Validate() error {
	if s.Version == 0 || len(s.Data) > SnapshotBytesMax {
		return fmt.Errorf("store: snapshot of version %d with %d bytes, at most %d: %w", s.Version, len(s.Data), SnapshotBytesMax, ErrInvalid)
	}
	return nil
}

// Clone returns a copy of the commit that shares no memory with it.
func (c *Commit) Clone() *Commit {
	out := &Commit{
		Partition: c.Partition, Head: c.Head.Clone(), Rows: make([]Row, len(c.Rows)),
		Expected: slices.Clone(c.Expected), Upkeep: c.Upkeep,
	}
	for i, r := range c.Rows {
		out.Rows[i] = Row{Key: r.Key, Value: append([]byte(nil), r.Value...)}
	}
	return out
}

// Clone returns a copy of the head that shares no memory with it.
func (h Head) Clone() Head {
	h.State = append([]byte(nil), h.State...)
	return h
}

// CommitWriter is the part of a Store that writes.
type CommitWriter interface {
	Commit(ctx context.Context, c *Commit) (Result, error)
}

// Append tries once to write the given version of a journal that any node may append to. It returns false unless
// that version is the journal's next one.
// After an error the entry may or may not be in the journal.
func Append(ctx context.Context, st CommitWriter, p Partition, version uint64, value []byte) (bool, error) {
	head := Head{Version: version, Attempt: rand.Uint64() | 1} // never 0
	commit := &Commit{Partition: p, Head: head, Rows: []Row{{Value: value}}, Upkeep: upkeep.Is(ctx)}
	result, err := st.Commit(ctx, commit)
	return result.Applied, err
}
