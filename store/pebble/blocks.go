package pebble

import (
	"context"
	"encoding/binary"
	"slices"
	"sync/atomic"

	engine "github.com/cockroachdb/pebble/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// blockList remembers which blocks have a head. Listing them is slow on a busy board, because the engine steps over every overwritten head.
type blockList struct {
	changes atomic.Uint64 // grows after each write that may have added a block
	last    atomic.Pointer[listedBlocks]
}

type listedBlocks struct {
	ids     []board.BlockID
	changes uint64 // before they were read
}

// Blocks returns the blocks that have a head. A first commit that is still on its way to the disk may show already.
func (s *Store) Blocks(ctx context.Context) ([]board.BlockID, error) {
	if err := s.begin(ctx); err != nil {
		return nil, err
	}
	defer s.calls.Done()
	changes, last := s.blocks.changes.Load(), s.blocks.last.Load()
	if last == nil || last.changes != changes {
		ids, err := s.readBlocks()
		if err != nil {
			return nil, err
		}
		last = &listedBlocks{ids, changes}
		s.blocks.last.Store(last)
	}
	return slices.Clone(last.ids), nil
}

func (s *Store) readBlocks() ([]board.BlockID, error) {
	it, err := s.db.NewIter(&engine.IterOptions{LowerBound: headKey(store.Block(0)), UpperBound: headsEnd(store.ClassBlock)})
	if err != nil {
		return nil, readError(err)
	}
	var out []board.BlockID
	for ok := it.First(); ok; ok = it.Next() {
		out = append(out, board.BlockID(binary.BigEndian.Uint16(it.Key()[2:])))
	}
	if err := it.Close(); err != nil {
		return nil, readError(err)
	}
	return out, nil
}
