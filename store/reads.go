package store

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/placed-board/placed/board"
)

// Journals is the part of a Store that reads journals.
type Journals interface {
	Journal(ctx context.Context, p Partition, from uint64) iter.Seq2[JournalEntry, error]
}

// RangeReader is a Store that reads a journal faster if it knows where the caller stops. UpTo uses it.
type RangeReader interface {
	// JournalRange is like Journal, but ends at the version last, or earlier if the journal is shorter.
	JournalRange(ctx context.Context, p Partition, from, last uint64) iter.Seq2[JournalEntry, error]
}

// UpTo returns a view of a store whose journals end at a version. Use it for entries that are known to be committed:
// Cassandra then needs neither the head nor a serial read. Asking for other entries is correct, but slower.
func UpTo(st Journals, last uint64) Journals { return journalsUpTo{st, last} }

type journalsUpTo struct {
	store Journals
	last  uint64
}

// Journal implements Journals.
func (j journalsUpTo) Journal(ctx context.Context, p Partition, from uint64) iter.Seq2[JournalEntry, error] {
	if st, ok := j.store.(RangeReader); ok {
		return st.JournalRange(ctx, p, from, j.last)
	}
	return func(yield func(JournalEntry, error) bool) {
		for entry, err := range j.store.Journal(ctx, p, from) {
			if err == nil && entry.Version > j.last || !yield(entry, err) || entry.Version == j.last {
				return
			}
		}
	}
}

// Follower is a Store that learns of the blocks' new commits from the other nodes of a cluster.
type Follower interface {
	// Seen returns a view in which the blocks' journals end where the node's copy of the board does. So it may lack
	// the commits of the last moment. In return, it makes no request to find a journal's end, or to list the blocks.
	Seen() Store
}

// ConfirmedJournalReader is a Store that reads a journal more cheaply if the result need not be linearizable.
type ConfirmedJournalReader interface {
	// ConfirmedJournal is like Journal, but may miss a commit whose writer has not learned that it was applied.
	ConfirmedJournal(ctx context.Context, p Partition, from uint64) iter.Seq2[JournalEntry, error]
}

// ConfirmedJournals returns a view of a store that reads journals with ConfirmedJournal, if the store has that.
// Use it for polls. Cassandra writes to its disk for each linearizable read, even if the read finds nothing new.
func ConfirmedJournals(st Journals) Journals {
	if reader, ok := st.(ConfirmedJournalReader); ok {
		return confirmedJournals{reader}
	}
	return st
}

type confirmedJournals struct{ reader ConfirmedJournalReader }

// Journal implements Journals.
func (c confirmedJournals) Journal(ctx context.Context, p Partition, from uint64) iter.Seq2[JournalEntry, error] {
	return c.reader.ConfirmedJournal(ctx, p, from)
}

// BlockEntry is an entry of a block's journal, with its place there.
type BlockEntry struct {
	board.CommitRef
	Value []byte // an encoded BlockCommit, which nobody may change
}

// JournalCommit is a commit of a block's journal with its version.
type JournalCommit struct {
	Version uint64
	BlockCommit
	Encoded []byte // as the journal holds it. Only ScanCommits sets it
}

// Commits yields the commits of a block's journal from a version on. It stops after the first error.
func Commits(ctx context.Context, st Journals, b board.BlockID, from uint64) iter.Seq2[JournalCommit, error] {
	return func(yield func(JournalCommit, error) bool) {
		for entry, err := range st.Journal(ctx, Block(b), from) {
			c := JournalCommit{Version: entry.Version}
			if err == nil {
				if c.BlockCommit, err = DecodeBlockCommit(entry.Value); err != nil {
					err = fmt.Errorf("commit %d: %w", c.Version, err)
				}
			}
			if !yield(c, err) || err != nil {
				return
			}
		}
	}
}

// ScanCommits is like Commits, but faster: it decodes every commit into the same memory. The caller must copy what it keeps.
func ScanCommits(ctx context.Context, st Journals, b board.BlockID, from uint64) iter.Seq2[*JournalCommit, error] {
	return func(yield func(*JournalCommit, error) bool) {
		var c JournalCommit
		for entry, err := range st.Journal(ctx, Block(b), from) {
			c.Version, c.Encoded = entry.Version, entry.Value
			if err == nil {
				if err = c.decode(entry.Value); err != nil {
					err = fmt.Errorf("commit %d: %w", c.Version, err)
				}
			}
			if !yield(&c, err) || err != nil {
				return
			}
		}
	}
}

// RowReader is the part of a Store that reads a row.
type RowReader interface {
	Row(ctx context.Context, p Partition, key string) ([]byte, error)
}

// RowScanner is the part of a Store that reads all rows of a partition.
type RowScanner interface {
	Rows(ctx context.Context, p Partition, after string) iter.Seq2[Row, error]
}

// ReadUserRow returns the row of a user, the zero row if there is none.
func ReadUserRow(ctx context.Context, st RowReader, user board.UserID) (UserRow, error) {
	value, err := st.Row(ctx, Shard(user.Shard()), string(user))
	if errors.Is(err, ErrNotFound) {
		return UserRow{}, nil
	}
	if err != nil {
		return UserRow{}, err
	}
	return DecodeUserRow(value)
}
