package store

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/placed-board/placed/board"
)

// Replayable is what ReplayBlock needs of a Store.
type Replayable interface {
	Journals
	Snapshot(ctx context.Context, b board.BlockID, maxVersion uint64) (Snapshot, error)
}

// ReplayBlock returns a block's state from its newest usable snapshot and the journal after it, and the snapshot's version.
// It skips a snapshot that does not decode: an older one, or the whole journal, gives the same state.
func ReplayBlock(ctx context.Context, st Replayable, id board.BlockID) (*BlockState, uint64, error) {
	return replay(ctx, st, st, id)
}

// ReplayBlockTo is like ReplayBlock, but reads the journal only up to a version, which is cheaper (see UpTo).
// The state is newer than that version if the snapshot is.
func ReplayBlockTo(ctx context.Context, st Replayable, id board.BlockID, version uint64) (*BlockState, uint64, error) {
	return replay(ctx, st, UpTo(st, version), id)
}

func replay(ctx context.Context, st Replayable, journals Journals, id board.BlockID) (*BlockState, uint64, error) {
	state, snapshot := NewBlockState(), uint64(0)
	for maxVersion := uint64(math.MaxUint64); maxVersion > 0; {
		found, err := st.Snapshot(ctx, id, maxVersion)
		if errors.Is(err, ErrNotFound) {
			break
		}
		if err != nil {
			return nil, 0, fmt.Errorf("store: snapshot of %v: %w", Block(id), err)
		}
		if decoded, err := DecodeBlockState(found.Data); err == nil && decoded.Version == found.Version {
			state, snapshot = decoded, found.Version
			break
		}
		maxVersion = found.Version - 1
	}
	for commit, err := range ScanCommits(ctx, journals, id, state.Version+1) {
		if err == nil {
			err = state.Apply(commit.Version, &commit.BlockCommit)
		}
		if err != nil {
			return nil, 0, fmt.Errorf("store: journal of %v after version %d: %w", Block(id), state.Version, err)
		}
	}
	return state, snapshot, nil
}
