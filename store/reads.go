package store

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/placed-board/placed/board"
)

// Journals is the part of a Store that reads journals.
type Journals interface {
	Journal(ctx context.Context, p Partition, from uint64) iter.Seq2[JournalEntry, error]
}

// JournalCommit is a commit of a block's journal with its version.
type JournalCommit struct {
	Version uint64
	BlockCommit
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

// RowReader is the part of a Store that reads a row.
type RowReader interface {
	Row(ctx context.Context, p Partition, key string) ([]byte, error)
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

// readCommit reads one commit of a journal, or returns ErrNotFound.
func readCommit(ctx context.Context, st Journals, e board.CommitRef) (BlockCommit, error) {
	for commit, err := range Commits(ctx, st, e.Block, e.Version) {
		if err != nil || commit.Version == e.Version {
			return commit.BlockCommit, err
		}
		break
	}
	return BlockCommit{}, fmt.Errorf("%v commit %d: %w", Block(e.Block), e.Version, ErrNotFound)
}

// readCommits appends the commits of a block's journal from low to high.
func readCommits(ctx context.Context, st Journals, b board.BlockID, low, high uint64, page []BlockCommit) ([]BlockCommit, error) {
	for commit, err := range Commits(ctx, st, b, low) {
		if err != nil {
			return nil, err
		}
		if page = append(page, commit.BlockCommit); commit.Version == high {
			return page, nil
		}
	}
	return nil, fmt.Errorf("commit %d: %w", high, ErrNotFound)
}

// lateMsMax is the longest delay assumed between a placement's timestamp and its journal commit. Long delays occur when a node goes down
// with placements in an outbox. After a longer one, rollbacks of all users, lists of painters and heat maps may miss placements.
const lateMsMax = 3600 * 1000

// SeekableJournals is the part of a Store that SeekTime needs.
type SeekableJournals interface {
	Journals
	Head(ctx context.Context, p Partition) (Head, error)
}

// SeekTime returns the version from which to read a block's journal, to find all placements made at sinceMs or later. It uses binary
// search. A journal is only roughly in time order, so the result lies lateMsMax earlier.
func SeekTime(ctx context.Context, st SeekableJournals, b board.BlockID, sinceMs int64) (uint64, error) {
	atMs := sinceMs - lateMsMax
	if atMs <= 0 {
		return 1, nil
	}
	head, err := st.Head(ctx, Block(b))
	if err != nil {
		return 0, err
	}
	low, high := uint64(1), head.Version+1
	for low < high {
		middle := low + (high-low)/2
		commit, err := readCommit(ctx, st, board.CommitRef{Block: b, Version: middle})
		if err != nil {
			return 0, err
		}
		if slices.ContainsFunc(commit.Placements, func(p board.Placement) bool { return p.AtMs >= atMs }) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return low, nil
}
