// Package journal reads parts of a block's journal, for package history and the packages below it.
// It finds commits by version or by time, and walks through them forwards (Position) or backwards (WalkTiles).
//
// A journal lists a block's commits. Their versions are 1, 2, 3 and so on, and each holds at least one placement.
// Times are Unix milliseconds. Begin with ReadCommit.
package journal

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// ReadCommit reads one commit. The error wraps store.ErrNotFound if the journal lacks it.
func ReadCommit(ctx context.Context, st store.Journals, ref board.CommitRef) (store.BlockCommit, error) {
	for commit, err := range store.Commits(ctx, store.UpTo(st, ref.Version), ref.Block, ref.Version) {
		if err != nil || commit.Version == ref.Version {
			return commit.BlockCommit, err
		}
		break
	}
	return store.BlockCommit{}, fmt.Errorf("%v commit %d: %w", store.Block(ref.Block), ref.Version, store.ErrNotFound)
}

// appendCommits appends a block's commits to page, from the version first up to and including last.
func appendCommits(
	ctx context.Context, page []store.BlockCommit, st store.Journals, block board.BlockID, first, last uint64,
) ([]store.BlockCommit, error) {
	for commit, err := range store.Commits(ctx, store.UpTo(st, last), block, first) {
		if err != nil {
			return nil, err
		}
		page = append(page, commit.BlockCommit)
		if commit.Version == last {
			return page, nil
		}
	}
	return nil, fmt.Errorf("commit %d: %w", last, store.ErrNotFound)
}
