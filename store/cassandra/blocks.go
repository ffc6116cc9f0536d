package cassandra

import (
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// The table blocks lists the blocks that have commits. A block's first commit takes three steps:
//
//  1. registerBlock adds the block's row. So no block with commits is ever missing from the list.
//  2. The commit is sent. It may fail, so a row alone does not prove that the block has commits.
//  3. markHasCommits marks the row. The mark is the column seen, which means "this block has commits".
const (
	blockInsert         = "INSERT INTO KEYSPACE.blocks (board, block) VALUES (?, ?)"
	blockMarkHasCommits = "INSERT INTO KEYSPACE.blocks (board, block, seen) VALUES (?, ?, true)"
	blockList           = "SELECT block, seen FROM KEYSPACE.blocks WHERE board = ?"
)

// registerBlock adds a block to the list.
func (s *Store) registerBlock(ctx context.Context, b board.BlockID) error {
	start := time.Now()
	err := s.query(ctx, blockInsert, boardID, int(b)).Exec()
	s.metrics.observe(ctx, requestKind{opTouchBlock, store.ClassBlock}, start, err)
	if err != nil { // the commit will not be sent, so Health must learn of the failure here
		s.recordWriteOutcome(ctx, err)
	}
	return err
}

// markHasCommits notes that a listed block has a commit. A failure does no harm: Blocks then reads the block's head.
func (s *Store) markHasCommits(ctx context.Context, b board.BlockID) {
	start := time.Now()
	err := s.query(ctx, blockMarkHasCommits, boardID, int(b)).Exec()
	s.metrics.observe(ctx, requestKind{opTouchBlock, store.ClassBlock}, start, err)
}

// Blocks implements store.Store. It reads the head of each listed block that is not marked, because its first
// commit may have failed.
func (s *Store) Blocks(ctx context.Context) ([]board.BlockID, error) {
	var blocks, unmarked []board.BlockID
	err := s.request(ctx, requestKind{opBlocks, store.ClassBlock}, "list the blocks", func() error {
		it := s.query(ctx, blockList, boardID).Iter()
		for {
			var block int
			var hasCommits bool
			if !it.Scan(&block, &hasCommits) {
				return it.Close()
			}
			if hasCommits {
				blocks = append(blocks, board.BlockID(block))
			} else {
				unmarked = append(unmarked, board.BlockID(block))
			}
		}
	})
	if err != nil {
		return nil, err
	}
	for _, b := range unmarked {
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
