package blockcache

import (
	"context"
	"iter"
	"math"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

const (
	// readCommitsMax is how many missing commits one request reads. That is a page of the Cassandra store.
	readCommitsMax = 256
	// replayCommitsMax is how many commits may follow a cached snapshot. Beyond it, reading a newer one is faster.
	replayCommitsMax = 2000
)

// View returns a store that reads the blocks' commits from the cache, and adds those that it has to read from st.
// It gives the same answers as st, except that a snapshot may be older. So it still asks st where a journal ends:
// a caller that knows that already should use store.UpTo, and a caller that accepts an older end should use Seen.
//
// Backups and checks of the store must not use the view, because they would not notice a commit that st has lost.
func (c *Cache) View(st store.Store) store.Store { return view{st, c} }

type view struct {
	store.Store
	cache *Cache
}

type entries = iter.Seq2[store.JournalEntry, error]

// Journal implements store.Store.
func (v view) Journal(ctx context.Context, p store.Partition, from uint64) entries {
	if p.Class != store.ClassBlock {
		return v.Store.Journal(ctx, p, from)
	}
	return v.commits(ctx, v.Store, board.BlockID(p.Index), from, math.MaxUint64)
}

// JournalRange implements store.RangeReader.
func (v view) JournalRange(ctx context.Context, p store.Partition, from, last uint64) entries {
	if p.Class != store.ClassBlock {
		return store.UpTo(v.Store, last).Journal(ctx, p, from)
	}
	return v.commits(ctx, store.UpTo(v.Store, last), board.BlockID(p.Index), from, last)
}

// commits yields a block's commits with the versions from through last. Up to the newest version that the node has
// seen, it reads the cache and fills the gaps from the store. It reads all later commits from unseen.
func (v view) commits(ctx context.Context, unseen store.Journals, block board.BlockID, from, last uint64) entries {
	return func(yield func(store.JournalEntry, error) bool) {
		next := max(from, 1) // a journal begins with version 1
		seen := min(last, v.cache.newestVersion(block))
		for ; next <= seen; next++ {
			value, err := v.commit(ctx, block, next, seen)
			if err != nil {
				yield(store.JournalEntry{}, err)
				return
			}
			if value == nil || !yield(store.JournalEntry{Version: next, Value: value}, nil) {
				return
			}
		}
		if next > last {
			return
		}
		for entry, err := range unseen.Journal(ctx, store.Block(block), next) {
			if err == nil {
				v.keep(block, entry)
			}
			if !yield(entry, err) {
				return
			}
		}
	}
}

// commit returns one commit of a block, or nil if the store lacks it too.
// If it has to ask the store, it also reads the following commits into the cache, at most up to the version seen.
func (v view) commit(ctx context.Context, block board.BlockID, version, seen uint64) (value []byte, _ error) {
	if cached := v.cache.commit(block, version); cached != nil {
		return cached, nil
	}
	last := min(seen, version+readCommitsMax-1)
	for entry, err := range store.UpTo(v.Store, last).Journal(ctx, store.Block(block), version) {
		if err != nil {
			return nil, err
		}
		v.keep(block, entry)
		if entry.Version == version {
			value = entry.Value
		}
	}
	return value, nil
}

func (v view) keep(block board.BlockID, entry store.JournalEntry) {
	ref := board.CommitRef{Block: block, Version: entry.Version}
	v.cache.Add(store.BlockEntry{CommitRef: ref, Value: entry.Value})
}

// Head implements store.Store. It always asks the store.
func (v view) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	if p.Class != store.ClassBlock {
		return v.Store.Head(ctx, p)
	}
	block := board.BlockID(p.Index)
	seen := v.cache.newestVersion(block)
	head, err := v.Store.Head(ctx, p)
	if err != nil {
		return store.Head{}, err
	}
	if head.Version < seen { // somebody has put back an older copy of the store, while this node was running
		v.cache.clear()
	}
	v.cache.See(block, head.Version)
	return head, nil
}

// Snapshot implements store.Store. If the cache has all that a replay of the block needs, the store is not asked.
// The result may then be an older snapshot than the store's, or ErrNotFound.
func (v view) Snapshot(ctx context.Context, block board.BlockID, maxVersion uint64) (store.Snapshot, error) {
	cached := v.cache.snapshot(block)
	if cached.Version <= maxVersion && v.canReplayFrom(block, cached.Version) {
		if cached.Version == 0 {
			return store.Snapshot{}, store.ErrNotFound
		}
		return cached, nil
	}
	stored, err := v.Store.Snapshot(ctx, block, maxVersion)
	if err == nil {
		v.cache.setSnapshot(block, stored)
	}
	return stored, err
}

// canReplayFrom reports whether few commits of a block follow a version, and the cache has all of them.
func (v view) canReplayFrom(block board.BlockID, version uint64) bool {
	seen := v.cache.newestVersion(block)
	if seen == 0 || seen > version+replayCommitsMax {
		return false
	}
	for next := version + 1; next <= seen; next++ {
		if v.cache.commit(block, next) == nil {
			return false
		}
	}
	return true
}

// PutSnapshot implements store.Store. It keeps the snapshot, so the caller must not change its data afterwards.
func (v view) PutSnapshot(ctx context.Context, block board.BlockID, snapshot store.Snapshot) error {
	err := v.Store.PutSnapshot(ctx, block, snapshot)
	if err == nil {
		v.cache.setSnapshot(block, snapshot)
	}
	return err
}

// Seen implements store.Follower.
func (v view) Seen() store.Store { return seenView{v} }

// seenView is a view in which each block's journal ends at the newest version that the node has seen.
type seenView struct{ view }

// Head implements store.Store. The head of a block has only its version.
func (v seenView) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	if p.Class == store.ClassBlock {
		if seen := v.cache.newestVersion(board.BlockID(p.Index)); seen > 0 {
			return store.Head{Version: seen}, nil
		}
	}
	return v.view.Head(ctx, p)
}

// Journal implements store.Store.
func (v seenView) Journal(ctx context.Context, p store.Partition, from uint64) entries {
	if p.Class != store.ClassBlock {
		return v.view.Journal(ctx, p, from)
	}
	return func(yield func(store.JournalEntry, error) bool) {
		head, err := v.Head(ctx, p)
		if err != nil {
			yield(store.JournalEntry{}, err)
			return
		}
		v.JournalRange(ctx, p, from, head.Version)(yield)
	}
}

// Blocks implements store.Store. It asks the store only the first time.
func (v seenView) Blocks(ctx context.Context) ([]board.BlockID, error) {
	if blocks, listed := v.cache.blocks(); listed {
		return blocks, nil
	}
	stored, err := v.Store.Blocks(ctx)
	if err != nil {
		return nil, err
	}
	v.cache.setListed(stored)
	blocks, _ := v.cache.blocks()
	return blocks, nil
}
