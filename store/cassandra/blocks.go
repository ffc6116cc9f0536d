package cassandra

import (
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// registerBlock adds a block to the "blocks" table before its first commit, so that no block with commits is ever missing from the list.
func (s *Store) registerBlock(ctx context.Context, b board.BlockID) error {
	start := time.Now()
	err := s.query(ctx, blockInsert, boardID, int(b)).Exec()
	s.metrics.observe(ctx, requestKind{opTouchBlock, store.ClassBlock}, start, err)
	if err != nil { // the commit is not even sent
		s.recordWriteOutcome(ctx, err)
	}
	return err
}

// markHasCommits notes that a listed block has a commit. A failure does no harm: Blocks then reads the block's head.
func (s *Store) markHasCommits(ctx context.Context, b board.BlockID) {
	start := time.Now()
	err := s.query(ctx, blockMarkSeen, boardID, int(b)).Exec()
	s.metrics.observe(ctx, requestKind{opTouchBlock, store.ClassBlock}, start, err)
}

// Blocks implements store.Store. It reads the head of each listed block that is not marked as seen, because its first
// commit may have failed.
func (s *Store) Blocks(ctx context.Context) ([]board.BlockID, error) {
	var blocks, unconfirmed []board.BlockID
	err := s.request(ctx, requestKind{opBlocks, store.ClassBlock}, "list the blocks", func() error {
		it := s.query(ctx, blockList, boardID).Iter()
		block, seen := 0, false
		for ; it.Scan(&block, &seen); seen = false {
			if seen {
				blocks = append(blocks, board.BlockID(block))
			} else {
				unconfirmed = append(unconfirmed, board.BlockID(block))
			}
		}
		return it.Close()
	})
	if err != nil {
		return nil, err
	}
	for _, b := range unconfirmed {
		h, err := s.Head(ctx, store.Block(b))
		if err != nil {
			return nil, err
		}
		if h.Version > 0 {
			s.markHasCommits(ctx, b)
			blocks = append(blocks, b)
		}
	}
	slices.Sort(blocks)
	return blocks, nil
}
