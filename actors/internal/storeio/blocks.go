package storeio

import (
	"context"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// LoadBlock sends region.BlockLoaded to a region, with the block's head and state.
func (s *Calls) LoadBlock(to *actor.PID, id board.BlockID, generation uint64) {
	s.call(s.blockCalls, to, func() any {
		loaded := region.BlockLoaded{Block: id, Generation: generation}
		ctx, cancel := context.WithTimeout(s.node.Ctx, readTimeout)
		defer cancel()
		st := s.node.Cached(s.node.Store)
		head, err := st.Head(ctx, store.Block(id))
		if err == nil {
			loaded.Head = head
			loaded.State, loaded.SnapshotVersion, err = store.ReplayBlockTo(ctx, st, id, head.Version)
		}
		if err != nil {
			s.node.StoreFailed("load_block", store.Block(id).String(), err)
			loaded.Failed = true
			return loaded
		}
		s.node.Versions.Expect(store.Block(id), loaded.State.Version) // a snapshot may be ahead of the journal
		for shard, tickets := range loaded.State.Shards {
			s.node.Versions.Expect(store.Shard(int(shard)), tickets.NewestCommit())
		}
		s.noteHead(store.Block(id), head)
		return loaded
	})
}

// CheckHead reads a block's head, and sends region.HeadChecked to a region.
func (s *Calls) CheckHead(to *actor.PID, id board.BlockID, generation uint64) {
	s.call(s.blockCalls, to, func() any {
		ctx, cancel := context.WithTimeout(s.node.Ctx, readTimeout)
		defer cancel()
		head, err := s.node.Store.Head(ctx, store.Block(id))
		if err != nil {
			s.node.StoreFailed("check_head", store.Block(id).String(), err)
		} else {
			s.noteHead(store.Block(id), head)
		}
		return region.HeadChecked{Block: id, Generation: generation, Head: head, Failed: err != nil}
	})
}

// WriteSnapshot stores a block's snapshot, and sends region.SnapshotDone to a region.
func (s *Calls) WriteSnapshot(to *actor.PID, id board.BlockID, snapshot store.Snapshot) {
	s.call(s.blockCalls, to, func() any {
		err := s.node.Cached(s.node.Store).PutSnapshot(s.node.Ctx, id, snapshot)
		if err != nil {
			s.node.StoreFailed("put_snapshot", store.Block(id).String(), err)
		}
		return region.SnapshotDone{Block: id, Version: snapshot.Version, Failed: err != nil}
	})
}

// ListBlocks returns the blocks that have commits, or false if the store failed. It waits for the store, so actors must
// not call it.
func (s *Calls) ListBlocks() ([]board.BlockID, bool) {
	ctx, cancel := context.WithTimeout(s.node.Ctx, readTimeout)
	defer cancel()
	blocks, err := s.node.Store.Blocks(ctx)
	if err != nil {
		s.node.StoreFailed("list_blocks", "the board", err)
	}
	return blocks, err == nil
}

// ReadBlock returns the state of a block, or false if the store failed. It waits for the store, so actors must not call
// it.
func (s *Calls) ReadBlock(id board.BlockID) (*store.BlockState, bool) {
	ctx, cancel := context.WithTimeout(s.node.Ctx, readTimeout)
	defer cancel()
	state, _, err := store.ReplayBlock(ctx, s.node.Cached(s.node.Store), id)
	if err != nil {
		s.node.StoreFailed("load_block", store.Block(id).String(), err)
	}
	return state, err == nil
}
